#pragma once

#include "model/describe_description.h"
#include "model/field.h"
#include "model/row.h"
#include "model/security_group.h"

/// The fields of uplinks and security groups, for the visitors of model/describe.h.

namespace kiln {

template <typename Visitor>
void describe(Visitor& visit, UplinkSpec& uplink) {
  visit({.name = "physnet",
         .doc = "Physical network that the router is attached to. An uplink has either `physnet` or `bgp`.",
         .format = Format::physnet,
         .example = "\"public\""},
        uplink.physnet);
  visit({.name = "vlan",
         .doc = "VLAN on the physical network. By default, packets are not tagged.",
         .minimum = 1,
         .maximum = 4094,
         .example = "100"},
        uplink.vlan);
  visit({.name = "address",
         .doc = "With `physnet`: the router's addresses there, each with its prefix length. With `bgp`: the "
                "address that `snat` translates to, which is advertised like other NAT addresses.",
         .format = Format::ip_or_interface,
         .example = "\"203.0.113.2/24\"",
         .or_one = true},
        uplink.addresses);
  visit({.name = "gateway",
         .doc = "Next hop of the default route on the physical network, one for each IP version.",
         .format = Format::ip,
         .example = "\"203.0.113.1\"",
         .or_one = true},
        uplink.gateways);
  visit({.name = "nodes",
         .doc = "With `physnet`: the gateway nodes or chassis. The first available one carries the traffic.",
         .format = Format::northbound_name,
         .minimum = 1,
         .example = "[\"n1\", \"n2\"]",
         .or_one = true,
         .takes_ranges = true},
        uplink.nodes);
  visit({.name = "bgp",
         .doc = "Nodes that advertise the router's routes. The first available node does the NAT and load "
                "balancing.",
         .minimum = 1,
         .reference = "nodes",
         .example = "[\"n4\", \"n5\"]",
         .takes_ranges = true},
        uplink.bgp);
  visit({.name = "snat",
         .doc = "With `auto`, outgoing traffic from the networks of the router's ports is translated to "
                "`address`.",
         .choices = {"none", "auto"},
         .example = "\"auto\""},
        uplink.snat);
  visit({.name = "inbound",
         .doc = "With `physnet`: networks behind the router that the outside may reach without NAT. By "
                "default, only floating IPs, port forwards and virtual IP addresses are reachable.",
         .format = Format::ip_or_network,
         .example = "[\"2001:db8:1::/64\"]",
         .or_one = true},
        uplink.inbound);
  visit({.name = "outbound",
         .doc = "With `physnet`: networks of the router's ports that reach the outside without NAT. Only the "
                "replies to their connections come in.",
         .format = Format::ip_or_network,
         .example = "[\"2001:db8:2::/64\"]",
         .or_one = true},
        uplink.outbound);
  visit({.name = "mtu",
         .doc =
             "Largest packet that passes the uplink. The sender of a larger one gets an ICMP error. Defaults "
             "to the least MTU of the router's networks. With 0, sizes are not checked.",
         .minimum = 0,
         .maximum = 65535,
         .unit = "bytes",
         .example = "1500"},
        uplink.mtu);
  visit({.name = "announce",
         .doc = "With `physnet`: if false, the gateway sends no gratuitous ARP for floating and virtual IPs.",
         .example = "false"},
        uplink.announce);
  visit(
      {.name = "source-check",
       .doc = "If false, packets from outside may have a source in the networks of the router and its peers.",
       .example = "false"},
      uplink.source_check);
  visit({.name = "log",
         .doc = "If true, the packets that the uplink drops are logged, at a limited rate. `kiln drops` "
                "shows them.",
         .example = "true"},
        uplink.log);
  visit(description_field(), FreeText{});
}

template <typename Visitor>
void describe_services(Visitor& visit, SecurityRule& rule) {
  visit({.name = "except",
         .doc = "Endpoints that this rule leaves out, written like its other endpoints. Another rule can "
                "still allow them.",
         .example = "\"web/web1\"",
         .or_one = true,
         .takes_ranges = true},
        rule.except);
  visit({.name = "tcp", .doc = "TCP destination ports to allow.", .example = "[80, \"8000-8100\"]"},
        rule.tcp);
  visit({.name = "udp", .doc = "UDP destination ports to allow.", .example = "53"}, rule.udp);
  visit({.name = "sctp", .doc = "SCTP destination ports to allow.", .example = "3868"}, rule.sctp);
  visit({.name = "icmp",
         .doc = "If true, allows ICMP and ICMPv6. A name allows that type of both. A number below 128 is a "
                "type of ICMP, and any other a type of ICMPv6.",
         .example = "true"},
        IcmpTypes{rule.icmp, rule.icmp_types});
  visit({.name = "protocol",
         .doc = "Number of an IP protocol other than `tcp`, `udp`, `sctp` and `icmp`, which have their own "
                "keys. A rule that names no protocol allows all.",
         .maximum = 255,
         .example = "47"},
        rule.protocol);
  visit({.name = "log", .doc = "If true, logs each connection that this rule allows.", .example = "true"},
        rule.log);
  visit(description_field(), FreeText{});
}

template <typename Visitor>
void describe(Visitor& visit, IngressRule& rule) {
  visit({.name = "from",
         .doc = "Sources: a group (`@web`), an address set (`$offices`), a port (`web/web1`), the subnets of "
                "a switch (`web/*`), a workload, an IP address, a network or `outside`. Defaults to `*`, "
                "which is every address.",
         .minimum = 1,
         .example = "\"@web\"",
         .or_one = true,
         .takes_ranges = true,
         .may_name_none = true},
        rule.peers);
  describe_services(visit, rule);
}

template <typename Visitor>
void describe(Visitor& visit, EgressRule& rule) {
  visit({.name = "to",
         .doc = "Destinations, written like `from` of an ingress rule. For traffic to a load balancer, name "
                "its backends.",
         .minimum = 1,
         .example = "\"@db\"",
         .or_one = true,
         .takes_ranges = true,
         .may_name_none = true},
        rule.peers);
  describe_services(visit, rule);
}

template <typename Visitor>
void describe(Visitor& visit, SecurityGroupSpec& group) {
  visit.array({.name = "ingress",
               .doc = "Connections that the group's ports may receive. All others are denied.",
               .is_appended = true},
              group.ingress);
  visit.array({.name = "egress",
               .doc = "Connections that the group's ports may start. Without this key, all are allowed.",
               .is_appended = true},
              group.egress);
  visit(
      {.name = "allow-dns",
       .doc =
           "With `egress`: the DNS queries that need no rule. `any` allows UDP to port 53 of every address. "
           "`dns-servers` allows UDP and TCP to the resolvers that the ports' switches offer.",
       .choices = {"any", "dns-servers", "none"},
       .example = "\"dns-servers\""},
      group.allow_dns);
  visit({.name = "log", .doc = "If true, logs the packets that the group drops.", .example = "true"},
        group.log);
  visit({.name = "mode",
         .doc = "With `audit`, the group drops nothing, and logs the connections that it would drop.",
         .choices = {"enforce", "audit"},
         .example = "\"audit\""},
        group.mode);
  visit({.name = "exclusive",
         .doc = "If true, an unmanaged ACL on the group is drift, and `kiln apply` removes it.",
         .example = "true"},
        group.exclusive);
  visit({.name = "protect",
         .doc = "If true, kiln does not delete the group or its rules, even if you remove it from the "
                "configuration. To delete it, first apply `protect = false`.",
         .example = "true"},
        group.protect);
  visit({.name = "moved",
         .doc = "Previous name in the configuration. The group and its rules are renamed, not recreated.",
         .format = Format::network_name,
         .example = "\"old\"",
         .own = true},
        group.moved);
  visit(description_field(), FreeText{});
}

}  // namespace kiln
