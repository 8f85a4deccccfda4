#include "drops/acl_log.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/date_time.h"
#include "base/ip.h"
#include "base/number.h"
#include "base/text.h"

namespace kiln::drops {
namespace {

/// Removes the text up to the separator, and the separator, from `rest` and returns that text.
std::string_view take_until(std::string_view& rest, std::string_view separator) {
  const std::string_view taken = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), taken.size() + separator.size()));
  return taken;
}

void read_protocol(std::string_view word, LoggedPacket& packet) {
  constexpr int kIgmp = 2;
  if (word == "igmp") packet.ip_protocol = kIgmp;
  if (word == "igmp" || word == "ipv6") word = "ip";
  if (word.ends_with('6')) word.remove_suffix(1);
  packet.protocol = word;
}

/// Returns false if a known field has a bad value. The names are those of ovs-fields(7).
bool read_field(std::string_view key, std::string_view value, LoggedPacket& packet) {
  const auto set = [](auto& field, auto parsed) { return (field = parsed).has_value(); };
  if (key == "dl_src") return set(packet.source.mac, parse_mac(value));
  if (key == "dl_dst") return set(packet.destination.mac, parse_mac(value));
  if (key == "nw_src" || key == "ipv6_src" || key == "arp_spa")
    return set(packet.source.ip, Ip::parse(value));
  if (key == "nw_dst" || key == "ipv6_dst" || key == "arp_tpa")
    return set(packet.destination.ip, Ip::parse(value));
  if (key == "tp_src") return set(packet.source.port, number_in<std::uint16_t>(value));
  if (key == "tp_dst") return set(packet.destination.port, number_in<std::uint16_t>(value));
  if (key == "nw_proto") return set(packet.ip_protocol, number_in<std::uint8_t>(value));
  if (key == "icmp_type") return set(packet.icmp_type, number_in<std::uint8_t>(value));
  if (key == "nw_frag") packet.is_later_fragment = value == "later";
  if (key == "tcp_flags") {
    packet.has_syn = value.contains("syn");
    packet.has_ack = value.contains("ack");
  }
  return true;
}

std::optional<LoggedFlow> parse_flow(std::string_view rest) {
  const auto count = number_in<std::uint64_t>(take_until(rest, " "));
  const auto first = read_date_time(take_until(rest, " "));
  const auto last = read_date_time(take_until(rest, " "));
  std::optional<LoggedPacket> packet = parse_acl_message(rest);
  if (!count || !first || !last || !packet) return std::nullopt;
  return LoggedFlow{
      std::move(*packet),
      {*count, first->instant.time_since_epoch().count(), last->instant.time_since_epoch().count()}};
}

}  // namespace

std::string unescaped_name(std::string_view text) {
  if (text.contains('\\'))
    if (const auto json = nlohmann::json::parse('"' + std::string(text) + '"', nullptr, false);
        json.is_string())
      return json.get<std::string>();
  return std::string(text);
}

std::string LoggedPacket::service() const {
  if (is_later_fragment) return "fragment";
  if (ip_protocol) return "protocol/" + std::to_string(*ip_protocol);
  return destination.port ? protocol + '/' + std::to_string(*destination.port) : protocol;
}

std::optional<LoggedPacket> parse_acl_message(std::string_view message) {
  constexpr std::string_view kName = "name=\"";
  constexpr std::string_view kVerdict = "\", verdict=";
  // The name may contain anything, but the rest has no quotes.
  const std::size_t end = message.rfind(kVerdict);
  if (!message.starts_with(kName) || end == std::string_view::npos || end < kName.size()) return std::nullopt;
  LoggedPacket packet;
  packet.name = unescaped_name(message.substr(kName.size(), end - kName.size()));
  if (packet.name == "<unnamed>") packet.name.clear();
  std::string_view rest = message.substr(end + kVerdict.size());
  packet.verdict = take_until(rest, ", severity=");
  packet.severity = take_until(rest, ", direction=");
  const std::string_view direction = take_until(rest, ": ");
  if ((direction != "to-lport" && direction != "from-lport") || rest.empty()) return std::nullopt;
  packet.is_ingress = direction == "to-lport";
  packet.protocol = "ethernet";
  while (!rest.empty()) {
    std::string_view value = take_until(rest, ",");
    if (!value.contains('=')) {
      read_protocol(value, packet);
    } else if (const std::string_view key = take_until(value, "="); !read_field(key, value, packet)) {
      return std::nullopt;
    }
  }
  return packet;
}

void Tally::add(const Tally& more) {
  first_ms = packets == 0 ? more.first_ms : std::min(first_ms, more.first_ms);
  last_ms = std::max(last_ms, more.last_ms);
  packets += more.packets;
}

NodeLog parse_node_log(std::string node, std::string_view text) {
  NodeLog log{.node = std::move(node)};
  std::size_t unparsed = 0;
  std::string example;
  while (!text.empty()) {
    const std::string_view line = trim(take_until(text, "\n"));
    std::string_view rest = line;
    const std::string_view kind = take_until(rest, " ");
    if (std::optional<LoggedFlow> flow = kind == "flow" ? parse_flow(rest) : std::nullopt) {
      log.flows.push_back(std::move(*flow));
    } else if (kind == "unread") {
      log.problems.emplace_back(rest);
    } else if (kind == "begins") {
      log.problems.push_back("the log begins only at " + std::string(rest) + "; use a later --since");
    } else if (kind == "ends") {
      log.early_end = rest;
    } else if (kind == "journal") {
      log.journal_gaps.emplace_back(rest);
    } else if (!line.empty() && unparsed++ == 0) {
      example = line.substr(0, 200);
    }
  }
  if (unparsed > 0)
    log.problems.push_back(count_of(unparsed, "log entry has", "log entries have") +
                           " an unknown format, such as: " + example);
  return log;
}

void add_daemon_problems(const std::optional<std::string>& levels, NodeLog& log) {
  if (!levels) {
    log.problems.emplace_back(
        "ovn-controller is stopped or not responding, so drops are not logged; run `kiln doctor`");
    return;
  }
  const auto is_kept = [](const std::string& level) { return level == "INFO" || level == "DBG"; };
  for (const std::string& line : split(*levels, '\n')) {
    // A module, and its levels for the console, syslog and the file.
    const std::vector<std::string> words = words_of(line);
    if (words.size() != 4 || words[0] != "acl_log" || is_kept(words[3])) continue;
    const std::string advice = "; add \"acl_log:file:info\" to `levels` in [logging.ovn-controller]";
    if (is_kept(words[2]))
      for (const std::string& gap : log.journal_gaps) log.problems.push_back(gap + advice);
    else
      log.problems.push_back("ovn-controller discards the log lines of ACLs" + advice);
  }
}

}  // namespace kiln::drops
