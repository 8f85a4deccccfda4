#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/fact.h"
#include "model/id.h"
#include "model/spec.h"

namespace kiln::resources {

/// The ends of the veth pair that joins a bridge of Open vSwitch to a Linux bridge.
struct JoinLinks {
  explicit JoinLinks(const std::string& linux_bridge);
  /// True if two names are those of such a pair.
  static bool are(const std::string& port, const std::string& member);

  std::string port;    ///< in Open vSwitch
  std::string member;  ///< in the Linux bridge. Proxmox keeps ports named veth* when it reloads its network.
};

struct HeldAddress {
  std::string address;  ///< "10.0.0.1/24"
  std::string link;
  std::string ip() const { return address.substr(0, address.find('/')); }
};

/// The links of a host and its Open vSwitch bridges other than br-int: which carry which traffic.
///
/// An interface in Open vSwitch no longer passes frames to the host, with one exception. The kernel gives a
/// tagged frame to the host's VLAN link first, so that link keeps working and Open vSwitch misses its VLAN.
class HostLinks {
 public:
  HostLinks(const Facts& facts, const HostName& host);

  /// The host's end of kiln's SSH connection, or "" if kiln runs on the host.
  const std::string& ssh_address() const { return host_.ssh_address; }
  const LinkSeen* find(const std::string& link) const { return host_.find_link(link); }

  /// The links once this bridge is as configured, or deleted.
  HostLinks with(const BridgeSpec& bridge) const;
  HostLinks without(const std::string& bridge) const;

  /// True if `port` is a Linux bridge that the host uses, and that a veth pair therefore joins.
  bool joins(const BridgeSpec& bridge) const;
  /// The bridge with the interface that Open vSwitch really gets as its `port`.
  BridgeSpec plugged(BridgeSpec bridge) const;
  /// The Linux bridge that this port of Open vSwitch joins, or "".
  std::string joined_by(const std::string& port) const;

  /// True if Open vSwitch has the link in a bridge.
  bool is_taken(const std::string& link) const;
  /// The interfaces of a bridge that lead out of Open vSwitch.
  std::set<std::string> nics_of(const std::string& bridge) const;

  /// The link with this address, and all links that its packets may pass. Empty if no link has it.
  std::set<std::string> below(const std::string& ip) const;
  /// True if kiln's SSH connection may pass the bridge, or an interface that the bridge has or gets.
  bool may_carry_ssh(const BridgeSpec& bridge) const;
  /// True if the address is on a link that leads out of the host.
  bool carries(const std::string& ip) const;
  /// The addresses that work now, and no longer work on their link in `later`.
  std::vector<HeldAddress> cut_by(const HostLinks& later) const;
  /// The one of them that is kiln's SSH address.
  std::optional<HeldAddress> ssh_cut_by(const HostLinks& later) const;
  /// The links in use that have a lower MTU in `later`, by that MTU.
  std::map<int, std::vector<std::string>> narrowed_by(const HostLinks& later) const;
  /// The VLAN links that keep their frames from the bridge, by VLAN id.
  std::map<int, std::string> diverted_vlans(const std::string& bridge) const;
  /// The names of these links and of all links on top of them, the lowest first.
  std::vector<std::string> with_uppers(std::vector<std::string> names) const;

 private:
  struct Switch {
    std::string datapath = "system";
    std::set<std::string> own;      ///< internal interfaces
    std::set<std::string> nics;     ///< the other interfaces, except patches
    std::set<std::string> managed;  ///< those of `nics` that kiln has added
    std::set<std::string> patches;
    std::set<std::string> patch_peers;
  };

  const Switch* switch_of(const std::string& interface) const;
  bool is_veth(const LinkSeen& link) const;
  std::vector<std::string> lowers(const std::string& name) const;
  bool leads_out(const std::string& name, std::set<std::string>& visited) const;
  bool works(const std::string& link) const;
  void delete_links(const std::set<std::string>& names);

  HostSeen host_;
  std::map<std::string, Switch> switches_;
};

}  // namespace kiln::resources
