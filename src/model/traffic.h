#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The traffic that a [[checks]] entry is about.

namespace kiln {

/// TCP or UDP ports from `first` to `last`, inclusive.
struct PortRange {
  int first = 0;
  int last = 0;

  std::size_t size() const { return static_cast<std::size_t>(last - first) + 1; }
  /// "80" or "8000-8100".
  std::string text() const;
  auto operator<=>(const PortRange&) const = default;
};

/// An ICMP type, as `icmp` of a rule or a check names it.
struct IcmpType {
  std::string text;  ///< a name, or a number
  std::optional<int> v4;
  std::optional<int> v6;

  /// A number below 128 is a type of ICMP, and any other a type of ICMPv6.
  static std::optional<IcmpType> parse(std::string_view text);
  static const std::vector<IcmpType>& named();
  bool is_echo_request() const;
};

/// `icmp` for the visitors of model/describe.h: a boolean, or types.
struct IcmpTypes {
  bool& on;
  std::vector<IcmpType>& types;
};

/// "icmp" without types, or else such as "icmp/echo-request,3".
std::string icmp_text(const std::vector<IcmpType>& types, char separator);

/// The endpoint that stands for the addresses beyond the logical networks.
inline constexpr std::string_view kOutsideEndpoint = "outside";

/// Joins the name of a load balancer with several protocols and one of them, in the name of a further row.
inline constexpr char kProtocolSeparator = '+';

/// The syntax of an endpoint.
struct Selector {
  enum class Kind {
    everything,    ///< `*`
    group,         ///< `@web`
    whole_switch,  ///< `db/*`
    port,          ///< `db/db1`
    address,       ///< `10.0.1.11`
    network,       ///< `198.51.100.0/24`
    workload,      ///< `vm1`; also `outside` and `$offices`, which a port may have as its name
  };
  Kind kind = Kind::workload;
  std::string name;  ///< without `@` and `/*`; an address is in its normal form

  static Selector parse(std::string_view text);

  /// NAME in `load-balancer/NAME` and ADDRESS in `floating-ip/ADDRESS`, or "". Both have the kind `port`,
  /// because a switch may have such a name.
  std::string load_balancer() const;
  std::string floating_ip() const;
  /// True for a network that is written with the address of a host, such as `10.0.1.11/24`.
  bool has_host_bits() const;
};

struct TrafficSpec {
  std::string name;
  std::vector<std::string> from;
  std::vector<std::string> to;
  std::vector<std::string> except;
  std::vector<PortRange> tcp;
  std::vector<PortRange> udp;
  bool icmp = false;
  std::string expect = "allow";
  bool dhcp = false;
  std::vector<std::string> resolve = {};  ///< DNS names
  std::optional<int> size = {};           ///< of the IP packets, in bytes
  std::vector<IcmpType> icmp_types = {};  ///< echo requests; empty for both IP versions

  bool pings(bool v6) const;
  bool expects_allow() const { return expect == "allow"; }
  bool has_connections() const { return !tcp.empty() || !udp.empty() || icmp; }
  /// "tcp/80,443 and icmp".
  std::string services() const;
  /// Its name, or a description such as "@web reaches db/db1 on tcp/5432".
  std::string title() const;
};

}  // namespace kiln
