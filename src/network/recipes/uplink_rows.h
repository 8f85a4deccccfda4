#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ip.h"
#include "model/row.h"

/// The rows that connect a router to a physical network. The shorthands and the network provider share them.

namespace kiln::network {

inline RowValues localnet_port(const std::string& physnet, std::optional<int> vlan) {
  return {{"type", "localnet"},
          {"addresses", std::vector<std::string>{"unknown"}},
          {"options", TextMap{{"network_name", physnet}}},
          {"tag-request", vlan}};
}

/// A link-local gateway needs the name of the router port that leads to it.
inline RowValues default_route(const Ip& gateway, const std::string& router_port) {
  RowValues values{{"ip-prefix", gateway.v6 ? "::/0" : "0.0.0.0/0"}, {"nexthop", gateway.text()}};
  if (gateway.text().starts_with("fe80:")) values.emplace_back("output-port", router_port);
  return values;
}

inline RowValues snat_rule(const Ip& external, const Prefix& network) {
  return {{"type", "snat"}, {"external-ip", external.text()}, {"logical-ip", network.text()}};
}

/// The gateway translates it, so other chassis need no external connection.
inline RowValues floating_ip_rule(const Ip& external, const Ip& internal) {
  return {{"type", "dnat_and_snat"}, {"external-ip", external.text()}, {"logical-ip", internal.text()}};
}

}  // namespace kiln::network
