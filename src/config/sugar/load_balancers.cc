#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/number.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/sugar/expand.h"
#include "config/sugar/range.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "network/gateways.h"

// `router` and `health-check` of a load balancer, and backends that are written as ports or groups.

namespace kiln::config {
namespace {

struct Backend : network::ServiceAddress {
  const RowSpec* row = nullptr;  ///< null if it was written as an address
};

/// Hosts send replies to these to their gateway. No host has the first (RFC 7600), and peering reserves the
/// second.
constexpr const char* kHairpinSources = "192.0.0.8 fd6b:696c:6e02:ffff::1";

/// The load balancers that name a router in `router`. A group keeps the number of references linear.
std::string balancer_group_of(const std::string& router) {
  return "router." + router;
}

struct NamedBackends {
  std::vector<std::string> names;  ///< for ports_of()
  std::optional<int> port;
};

/// Reads "@web:443" or "web/web[1-2]".
NamedBackends read_named_backends(const std::string& word) {
  const std::size_t colon = word.rfind(':');
  const std::optional<int> port =
      colon == std::string::npos ? std::nullopt : number_in<int>(word.substr(colon + 1));
  const std::string name = port ? word.substr(0, colon) : word;
  return {.names = names_in_range(name, kMostRangeNames).value_or(std::vector{name}), .port = port};
}

void add_checked_backends(Expansion& to, const std::string& word, CheckedBackends& checked) {
  if (const auto address = network::ServiceAddress::parse(word)) {
    checked.addresses.insert(address->ip);
    return;
  }
  for (const std::string& name : read_named_backends(word).names) {
    const auto ports = ports_of(to, name, {});
    if (!ports) return;
    for (const RowSpec* port : *ports) checked.switches.insert(port->parent);
  }
}

class BalancerExpansion {
 public:
  BalancerExpansion(Expansion& to, const MonitorAddresses& monitors)
      : to_(to), reach_(to), monitors_(monitors), nat_addresses_(nat_addresses(to.desired())) {}

  /// Returns the switches in whose domains the load balancer has its `dns-name`.
  std::set<std::string> expand(RowSpec& balancer) {
    attach(balancer);
    const bool is_named = !balancer.texts("dns-name").empty();
    std::set<std::string> switches;
    const bool is_checked = balancer.flag("health-check");
    if (!is_checked && balancer.places.has("health-check-options"))
      to_.diags()
          .warning("ignored-setting", balancer.places.at("health-check-options"),
                   "`health-check-options` has no effect without `health-check`")
          .help = "add health-check = true";
    TextMap vips = std::get<TextMap>(balancer.at("vips"));
    for (auto& [text, targets] : vips) {
      const auto vip = network::ServiceAddress::parse(text);
      const bool names_ports = targets.find_first_of("@/") != std::string::npos;
      if (!vip) continue;  // check_routers() reports it
      keep_hairpin_apart(balancer, *vip);
      const bool is_rewritten = names_ports || is_forward(balancer);
      if (!is_rewritten && !is_checked && !is_named) continue;
      const Span place = balancer.places.at("vips." + text);
      std::vector<Backend> backends = read_backends(*vip, targets, place);
      std::vector<std::string> texts;
      for (Backend& backend : backends) {
        if (is_forward(balancer) && backend.port == 0) backend.port = vip->port;
        texts.push_back(backend.text());
        check_route_to(backend, balancer, *vip, place);
      }
      if (is_rewritten) targets = join(texts, ",");
      if (is_checked) add_health_check(balancer, text, *vip, backends);
      if (is_named) add_switches(balancer, vip->ip, backends, switches);
    }
    balancer["vips"] = std::move(vips);
    std::erase_if(switches, [&](const std::string& on) {
      return dns_domain_of(to_, *to_.desired().find(catalog::logical_switch(), on)).empty();
    });
    if (is_named && switches.empty())
      to_.diags()
          .warning("no-dns-name", balancer.places.at("dns-name"),
                   fmt::format("load balancer `{}` gets no DNS name, because no switch with DNS names has "
                               "one of its backends or virtual addresses",
                               balancer.name))
          .help = "put a full name in a [dns] table";
    return switches;
  }

  /// On the router alone, replies to clients inside would not be translated.
  void attach_groups() {
    for (const auto& [name, router] : to_.rows(catalog::logical_router())) {
      attach_group(name, name);
      for (const std::string& peer : router.texts("peers")) {
        attach_group(name, peer);
        attach_group(peer, name);
      }
    }
  }

 private:
  static bool is_forward(const RowSpec& balancer) { return !balancer.origin.empty(); }

