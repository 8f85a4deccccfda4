#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/ip.h"
#include "base/option_flag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/host_settings.h"
#include "network/recipes/default_options.h"
#include "network/recipes/mtu_bypass.h"
#include "network/recipes/security_acls.h"
#include "network/routing_table.h"

// What a router with an uplink or a subnet needs for real guests: path MTU discovery, neighbours that expire,
// a source check, and one chassis that sends with its MAC address on a physical network.

namespace kiln::config {
namespace {

/// The MTU of the hosts on each switch, where the configuration tells it. A guess could cut working traffic.
class SwitchMtus {
 public:
  explicit SwitchMtus(const Desired& desired) : desired_(desired) {
    for (const auto& [name, workload] : desired.workloads)
      if (const RowSpec* port = desired.find(catalog::logical_switch_port(), workload.port))
        of_workloads_[port->parent] = std::max(of_workloads_[port->parent], workload.mtu);
  }

  std::optional<int> of(const RowSpec& on) const {
    if (!on.texts("subnet").empty()) return network::mtu_of_switch(on).value_or(network::kEthernetMtu);
    std::optional<int> largest;
    if (const auto found = of_workloads_.find(on.name); found != of_workloads_.end()) largest = found->second;
    std::set<std::string> sets;
    for (const RowSpec* port : desired_.rows_in(on, catalog::logical_switch_port()))
      sets.insert(port->text("dhcpv4-options"));
    for (const std::string& name : sets)
      if (const RowSpec* set = desired_.find(catalog::dhcp_options(), name))
        largest = std::max(largest, network::dhcp_offer(*set).mtu);
    return largest;
  }

 private:
  const Desired& desired_;
  std::map<std::string, int> of_workloads_;
};

class RouterDefaults {
 public:
  RouterDefaults(Expansion& to, RowSpec& router)
      : to_(to), router_(router), row_(to.model().at(router)), gateways_(gateways_of(to.model(), row_)) {
    for (const network::Link& link : to.model().links_of(row_))
      if (link.on->spec() == nullptr || link.switch_port == nullptr)
        continue;
      else if (!router.uplinks.empty() && link.router_port->label() == router.name + "/uplink")
        uplink_ = &link;
      else if (!is_gateway_port(to.model(), *link.router_port))
        inner_.push_back(&link);
    for (const network::Translation& vip : vips_on(to.model(), row_)) vips_.insert(vip.outer.ip);
    const auto is_physical = [&](const network::Link* each) {
      return !to.model().localnets_of(*each->on).empty();
    };
    has_only_physical_networks_ =
        std::ranges::all_of(inner_, is_physical) &&
        to.model().children(row_, catalog::logical_router_port()).size() == inner_.size() + 1;
  }

  void add(const SwitchMtus& mtus) {
    const auto has_subnet = [](const network::Link* link) { return !link->on->texts("subnet").empty(); };
    if (uplink_ == nullptr && std::ranges::none_of(inner_, has_subnet)) return;
    to_.set_default_options(router_, network::router_options());
    limit_packet_sizes(mtus);
    for (const network::Link* link : inner_) {
      if (!link->on->text("physnet").empty()) keep_to_gateway(*link);
      if (has_subnet(link)) refuse_queries_to_gateway(*link);
    }
    if (uplink_ == nullptr) return;
    if (!uplink().uses_bgp() && uplink().announce) announce_addresses();
    if (uplink().source_check) drop_inner_sources();
    if (!uplink().outbound.empty()) admit_only_replies(to_, router_, inner_, inner_sources());
  }

 private:
  const UplinkSpec& uplink() const { return router_.uplinks.front(); }
  void set_options(const network::Row& row, const TextMap& options) {
    to_.set_default_options(to_.desired().row(*row.kind, row.spec()->key()), options);
  }

