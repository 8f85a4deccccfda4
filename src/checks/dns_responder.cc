#include "checks/dns_responder.h"

#include "base/version.h"
#include "catalog/catalog.h"

namespace kiln::checks {
namespace {

/// True for the releases that take any packet from port 53 for an answer (CVE-2025-0650).
bool exempts_every_port(const std::string& version) {
  const auto is_from = [&](const char* first) { return version_numbers(version) >= version_numbers(first); };
  return !(is_from("24.09.2") || (is_from("24.03.5") && !is_from("24.09")));
}

}  // namespace

bool has_dns_records(const Uuid& datapath, const Network& network) {
  const network::Row* const on = network.model().find(catalog::logical_switch(), datapath);
  return on != nullptr && !network.model().references(*on, "dns-records").empty();
}

std::string dns_exemption(const Probe& probe, bool covers_dns_port, const std::string& ovn_version,
                          const Network& network) {
  const auto target = network.ports().find(probe.to.port);
  if (probe.service.protocol != Protocol::udp || target == network.ports().end()) return "";
  if (!has_dns_records(target->second.on, network)) return "";
  if (exempts_every_port(ovn_version))
    return "OVN " + ovn_version +
           " lets all UDP from source port 53 pass the ingress rules of a switch with DNS records "
           "(CVE-2025-0650); upgrade OVN, or set dns = false";
  return covers_dns_port
             ? "OVN can let UDP from port 53 to port 53 pass the ingress rules of a switch with DNS "
               "records; dns = false prevents that"
             : "";
}

}  // namespace kiln::checks
