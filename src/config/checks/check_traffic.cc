#include "config/checks/check_traffic.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "model/spec.h"
#include "model/traffic.h"

namespace kiln::config {
namespace {

bool may_have_unmanaged_ports(const Desired& desired) {
  return desired.has_external_databases() || !desired.clients.empty() || !desired.provider.nodes.empty();
}

std::string help_for_endpoint(const std::string& text, const Desired& desired) {
  std::vector<std::string> names;
  std::vector<std::string> meant;
  for (const auto& [name, workload] : desired.workloads) names.push_back(name);
  for (const auto& [name, group] : desired.rows_of(catalog::port_group()))
    (name == text ? meant : names).push_back('@' + name);
  for (const auto& [name, row] : desired.rows_of(catalog::logical_switch()))
    (name == text ? meant : names).push_back(name + "/*");
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    (port.name == text || port.row_name() == text ? meant : names).push_back(key);
  if (meant.empty()) meant = near_names(text, names);
  if (!meant.empty()) return "did you mean `" + meant.front() + "`?";
  return "write a port as `SWITCH/PORT`, the ports of a switch as `SWITCH/*`, a port group as `@GROUP`, a "
         "workload, an IP address or network, or `*`";
}

void check_endpoints(const CheckSpec& check, const Desired& desired, Diags& diags) {
  constexpr std::size_t kMostSuggestions = 100;  // each one compares all names
  const TrafficSpec& traffic = check.traffic;
  for (const auto& [key, texts] :
       {std::pair("from", &traffic.from), std::pair("to", &traffic.to), std::pair("except", &traffic.except)})
    for (const std::string& text : *texts) {
      if (const auto workload = desired.workloads.find(text);
          workload != desired.workloads.end() && !workload->second.iface_id.empty())
        diags
            .error("bad-value", check.places.at(key),
                   fmt::format("the port of workload `{}` is not in the configuration", text))
            .help = "use a `ping` check for this workload";
      if (is_defined(Selector::parse(text), desired) || may_have_unmanaged_ports(desired)) continue;
      Diag& diag = diags.error(
          "unknown-reference", check.places.at(key),
          fmt::format("`{}` in [[checks]] refers to {}, which is not defined", key, in_backticks(text)));
      if (diags.size() < kMostSuggestions) diag.help = help_for_endpoint(text, desired);
    }
}

void check_keys_of_check(const CheckSpec& check, Diags& diags) {
  const Places& places = check.places;
  if (places.has("ping")) {
    for (const char* const key : {"from", "to", "except", "tcp", "udp", "icmp", "expect"})
      if (places.has(key))
        diags.error("bad-value", places.at(key), fmt::format("a check cannot have both `ping` and `{}`", key))
            .help = "replace `ping` with `from`, `to` and icmp = true";
    return;
  }
  for (const char* const key : {"from", "to"})
    if (!places.has(key))
      diags.error("missing-key", places.self, fmt::format("[[checks]] has no `{}`", key)).help =
          "a check needs `from`, `to` and a protocol, such as from = \"@web\", to = \"db/db1\", tcp = 5432";
  if (places.has("from") && places.has("to") && !places.has("tcp") && !places.has("udp") &&
      !check.traffic.icmp)
    diags
        .error("missing-key", places.has("icmp") ? places.at("icmp") : places.self,
               "[[checks]] has no protocol")
        .help = "add tcp = PORT, udp = PORT or icmp = true; tcp = \"1-65535\" means all TCP ports";
}

}  // namespace

bool is_defined(const Selector& selector, const Desired& desired) {
  switch (selector.kind) {
    case Selector::Kind::group:
      return desired.find(catalog::port_group(), selector.name) != nullptr;
    case Selector::Kind::whole_switch:
      return desired.find(catalog::logical_switch(), selector.name) != nullptr;
    case Selector::Kind::port:
      return desired.find(catalog::logical_switch_port(), selector.name) != nullptr;
    case Selector::Kind::workload:
      return desired.workloads.contains(selector.name);
    default:
      return true;
  }
}

void assume_unmanaged_endpoints(Desired& desired, Diags& diags) {
  constexpr std::size_t kMostSuggestions = 100;
  for (const CheckSpec& check : desired.checks)
    for (const auto& [key, texts] :
         {std::pair("from", &check.traffic.from), std::pair("to", &check.traffic.to),
          std::pair("except", &check.traffic.except)})
      for (const std::string& text : *texts) {
        if (is_defined(Selector::parse(text), desired)) continue;
        Diag& diag = diags.warning("needs-unmanaged-part", check.places.at(key),
                                   fmt::format("`{}` in [[checks]] refers to {}, which is not in the "
                                               "configuration; unless it exists in OVN, the check fails",
                                               key, in_backticks(text)));
        if (diags.size() < kMostSuggestions) diag.help = help_for_endpoint(text, desired);
        desired.assumptions.push_back({{}, diag.slug, key, text, diag.span});
      }
}

void check_traffic(const Desired& desired, Diags& diags) {
  for (const CheckSpec& check : desired.checks) {
    check_keys_of_check(check, diags);
    check_endpoints(check, desired, diags);
  }
}

}  // namespace kiln::config
