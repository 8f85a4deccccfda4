#include "health/rejected_rows.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/rejected_flows.h"
#include "model/id.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/gateways.h"
#include "network/ports.h"
#include "resources/ids.h"

// The patterns are messages of OVN 23.03 to 26.03. A message that no pattern matches is harmless, or is about
// a column that the configuration cannot set.

namespace kiln::health {
namespace {

using Captures = std::vector<std::string>;

/// Matches a whole message. Each `*` of the pattern captures the shortest text that lets the next part match.
std::optional<Captures> capture(std::string_view pattern, std::string_view text) {
  Captures captures;
  std::size_t star = pattern.find('*');
  if (!text.starts_with(pattern.substr(0, star))) return std::nullopt;
  text.remove_prefix(std::min(star, pattern.size()));
  while (star != std::string_view::npos) {
    pattern.remove_prefix(star + 1);
    star = pattern.find('*');
    const std::string_view literal = pattern.substr(0, star);
    const std::size_t at = star == std::string_view::npos ? text.rfind(literal) : text.find(literal);
    if (at == std::string_view::npos) return std::nullopt;
    captures.emplace_back(text.substr(0, at));
    text.remove_prefix(at + literal.size());
  }
  return text.empty() ? std::optional(captures) : std::nullopt;
}

/// The distinct messages. A line without a level continues the message before it: a match may have newlines.
std::set<std::string> messages_in(const std::vector<std::string>& lines) {
  std::vector<std::string> messages;
  bool continues = false;
  for (const std::string& line : lines) {
    std::size_t start = std::string::npos;
    std::string_view found;
    for (const std::string_view level : {"|EMER|", "|ERR|", "|WARN|", "|INFO|", "|DBG|"})
      if (const std::size_t at = line.find(level); at < start) {
        start = at;
        found = level;
      }
    if (found.empty()) {
      if (continues && !line.empty()) messages.back() += '\n' + line;
      continue;
    }
    const std::string_view message = std::string_view(line).substr(start + found.size());
    // Before OVN 26.03, bad port security is logged at the level INFO.
    continues = found == "|ERR|" || found == "|WARN|" || message.starts_with("invalid syntax");
    if (continues) messages.emplace_back(message);
  }
  return {messages.begin(), messages.end()};
}

/// One row, and what a message says.
struct Suspect {
  const Desired& desired;
  const RowSpec& row;
  const Captures& said;

