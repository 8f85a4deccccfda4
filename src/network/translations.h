#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "network/model.h"
#include "network/row.h"

/// What NAT rules and load balancers do to the addresses of a connection.

namespace kiln::network {

enum class Protocol : std::uint8_t { tcp, udp, icmp, sctp };
std::string_view to_string(Protocol protocol);

/// A VIP or a backend.
struct ServiceAddress {
  Ip ip;
  int port = 0;  ///< 0: all ports and protocols

  /// "192.0.2.1:80", "[fd00::1]:80", or an address alone.
  static std::optional<ServiceAddress> parse(std::string_view text);
  /// The address as a key of `ip-port-mappings`: IPv6 is in brackets.
  std::string host() const { return ip.v6 ? '[' + ip.text() + ']' : ip.text(); }
  std::string text() const { return port == 0 ? ip.text() : host() + ':' + std::to_string(port); }
  std::strong_ordering operator<=>(const ServiceAddress&) const = default;
};

struct NatRule {
  Ip external;
  Prefix internal;
  bool is_inbound = false;   ///< it translates the destination of connections to `external`
  bool is_outbound = false;  ///< it translates the source of connections from `internal`
};
/// Nothing if an address does not parse.
std::optional<NatRule> read_nat(const Row& rule);

/// An address that OVN translates for incoming connections: that of a DNAT rule, or a VIP.
struct Translation {
  const Row* row = nullptr;  ///< the NAT rule or load balancer
  ServiceAddress outer;
  std::vector<ServiceAddress> inner = {};
  Protocol protocol = Protocol::tcp;    ///< without a port, it has no meaning
  std::string name = {};                ///< the key in `vips`
  const Translations* index = nullptr;  ///< null in the result of vips_of()

  bool is_nat() const { return row->parent != nullptr; }
  bool covers(Protocol of, int port) const {
    return outer.port == 0 || (protocol == of && outer.port == port);
  }
  /// True if OVN gives this VIP only the backends whose monitor is online.
  bool has_health_check(const Model& model) const;
  /// The backends of a VIP as they are written, also those that do not parse.
  std::vector<std::string> written_backends() const;
  /// The live switches and routers that apply it. It needs `index`.
  const std::set<Uuid>& datapaths() const;
  /// The source that a backend sees when its connection to this VIP leads back to itself.
  Ip hairpin_source() const;
};

/// The VIPs of a load balancer, which must outlive them. A VIP or backend that does not parse, such as a
/// variable of a template, is left out.
std::vector<Translation> vips_of(const Row& balancer);
/// The VIPs that a switch or a router translates.
std::vector<Translation> vips_on(const Model& model, const Row& holder);

/// The translations of a model, by address. Groups of load balancers are expanded only on request, because
/// many switches may share a group of many load balancers.
class Translations {
 public:
  using List = std::vector<const Translation*>;

  /// With `is_wanted`, it has only the translations that pass that test.
  explicit Translations(const Model& model, bool (*is_wanted)(const Translation&) = nullptr);
  Translations(const Translations&) = delete;
  Translations& operator=(const Translations&) = delete;

  /// The NAT rules, and then the VIPs.
  const std::vector<Translation>& all() const { return all_; }
  /// Those of this outer address, and those that can lead to this inner address, in the order of all().
  List from(const Ip& outer) const;
  List to(const Ip& inner) const;
  /// The VIPs in `network` that one of the switches or routers translates.
  List vips_in(const Prefix& network, const std::set<const Row*>& holders) const;

  bool is_attached(const Row& balancer) const { return attachments_.contains(&balancer); }
  bool holds(const Row* holder, const Row& balancer) const;
  /// The switches and routers that apply a load balancer or NAT rule. The cost grows with their number.
  std::set<const Row*> holders_of(const Row& row) const;

 private:
  friend Translation;
  void index_holders(const Model& model);

  std::vector<Translation> all_;
  std::multimap<Ip, const Translation*> by_outer_;
  mutable bool has_inner_index_ = false;
  mutable std::multimap<Ip, const Translation*> by_inner_;  ///< built on first use, as is the next
  mutable std::map<const Row*, std::set<Uuid>> datapaths_;
  /// The holders that refer to a load balancer or to a group.
  std::map<const Row*, std::set<const Row*>> holders_;
  /// By load balancer: its keys in `holders_`.
  std::map<const Row*, std::vector<const Row*>> attachments_;
};

}  // namespace kiln::network
