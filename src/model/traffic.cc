#include "model/traffic.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"

namespace kiln {

std::string PortRange::text() const {
  return std::to_string(first) + (first == last ? "" : '-' + std::to_string(last));
}

const std::vector<IcmpType>& IcmpType::named() {
  static const std::vector<IcmpType> kTypes{{"echo-request", 8, 128},          {"echo-reply", 0, 129},
                                            {"destination-unreachable", 3, 1}, {"packet-too-big", {}, 2},
                                            {"time-exceeded", 11, 3},          {"parameter-problem", 12, 4},
                                            {"timestamp-request", 13, {}},     {"timestamp-reply", 14, {}}};
  return kTypes;
}

std::optional<IcmpType> IcmpType::parse(std::string_view text) {
  constexpr int kFirstOfV6 = 128;
  constexpr int kLast = 255;
  if (const auto found = std::ranges::find(named(), text, &IcmpType::text); found != named().end())
    return *found;
  const std::optional<int> number = number_in<int>(text);
  if (!number || *number < 0 || *number > kLast) return std::nullopt;
  IcmpType type{std::to_string(*number), {}, {}};
  (*number < kFirstOfV6 ? type.v4 : type.v6) = number;
  return type;
}

bool IcmpType::is_echo_request() const {
  return v4 == named().front().v4 || v6 == named().front().v6;
}

std::string icmp_text(const std::vector<IcmpType>& types, char separator) {
  std::string text = "icmp";
  for (const IcmpType& type : types) text += std::exchange(separator, ',') + type.text;
  return text;
}

Selector Selector::parse(std::string_view text) {
  if (text == "*") return {Kind::everything, ""};
  if (const auto address = IpAddress::parse(text)) return {Kind::address, address->text};
  if (const auto network = IpInterface::parse(text)) return {Kind::network, network->text()};
  if (text.ends_with("/*")) return {Kind::whole_switch, std::string(text.substr(0, text.size() - 2))};
  if (text.contains('/')) return {Kind::port, std::string(text)};
  if (text.starts_with('@')) return {Kind::group, std::string(text.substr(1))};
  return {Kind::workload, std::string(text)};
}

std::string Selector::load_balancer() const {
  constexpr std::string_view kPrefix = "load-balancer/";
  return kind == Kind::port && name.starts_with(kPrefix) ? name.substr(kPrefix.size()) : "";
}

std::string Selector::floating_ip() const {
  constexpr std::string_view kPrefix = "floating-ip/";
  if (kind != Kind::port || !name.starts_with(kPrefix)) return "";
  const auto address = IpAddress::parse(name.substr(kPrefix.size()));
  return address ? address->text : "";
}

bool Selector::has_host_bits() const {
  const auto network = kind == Kind::network ? IpInterface::parse(name) : std::nullopt;
  return network && network->network() != network->address;
}

bool TrafficSpec::pings(bool v6) const {
  const auto is_of_version = [&](const IcmpType& type) { return (v6 ? type.v6 : type.v4).has_value(); };
  return icmp && (icmp_types.empty() || std::ranges::any_of(icmp_types, is_of_version));
}

std::string TrafficSpec::services() const {
  std::vector<std::string> all;
  for (const auto& [protocol, ranges] : {std::pair("tcp/", &tcp), std::pair("udp/", &udp)}) {
    std::vector<std::string> ports;
    for (const PortRange& range : *ranges) ports.push_back(range.text());
    if (!ports.empty()) all.push_back(protocol + join(ports, ","));
  }
  if (icmp) all.push_back(icmp_text(icmp_types, '/'));
  return join(all, " and ");
}

std::string TrafficSpec::title() const {
  if (!name.empty()) return name;
  std::vector<std::string> claims;
  if (dhcp) claims.emplace_back(expects_allow() ? "is configured by DHCP" : "is not configured by DHCP");
  if (!resolve.empty())
    claims.push_back((expects_allow() ? "resolves " : "does not resolve ") + join(resolve, ", "));
  if (has_connections())
    claims.push_back(
        (expects_allow() ? "reaches " : "does not reach ") + join(to, ", ") + " on " + services() +
        (size ? " with packets of " + std::to_string(*size) + " bytes, or of the path's MTU" : ""));
  return join(from, ", ") + ' ' + join(claims, " and ") +
         (except.empty() ? "" : ", except " + join(except, ", "));
}

}  // namespace kiln
