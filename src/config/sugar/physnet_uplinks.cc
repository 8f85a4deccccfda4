#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/ip.h"
#include "base/prefix_set.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/gateways.h"
#include "network/recipes/uplink_rows.h"

// `uplink` of a router with `physnet`: an external switch, a gateway port, default routes, SNAT and a filter.

namespace kiln::config {
namespace {

/// The uplinks of one physical network and VLAN, each with the IPv4 addresses that it answers ARP for.
using Segment = std::vector<std::pair<const RowSpec*, std::vector<std::string>>>;
using Segments = std::map<std::pair<std::string, int>, Segment>;

std::string uplink_name(const RowSpec& router) {
  return "uplink." + router.name;
}

void add_inbound_acl(Expansion& to, const RowSpec& router, const std::string& name, int priority,
                     const std::string& match, const char* action) {
  const std::string on = uplink_name(router);
  RowSpec* acl = to.add(catalog::switch_acl(), on + '/' + name,
                        {{"direction", "from-lport"},
                         {"priority", std::optional(priority)},
                         {"match", "inport == " + match_string(on + "-localnet") + " && " + match},
                         {"action", action}});
  if (acl != nullptr && name == "inbound.drop" && router.uplinks.front().log) to.log(*acl, "warning");
}

/// Open vSwitch stops flooding a frame after 4,096 table lookups, and an ARP request takes about 65 in each
/// uplink. Where that limit is near, an uplink drops the requests for the other uplinks early.
void filter_arp(Expansion& to, const Segment& segment) {
  constexpr std::size_t kMostUnfiltered = 48;
  constexpr std::size_t kMostFiltered = 128;
  if (segment.size() <= kMostUnfiltered) return;
  const UplinkSpec& last = segment.back().first->uplinks.front();
  const bool has_ip6 = std::ranges::any_of(segment, [](const auto& each) {
    return std::ranges::any_of(each.first->uplinks.front().addresses,
                               [](const std::string& text) { return text.contains(':'); });
  });
  // No ACL applies to neighbour discovery.
  if (has_ip6 || segment.size() > kMostFiltered)
    to.diags()
        .warning(
            "crowded-physical-network", last.places.at("physnet"),
            fmt::format(
                "{} uplinks share physical network `{}`, so Open vSwitch may not flood {} to all of them",
                segment.size(), last.physnet, has_ip6 ? "neighbour solicitations" : "ARP requests"))
        .help = fmt::format("give each `vlan` or physical network at most {} uplinks",
                            has_ip6 ? kMostUnfiltered : kMostFiltered);
  if (!to.has_defaults(2)) return;
  const auto at = [&](const RowSpec& router) {
    to.at(router.uplinks.front().places.at("physnet"), "uplink of router " + router.name);
  };
  std::string set = fmt::format("uplinks_{}_{}", last.physnet, last.vlan.value_or(0));
  std::ranges::replace_if(
      set, [](char each) { return std::isalnum(static_cast<unsigned char>(each)) == 0; }, '_');
  std::vector<std::string> all;
  for (const auto& [router, own] : segment) {
    all.insert(all.end(), own.begin(), own.end());
    at(*router);
    if (!own.empty()) add_inbound_acl(to, *router, "arp.own", 1011, "arp.tpa == " + match_set(own), "allow");
    add_inbound_acl(to, *router, "arp.others", 1010, "arp.tpa == $" + set, "drop");
  }
  at(*segment.front().first);
  to.add(catalog::address_set(), set, {{"addresses", all}});
}

class PhysnetUplink {
 public:
  /// `claimed`: the addresses that other routers have on physical networks.
  PhysnetUplink(Expansion& to, const RowSpec& router, FirstUse& claimed, Segments& segments)
      : to_(to),
        claimed_(claimed),
        segments_(segments),
        router_(router),
        spec_(router.uplinks.front()),
        name_(uplink_name(router)),
        inner_(networks_behind(to.model(), to.model().at(router))) {}

  void add() {
    if (!is_valid()) return;
    check_external_addresses();
    at("physnet");
    to_.add(catalog::logical_switch(), name_);
    add_localnet(to_, name_, spec_.physnet, spec_.vlan);
    add_gateway_chassis();
    at("address");
    to_.add(catalog::logical_router_port(), router_.name + "/uplink",
            {{"switch", name_}, {"networks", spec_.addresses}, {"ha-chassis-group", name_}});
    add_default_routes();
    if (spec_.snat == "auto") add_snat();
    add_inbound_filter();
    warn_about_lost_replies();
  }

