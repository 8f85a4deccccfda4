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

/// The syntax of an endpoint.
struct Selector {
  enum class Kind {
    everything,    ///< `*`
    group,         ///< `@web`
    whole_switch,  ///< `db/*`
    port,          ///< `db/db1`
    address,       ///< `10.0.1.11`
    network,       ///< `198.51.100.0/24`
    workload,      ///< `vm1`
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

  bool expects_allow() const { return expect == "allow"; }
  bool has_connections() const { return !tcp.empty() || !udp.empty() || icmp; }
  /// "tcp/80,443 and icmp".
  std::string services() const;
  /// Its name, or a description such as "@web reaches db/db1 on tcp/5432".
  std::string title() const;
};

}  // namespace kiln
