#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"
#include "network/row.h"
#include "rows/overlay.h"

namespace kiln::network {

class Translations;

/// A router port that is attached to a switch.
struct Link {
  const Row* router_port;
  const Row* on;           ///< the switch
  const Row* switch_port;  ///< null until the key `switch` is expanded

  const Row& router() const { return *router_port->parent; }
  bool is_enabled() const {
    return router().flag("enabled") && router_port->flag("enabled") &&
           (switch_port == nullptr || switch_port->flag("enabled"));
  }
};

/// The logical network: northbound rows, and how they are connected. It points into its source, which must
/// outlive it. Indexes are built on first use, so use it from one thread. A reference to a missing row is
/// left out.
class Model {
 public:
  /// The rows of a configuration. Rows that are added to it later may or may not be seen.
  explicit Model(const Desired& desired);
  /// The rows of a database. `desired` may be null.
  explicit Model(rows::Overlay rows, const Desired* desired = nullptr);
  Model(const Model&) = delete;
  Model& operator=(const Model&) = delete;
  ~Model();

  /// True for a database. A configuration does not show the rows that others manage.
  bool is_complete() const { return is_complete_; }
  const Desired* desired() const { return desired_; }

  /// A row that several parents hold is listed once for each.
  std::span<const Row> all(const RowKind& kind) const;
  std::span<const Row> children(const Row& parent, const RowKind& kind) const;
  /// The rows that a key refers to.
  std::vector<const Row*> references(const Row& row, std::string_view key) const;
  const Row* reference(const Row& row, std::string_view key) const;
  /// Each of these returns null if there is no such row. `key` is the one in the configuration.
  const Row* find(const RowKind& kind, std::string_view key) const;
  const Row* find(const RowKind& kind, const Uuid& uuid) const;
  /// The row of a table of the configuration, which the model must have.
  const Row& at(const RowSpec& spec) const { return *find(*spec.kind, spec.key()); }
  const Row* named(const RowKind& kind, const std::string& name) const;
  /// A router port or a switch port.
  const Row* port_named(const std::string& name) const;
  /// A key of NB_Global.options, or "".
  std::string global_option(const std::string& name) const;

  /// The switch ports that have a type, options, a dynamic address or another setting that few ports have.
  const std::vector<const Row*>& special_ports() const;
  /// The switch ports that have this address, in the order of all(). Separate networks may use one address.
  std::vector<const Row*> ports_with(const Ip& ip) const;
  /// The same for the addresses in a network, sorted by address.
  std::span<const std::pair<Ip, const Row*>> ports_in(const Prefix& network) const;
  /// The links of a switch or a router.
  const std::vector<Link>& links_of(const Row& row) const;
  /// The localnet ports of a switch.
  const std::vector<const Row*>& localnets_of(const Row& on) const;
  /// The switches that are one broadcast domain with this one, because their only localnet ports have the
  /// same physical network and VLAN. It is in the order of all(), and includes the switch itself.
  const std::vector<const Row*>& segment_of(const Row& on) const;
  /// The switches on which a port group has a port, in the order of all().
  const std::set<const Row*>& switches_of(const Row& group) const;
  /// The NAT rules of a router, by external IP.
  const std::multimap<Ip, const Row*>& nat_of(const Row& router) const;
  /// The load balancers of a switch or router, including those in its groups.
  std::vector<const Row*> load_balancers_of(const Row& holder) const;
  /// All DNAT rules and VIPs; see translations.h.
  const Translations& translations() const;
  /// True if the rows are the same, or are switches or routers with a router in common.
  bool share_router(const Row& one, const Row& other) const;

 private:
  struct Table;
  struct Indexes;
  Table& table(const RowKind& kind) const;
  void read_configured(const RowKind& kind, Table& table) const;
  void read_live(const RowKind& kind, Table& table) const;

  bool is_complete_;
  const Desired* desired_;
  rows::Overlay live_;
  std::unique_ptr<Indexes> indexes_;
};

}  // namespace kiln::network
