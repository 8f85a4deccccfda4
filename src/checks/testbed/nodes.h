#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/checking/live_rows.h"
#include "model/spec.h"

/// What the configuration and the southbound database say about the nodes that a sandbox stands for.

namespace kiln::checks {

class Network;
struct Switch;

/// The settings in which nodes can differ, and that decide how they forward.
struct Equipment {
  std::set<std::string> unmapped = {};      ///< the physical networks that only other nodes have
  std::set<std::string> with_own_mac = {};  ///< those in its `ovn-chassis-mac-mappings`

  /// The part that concerns these physical networks.
  Equipment on(const std::set<std::string>& physnets) const;
  auto operator<=>(const Equipment&) const = default;
};

/// Which chassis are up, and how they are equipped.
class Chassis {
 public:
  /// If the configuration has nodes and runs its own databases, only its nodes can be up. Otherwise kiln does
  /// not know all chassis, and assumes that any name exists. `down` overrides both.
  Chassis(const Network& network, std::set<std::string> down, const engine::LiveRows* live = nullptr);

  bool is_stopped(const std::string& name) const { return down_.contains(name); }
  bool is_up(const std::string& name) const;
  /// True if the chassis runs until --down stops it.
  bool fails(const std::string& name) const;
  /// False if kiln knows all chassis, and at most one of them stays up.
  bool several_may_be_up() const { return hosts().size() > 1; }
  /// False if kiln knows chassis, and all of them have the userspace datapath.
  bool may_use_kernel() const { return datapaths_.empty() || datapaths_.contains("system"); }
  /// True if a chassis is known to have the userspace datapath. Nothing if no chassis is known.
  std::optional<bool> uses_userspace() const;
  /// True if the configuration runs its own databases and has no node of this name or host name.
  bool is_unknown(const std::string& name) const;
  /// The same for a comma-separated list, as in `requested-chassis`.
  bool any_is_up(const std::string& names) const;

  /// The node with this chassis name or host name. Any other name is returned as it is.
  std::string node_called(const std::string& name) const;
  /// The nodes that a guest can run on. Two without a name stand for those that kiln does not know.
  const std::vector<std::string>& hosts() const { return hosts_; }
  static bool has_name(const std::string& node) { return !node.starts_with("other node "); }
  /// A node that kiln does not know has what the rows need of every node.
  Equipment equipment_of(const std::string& node) const;
  /// True if a node other than `except` has this physical network, but no MAC address of its own there.
  bool lacks_own_mac(const std::string& physnet, const std::string& except) const;
  /// True if a guest of this switch can run there. One of a physical network needs a node that has it.
  bool suits(const std::string& node, const Switch& on) const;

  /// "vxlan" if a tunnel of the deployment has that type, which carries less than "geneve".
  const std::string& encap() const { return encap_; }
  /// The bytes that a tunnel adds to a packet.
  int tunnel_overhead() const { return tunnel_overhead_; }
  /// The least MTU that a bridge of the configuration gives this physical network, or for "" the underlay.
  std::optional<int> mtu_of(const std::string& physnet) const;

  /// True if both forward alike, apart from the names of their nodes.
  bool is_equipped_like(const Chassis& other) const;

 private:
  struct Node {
    bool is_running = false;
    std::set<std::string> physnets = {};
    std::set<std::string> with_own_mac = {};
    bool has_only_vxlan = false;
    int tunnel_overhead = 0;

    void set_tunnels(const NodeSpec& spec, const std::vector<std::string>& endpoints);
  };

  void add_node(const NodeSpec& spec);
  bool add_live_chassis(const engine::LiveRows& live);

  std::set<std::string> down_;
  std::map<std::string, Node> nodes_;
  std::map<std::string, std::string> host_names_;  ///< the node with each
  std::vector<std::string> hosts_;
  std::set<std::string> datapaths_;
  std::set<std::string> mapped_;  ///< the physical networks of any node
  Equipment of_unknown_nodes_;
  std::map<std::string, int> mtus_;
  std::string encap_ = "geneve";
  int tunnel_overhead_ = 0;
  bool knows_all_ = false;
};

}  // namespace kiln::checks