  void limit_packet_sizes(const SwitchMtus& mtus) {
    std::vector<std::pair<int, const network::Link*>> known;
    for (const network::Link* link : inner_)
      if (const std::optional<int> mtu = mtus.of(*link->on->spec())) known.emplace_back(*mtu, link);
    std::ranges::stable_sort(known, {}, [](const auto& each) { return each.first; });
    const int outer = uplink_ == nullptr ? 0 : limit_uplink(known.empty() ? 0 : known.front().first);
    if (outer > 0 && !uplink().mtu) spare_larger_networks(mtus, outer);
    // The ICMP error of an inner port does not reach a sender beyond NAT.
    if (outer > 0 && uplink().mtu && !known.empty() && known.front().first < outer &&
        !to_.model().nat_of(row_).empty())
      to_.diags()
          .warning(
              "large-uplink-mtu", uplink().places.at("mtu"),
              fmt::format(
                  "packets from outside that exceed the MTU of switch `{}`, {}, are lost without an ICMP "
                  "error if they pass NAT",
                  known.front().second->on->label(), known.front().first))
          .help = "remove `mtu` from the uplink, or give that switch a router of its own";
    for (const auto& [mtu, link] : known)
      if (mtu < std::max(known.back().first, outer) && !link->on->texts("subnet").empty())
        set_options(*link->router_port, network::mtu_options(mtu));
  }

  void spare_larger_networks(const SwitchMtus& mtus, int limit) {
    network::MtuBypass bypass;
    const network::RoutingTable table(to_.model(), row_);
    for (const network::Link* link : inner_) {
      const std::optional<int> mtu = mtus.of(*link->on->spec());
      const bool is_physical = !to_.model().localnets_of(*link->on).empty();
      if (mtu ? *mtu <= limit : !is_physical) continue;
      for (const network::RoutingTable::Entry& route : table.entries())
        if (route.port == link->router_port && !route.is_by_source)
          bypass.add_network(route.prefix, mtu.value_or(0) <= network::kEthernetMtu);
    }
    const auto& options = std::get<TextMap>(uplink_->router_port->spec()->at("options"));
    if (bypass.empty() || !options.contains("gateway_mtu") || !to_.has_defaults(3)) return;
    for (const auto& [external, rule] : to_.model().nat_of(row_))
      if (const auto nat = read_nat(*rule)) bypass.add_translation(external, nat->internal);
    for (const network::Translation& vip : vips_on(to_.model(), row_))
      for (const network::ServiceAddress& backend : vip.inner)
        bypass.add_translation(vip.outer.ip, Prefix::of(backend.ip));
    set_options(*uplink_->router_port, bypass.options(uplink_->router_port->name()));
  }

  /// Returns the limit.
  int limit_uplink(int least_mtu) {
    const bool has_ipv6 =
        std::ranges::any_of(networks_behind(to_.model(), row_),
                            [](const Prefix& each) { return each.address.v6; }) ||
        std::ranges::any_of(uplink().addresses, [](const std::string& text) { return text.contains(':'); });
    const int mtu = uplink().mtu.value_or(network::gateway_mtu_for(least_mtu, has_ipv6));
    const int least = network::gateway_mtu_for(576, has_ipv6);
    if (!uplink().mtu)
      set_options(*uplink_->router_port, network::mtu_options(mtu));
    else if (mtu > 0 && mtu < least)
      to_.diags()
          .error("out-of-range", uplink().places.at("mtu"),
                 fmt::format("the `mtu` of an uplink{} must be at least {}", has_ipv6 ? " with IPv6" : "",
                             least))
          .help = "write 0 to let packets of every size pass";
    else
      std::get<TextMap>(
          to_.desired().row(catalog::logical_router_port(), router_.name + "/uplink")["options"])
          .merge(network::mtu_options(mtu));
    return mtu;
  }

