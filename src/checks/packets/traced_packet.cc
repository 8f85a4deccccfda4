#include "checks/packets/traced_packet.h"

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/ip.h"
#include "base/number.h"
#include "base/text.h"
#include "checks/paths/matcher.h"

namespace kiln::checks {
namespace {

/// The names of a field in Open vSwitch and in OVN.
constexpr auto kTracedFields = std::to_array<std::pair<std::string_view, const char*>>({
    {"dl_src", "eth.src"},
    {"eth_src", "eth.src"},
    {"dl_dst", "eth.dst"},
    {"eth_dst", "eth.dst"},
    {"nw_src", "ip4.src"},
    {"ip_src", "ip4.src"},
    {"nw_dst", "ip4.dst"},
    {"ip_dst", "ip4.dst"},
    {"ipv6_src", "ip6.src"},
    {"ipv6_dst", "ip6.dst"},
    {"tp_src", "tcp.src"},
    {"tp_src", "udp.src"},
    {"tp_dst", "tcp.dst"},
    {"tp_dst", "udp.dst"},
    {"nw_ttl", "ip.ttl"},
});

void set_connection_state(std::string_view flags, Packet& packet) {
  for (const char* const flag : {"new", "est", "rel", "rpl", "inv", "trk", "snat", "dnat"})
    packet.values[std::string("ct.") + flag] = {flags.contains(flag) ? 1U : 0U};
}

std::optional<Number> traced_value(std::string_view text) {
  if (const auto number = number_in<unsigned>(text)) return *number;
  if (const auto ip = Ip::parse(text)) return ip->value;
  return parse_mac(text);
}

void set_traced_field(std::string_view name, std::string_view text, Packet& packet) {
  if (name == "ct_state") set_connection_state(text, packet);
  for (const auto& [traced, field] : kTracedFields) {
    if (traced != name) continue;
    if (const std::optional<Number> value = traced_value(text)) packet.values[field] = {*value};
  }
}

}  // namespace

void read_trace_line(std::string_view line, Packet& packet) {
  constexpr std::string_view kFlow = "Flow: ", kSetField = "set_field:";
  const std::string text(trim(line));
  if (text.starts_with(kFlow) || text == "ct_clear") set_connection_state("", packet);
  if (const auto ttl = packet.values.find("ip.ttl");
      text.starts_with("dec_ttl") && ttl != packet.values.end())
    --ttl->second.front();
  if (const std::size_t arrow = text.find("->"); text.starts_with(kSetField) && arrow != std::string::npos)
    set_traced_field(text.substr(arrow + 2), text.substr(kSetField.size(), arrow - kSetField.size()), packet);
  if (!text.starts_with(kFlow)) return;
  for (const std::string& part : split(text.substr(kFlow.size()), ','))
    if (const std::size_t equals = part.find('='); equals != std::string::npos)
      set_traced_field(part.substr(0, equals), part.substr(equals + 1), packet);
}

void read_echo_reply(std::string_view actions, AclHit& seen) {
  const bool v6 = actions.contains("icmp6.type = 129;");
  if (!v6 && !actions.contains("icmp4.type = 0;")) return;
  auto& values = seen.packet.values;
  std::swap(values[v6 ? "ip6.src" : "ip4.src"], values[v6 ? "ip6.dst" : "ip4.dst"]);
  values["icmp4.type"] = {0};
  values["icmp6.type"] = {129};
  values["ip.ttl"] = {255};
  seen.is_request = false;
}

}  // namespace kiln::checks