  const std::set<std::string>& inner_switches_of(const std::string& router) {
    const auto [known, is_new] = inner_switches_.try_emplace(router);
    if (const network::Row* row = to_.model().find(catalog::logical_router(), router);
        is_new && row != nullptr)
      known->second = inner_switches(to_.model(), *row);
    return known->second;
  }

  void attach(const RowSpec& balancer) {
    const std::string& router = balancer.text("router");
    if (router.empty()) return;
    to_.at(balancer.places.at("router"), "load balancers of router " + router);
    to_.append(to_.desired().row(catalog::logical_router(), router), "load-balancers", balancer.name);
    const auto [group, is_new] = groups_.try_emplace(router);
    if (is_new) group->second = to_.add(catalog::load_balancer_group(), balancer_group_of(router));
    if (group->second != nullptr) to_.append(*group->second, "load-balancers", balancer.name);
  }

  void attach_group(const std::string& owner, const std::string& clients_router) {
    const auto group = groups_.find(owner);
    if (group == groups_.end() || group->second == nullptr) return;
    to_.at(group->second->places.self);
    for (const std::string& on : inner_switches_of(clients_router))
      to_.append(to_.desired().row(catalog::logical_switch(), on), "load-balancer-groups",
                 group->second->name);
  }

  /// A backend that reaches itself has the virtual address as its source. If other hosts get that source from
  /// NAT, security groups could not tell them from the backend.
  void keep_hairpin_apart(RowSpec& balancer, const network::ServiceAddress& vip) {
    if (!balancer.text("router").empty() && nat_addresses_.contains(vip.ip))
      std::get<TextMap>(balancer["options"]).emplace("hairpin_snat_ip", kHairpinSources);
  }

  void check_route_to(const Backend& backend, const RowSpec& balancer, const network::ServiceAddress& vip,
                      const Span& place) {
    const RowSpec* router = to_.desired().find(catalog::logical_router(), balancer.text("router"));
    if (router == nullptr || (backend.row == nullptr && !is_forward(balancer))) return;
    const auto is_in_uplink = [&](const UplinkSpec& uplink) {
      return std::ranges::any_of(
          uplink.addresses, [&](const std::string& text) { return valid_prefix(text).contains(vip.ip); });
    };
    reach_.check(*router, backend.ip, place,
                 is_forward(balancer) || std::ranges::any_of(router->uplinks, is_in_uplink));
  }

  std::vector<Backend> read_backends(const network::ServiceAddress& vip, const std::string& targets,
                                     const Span& place) {
    std::vector<Backend> backends;
    for (const std::string& word : split(targets, ',')) {
      if (const auto address = network::ServiceAddress::parse(word)) {
        backends.push_back({*address});
        continue;
      }
      // Without a port of its own, a backend has that of the virtual address.
      const auto [names, port] = read_named_backends(word);
      for (const std::string& each : names)
        if (!add_ports(each, {vip.ip, port.value_or(vip.port)}, place, backends)) break;
    }
    std::set<std::string> seen;
    std::erase_if(backends, [&](const Backend& backend) { return !seen.insert(backend.text()).second; });
    return backends;
  }

  /// `like` has the IP version and the port of the backends. Returns false after an error.
  bool add_ports(const std::string& name, const network::ServiceAddress& like, const Span& place,
                 std::vector<Backend>& backends) {
    const auto ports = ports_of(to_, name, place);
    if (!ports) return false;
    const std::size_t before = backends.size();
    for (const RowSpec* port : *ports)
      if (const std::optional<Ip> ip = first_ip(*port, like.ip.v6))
        backends.push_back({{*ip, like.port}, port});
    if (ports->empty() || backends.size() > before) return true;
    to_.diags()
        .error("bad-address", place,
               fmt::format("backend {} has no IPv{} address", in_backticks(name), like.ip.v6 ? 6 : 4))
        .help = "give its switch a `subnet` of that IP version, or its ports an `ip`";
    return false;
  }

  /// The port with this address. Where networks overlap, one on a switch of the load balancer's router.
  const RowSpec* port_with(const Ip& ip, const RowSpec& balancer) {
    std::vector<const network::Row*> ports = to_.model().ports_with(ip);
    if (ports.size() > 1)
      std::erase_if(ports, [&](const network::Row* port) {
        return !inner_switches_of(balancer.text("router")).contains(port->parent->label());
      });
    return ports.size() == 1 ? ports.front()->spec() : nullptr;
  }

