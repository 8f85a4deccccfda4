#pragma once

#include "model/field.h"
#include "model/spec.h"

/// The fields of BGP, as model/describe.h has the others.

namespace kiln {

/// `[bgp]`: what every node's `bgp` starts with.
struct BgpDefaults {
  BgpSpec& spec;
  Places& places;
};

template <typename Visitor>
void describe_sessions(Visitor& visit, BgpSpec& bgp) {
  visit({.name = "daemon",
         .doc = "Who speaks BGP; `none`: a daemon of yours, in the VRF `kilnvrf`.",
         .choices = {"bird", "frr", "none"},
         .example = "\"bird\""},
        bgp.daemon);
  visit({.name = "password",
         .doc = "Where to find that of TCP MD5 (RFC 2385). There is no TCP-AO: Debian's kernels have it off.",
         .example = "{ env = \"KILN_BGP_PASSWORD\" }"},
        bgp.password);
  visit({.name = "ttl-security",
         .doc = "True: only a peer on the link itself is heard, which has to do the same (RFC 5082).",
         .example = "true"},
        bgp.ttl_security);
  visit({.name = "import",
         .doc = "Routes that are taken: these networks and what is in them, but of `0.0.0.0/0` and `::/0` "
                "only the default route; without it, all.",
         .format = Format::network,
         .minimum = 1,
         .example = "[\"0.0.0.0/0\", \"198.51.100.0/24\"]"},
        bgp.import);
  visit({.name = "max-prefixes",
         .doc = "A session that brings more routes of one family is shut down.",
         .minimum = 1,
         .maximum = 1000000,
         .example = "100"},
        bgp.max_prefixes);
  visit({.name = "advertise",
         .doc = "What of routers with an uplink here: addresses of NAT and load balancers, networks of their "
                "ports, their static routes, and among those a default route.",
         .choices = {"nat", "lb", "connected", "static", "default"},
         .example = "[\"nat\", \"lb\"]"},
        bgp.advertise);
  visit({.name = "bfd",
         .doc = "True: a peer that is gone is noticed within a second (RFC 5881); all have to be in `peers`.",
         .example = "true"},
        bgp.bfd);
  visit({.name = "graceful-restart",
         .doc = "True: peers keep the routes of a daemon that has crashed (RFC 4724).",
         .example = "true"},
        bgp.graceful_restart);
  visit({.name = "hold-time-s",
         .doc = "How long a silent peer is waited for; keepalives go three times as often.",
         .minimum = 3,
         .maximum = 65535,
         .unit = "seconds",
         .example = "9"},
        bgp.hold_time_s);
}

template <typename Visitor>
void describe(Visitor& visit, BgpDefaults& bgp) {
  visit({.name = "asn-range",
         .doc = "Numbers for nodes without an `asn`; each keeps its own for ever (NB_Global "
                "external_ids:kiln-asn-NODE).",
         .example = "\"4210000000-4210000999\""},
        bgp.spec.asn_range);
  describe_sessions(visit, bgp.spec);
}

template <typename Visitor>
void describe(Visitor& visit, BgpSpec& bgp) {
  visit({.name = "interfaces",
         .doc = "Those of the host that lead to a peer each; they are given to Open vSwitch.",
         .format = Format::link_name,
         .minimum = 1,
         .example = "[\"eth2\", \"eth3\"]",
         .required = true},
        bgp.interfaces);
  visit({.name = "peers",
         .doc = "Link-local address of the peer, by interface; without one, whoever connects there is taken.",
         .example = "{ eth2 = \"fe80::91\" }"},
        bgp.peers);
  visit({.name = "vrf",
         .doc = "Routing table of the VRF; without it, one that follows from the node's name.",
         .minimum = 1,
         .maximum = 16711679,
         .example = "3001"},
        bgp.vrf);
  visit({.name = "asn",
         .doc = "Number of its autonomous system; without it, one of `asn-range`.",
         .minimum = 1,
         .maximum = 4294967294,
         .example = "65001"},
        bgp.asn);
  describe_sessions(visit, bgp);
}

template <typename Visitor>
void describe(Visitor& visit, UplinkSpec& uplink) {
  visit({.name = "bgp",
         .doc = "Nodes that advertise it; the first that answers does its NAT and load balancing.",
         .minimum = 1,
         .reference = "nodes",
         .example = "[\"n4\", \"n5\"]",
         .required = true},
        uplink.bgp);
  visit({.name = "snat",
         .doc = "`auto`: what comes from the networks of its ports leaves as `address`.",
         .choices = {"none", "auto"},
         .example = "\"auto\""},
        uplink.snat);
  visit({.name = "address",
         .doc = "That `snat` translates to; it is advertised as NAT is.",
         .format = Format::ip,
         .example = "\"203.0.113.1\""},
        uplink.address);
}

}  // namespace kiln
