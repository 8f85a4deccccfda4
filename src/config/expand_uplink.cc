#include <algorithm>
#include <set>

#include "base/address.h"
#include "catalog/catalog.h"
#include "config/expand.h"
#include "model/bgp.h"

// `uplink` of a router: a switch between it and the nodes' gateway routers, which have a static route for all
// that they advertise. What leaves has been translated on one chassis; a small router, the chooser, hands it
// to the gateway router of that same chassis, so that no database has to follow when another takes over.

namespace kiln::config {
namespace {

/// Every uplink has the same networks: each route into one names its port.
struct Family {
  const char* name;  ///< in a match
  const char* start;
  const char* length;
  const char* everything;

  std::string at(int place) const { return start + std::to_string(place); }
};
constexpr Family kFamilies[] = {{"ip4", "169.254.0.", "/24", "0.0.0.0/0"},
                                {"ip6", "fd6b:696c:6e00::", "/64", "::/0"}};
constexpr int kRouterPlace = 1;
constexpr int kChooserPlace = 2;
constexpr int kFirstNodePlace = 10;

const Family& family_of(const std::string& address) {
  return kFamilies[address.contains(':') ? 1 : 0];
}

std::vector<std::string> networks_at(int place) {
  return {kFamilies[0].at(place) + kFamilies[0].length, kFamilies[1].at(place) + kFamilies[1].length};
}

/// Of a block: it has no slash.
std::string as_name(std::string prefix) {
  std::ranges::replace(prefix, '/', '_');
  return prefix;
}

class Uplink {
 public:
  Uplink(Expansion& to, const RowSpec& router)
      : to_(to),
        desired_(to.desired()),
        router_(router),
        spec_(router.uplinks.front()),
        name_("uplink." + router.name) {}

  void add() {
    add_snat();
    to_.at(spec_.places.at("bgp"));
    to_.add(catalog::logical_switch(), name_);
    to_.add(catalog::ha_chassis_group(), name_);
    to_.add(catalog::logical_router(), name_);
    to_.add(catalog::logical_router_port(), name_ + "/port",
            {{"switch", name_}, {"networks", networks_at(kChooserPlace)}});
    int place = kFirstNodePlace;
    for (const std::string& node : spec_.bgp) add_node(desired_.nodes.at(node), place++);
    // Last: nothing of this is advertised.
    to_.add(catalog::logical_router_port(), router_.name + "/uplink",
            {{"switch", name_}, {"networks", networks_at(kRouterPlace)}, {"ha-chassis-group", name_}});
    for (const Family& family : kFamilies) {
      if (!has_default_route(family))
        to_.add(catalog::static_route(), router_.name + "/uplink." + family.name,
                {{"ip-prefix", family.everything}, {"nexthop", family.at(kChooserPlace)}});
      to_.add(catalog::static_route(), name_ + '/' + family.name,
              {{"ip-prefix", family.everything}, {"nexthop", family.at(kFirstNodePlace)}});
    }
  }

 private:
  bool has_default_route(const Family& family) const {
    return std::ranges::any_of(desired_.rows_in(router_, catalog::static_route()), [&](const RowSpec* route) {
      return route->text("ip-prefix") == family.everything;
    });
  }

  std::set<std::string> connected() const {
    std::set<std::string> networks;
    for (const RowSpec* port : desired_.rows_in(router_, catalog::logical_router_port()))
      for (const std::string& text : port->texts("networks")) {
        const IpInterface own = *IpInterface::parse(text);
        networks.insert(IpInterface{own.network(), own.prefix_length}.text());
      }
    return networks;
  }

  void add_snat() {
    to_.at(spec_.places.at("snat"));
    for (const std::string& network : connected())
      if (spec_.snat == "auto" && &family_of(network) == &family_of(spec_.address))
        to_.add(catalog::nat(), router_.name + "/uplink." + as_name(network),
                {{"type", "snat"}, {"external-ip", spec_.address}, {"logical-ip", network}});
  }

  std::set<std::string> advertised(const BgpSpec& bgp) const {
    std::set<std::string> prefixes = bgp.advertises("connected") ? connected() : std::set<std::string>{};
    if (bgp.advertises("nat"))
      for (const RowSpec* rule : desired_.rows_in(router_, catalog::nat()))
        prefixes.insert(rule->text("external-ip"));
    if (bgp.advertises("lb"))
      for (const std::string& balancer : router_.texts("load-balancers"))
        for (const auto& [vip, backends] :
             std::get<TextMap>(desired_.find(catalog::load_balancer(), balancer)->at("vips")))
          prefixes.insert(Endpoint::parse(vip)->address.text);
    for (const RowSpec* route : desired_.rows_in(router_, catalog::static_route()))
      if (route->text("policy") != "src-ip" &&
          bgp.advertises(route->text("ip-prefix").ends_with("/0") ? "default" : "static"))
        prefixes.insert(route->text("ip-prefix"));
    return prefixes;
  }

  void add_node(const NodeSpec& node, int place) {
    if (!node.bgp.is_on()) return;  // it leaves
    const std::string key = bgp_router(node.name) + '/' + name_;
    const std::string port = name_ + '.' + node.name;
    to_.add(catalog::ha_chassis(), name_ + '/' + node.name,
            {{"chassis-name", node.name}, {"priority", std::optional(1000 - place)}});
    to_.add(catalog::logical_router_port(), key,
            {{"name", port},
             {"switch", name_},
             {"networks", networks_at(place)},
             {"options", TextMap{{"dynamic-routing-redistribute", "static"},
                                 {"dynamic-routing-port-name", kNoBgpLink}}}});
    for (const std::string& prefix : advertised(node.bgp))
      to_.add(
          catalog::static_route(), key + '.' + as_name(prefix),
          {{"ip-prefix", prefix}, {"nexthop", family_of(prefix).at(kRouterPlace)}, {"output-port", port}});
    for (const Family& family : kFamilies)
      to_.add(catalog::router_policy(), name_ + '/' + node.name + '.' + family.name,
              {{"priority", std::optional(100)},
               {"match", family.name + (" && is_chassis_resident(\"" + port + "\")")},
               {"action", "reroute"},
               {"nexthops", std::vector{family.at(place)}}});
  }

  Expansion& to_;
  const Desired& desired_;
  const RowSpec& router_;
  const UplinkSpec& spec_;
  std::string name_;  ///< of switch, group and chooser
};

}  // namespace

void expand_uplinks(Expansion& to) {
  for (const auto& [name, router] : to.desired().rows[catalog::logical_router().name].change())
    if (!router.uplinks.empty()) Uplink(to, router).add();
}

}  // namespace kiln::config
