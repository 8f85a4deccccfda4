#include "config/checks/check_traffic.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/lower_case.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/sugar/endpoints.h"
#include "model/spec.h"
#include "model/traffic.h"
#include "network/ports.h"

namespace kiln::config {
namespace {

bool may_have_unmanaged_ports(const Desired& desired) {
  return desired.has_external_databases() || !desired.clients.empty() || !desired.provider.nodes.empty();
}

bool is_known(const std::string& text, const Desired& desired) {
  return is_defined(Selector::parse(text), desired) || names_outside(desired, text) ||
         !find_sets(desired, text).empty();
}

std::string help_for_endpoint(const std::string& text, const Desired& desired) {
  if (means_everything(text)) return "write `*` for every port and the outside";
  if (text.starts_with("floating-ip/"))
    return "write `floating-ip/ADDRESS` with an address in `floating-ips` of a router";
  std::vector<std::string> names;
  std::vector<std::string> meant;
  for (const auto& [name, workload] : desired.workloads) names.push_back(name);
  for (const auto& [name, group] : desired.rows_of(catalog::port_group()))
    (name == text ? meant : names).push_back('@' + name);
  for (const auto& [name, row] : desired.rows_of(catalog::logical_switch()))
    (name == text ? meant : names).push_back(name + "/*");
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    (port.name == text || port.row_name() == text ? meant : names).push_back(key);
  for (const auto& [name, row] : desired.rows_of(catalog::load_balancer()))
    (name == text ? meant : names).push_back("load-balancer/" + name);
  for (const auto& [name, row] : desired.rows_of(catalog::address_set()))
    (name == text ? meant : names).push_back('$' + name);
  names.emplace_back(kOutsideEndpoint);
  if (std::string now = renamed_endpoint(desired, text); !now.empty()) meant = {std::move(now)};
  if (meant.empty()) meant = near_names(text, names);
  if (!meant.empty()) return "did you mean `" + meant.front() + "`?";
  if (text.starts_with("load-balancer/")) return "define it in [load-balancers], or remove the check";
  return "write a port as `SWITCH/PORT`, the ports of a switch as `SWITCH/*`, a port group as `@GROUP`, a "
         "workload, `load-balancer/NAME`, an IP address or network, an address set as `$NAME`, `outside` or "
         "`*`";
}

bool names_translation(const Selector& selector, const Desired& desired) {
  return (!selector.load_balancer().empty() || !selector.floating_ip().empty()) &&
         desired.find(catalog::logical_switch(), selector.name.substr(0, selector.name.find('/'))) == nullptr;
}

bool has_translation(const Selector& selector, const Desired& desired) {
  if (!selector.load_balancer().empty())
    return desired.find(catalog::load_balancer(), selector.load_balancer()) != nullptr;
  return std::ranges::any_of(desired.rows_of(catalog::nat()), [&](const auto& rule) {
    return rule.second.text("type") != "snat" && rule.second.text("external-ip") == selector.floating_ip();
  });
}

void check_form_of_endpoint(const std::string& key, const std::string& text, const Span& place,
                            const Desired& desired, Diags& diags) {
  const Selector selector = Selector::parse(text);
  if (const auto prefix = Prefix::parse(selector.name); prefix && selector.has_host_bits())
    diags
        .warning("ambiguous-network", place,
                 fmt::format("`{}` in [[checks]] has {}, which could mean a host or a network, so kiln "
                             "cannot decide the check",
                             key, in_backticks(text)))
        .help = fmt::format("write {} for the host, or {} for the network", prefix->address.text(),
                            cidr_text(prefix->network()));
  if (const auto sets = find_sets(desired, text);
      !sets.empty() && !network::address_entries(*sets.front()).empty() && networks_in(sets).empty())
    diags.error("bad-address", place, "address set " + in_backticks(text) + " holds MAC addresses").help =
        "use a set of IP addresses";
  if (key == "from" && names_translation(selector, desired) && has_translation(selector, desired))
    diags.error("bad-value", place, in_backticks(text) + " cannot start a connection").help =
        "name the ports behind it in `from`";
}

void check_endpoints(const CheckSpec& check, const Desired& desired, Diags& diags) {
  constexpr std::size_t kMostSuggestions = 100;  // each one compares all names
  const TrafficSpec& traffic = check.traffic;
  for (const auto& [key, texts] :
       {std::pair("from", &traffic.from), std::pair("to", &traffic.to), std::pair("except", &traffic.except)})
    for (const std::string& text : *texts) {
      check_form_of_endpoint(key, text, check.places.at(key), desired, diags);
      if (const auto workload = desired.workloads.find(text);
          workload != desired.workloads.end() && !workload->second.iface_id.empty())
        diags
            .error("bad-value", check.places.at(key),
                   fmt::format("the port of workload `{}` is not in the configuration", text))
            .help = "use a `ping` check for this workload";
      if (is_known(text, desired) || may_have_unmanaged_ports(desired)) continue;
      Diag& diag = diags.error(
          "unknown-reference", check.places.at(key),
          fmt::format("`{}` in [[checks]] refers to {}, which is not defined", key, in_backticks(text)));
      if (diags.size() < kMostSuggestions) diag.help = help_for_endpoint(text, desired);
    }
}

void check_keys_of_check(const CheckSpec& check, Diags& diags) {
  const Places& places = check.places;
  if (places.has("ping")) {
    for (const char* const key :
         {"from", "to", "except", "tcp", "udp", "icmp", "expect", "size", "dhcp", "resolve"})
      if (places.has(key))
        diags.error("bad-value", places.at(key), fmt::format("a check cannot have both `ping` and `{}`", key))
            .help = "replace `ping` with `from`, `to` and icmp = true";
    return;
  }
  const bool needs_target = !(check.traffic.dhcp || places.has("resolve")) || places.has("tcp") ||
                            places.has("udp") || check.traffic.icmp || places.has("size");
  for (const IcmpType& type : check.traffic.icmp_types)
    if (!type.is_echo_request())
      diags
          .error("bad-value", places.at("icmp"),
                 "a check can send only echo requests, not ICMP type " + type.text)
          .help = "write icmp = \"echo-request\"";
  if (places.has("size") && !check.traffic.expects_allow())
    diags.error("bad-value", places.at("size"), "a check with `size` cannot expect `deny`").help =
        "remove `size`; a denial holds for packets of any size";
  for (const std::string key : {"from", "to"})
    if (!places.has(key) && (key == "from" || needs_target))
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

bool means_everything(std::string_view text) {
  const std::string word = lower_case(text);
  return word == "any" || word == "all" || word == "anywhere";
}

bool is_defined(const Selector& selector, const Desired& desired) {
  switch (selector.kind) {
    case Selector::Kind::group:
      return desired.find(catalog::port_group(), selector.name) != nullptr;
    case Selector::Kind::whole_switch:
      return desired.find(catalog::logical_switch(), selector.name) != nullptr;
    case Selector::Kind::port:
      return names_translation(selector, desired)
                 ? has_translation(selector, desired)
                 : desired.find(catalog::logical_switch_port(), selector.name) != nullptr;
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
        if (is_known(text, desired)) continue;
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
