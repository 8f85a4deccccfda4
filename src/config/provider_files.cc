#include "config/provider_files.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.h"
#include "model/describe_provider.h"
#include "model/id.h"

namespace kiln::config {
namespace {

/// A visitor that writes each value as a line with a dotted key.
class DottedLines {
 public:
  std::vector<std::string> lines;

  void operator()(const Field& field, const std::string& value) {
    if (!value.empty()) add(field, value);
  }
  void operator()(const Field& field, const std::vector<std::string>& values) {
    if (!values.empty()) add(field, values);
  }
  void operator()(const Field& field, const std::optional<int>& value) {
    if (value) add(field, *value);
  }
  void operator()(const Field& field, const TextMap& values) {
    for (const auto& [key, value] : values)
      lines.push_back(prefix_ + std::string(field.name) + '.' + nlohmann::json(key).dump() + " = " +
                      nlohmann::json(value).dump());
  }
  void operator()(const Field& field, int value) { add(field, value); }
  void operator()(const Field& field, bool value) { add(field, value); }
  void operator()(const Field& field, const SecretReference& secret) {
    const std::string reference = secret.text();
    if (!reference.empty())
      lines.push_back(prefix_ + std::string(field.name) + " = { " + reference.substr(0, reference.find(':')) +
                      " = " + nlohmann::json(secret.value).dump() + " }");
  }
  template <typename Spec>
  void table(const Field& field, Spec& spec) {
    inside(std::string(field.name), spec);
  }
  template <typename Spec>
  void map(const Field& field, std::map<std::string, Spec>& specs, const Spec& /*fresh*/) {
    for (auto& [name, spec] : specs)
      inside(std::string(field.name) + '.' + nlohmann::json(name).dump(), spec);
  }

 private:
  /// These values are written alike in JSON and in TOML.
  void add(const Field& field, const nlohmann::json& value) {
    lines.push_back(prefix_ + std::string(field.name) + " = " + value.dump());
  }
  template <typename Spec>
  void inside(const std::string& key, Spec& spec) {
    const std::string outer = std::exchange(prefix_, prefix_ + key + '.');
    describe(*this, spec);
    prefix_ = outer;
  }

  std::string prefix_;
};

}  // namespace

std::string provider_toml(ProviderSpec provider) {
  ProviderSpec usual;
  // This default depends on `compat`.
  if (provider.defaults.places.has("port-security"))
    usual.defaults.port_security = !provider.defaults.port_security;
  DottedLines given;
  DottedLines defaults;
  describe(given, provider);
  describe(defaults, usual);
  std::string text;
  for (const std::string& line : given.lines)
    if (std::ranges::count(defaults.lines, line) == 0) text += line + '\n';
  return text;
}

void fit_to_sandbox(ProviderSpec& provider) {
  provider.gateway_nodes = {kSandboxChassis};
  for (auto& [name, zone] : provider.availability_zones) zone.nodes = provider.gateway_nodes;
  if (provider.physnets.empty() && provider.compat != "ovirt") provider.physnets = {"public"};
}

ProviderFiles provider_files(const Desired& desired) {
  ProviderFiles files{.settings = {}, .networks = provider_networks(desired), .secrets = {}};
  ProviderSpec provider = desired.provider;
  const auto move_to_node = [&](SecretReference& secret, const std::string& name) {
    if (secret.value.empty()) return;
    const std::string path = std::string(kProviderDirectory) + "/secret-" + name;
    files.secrets[path] = std::exchange(secret, {.source = SecretReference::Source::file, .value = path});
  };
  if (provider.auth != "password") provider.users.clear();
  if (provider.auth != "ovirt-sso") provider.sso = {};
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  };
  for (auto& [name, user] : provider.users)
    move_to_node(user.password,
                 std::ranges::all_of(name, is_plain) ? "user-" + name : "hex-" + hexadecimal(name));
  move_to_node(provider.sso.client_secret, "sso");
  provider.nodes = provider.shared_networks = provider.external_networks = {};
  provider.program = provider.database_certificate = provider.database_private_key = "";
  provider.clients = ProviderSpec().clients;
  files.settings = provider_toml(std::move(provider));
  return files;
}

}  // namespace kiln::config
