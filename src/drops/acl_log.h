#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"

/// Parses the messages that ovn-controller writes for ACLs with `log`.

namespace kiln::drops {

/// One side of a logged packet.
struct PacketEnd {
  std::optional<Mac> mac = {};
  std::optional<Ip> ip = {};     ///< also of ARP
  std::optional<int> port = {};  ///< of TCP, UDP or SCTP
};

struct LoggedPacket {
  std::string name;  ///< of the ACL; "" if it has none
  std::string verdict;
  std::string severity;
  bool is_ingress = false;  ///< the ACL is `to-lport`
  /// "tcp", "udp", "sctp", "icmp" or "ip" for both IP versions; "arp"; "ethernet" for other frames; and
  /// "unlisted" for packets that were counted only by their ACL.
  std::string protocol;
  std::optional<int> ip_protocol = {};  ///< the number, if `protocol` is "ip"
  std::optional<int> icmp_type = {};
  PacketEnd source = {};
  PacketEnd destination = {};
  bool is_later_fragment = false;  ///< it has no ports
  bool has_syn = false;
  bool has_ack = false;

  /// The side of the port at which the ACL was applied, and the other side.
  const PacketEnd& local() const { return is_ingress ? destination : source; }
  const PacketEnd& peer() const { return is_ingress ? source : destination; }
  bool is_unlisted() const { return protocol == "unlisted"; }
  /// "tcp/22", "icmp", "protocol/47", "arp" or "fragment".
  std::string service() const;
};

/// Resolves the JSON escapes in the name of an ACL. A log line has such escapes, and OVN also resolves those
/// in the name column. Text that is no valid JSON string is returned unchanged.
std::string unescaped_name(std::string_view text);

/// Reads `name="web/ingress.drop", verdict=drop, severity=warning, direction=to-lport: tcp,…`.
std::optional<LoggedPacket> parse_acl_message(std::string_view message);

/// A number of logged packets, and the times of the first and the last in milliseconds since the epoch.
struct Tally {
  std::uint64_t packets = 0;
  std::int64_t first_ms = 0;
  std::int64_t last_ms = 0;

  void add(const Tally& more);
};

/// Packets that differ at most in their source port and in fields such as the TTL.
struct LoggedFlow {
  LoggedPacket packet;
  Tally tally;
};

/// The ACL log of one node or one local file.
struct NodeLog {
  std::string node;
  std::vector<LoggedFlow> flows = {};
  std::vector<std::string> problems = {};      ///< why packets may be missing
  std::vector<std::string> journal_gaps = {};  ///< problems only if the log file does not get the lines too
  /// Set if a local file ends before the requested time: to the time of its last line, or to "".
  std::optional<std::string> early_end = {};
};

/// Reads the output of transport/shell/look_acl_log.sh. A line that it cannot read becomes a problem.
NodeLog parse_node_log(std::string node, std::string_view text);

/// Adds the problems that follow from the state of the node's ovn-controller. `levels` is its answer to
/// vlog/list, or nothing if it gave none.
void add_daemon_problems(const std::optional<std::string>& levels, NodeLog& log);

}  // namespace kiln::drops
