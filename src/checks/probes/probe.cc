#include "checks/probes/probe.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/lower_case.h"
#include "base/number.h"
#include "base/text.h"
#include "model/finding.h"

namespace kiln::checks {

std::string_view to_string(Verdict verdict) {
  switch (verdict) {
    case Verdict::allow:
      return "allow";
    case Verdict::deny:
      return "deny";
    case Verdict::partial:
      return "partial";
    case Verdict::unknown:
      break;
  }
  return "unknown";
}

std::optional<Service> Service::parse(std::string_view text) {
  std::vector<std::string> words = split(lower_case(text), '/');
  if (words == std::vector<std::string>{"icmp"}) return Service{};
  if (words.size() != 2) return std::nullopt;
  if (number_in<int>(words[0])) std::swap(words[0], words[1]);
  const int number = number_in<int>(words[1]).value_or(0);
  if ((words[0] != "tcp" && words[0] != "udp") || number < 1 || number > 65535) return std::nullopt;
  return Service{words[0] == "tcp" ? Protocol::tcp : Protocol::udp, number};
}

std::string Service::text() const {
  return std::string(to_string(protocol)) + (protocol == Protocol::icmp ? "" : '/' + std::to_string(port));
}

int Probe::fixed_source_port() const {
  if (exchange == Exchange::dhcp || exchange == Exchange::dhcp_renewal) return 68;
  return exchange == Exchange::dhcpv6 ? 546 : header.source_port;
}

std::set<std::string> Outcome::receivers() const {
  std::set<std::string> all;
  for (const Sent& sent : attempts)
    if (sent.reached == Reached::source_again) all.insert(sent.receiver);
  for (const Placement& placement : placements)
    all.insert(placement.receivers.begin(), placement.receivers.end());
  return all;
}

std::string Probe::text(std::string_view arrow) const {
  const auto shown = [](const End& end) {
    return end.port.empty() ? end.ip.text() : end.port + " (" + end.ip.text() + ')';
  };
  if (exchange == Exchange::dhcp) return shown(from) + " DHCP";
  if (exchange == Exchange::dhcp_renewal) return shown(from) + " DHCP renewal with " + to.ip.text();
  if (exchange == Exchange::dhcpv6) return shown(from) + " DHCPv6";
  if (exchange == Exchange::router_solicitation) return shown(from) + " router solicitation";
  std::string line = shown(from) + ' ' + std::string(arrow) + ' ' + shown(to) + ' ' + service.text();
  if (via) line += " via " + via->ip.text();
  if (via && via->port != service.port) line += " port " + std::to_string(via->port);
  if (!name.empty()) line += (exchange == Exchange::dns_a ? " A " : " AAAA ") + name;
  if (size != 0) line += " size " + std::to_string(size);
  if (uses_gateways) line += " with static default routes";
  const char* separator = " with ";
  for (const auto& [field, value] : header.unusual(service.protocol))
    line += std::exchange(separator, ", ") + field + ' ' + std::to_string(value);
  return line;
}

std::string Hop::title_with_place() const {
  return title() + place_suffix(place);
}

}  // namespace kiln::checks
