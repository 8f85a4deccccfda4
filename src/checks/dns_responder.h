#pragma once

#include <string>

#include "checks/network.h"
#include "checks/probe.h"

/// On a switch with DNS records, UDP to port 53 passes through ovn-controller. OVN's answers skip the
/// `to-lport` ACLs, and so do the other packets from port 53 that it takes for such answers.

namespace kiln::checks {

inline constexpr int kDnsPort = 53;

/// False for a router.
bool has_dns_records(const Uuid& datapath, const Network& network);

/// Says which datagrams pass the ACLs of the probe's target although it was denied, or returns "".
std::string dns_exemption(const Probe& probe, bool covers_dns_port, const std::string& ovn_version,
                          const Network& network);

}  // namespace kiln::checks