  bool is(const char* key, std::size_t index) const { return row.text(key) == said[index]; }
  bool is_named(std::size_t index) const { return row.row_name() == said[index]; }
  bool is_on_router(std::size_t index) const { return row.parent == said[index]; }
  bool has_uuid(std::size_t index) const {
    return resources::row_uuid(owner_mark(desired.cluster.name, resources::row_id(row))).text() ==
           said[index];
  }
  /// The value of a key in one of the row's maps, or "".
  std::string entry(const char* map, const std::string& key) const {
    return network::Row(row).entry(map, key);
  }
  bool lists(const char* key, std::size_t index) const {
    const std::vector<std::string> texts = written_value(row, key).as_strings();
    return std::ranges::find(texts, said[index]) != texts.end();
  }
  bool has_row(const RowKind& kind, const std::string& name) const {
    return std::ranges::any_of(desired.rows_of(kind),
                               [&](const auto& other) { return other.second.row_name() == name; });
  }
  /// True if a VIP or a backend of the load balancer is the subject of the error.
  bool has_endpoint(std::size_t index) const {
    for (const auto& [vip, backends] : std::get<TextMap>(row.at("vips"))) {
      if (said[index].starts_with(vip + ": ")) return true;
      for (const std::string& backend : split(backends, ','))
        if (said[index].starts_with(backend + ": ")) return true;
    }
    return false;
  }
};

struct LogRule {
  std::vector<std::string_view> patterns;  ///< variants of one message, with the same captures
  const RowKind& (*kind)();
  const char* key;  ///< at fault; "" for the whole row
  std::function<bool(const Suspect&)> applies;
  const char* effect;
  const char* fix;
  bool self_contained = true;
  const char* daemon = "ovn-northd";
};

constexpr const char* kUnusedKey = "choose a tunnel key that no other row requests";

std::vector<LogRule> rules_of_switches() {
  using catalog::logical_switch;
  using catalog::logical_switch_port;
  return {
      {{"duplicate logical port *", "duplicate logical router port *"},
       logical_switch_port,
       "name",
       [](const Suspect& s) { return s.is_named(0) && s.has_row(catalog::logical_router_port(), s.said[0]); },
       "ignores one of two ports with the same name",
       "rename this port or the router port",
       false},
      {{"Unknown port type '*' set on logical switch '*'."},
       logical_switch_port,
       "type",
       [](const Suspect& s) { return s.is("type", 0) && s.is_named(1); },
       "does not know the port's type",
       "correct `type`"},
      {{"invalid syntax '*' in address"},
       logical_switch_port,
       "addresses",
       [](const Suspect& s) {
         // ovn-controller also logs this for the keywords, which are valid.
         const std::string& address = s.said[0];
         return address != "unknown" && address != "router" && !address.contains("dynamic") &&
                s.lists("addresses", 0);
       },
       "ignores an address of the port",
       "write a MAC address followed by IP addresses"},
      {{"More than one dynamic address configured for logical switch port '*'"},
       logical_switch_port,
       "addresses",
       [](const Suspect& s) {
         const auto is_dynamic = [](const std::string& address) { return address.contains("dynamic"); };
         return s.is_named(0) && std::ranges::count_if(network::address_entries(s.row), is_dynamic) > 1;
       },
       "ignores an address of the port",
       "keep only one dynamic address"},
      {{"invalid syntax '*' in port security*"},
       logical_switch_port,
       "port-security",
       [](const Suspect& s) { return s.row.flag("port-security") && s.lists("port-security", 0); },
       "ignores the port security, so the port can send from any address",
       "give the port a fixed MAC address and IP address",
       true,
       "ovn-controller"},
      {{"Invalid arp_proxy option: '*' at lsp '*'"},
       logical_switch_port,
       "options",
       [](const Suspect& s) { return s.entry("options", "arp_proxy") == s.said[0] && s.is_named(1); },
       "ignores `arp_proxy`",
       "list addresses or networks, after an optional MAC address"},
      {{"Logical switch port * requests same tunnel key * as another LSP or LRP"},
       logical_switch_port,
       "options",
       [](const Suspect& s) { return s.entry("options", "requested-tnl-key") == s.said[1] && s.is_named(0); },
       "ignores `requested-tnl-key`",
       kUnusedKey,
       false},
      {{"Logical switch * requests same tunnel key * as another logical switch or router",
        "Logical datapath * requests same tunnel key * as another logical datapath"},
       logical_switch,
       "other-config",
       [](const Suspect& s) {
         return s.entry("other-config", "requested-tnl-key") == s.said[1] && (s.is_named(0) || s.has_uuid(0));
       },
       "ignores `requested-tnl-key`",
       kUnusedKey,
       false},
      {{"*: bad 'subnet' *"},
       logical_switch,
       "other-config",
       [](const Suspect& s) { return s.entry("other-config", "subnet") == s.said[1]; },
       "assigns no dynamic IPv4 addresses",
       "set `subnet` to an IPv4 network with room for hosts, such as 10.0.1.0/24"},
      {{"*: bad 'ipv6_prefix' *: *", "*: bad 'ipv6_prefix' *"},
       logical_switch,
       "other-config",
       [](const Suspect& s) { return s.entry("other-config", "ipv6_prefix") == s.said[1]; },
       "assigns no dynamic IPv6 addresses",
       "set `ipv6_prefix` to a /64 network"},
      {{"*: bad exclude_ips (*)"},
       logical_switch,
       "other-config",
       [](const Suspect& s) { return !s.entry("other-config", "exclude_ips").empty() && s.has_uuid(0); },
       "may assign excluded addresses",
       "list addresses of `subnet` in `exclude_ips`, with ranges as FIRST..LAST",
       false},
      {{"*: Subnet address space has been exhausted."},
       logical_switch,
       "other-config",
       [](const Suspect& s) { return s.has_uuid(0); },
       "has no address left for a dynamic port",
       "use a larger `subnet`",
       false},
      {{"Required DHCPv4 options not defined for lport - \"*\""},
       catalog::dhcp_options,
       "options",
       [](const Suspect& s) {
         const bool lacks = s.entry("options", "server_id").empty() ||
                            s.entry("options", "server_mac").empty() ||
                            s.entry("options", "lease_time").empty();
         return lacks && std::ranges::any_of(s.desired.rows_of(logical_switch_port()), [&](const auto& port) {
                  return port.second.text("dhcpv4-options") == s.row.name &&
                         port.second.row_name() == s.said[0];
                });
       },
       "does not answer DHCP requests",
       "set `server_id`, `server_mac` and `lease_time`"},
      {{"server_id not present in the DHCPv6 options for lport *"},
       catalog::dhcp_options,
       "options",
       [](const Suspect& s) {
         return s.row.text("cidr").contains(':') && !normal_mac(s.entry("options", "server_id"));
       },
       "does not answer DHCPv6 requests",
       "set `server_id` to a MAC address",
       false},
      {{"Failed to initialize LB VIP: *"},
       catalog::load_balancer,
       "vips",
       [](const Suspect& s) { return s.has_endpoint(0); },
       "ignores a virtual address",
       "use one address family, and give a port for both the virtual address and its backends or for neither",
       false},
      {{"SCTP load balancers do not currently support health checks.* for load balancer *"},
       catalog::load_balancer,
       "protocol",
       [](const Suspect& s) { return s.row.text("protocol") == "sctp" && s.has_uuid(1); },
       "does not monitor the backends",
       "remove the health check",
       false},
      {{"bad hairpin_snat_ip * in load balancer *"},
       catalog::load_balancer,
       "options",
       [](const Suspect& s) { return s.entry("options", "hairpin_snat_ip") == s.said[0]; },
       "ignores `hairpin_snat_ip`",
       "set it to an IPv4 address, an IPv6 address, or one of each",
       true,
       "ovn-controller"}};
}

std::vector<LogRule> rules_of_routers() {
  using catalog::logical_router;
  using catalog::logical_router_port;
  return {
      {{"Bad configuration: The peer of router port * is a switch port"},
       logical_router_port,
       "peer",
       [](const Suspect& s) {
         return s.is_named(0) && s.has_row(catalog::logical_switch_port(), network::peer_of(s.row));
       },
       "does not connect the port",
       "use `switch` to connect a router port to a switch; `peer` names a port of another router",
       false},
      {{"Bad configuration: The peer of the switch port '*' (LRP peer: '*') has its own peer configuration: "
        "'*'"},
       logical_router_port,
       "peer",
       [](const Suspect& s) { return s.is_named(1) && s.is("peer", 2); },
       "does not connect the port to its switch",
       "remove either `peer` or the connection to the switch",
       false},
      {{"bad 'mac' *"},
       logical_router_port,
       "mac",
       [](const Suspect& s) { return s.is("mac", 0); },
       "ignores the port",
       "correct `mac`"},
      {{"bad 'networks' *", "invalid syntax '*' in networks"},
       logical_router_port,
       "networks",
       [](const Suspect& s) { return s.lists("networks", 0); },
       "ignores a network of the port",
       "write an address with the length of its network, such as 10.0.1.1/24"},
      {{"Bad configuration: distributed gateway port configured on port * on L3 gateway router"},
       logical_router_port,
       "ha-chassis-group",
       [](const Suspect& s) { return s.is_named(0) && s.row.places.has("ha-chassis-group"); },
       "ignores `ha-chassis-group`",
       "remove either `ha-chassis-group` or the router's option `chassis`",
       false},
      {{"Invalid address mode [*] defined"},
       logical_router_port,
       "ipv6-ra-configs",
       [](const Suspect& s) { return s.entry("ipv6-ra-configs", "address_mode") == s.said[0]; },
       "sends no router advertisements",
       "set `address_mode` to slaac, dhcpv6_stateful or dhcpv6_stateless"},
      {{"Logical router port * requests same tunnel key * as another LSP or LRP"},
       logical_router_port,
       "options",
       [](const Suspect& s) { return s.entry("options", "requested-tnl-key") == s.said[1] && s.is_named(0); },
       "ignores `requested-tnl-key`",
       kUnusedKey,
       false},
      {{"Logical router * requests same tunnel key * as another logical switch or router",
        "Logical datapath * requests same tunnel key * as another logical datapath"},
       logical_router,
       "options",
       [](const Suspect& s) {
         return s.entry("options", "requested-tnl-key") == s.said[1] && (s.is_named(0) || s.has_uuid(0));
       },
       "ignores `requested-tnl-key`",
       kUnusedKey,
       false},
      {{"bad ip * in options of router *"},
       logical_router,
       "options",
       [](const Suspect& s) {
         return s.entry("options", "lb_force_snat_ip") == s.said[0] ||
                s.entry("options", "dnat_force_snat_ip") == s.said[0];
       },
       "ignores a forced SNAT address",
       "it needs options.chassis on the router, and an IPv4 address, an IPv6 address, or one of each"}};
}

std::vector<LogRule> rules_of_routes() {
  using catalog::router_policy;
  using catalog::static_route;
  constexpr const char* kNoRoute = "ignores the route";
  constexpr const char* kNoPolicy = "ignores the policy";
  return {{{"bad 'nexthop' * in static route *", "bad next hop mask * in static route *"},
           static_route,
           "nexthop",
           [](const Suspect& s) { return s.is("nexthop", 0); },
           kNoRoute,
           "set `nexthop` to a single address"},
          {{"bad 'ip_prefix' * in static route *"},
           static_route,
           "ip-prefix",
           [](const Suspect& s) { return s.is("ip-prefix", 0); },
           kNoRoute,
           "set `ip-prefix` to an address or a network"},
          {{"Address family doesn't match between 'ip_prefix' * and 'nexthop' * in static route *"},
           static_route,
           "nexthop",
           [](const Suspect& s) { return s.is("ip-prefix", 0) && s.is("nexthop", 1); },
           kNoRoute,
           "use a next hop of the prefix's address family"},
          {{"nexthop [*] of the router policy with the match [*] do not belong to the same address family*"},
           router_policy,
           "nexthops",
           [](const Suspect& s) {
             const auto differs = [&](const std::string& hop) {
               return hop.contains(':') != s.said[0].contains(':');
             };
             return s.is("match", 1) && s.lists("nexthops", 0) &&
                    std::ranges::any_of(s.row.texts("nexthops"), differs);
           },
           kNoPolicy,
           "use next hops of one address family"}};
}

std::vector<LogRule> rules_of_nat() {
  using catalog::nat;
  constexpr const char* kNoNat = "ignores the NAT rule";
  const auto is_mixed = [](const RowSpec& rule) {
    return rule.text("logical-ip").contains(':') != rule.text("external-ip").contains(':');
  };
  return {
      {{"Bad ip address * in nat configuration for router *", "bad external ip * for nat",
        "Failed to extract ip address * in nat configuration for router *",
        "Invalid ip address * in nat configuration for router *"},
       nat,
       "external-ip",
       [](const Suspect& s) { return s.is("external-ip", 0); },
       kNoNat,
       "set `external-ip` to a single address"},
      {{"bad ip network or ip * for snat in router *"},
       nat,
       "logical-ip",
       [is_mixed](const Suspect& s) {
         return s.is("logical-ip", 0) &&
                (is_mixed(s.row) || !(IpAddress::parse(s.said[0]) || IpInterface::parse(s.said[0])));
       },
       kNoNat,
       "set `logical-ip` to an address or network of the same family as `external-ip`"},
      {{"bad ip * for dnat in router *"},
       nat,
       "logical-ip",
       [is_mixed](const Suspect& s) {
         return s.is("logical-ip", 0) && s.row.text("type") != "snat" &&
                (is_mixed(s.row) || !IpAddress::parse(s.said[0]));
       },
       kNoNat,
       "set `logical-ip` to a single address of the same family as `external-ip`"},
      {{"bad mac * for dnat in router *"},
       nat,
       "external-mac",
       [](const Suspect& s) { return s.is("external-mac", 0); },
       kNoNat,
       "correct `external-mac`"},
      {{"NAT rule: * not applied, since both allowed and exempt external ips set"},
       nat,
       "",
       [](const Suspect& s) { return s.has_uuid(0); },
       kNoNat,
       "clear either allowed_ext_ips or exempted_ext_ips of the NAT row",
       false},
      {{"Unable to determine gateway_port for NAT with external_ip: * configured on logical router: * with "
        "multiple distributed gateway ports"},
       nat,
       "external-ip",
       [](const Suspect& s) {
         if (!s.is("external-ip", 0) || !s.is_on_router(1)) return false;
         const network::Model model(s.desired);
         for (const network::Gateway& gateway : gateways_of(model, *model.at(s.row).parent))
           for (const Prefix& own : gateway.port ? networks_of(*gateway.port) : std::vector<Prefix>())
             if (own.contains(Ip::parse(s.said[0]).value_or(Ip{}))) return false;
         return true;
       },
       kNoNat,
       "use an `external-ip` in the network of one of the router's gateway ports",
       false}};
}

const std::vector<LogRule>& log_rules() {
  static const std::vector<LogRule> kRules = [] {
    std::vector<LogRule> all;
    for (const auto& some : {rules_of_switches(), rules_of_routers(), rules_of_routes(), rules_of_nat()})
      all.insert(all.end(), some.begin(), some.end());
    return all;
  }();
  return kRules;
}

void apply_log_rule(const Desired& desired, const LogRule& rule, const std::string& message,
                    std::vector<RejectedRow>& found) {
  for (const std::string_view pattern : rule.patterns) {
    const std::optional<Captures> said = capture(pattern, message);
    if (!said || std::ranges::any_of(*said, &std::string::empty)) continue;
    for (const auto& [key, row] : desired.rows_of(rule.kind()))
      if (rule.applies({desired, row, *said}))
        found.push_back({resources::row_id(row), row.places.at(rule.key),
                         std::string(rule.daemon) + ' ' + rule.effect + ": " + message, rule.fix,
                         rule.self_contained});
    return;
  }
}

/// Handles `error parsing WHAT "TEXT": ERROR`. The text may contain quotes itself, so every split is tried.
template <typename Add>
void apply_flow_rule(const Desired& desired, std::string_view what, std::string_view message, const Add& add,
                     std::vector<RejectedRow>& found) {
  const std::string start = "error parsing " + std::string(what) + " \"";
  if (!message.starts_with(start)) return;
  message.remove_prefix(start.size());
  constexpr std::string_view kEnd = "\": ";
  for (std::size_t at = message.find(kEnd); at != std::string_view::npos; at = message.find(kEnd, at + 1))
    add(desired, message.substr(0, at), message.substr(at + kEnd.size()), found);
  if (message.ends_with('"'))
    add(desired, message.substr(0, message.size() - 1), "it has an invalid token or template variable",
        found);
}

}  // namespace

std::vector<RejectedRow> rejected_rows(const Desired& desired, const std::vector<std::string>& log_lines) {
  std::vector<RejectedRow> found;
  for (const std::string& message : messages_in(log_lines)) {
    apply_flow_rule(desired, "match", message, add_rejected_match, found);
    apply_flow_rule(desired, "actions", message, add_rejected_actions, found);
    for (const LogRule& rule : log_rules()) apply_log_rule(desired, rule, message, found);
  }
  const auto subject = [](const RejectedRow& row) { return std::tie(row.resource, row.place); };
  std::ranges::stable_sort(found, {}, subject);
  const auto repeated = std::ranges::unique(found, {}, subject);
  found.erase(repeated.begin(), repeated.end());
  return found;
}

}  // namespace kiln::health