 private:
  void at(const char* key) { to_.at(spec_.places.at(key), "uplink of router " + router_.name); }

  void refuse(const char* slug, const char* key, const std::string& message, std::string help) {
    to_.diags().error(slug, spec_.places.at(key), message).help = std::move(help);
  }

  bool is_valid() {
    constexpr std::size_t kMostNodes = 200;
    const std::size_t before = to_.diags().size();
    for (const auto& [key, example] : {std::pair("physnet", R"(physnet = "public", or bgp = ["n1", "n2"])"),
                                       std::pair("address", R"(address = "203.0.113.2/24")"),
                                       std::pair("nodes", R"(nodes = ["n1", "n2"])")})
      if (!spec_.places.has(key)) {
        refuse("missing-key", key, fmt::format("the uplink of router `{}` has no `{}`", router_.name, key),
               fmt::format("add {}", example));
        if (spec_.physnet.empty()) return false;
      }
    if (spec_.nodes.size() > kMostNodes)
      refuse("bad-value", "nodes", "an uplink can have at most 200 nodes", "list fewer nodes");
    for (const std::string& text : spec_.addresses)
      if (!text.contains('/'))
        refuse("bad-address", "address", "the uplink's address " + text + " has no prefix length",
               fmt::format("add the length of the physical network: `{}/{}`", text,
                           text.contains(':') ? 64 : 24));
    if (to_.diags().size() > before) return false;
    std::set<bool> versions;
    for (const std::string& text : spec_.gateways) {
      const auto leads_there = [&](const std::string& own) {
        return valid_prefix(own).contains(valid_ip(text)) && valid_prefix(own).address != valid_ip(text);
      };
      if (!std::ranges::any_of(spec_.addresses, leads_there) && !text.starts_with("fe80:"))
        refuse("bad-address", "gateway", "gateway " + text + " is not another host in the uplink's network",
               "use the address of the next router in " + join(spec_.addresses, " or "));
      else if (!versions.insert(text.contains(':')).second)
        refuse("bad-address", "gateway", "the uplink has two gateways of one IP version", "remove " + text);
    }
    return to_.diags().size() == before;
  }

  /// A node that is being removed keeps its place, so the priorities of the others do not change.
  void add_gateway_chassis() {
    at("nodes");
    to_.add(catalog::ha_chassis_group(), name_);
    std::size_t position = 0;
    for (const std::string& name : spec_.nodes) {
      const int priority = network::gateway_priority(position++);
      const auto node = to_.desired().nodes.find(name);
      if (node != to_.desired().nodes.end() && !node->second.stays()) continue;
      if (RowSpec* member = to_.add(catalog::ha_chassis(), name_ + '/' + as_key_part(name),
                                    {{"priority", std::optional(priority)}}))
        to_.set_default(*member, "chassis-name", name);
    }
  }

  void add_default_routes() {
    at("gateway");
    for (const std::string& gateway : spec_.gateways)
      to_.add(catalog::static_route(), router_.name + (gateway.contains(':') ? "/uplink.ip6" : "/uplink.ip4"),
              network::default_route(valid_ip(gateway), router_.name + "-uplink"));
  }

  std::optional<Ip> own_address(bool v6) const {
    for (const std::string& text : spec_.addresses)
      if (const Ip ip = valid_prefix(text).address; ip.v6 == v6) return ip;
    return std::nullopt;
  }

  bool is_routed(const Prefix& network) const {
    const auto has_it = [&](const std::string& text) { return valid_prefix(text).includes(network); };
    return std::ranges::any_of(spec_.inbound, has_it) || std::ranges::any_of(spec_.outbound, has_it);
  }

  /// A network that the outside reaches directly is not translated.
  void add_snat() {
    at("snat");
    for (const Prefix& network : inner_)
      if (const std::optional<Ip> external = own_address(network.address.v6); external && !is_routed(network))
        to_.add(catalog::nat(), router_.name + "/uplink." + as_key_part(network.text()),
                network::snat_rule(*external, network));
  }

  /// The addresses that the router answers for, each with the first place that asks for it.
  std::map<Ip, Span> external_addresses() const {
    const Desired& desired = to_.desired();
    std::map<Ip, Span> addresses;
    for (const std::string& text : spec_.addresses)
      addresses.emplace(valid_prefix(text).address, spec_.places.at("address"));
    for (const RowSpec* rule : desired.rows_in(router_, catalog::nat()))
      addresses.emplace(valid_ip(rule->text("external-ip")), rule->places.at("external-ip"));
    for (const network::Translation& vip : vips_on(to_.model(), to_.model().at(router_)))
      addresses.emplace(vip.outer.ip, vip.row->spec()->places.at("vips." + vip.name));
    return addresses;
  }

