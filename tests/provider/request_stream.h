#pragma once

#include <cstddef>
#include <random>
#include <string>
#include <vector>

#include "provider/cloud.h"

namespace kiln::test {

/// Random requests on few objects and addresses, so that they often depend on each other.
class RequestStream {
 public:
  RequestStream(Cloud& cloud, unsigned seed) : cloud_(cloud), engine_(seed) {}

  /// Sends one, and returns its status.
  int send() {
    const std::string collection =
        pick<std::string>({"networks", "subnets", "subnets", "ports", "ports", "ports", "routers",
                           "floatingips", "security-groups", "security-group-rules"});
    const std::size_t dice = below(20);
    if (dice < 3) return change_interface(dice < 2 ? "add" : "remove");
    if (below(12) == 0) return change_port_forwarding();
    if (dice < 5) return cloud_.request("DELETE", collection + '/' + any(collection));
    if (dice < 13 || ids_of(collection).size() > (collection == "ports" ? 10 : 3))
      return cloud_.try_update(collection, {{"id", any(collection)}}, some_of(changeable(collection)));
    Json attributes = some_of(changeable(collection));
    attributes.update(fixed(collection));
    return cloud_.try_create(collection, attributes);
  }

 private:
  std::size_t below(std::size_t count) { return engine_() % count; }
  bool coin() { return below(2) == 0; }
  template <typename T = Json>
  T pick(const std::vector<T>& choices) {
    return choices[below(choices.size())];
  }

  std::vector<std::string> ids_of(const std::string& collection) {
    std::vector<std::string> ids;
    for (const Json& object : cloud_.list(collection, "fields=id")) ids.push_back(Cloud::id_of(object));
    return ids;
  }
  std::string any(const std::string& collection) {
    const std::vector<std::string> ids = ids_of(collection);
    return ids.empty() ? "00000000-0000-4000-8000-000000000000" : pick(ids);
  }
  std::string address() { return "10." + std::to_string(below(3)) + ".0." + std::to_string(2 + below(3)); }

  Json some_of(const Json& all) {
    Json chosen = Json::object();
    for (const auto& [name, value] : all.items())
      if (below(all.size()) < 2) chosen[name] = value;
    if (serve::text(chosen, "provider:network_type") == "vlan")
      chosen.update({{"provider:physical_network", "public"}, {"provider:segmentation_id", 1 + below(100)}});
    return chosen;
  }

  Json fixed(const std::string& collection) {
    const std::string number = std::to_string(below(3));
    if (collection == "networks") return {{"name", "n"}, {"router:external", below(3) > 0}};
    if (collection == "subnets" && below(4) == 0)
      return {{"network_id", any("networks")},
              {"cidr", "fd0" + number + "::/64"},
              {"ip_version", 6},
              {"ipv6_address_mode", pick({"slaac", "dhcpv6-stateful"})}};
    if (collection == "subnets")
      return {{"network_id", any("networks")},
              {"cidr", "10." + number + ".0.0/24"},
              {"ip_version", 4},
              {"gateway_ip", "10." + number + ".0.1"}};
    if (collection == "ports") return {{"network_id", any("networks")}};
    if (collection == "floatingips") return {{"floating_network_id", any("networks")}};
    if (collection != "security-group-rules") return {{"name", "x" + number}};
    return {{"security_group_id", any("security-groups")},
            {"direction", pick({"ingress", "egress"})},
            {"remote_group_id", any("security-groups")}};
  }

  Json changeable(const std::string& collection) {
    const Json none = Json::array();
    const Json routes =
        Json::array({{{"destination", pick({"0.0.0.0/0", "10.9.0.0/16"})}, {"nexthop", address()}}});
    if (collection == "networks")
      return {{"mtu", pick({1300, 1400, 1500})},
              {"provider:network_type", pick({"vlan", "geneve"})},
              {"dns_domain", pick({"", "example.org."})},
              {"shared", coin()},
              {"port_security_enabled", coin()}};
    if (collection == "subnets")
      return {{"enable_dhcp", below(3) > 0},
              {"dns_nameservers", pick({none, Json::array({"192.0.2.53", "2001:db8::53"})})},
              {"host_routes", pick({none, routes})},
              {"gateway_ip", pick({nullptr, "10.0.0.1"})}};
    if (collection == "routers")
      return {{"name", pick({"", "a", "b"})},
              {"admin_state_up", coin()},
              {"routes", pick({none, routes})},
              {"external_gateway_info",
               below(4) == 0 ? Json() : Json{{"network_id", any("networks")}, {"enable_snat", coin()}}}};
    if (collection == "floatingips") return {{"port_id", below(4) == 0 ? Json() : Json(any("ports"))}};
    if (collection != "ports") return {{"description", pick({"", "d"})}};
    return {{"port_security_enabled", coin()},
            {"security_groups", pick({none, Json::array({any("security-groups")})})},
            {"allowed_address_pairs", pick({none, Json::array({{{"ip_address", address()}}})})},
            {"fixed_ips", Json::array({{{"ip_address", address()}}})},
            {"binding:host_id", pick({"", "n1"})},
            {"dns_name", pick({"", "a", "b"})},
            {"extra_dhcp_opts", Json::array({{{"opt_name", pick({"mtu", "dhcp_disabled"})},
                                              {"opt_value", pick({nullptr, "1280", "true"})}}})}};
  }

  int change_port_forwarding() {
    const std::string path = "floatingips/" + any("floatingips") + "/port_forwardings";
    if (cloud_.request("GET", path) == 200 && below(3) == 0)
      return cloud_.request("DELETE", path + '/' + any(path));
    return cloud_.try_create(path, {{"internal_port_id", any("ports")},
                                    {"internal_port", 1 + below(3)},
                                    {"external_port", 1 + below(3)}});
  }

  int change_interface(const std::string& verb) {
    return cloud_.request(
        "PUT", "routers/" + any("routers") + '/' + verb + "_router_interface",
        below(3) > 0 ? Json{{"subnet_id", any("subnets")}} : Json{{"port_id", any("ports")}});
  }

  Cloud& cloud_;
  std::mt19937 engine_;
};

}  // namespace kiln::test