  /// False if that is not known.
  bool gateway_reaches(const std::string& physnet) const {
    if (gateways_.size() != 1 || gateways_.front().port == nullptr) return false;
    if (uplink_ != nullptr && uplink().physnet == physnet) return true;
    const auto& nodes = to_.desired().nodes;
    return std::ranges::all_of(gateways_.front().chassis(), [&](const std::string& name) {
      return nodes.contains(name) && maps(nodes.at(name), physnet);
    });
  }

  static bool maps(const NodeSpec& node, const std::string& physnet) {
    return std::ranges::any_of(node.bridges,
                               [&](const auto& named) { return named.second.physnet == physnet; });
  }

  static std::string chassis_mac(const NodeSpec& node, const std::string& physnet) {
    const auto mappings = node.controller_options.find("ovn-chassis-mac-mappings");
    if (mappings == node.controller_options.end()) return "";
    for (const std::string& entry : split(mappings->second, ','))
      if (entry.starts_with(physnet + ':')) return entry;
    return "";
  }

  void keep_to_gateway(const network::Link& link) {
    const std::string& physnet = link.on->text("physnet");
    const auto& nodes = to_.desired().nodes;
    std::vector<std::string> macs;  // that the nodes send with; "" for the router's own
    for (const auto& [name, node] : nodes)
      if (maps(node, physnet)) macs.push_back(chassis_mac(node, physnet));
    const bool are_distinct = std::set(macs.begin(), macs.end()).size() == macs.size();
    if ((!nodes.empty() && are_distinct) || !row_.option("chassis").empty()) return;
    if (gateway_reaches(physnet) && has_only_physical_networks_)
      set_options(*link.router_port, network::physical_network_options());
    else if (link.router_port->option("reside-on-redirect-chassis").empty())
      to_.diags()
          .warning(
              "flapping-router-mac", link.on->place("physnet"),
              fmt::format("each chassis sends on physical network `{}` with the MAC address of router `{}`, "
                          "so that address flaps in the physical switches",
                          physnet, router_.name))
          .help = fmt::format(
          "give each chassis its own address in `ovn-chassis-mac-mappings`, or use a router with only "
          "physical networks, and "
          "an "
          "`uplink` whose nodes have `{}`",
          physnet);
  }

  /// A router with a gateway drops UDP to its own addresses without an ICMP error, so each lookup of an
  /// unknown name would wait for the resolver's time-out. OVN answers the other queries before this ACL.
  void refuse_queries_to_gateway(const network::Link& link) {
    const RowSpec& on = *link.on->spec();
    if (gateways_.empty() || !on.flag("dns") || !on.texts("dns-servers").empty() ||
        !has_owned_names(*link.on))
      return;
    network::PeerAddresses own;
    for (const Ip& ip : ips_of(*link.router_port))
      if (!vips_.contains(ip) && !to_.model().nat_of(row_).contains(ip)) own.add(ip.v6, ip.text());
    if (own.empty() || !to_.has_defaults(2)) return;
    to_.at(on.places.at("subnet"), "subnet of switch " + on.name);
    const std::string key = fmt::format("{}/no-resolver.{}", on.name, as_key_part(link.router_port->label()));
    to_.add(catalog::switch_acl(), key,
            {{"direction", "to-lport"},
             {"priority", std::optional(0)},
             {"match", own.term("dst") + " && udp.dst == 53"},
             {"action", "reject"}});
    to_.desired().default_settings.push_back({&catalog::switch_acl(), key, "", true});
  }

  /// Without that, the error would also end the lookup of a port that has only one IP version.
  bool has_owned_names(const network::Row& on) const {
    return std::ranges::all_of(to_.model().references(on, "dns-records"),
                               [](const network::Row* set) { return turns_on(set->option("ovn-owned")); });
  }

  void announce_addresses() {
    const std::vector<Prefix> networks = network::networks_of(*uplink_->router_port);
    const auto is_private = [&](const Ip& vip) {
      return std::ranges::none_of(networks, [&](const Prefix& own) { return own.contains(vip); });
    };
    set_options(*uplink_->switch_port, network::announcement_options(std::ranges::any_of(vips_, is_private)));
  }

