#include "import/provider.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "config/decoding/decode.h"
#include "config/syntax/read.h"
#include "resources/central/admitted.h"
#include "resources/paths.h"
#include "resources/provider/files.h"
#include "resources/provider/provider.h"

namespace kiln::importer {
namespace {

/// Without the keys that kiln adds for each node. Nothing if the file is damaged.
std::optional<ProviderSpec> decode_provider(const std::string& text) {
  std::vector<std::string> lines = split(text, '\n');
  // A configured `listen` is written as a list, or left out if it is the loopback address.
  const bool listens_everywhere =
      std::erase_if(lines, [](const std::string& line) { return line.starts_with("listen = \""); }) > 0;
  Diags diags;
  const std::optional<config::Value> root =
      config::read(resources::provider_configuration_path(), join(lines, "\n"), diags);
  if (!root) return std::nullopt;
  ProviderSpec provider = config::decode(*root, diags).desired.provider;
  if (diags.has_errors()) return std::nullopt;
  if (!listens_everywhere) provider.places.keys.try_emplace("listen");
  if (provider.certificate == resources::certificate_path(kProviderName))
    provider.certificate = provider.private_key = "";
  return provider;
}

/// "" for a copy of kiln.
std::string provider_program_in(const std::string& unit) {
  constexpr std::string_view kStart = "ExecStart=";
  for (const std::string& line : split(unit, '\n'))
    if (line.starts_with(kStart) && !line.contains(kProviderProgramDirectory))
      return line.substr(kStart.size(), line.find(" serve ") - kStart.size());
  return "";
}

void import_declared_networks(const std::string& text, Imported& to) {
  const nlohmann::json file = nlohmann::json::parse(text, nullptr, false);
  if (!file.contains("networks") || !file["networks"].is_object()) {
    to.notes["provider"].emplace_back(
        "TODO: networks.json of the provider is unreadable. Set `shared-networks` and `external-networks` "
        "again.");
    return;
  }
  for (const auto& [mark, network] : file["networks"].items()) {
    if (!network.is_object()) continue;
    const std::string name = mark.substr(mark.find('/') + 1);
    if (network.value("shared", nlohmann::json()) == true)
      to.desired.provider.shared_networks.push_back(name);
    if (network.value("external", nlohmann::json()) == true)
      to.desired.provider.external_networks.push_back(name);
    for (const nlohmann::json& subnet : network.value("subnets", nlohmann::json())) {
      if (subnet.contains("allocation_pools") && !subnet["allocation_pools"].empty())
        to.notes["provider"].push_back("TODO: switch " + name + " had a `pool`, which needs `subnet`: " +
                                       subnet["allocation_pools"].dump() +
                                       ". Without it, the API allocates from the whole subnet.");
      if (subnet.contains("ipv6_address_mode") && subnet["ipv6_address_mode"] == "slaac")
        to.notes["provider"].push_back(
            "TODO: switch " + name +
            " used SLAAC. Give it `subnet` and `ipv6-mode` again, so that the API derives its addresses.");
    }
  }
}

void refer_to_variables(Imported& to) {
  std::set<std::string> taken;
  const auto refer = [&](SecretReference& secret, std::string variable) {
    if (secret.value.empty()) return;
    std::ranges::transform(variable, variable.begin(), [](unsigned char c) {
      return std::isalnum(c) == 0 ? '_' : static_cast<char>(std::toupper(c));
    });
    while (!taken.insert(variable).second) variable += '_';
    to.notes["provider"].push_back("TODO: set " + variable + ". The provider's nodes have its value in " +
                                   secret.value + '.');
    secret = {.source = SecretReference::Source::environment, .value = variable};
  };
  for (auto& [name, user] : to.desired.provider.users) refer(user.password, "KILN_PROVIDER_PASSWORD_" + name);
  refer(to.desired.provider.sso.client_secret, "KILN_PROVIDER_SSO_SECRET");
}

void import_provider_settings(const Facts& facts, const HostName& host, ProviderSpec provider, Imported& to) {
  provider.program =
      provider_program_in(content_of(facts, host, {resources::unit_path(resources::kProviderUnit)}));
  const resources::Admitted admitted = resources::admitted_on(facts, host);
  if (const auto clients = admitted.find(provider.port); clients != admitted.end())
    provider.clients.assign(clients->second.begin(), clients->second.end());
  to.desired.provider = std::move(provider);
  import_declared_networks(content_of(facts, host, {std::string(kProviderDirectory) + "/networks.json"}), to);
  refer_to_variables(to);
}

}  // namespace

void import_provider(const ImportSource& source, Imported& to) {
  std::vector<std::string> nodes;
  bool has_settings = false;
  for (const NodeSpec* host : source.hosts.nodes_in_file_order()) {
    const std::string text = content_of(source.facts, host->name, {resources::provider_configuration_path()});
    if (!text.starts_with(resources::file_mark(to.desired.cluster.name))) continue;
    nodes.push_back(source.names.at(host->name));
    if (std::optional<ProviderSpec> provider = decode_provider(text);
        provider && !std::exchange(has_settings, true))
      import_provider_settings(source.facts, host->name, std::move(*provider), to);
  }
  if (has_settings)
    to.desired.provider.nodes = std::move(nodes);
  else if (!nodes.empty())
    to.notes["cluster"].push_back("TODO: write [provider], or `kiln apply` removes the provider. " +
                                  resources::provider_configuration_path() + " is damaged on " +
                                  join(nodes, ", ") + '.');
}

}  // namespace kiln::importer
