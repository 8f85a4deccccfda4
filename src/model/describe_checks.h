#pragma once

#include <string>
#include <vector>

#include "model/describe_description.h"
#include "model/describe_remote.h"
#include "model/field.h"
#include "model/spec.h"
#include "model/traffic.h"

/// The fields of [[checks]], for the visitors of model/describe.h.

namespace kiln {

/// `ping` of a check.
struct Ping {
  std::string& from;
  std::string& to;
};

template <typename Visitor>
void describe(Visitor& visit, Ping& ping) {
  visit({.name = "from",
         .doc = "Workload that sends the ping.",
         .format = Format::workload_name,
         .reference = "workloads",
         .example = "\"vm1\"",
         .required = true},
        ping.from);
  visit({.name = "to",
         .doc = "Workload that must reply.",
         .format = Format::workload_name,
         .reference = "workloads",
         .example = "\"vm2\"",
         .required = true},
        ping.to);
}

template <typename Visitor>
void describe(Visitor& visit, CheckSpec& check) {
  TrafficSpec& traffic = check.traffic;
  visit({.name = "name",
         .doc = "Name of the check in results. Defaults to a description of its traffic.",
         .example = "\"only web reaches the database\""},
        traffic.name);
  visit({.name = "from",
         .doc =
             "Endpoints that start the connection: a port (`db/db1`), the ports of a switch (`db/*`), a port "
             "group (`@web`), a workload, an IP address or network, an address set (`$offices`), `outside`, "
             "or `*` for every port and the outside.",
         .minimum = 1,
         .example = "\"@web\"",
         .takes_ranges = true,
         .may_name_none = true},
        CommaList{traffic.from});
  visit(
      {.name = "to",
       .doc = "Endpoints that receive the connection, written as in `from`. An address can also be a virtual "
              "IP address of a load balancer, or the external address of a NAT rule. With "
              "`load-balancer/NAME` or "
              "`floating-ip/ADDRESS`, the check fails if that no longer exists.",
       .minimum = 1,
       .example = "\"db/db1\"",
       .takes_ranges = true,
       .may_name_none = true},
      CommaList{traffic.to});
  visit({.name = "except",
         .doc = "Endpoints to leave out of `*`. Without `*`, each is left out of `from` if it is there, and "
                "otherwise out of `to`.",
         .example = "[\"@web\"]",
         .takes_ranges = true},
        CommaList{traffic.except});
  visit({.name = "tcp", .doc = "TCP destination ports to check.", .example = "[80, \"8000-8100\"]"},
        traffic.tcp);
  visit({.name = "udp", .doc = "UDP destination ports to check.", .example = "53"}, traffic.udp);
  visit({.name = "icmp",
         .doc = "With true or `echo-request`, checks an ICMP or ICMPv6 echo request. 8 checks only IPv4, and "
                "128 only IPv6.",
         .example = "true"},
        IcmpTypes{traffic.icmp, traffic.icmp_types});
  visit({.name = "size",
         .doc = "Size of the IP packets. Each must arrive, or its sender must be told the MTU of the path.",
         .minimum = 100,
         .maximum = 9216,
         .unit = "bytes",
         .example = "1500"},
        traffic.size);
  visit({.name = "dhcp",
         .doc = "If true, checks that each port in `from` is offered its addresses, gateway and MTU. It "
                "needs no `to`.",
         .example = "true"},
        traffic.dhcp);
  visit({.name = "resolve",
         .doc = "DNS names that each port in `from` must resolve. The A and AAAA queries must both get an "
                "answer at "
                "once. It needs no `to`.",
         .format = Format::domain_name,
         .minimum = 1,
         .example = "\"db1.db.internal\"",
         .or_one = true},
        traffic.resolve);
  visit({.name = "expect",
         .doc = "`allow`: every request arrives and its reply comes back. `deny`: no connection succeeds.",
         .choices = {"allow", "deny"},
         .example = "\"deny\""},
        traffic.expect);
  visit.table(
      {.name = "ping",
       .doc = "Ping from one workload to another, instead of `from` and `to`. The check fails if there "
              "is no reply.",
       .example = "{ from = \"vm1\", to = \"vm2\" }"},
      Ping{check.from, check.to});
  visit(description_field(), FreeText{});
}

}  // namespace kiln