  /// The networks that the router routes inwards.
  std::set<Prefix> inner_sources() {
    std::set<Prefix> networks = networks_behind(to_.model(), row_);
    networks.merge(networks_of_peers(to_.desired(), router_));
    // A route may then lead to an appliance that passes the traffic on to the outside.
    const bool steers = steering_row(to_.desired(), router_) != nullptr;
    std::vector<Prefix> outside = network::networks_of(*uplink_->router_port);
    const std::size_t connected = outside.size();
    for (const RowSpec* route : to_.desired().rows_in(router_, catalog::static_route())) {
      const Prefix prefix = valid_prefix(route->text("ip-prefix")).network();
      const std::optional<Ip> hop = Ip::parse(route->text("nexthop"));
      if (prefix.length == 0 || !hop || route->text("policy") == "src-ip") continue;
      if (route->text("output-port") == uplink_->router_port->name() ||
          std::ranges::any_of(outside | std::views::take(connected),
                              [&](const Prefix& own) { return own.contains(*hop); }))
        outside.push_back(prefix);
      else if (!steers)
        networks.insert(prefix);
    }
    std::erase_if(networks, [&](const Prefix& network) {
      return std::ranges::any_of(outside, [&](const Prefix& outer) { return network.includes(outer); });
    });
    return networks;
  }

  /// Security groups know their peers by address, so the outside must not use an address that is routed
  /// inwards.
  void drop_inner_sources() {
    network::PeerAddresses sources;
    for (const Prefix& network : inner_sources()) sources.add(network.address.v6, network.text());
    if (sources.empty() || !to_.has_defaults(2)) return;
    // A BGP uplink has many ways in, and one way to the router.
    const std::string& on = uplink_->on->spec()->name;
    const std::string port = uplink().uses_bgp() ? "outport == " + match_string(uplink_->switch_port->name())
                                                 : "inport == " + match_string(on + "-localnet");
    to_.at(uplink().places.at("source-check"), "uplink of router " + router_.name);
    RowSpec* acl = to_.add(catalog::switch_acl(), on + "/inbound.spoofed",
                           {{"direction", uplink().uses_bgp() ? "to-lport" : "from-lport"},
                            {"priority", std::optional(1002)},
                            {"match", port + " && " + sources.term("src")},
                            {"action", "drop"}});
    if (acl != nullptr && uplink().log) to_.log(*acl, "warning");
    if (uplink().uses_bgp())
      to_.desired().default_settings.push_back({&catalog::switch_acl(), on + "/inbound.spoofed", ""});
  }

  Expansion& to_;
  RowSpec& router_;
  const network::Row& row_;
  std::vector<network::Gateway> gateways_;
  const network::Link* uplink_ = nullptr;
  std::vector<const network::Link*> inner_;
  std::set<Ip> vips_;
  bool has_only_physical_networks_ = false;
};

}  // namespace

void expand_router_defaults(Expansion& to) {
  const auto any = [&](const RowKind& kind, const auto& test) {
    return std::ranges::any_of(to.desired().rows_of(kind),
                               [&](const auto& named) { return test(named.second); });
  };
  if (!any(catalog::logical_router(), [](const RowSpec& router) { return !router.uplinks.empty(); }) &&
      !any(catalog::logical_switch(), [](const RowSpec& on) { return !on.texts("subnet").empty(); }))
    return;
  // Rows are copied on their first change. Copying them now keeps the model's pointers valid.
  for (const RowKind* kind :
       {&catalog::logical_router(), &catalog::logical_router_port(), &catalog::logical_switch_port(),
        &catalog::switch_acl(), &catalog::address_set()})
    to.rows(*kind);
  const SwitchMtus mtus(to.desired());
  for (auto& [name, router] : to.rows(catalog::logical_router())) RouterDefaults(to, router).add(mtus);
}

}  // namespace kiln::config
