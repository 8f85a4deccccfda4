#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/packets/wire.h"
#include "checks/paths/network.h"
#include "checks/testbed/adapt.h"
#include "checks/testbed/nodes.h"
#include "ovsdb/client.h"
#include "sandbox/control.h"
#include "sandbox/start.h"

namespace kiln::checks {

/// The daemons answer only between two computations, and those take long on a large network.
inline constexpr Duration kDaemonTimeout = std::chrono::minutes(15);

/// The MAC address with which the chassis at this position routes on a physical network, if it has its own.
inline Mac chassis_mac(std::size_t position) {
  return 0x026b696c7000 + position;
}

Result<std::vector<ovsdb::Row>> select_rows(ovsdb::Client& client, const char* database,
                                            ovsdb::Select select);

/// One chassis of a testbed: its Open vSwitch, with an interface for each simulated host, and the changes to
/// the flows of its ovn-controller.
class SandboxChassis {
 public:
  struct Identity {
    std::string name;
    std::size_t position = 0;  ///< among the chassis of the testbed
    Equipment equipment = {};
  };

  /// `further` is empty for the sandbox's own chassis. `ovn` must outlive the object.
  static Result<std::unique_ptr<SandboxChassis>> connect(const sandbox::Sandbox& sandbox,
                                                         std::optional<sandbox::FurtherChassis> further,
                                                         const sandbox::Installation& ovn, Identity identity);

  const std::string& name() const { return identity_.name; }
  const Equipment& equipment() const { return identity_.equipment; }
  /// That of its tunnel endpoint.
  int number() const { return further_ ? further_->number : 0; }
  const sandbox::Sandbox& files() const { return files_; }
  ovsdb::Client& database() { return *database_; }
  sandbox::Control& vswitchd() { return *vswitchd_; }

  // These take effect with commit().

  /// Adds the control port, the anchor ports, and a bridge with a link to each physical network that it maps.
  void add_own_ports(const Network& network);
  /// The chassis must have an underlay bridge.
  void add_underlay_port();
  /// Gives the host with this label an interface on the logical port. An empty `port` releases it.
  void attach(const std::string& label, const std::string& port);

  /// Returns false if there was nothing to change.
  Result<bool> commit();
  /// True once Open vSwitch has carried out the last commit().
  Result<bool> is_configured();
  /// Connects the interfaces that are new since the last call, and edits the groups. Call it when
  /// ovn-controller has installed its flows.
  Result<> connect_to(Wire& wire);

  /// Empties connection tracking.
  Result<> forget_connections();
  /// True if the datapath has dropped a packet for too many passes through connection tracking since the last
  /// call.
  Result<bool> hit_recirculation_limit();
  /// Installs or removes looped_patch_flows().
  Result<> split_paths(bool split);
  /// Installs or removes flows_without_lookup(), for the switches that have flows now.
  Result<> skip_dns_lookups(bool skip);
  /// Installs flows_that_end_traces(), unless that is done.
  Result<> shorten_traces();

 private:
  struct PhysicalBridge {
    std::multimap<Mac, std::string> owners;  ///< the localnet ports that lead to each address
    std::string flows;                       ///< as they are installed
  };

  SandboxChassis(const sandbox::Sandbox& sandbox, std::optional<sandbox::FurtherChassis> further,
                 const sandbox::Installation& ovn, Identity identity);

  void add_port(const std::string& bridge, const std::string& name, ovsdb::Row interface);
  void add_interface(const std::string& bridge, const std::string& interface, Wire::Role role);
  /// Runs ovs-ofctl for the bridge that has this interface.
  Result<std::string> ofctl(const std::string& command, const std::string& argument,
                            const std::string& input = "",
                            const std::string& interface = kControlInterface) const;
  Result<> delete_flows(std::string_view cookie) const;
  Result<> find_output_table();
  Result<> direct_frames(const std::map<std::string, std::int64_t>& ofports);
  Result<> read_zones();

  std::optional<sandbox::FurtherChassis> further_;
  sandbox::Sandbox files_;
  const sandbox::Installation& ovn_;
  Identity identity_;
  std::unique_ptr<ovsdb::Client> database_;
  std::optional<sandbox::Control> vswitchd_;
  OpenFlow bridge_;
  std::set<std::uint16_t> zones_;  ///< of connection tracking, at the last connect_to()
  ovsdb::Transaction changes_;
  std::map<std::string, Wire::Device> devices_;             ///< by the name of the interface on the wire
  std::map<std::string, PhysicalBridge> physical_bridges_;  ///< by interface
  std::optional<int> output_table_;
  std::string recirculation_drops_ = "0\n";
  bool has_short_traces_ = false;
};

}  // namespace kiln::checks
