#pragma once

#include <cstddef>
#include <string>

#include "checks/paths/forwarding.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"

/// On a switch with DNS records, UDP to port 53 passes through ovn-controller. OVN's answers skip the
/// `to-lport` ACLs, and so do the other packets from port 53 that it takes for such answers.

namespace kiln::checks {

inline constexpr int kDnsPort = 53;

/// False for a router.
bool has_dns_records(const Uuid& datapath, const Network& network);

/// True if the request is UDP to port 53 before or after any of its translations.
bool may_have_dns_port(const Probe& probe, const Network& network);

/// True if the request may arrive although a rule drops it.
bool may_pass_as_dns_answer(const Probe& probe);

/// True if OVN may take the request for an answer, and the rules would otherwise drop it on every way.
bool needs_dns_exemption(const Probe& probe, const Forwarding& forwarding);

/// How often the request or the reply of a probe may go to ovn-controller for a lookup. Each switch with DNS
/// records does its own, also for a datagram that comes from a router.
std::size_t most_dns_lookups(const Probe& probe, const FirstHop& hop, const Forwarding& forwarding);

/// True for the releases that take a datagram from port 53 to any port for an answer (CVE-2025-0650).
bool exempts_every_port(const std::string& ovn_version);

/// Why a datagram from port 53 has passed the ACLs that drop others, and how to prevent that.
std::string dns_exemption(const std::string& ovn_version);

}  // namespace kiln::checks