  void check_external_addresses() {
    auto& answered = segments_[{spec_.physnet, spec_.vlan.value_or(0)}]
                         .emplace_back(&router_, std::vector<std::string>())
                         .second;
    for (const auto& [ip, place] : external_addresses()) {
      if (std::ranges::none_of(spec_.addresses,
                               [&](const std::string& own) { return valid_prefix(own).contains(ip); }))
        continue;
      if (!ip.v6) answered.push_back(ip.text());
      const std::string key = fmt::format("{} {} {}", spec_.physnet, spec_.vlan.value_or(0), ip.text());
      if (std::ranges::count(spec_.gateways, ip, valid_ip) > 0)
        to_.diags()
            .error("duplicate-ip", place,
                   fmt::format("{} is the gateway of the uplink of router `{}`", ip.text(), router_.name))
            .help = "use a free address";
      else if (const auto* first = claimed_.claim(key, router_.name, place))
        report_twice(to_.diags(), "duplicate-ip", place,
                     fmt::format("routers `{}` and `{}` both have {} on physical network `{}`", first->by,
                                 router_.name, ip.text(), spec_.physnet),
                     *first)
            .help = "give each router its own addresses";
    }
    for (const auto& [text, target] : std::get<TextMap>(router_.at("floating-ips")))
      if (const auto ip = Ip::parse(text); ip && spec_.snat == "auto" && own_address(ip->v6) == ip)
        to_.diags()
            .error("duplicate-ip", router_.places.at("floating-ips." + text),
                   fmt::format("floating IP {} is the address that the uplink uses for SNAT", text))
            .help = "use a free address, or forward single ports of this one with `forwards`";
  }

  /// The destinations that packets from outside may have. A virtual address in an inner network, or in that
  /// of a peer, stays private.
  std::set<Prefix> public_addresses() const {
    PrefixSet inside;
    for (const Prefix& network : networks_of_peers(to_.desired(), router_)) inside.insert(network);
    for (const Prefix& network : inner_) inside.insert(network);
    std::set<Prefix> addresses;
    for (const std::string& text : spec_.inbound) addresses.insert(valid_prefix(text));
    for (const auto& [ip, place] : external_addresses())
      if (!inside.contains(ip)) addresses.insert(Prefix::of(ip));
    return addresses;
  }

  /// SNAT filters nothing. The filter is on the uplink's switch, because the router sees packets only after
  /// DNAT. OVN tracks no connections on a localnet port, so the filter is stateless.
  void add_inbound_filter() {
    at("inbound");
    add_inbound_acl(to_, router_, "inbound.drop", 1000, "ip", "drop");
    const std::set<Prefix> open = public_addresses();
    for (const bool v6 : {false, true}) {
      const std::string version = v6 ? "ip6" : "ip4";
      std::vector<std::string> constants;
      for (const Prefix& address : open)
        if (address.address.v6 == v6) constants.push_back(address.text());
      if (!constants.empty())
        add_inbound_acl(to_, router_, "inbound." + version, 1001, version + ".dst == " + match_set(constants),
                        "allow");
    }
  }

  void warn_about_lost_replies() {
    if (!to_.desired().rows_in(router_, catalog::nat()).empty() || !spec_.inbound.empty() ||
        !spec_.outbound.empty() || !to_.model().load_balancers_of(to_.model().at(router_)).empty() ||
        inner_.empty())
      return;
    to_.diags()
        .warning("ignored-setting", spec_.places.at("snat"),
                 fmt::format("the uplink of router `{}` translates nothing and admits nothing, so not even "
                             "replies reach its networks",
                             router_.name))
        .help =
        R"(set snat = "auto" with an `address` of the networks' IP version, or list the routed networks in `outbound` or `inbound`)";
  }

  Expansion& to_;
  FirstUse& claimed_;
  Segments& segments_;
  const RowSpec& router_;
  const UplinkSpec& spec_;
  std::string name_;  ///< of its switch and its HA chassis group
  std::set<Prefix> inner_;
};

}  // namespace

void expand_physnet_uplinks(Expansion& to) {
  FirstUse claimed;
  Segments segments;
  for (const auto& [name, router] : to.rows(catalog::logical_router()))
    if (router.uplinks.size() == 1 && !router.uplinks.front().uses_bgp())
      PhysnetUplink(to, router, claimed, segments).add();
  for (const auto& [physical_network, segment] : segments) filter_arp(to, segment);
}

}  // namespace kiln::config
