#include "checks/paths/dns_responder.h"

#include <algorithm>

#include "base/version.h"
#include "catalog/catalog.h"

namespace kiln::checks {

bool exempts_every_port(const std::string& version) {
  const auto is_from = [&](const char* first) { return version_numbers(version) >= version_numbers(first); };
  return !(is_from("24.09.2") || (is_from("24.03.5") && !is_from("24.09")));
}

bool has_dns_records(const Uuid& datapath, const Network& network) {
  const network::Row* const on = network.model().find(catalog::logical_switch(), datapath);
  return on != nullptr && !network.model().references(*on, "dns-records").empty();
}

bool may_have_dns_port(const Probe& probe, const Network& network) {
  const Via sent = probe.destination();
  return probe.service.protocol == Protocol::udp &&
         (sent.port == kDnsPort ||
          std::ranges::count(network.translated_from(sent, Protocol::udp), kDnsPort, &Via::port) > 0);
}

bool may_pass_as_dns_answer(const Probe& probe) {
  return probe.service.protocol == Protocol::udp && probe.header.source_port == kDnsPort;
}

bool needs_dns_exemption(const Probe& probe, const Forwarding& forwarding) {
  return may_pass_as_dns_answer(probe) &&
         std::ranges::all_of(forwarding.follow(probe, Packets::without_dns_exemption), &Course::is_closed);
}

std::size_t most_dns_lookups(const Probe& probe, const FirstHop& hop, const Forwarding& forwarding) {
  if (probe.service.protocol != Protocol::udp || !probe.is_unicast()) return 0;
  Course course = forwarding.follow(probe, hop, Packets::of_probe);
  if (probe.header.source_port != kDnsPort &&
      std::ranges::count(course.destinations, kDnsPort, &Via::port) == 0)
    return 0;
  // The course of a dropped request has no reply.
  if (course.drop != nullptr && may_pass_as_dns_answer(probe))
    course = forwarding.follow(probe, hop, Packets::of_any_service);
  // The request may enter a switch by several ports, and the reply may pass other switches.
  const auto datapath_of = [](const network::Row* port) { return port->parent->uuid; };
  std::size_t lookups = 0;
  for (const Uuid& datapath : course.datapaths)
    if (has_dns_records(datapath, forwarding.network()))
      lookups +=
          std::max(1UZ, static_cast<std::size_t>(std::ranges::count(course.inports, datapath, datapath_of)));
  return lookups;
}

std::string dns_exemption(const std::string& ovn_version) {
  if (exempts_every_port(ovn_version))
    return "OVN " + ovn_version +
           " lets all UDP from port 53 pass the ingress rules of a switch with DNS records (CVE-2025-0650); "
           "use OVN 24.03.5, 24.09.2 or later, or set dns = false on the switch";
  return "OVN lets UDP from port 53 to port 53 pass the `to-lport` ACLs of a switch with DNS records; "
         "drop it in a `from-lport` ACL that comes before those that allow it, or set dns = false on the "
         "switch";
}

}  // namespace kiln::checks