  void add_switches(const RowSpec& balancer, const Ip& vip, const std::vector<Backend>& backends,
                    std::set<std::string>& switches) {
    for (const Backend& backend : backends)
      if (const RowSpec* port = backend.row ? backend.row : port_with(backend.ip, balancer))
        switches.insert(port->parent);
    for (const std::string& on : inner_switches_of(balancer.text("router")))
      for (const Prefix& subnet : subnets_of(to_.model(), *to_.desired().find(catalog::logical_switch(), on)))
        if (subnet.contains(vip)) switches.insert(on);
  }

  /// "PORT:SOURCE", or "" if the backend has no known port or its subnet no free address.
  std::string monitor_mapping(const Backend& backend, const RowSpec& balancer) {
    const RowSpec* port = backend.row ? backend.row : port_with(backend.ip, balancer);
    if (!port || !monitors_.contains(port->parent) || port->row_name().contains(':')) return "";
    for (const Prefix& source : monitors_.at(port->parent))
      if (source.contains(backend.ip))
        return port->row_name() + ':' + network::ServiceAddress{source.address}.host();
    return "";
  }

  void add_health_check(RowSpec& balancer, const std::string& text, const network::ServiceAddress& vip,
                        const std::vector<Backend>& backends) {
    const Span place = balancer.places.at("health-check");
    if (vip.port == 0 || balancer.text("protocol") == "sctp") {
      to_.diags()
          .error("bad-value", place, fmt::format("OVN cannot check the backends of {}", in_backticks(text)))
          .help = "a health check needs TCP or UDP, and a virtual address with a port";
      return;
    }
    // A backend without a mapping would get no traffic.
    for (const Backend& backend : backends) {
      auto& mappings = std::get<TextMap>(balancer["ip-port-mappings"]);
      if (mappings.contains(backend.host())) continue;
      if (std::string mapping = monitor_mapping(backend, balancer); !mapping.empty())
        mappings[backend.host()] = std::move(mapping);
      else
        to_.diags()
            .error("bad-address", place,
                   fmt::format("OVN cannot check backend {} of load balancer `{}`", backend.text(),
                               balancer.name))
            .help =
            "a checked backend must be a port without `:` in its name, on a switch with a `subnet` or a "
            "router, and its subnet needs "
            "one free address for the probes";
    }
    TextMap options = std::get<TextMap>(balancer.at("health-check-options"));
    options.insert({{"interval", "2"}, {"timeout", "2"}, {"success_count", "2"}, {"failure_count", "2"}});
    to_.at(place, "health check of load balancer " + balancer.name);
    to_.add(catalog::health_check(), balancer.name + '/' + text,
            {{"vip", text}, {"options", std::move(options)}});
  }

  Expansion& to_;
  RouterReach reach_;
  std::map<std::string, std::set<std::string>> inner_switches_;  ///< by router
  const MonitorAddresses& monitors_;
  std::set<Ip> nat_addresses_;
  std::map<std::string, RowSpec*> groups_;  ///< by router; null if the name is taken
};

}  // namespace

NamedBalancers expand_load_balancers(Expansion& to, const MonitorAddresses& monitors) {
  BalancerExpansion expansion(to, monitors);
  NamedBalancers named;
  for (auto& [name, balancer] : to.rows(catalog::load_balancer()))
    for (const std::string& on : expansion.expand(balancer)) named[on].push_back(&balancer);
  expansion.attach_groups();
  return named;
}

void spare_routed_vlans(Expansion& to) {
  const Desired& desired = to.desired();
  if (desired.has_one_chassis() || desired.rows_of(catalog::load_balancer_group()).empty()) return;
  to.next_step();
  std::vector<std::string> labels;
  for (const auto& [on, router] : switches_that_track_one_way(to.model()))
    if (!gateways_of(to.model(), *router).empty()) labels.push_back(on->label());
  const auto is_generated = [&](const std::string& name) {
    const RowSpec* const group = desired.find(catalog::load_balancer_group(), name);
    return group != nullptr && group->generated && to.has_defaults(4);
  };
  for (const std::string& label : labels) {
    RowSpec& on = to.desired().row(catalog::logical_switch(), label);
    std::vector<std::string> groups = on.texts("load-balancer-groups");
    if (std::erase_if(groups, is_generated) > 0) on["load-balancer-groups"] = std::move(groups);
  }
}

CheckedBackends checked_backends(Desired& desired) {
  Diags reported_later;
  Expansion to(desired, reported_later);
  CheckedBackends checked;
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer()))
    if (balancer.flag("health-check"))
      for (const auto& [vip, targets] : std::get<TextMap>(balancer.at("vips")))
        for (const std::string& word : split(targets, ',')) add_checked_backends(to, word, checked);
  return checked;
}

}  // namespace kiln::config
