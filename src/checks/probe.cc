#include "checks/probe.h"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/number.h"

namespace kiln::checks {

std::string_view to_string(Protocol protocol) {
  return protocol == Protocol::tcp ? "tcp" : protocol == Protocol::udp ? "udp" : "icmp";
}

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
  if (text == "icmp") return Service{};
  if (!text.starts_with("tcp/") && !text.starts_with("udp/")) return std::nullopt;
  const int number = number_in<int>(text.substr(4)).value_or(0);
  if (number < 1 || number > 65535) return std::nullopt;
  return Service{text.starts_with("tcp") ? Protocol::tcp : Protocol::udp, number};
}

std::string Service::text() const {
  return std::string(to_string(protocol)) + (protocol == Protocol::icmp ? "" : '/' + std::to_string(port));
}

std::vector<std::pair<std::string, int>> Header::unusual(Protocol protocol) const {
  std::vector<std::pair<std::string, int>> fields;
  for (const auto& [name, member] :
       {std::pair(protocol == Protocol::udp ? "udp.src" : "tcp.src", &Header::source_port),
        std::pair("ip.dscp", &Header::dscp), std::pair("ip.ecn", &Header::ecn),
        std::pair("ip.ttl", &Header::ttl), std::pair("ip6.label", &Header::flow_label),
        std::pair("tcp.flags", &Header::tcp_flags)})
    if (this->*member != Header().*member) fields.emplace_back(name, this->*member);
  return fields;
}

std::string Probe::text(std::string_view arrow) const {
  const auto shown = [](const End& end) {
    return end.port.empty() ? end.ip.text() : end.port + " (" + end.ip.text() + ')';
  };
  std::string line = shown(from) + ' ' + std::string(arrow) + ' ' + shown(to) + ' ' + service.text();
  if (via) line += " via " + via->ip.text();
  if (via && via->port != service.port) line += " port " + std::to_string(via->port);
  const char* separator = " with ";
  for (const auto& [name, value] : header.unusual(service.protocol))
    line += std::exchange(separator, ", ") + name + ' ' + std::to_string(value);
  return line;
}

}  // namespace kiln::checks
