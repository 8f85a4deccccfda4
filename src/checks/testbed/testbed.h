#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/packets/wire.h"
#include "checks/paths/failover.h"
#include "checks/paths/network.h"
#include "checks/progress.h"
#include "checks/testbed/adapt.h"
#include "checks/testbed/load_rows.h"
#include "checks/testbed/sandbox_chassis.h"
#include "health/rejected_rows.h"
#include "model/spec.h"
#include "ovsdb/client.h"
#include "sandbox/control.h"
#include "sandbox/installation.h"
#include "sandbox/start.h"

namespace kiln::checks {

struct TestbedOptions {
  sandbox::Installation ovn;
  sandbox::Environment environment;
  std::set<std::string> down = {};  ///< chassis that are stopped
  Progress progress = [](const Stage&) {};
  bool is_exhaustive = false;  ///< every pair of classes is probed with every class of port

  TestbedOptions without_progress() const {
    return {.ovn = ovn, .environment = environment, .down = down, .is_exhaustive = is_exhaustive};
  }
};

/// The rows of a testbed.
struct Content {
  const Desired& desired;          ///< names the rows, also if it is not applied
  const LiveRows* live = nullptr;  ///< copied first
  bool apply = true;               ///< `desired` is applied on top
};

/// A temporary sandbox that holds a set of logical networks, with interfaces for the ports under test. It
/// starts with one chassis, and gets more when probes need them.
class Testbed {
 public:
  /// Starts no process. What `content` refers to must outlive the testbed.
  static Result<std::unique_ptr<Testbed>> prepare(const Content& content, const TestbedOptions& options);
  /// Starts the sandbox and loads the rows, unless that is done.
  Result<> start();

  /// Before start(), the rows that it is expected to have. If the sandbox has others, such as addresses from
  /// ovn-northd, this is another object afterwards. Both live as long as the testbed.
  const Network& network() const { return *network_; }
  std::shared_ptr<const Network> shared_network() const { return network_; }
  const std::string& version() const { return options_.ovn.version; }
  const Progress& progress() const { return options_.progress; }
  void set_progress(Progress progress) { options_.progress = std::move(progress); }
  const std::set<std::string>& down() const { return options_.down; }
  bool is_exhaustive() const { return options_.is_exhaustive; }
  const Chassis& chassis() const { return chassis_; }
  const Failover& failover() const { return failover_; }
  Wire& wire() { return wire_; }
  const Wire& wire() const { return wire_; }
  ovsdb::Client& southbound() { return *southbound_; }
  const std::vector<std::unique_ptr<SandboxChassis>>& running_chassis() const { return running_chassis_; }
  /// Starts another chassis, and connects it to the underlay.
  Result<> add_chassis(const Equipment& equipment);
  /// The rows of Service_Monitor that ovn-northd has created. The southbound database no longer has them.
  const std::vector<ovsdb::Row>& monitors() const { return monitors_; }

  /// Why no chassis that is up can bind the port, or "".
  std::string why_unbound(const Port& port) const;
  /// False also for a virtual port, whose parents have its addresses.
  bool can_plug(const Port& port) const { return port.parents.empty() && why_unbound(port).empty(); }
  /// Where the ports and gateways are after the next plug().
  const Seats& seats() const { return seats_; }
  void assign(const Seats& seats);
  /// The first plug() also connects these ports. Each further one makes ovn-controller compute many flows
  /// again.
  void expect(const std::set<std::string>& labels) { expected_ports_.insert(labels.begin(), labels.end()); }
  /// Carries out assign(), connects the other ports with these labels to the first chassis, and returns once
  /// their flows are installed. It leaves out unbound ports.
  Result<> plug(const std::set<std::string>& labels);
  /// The physical switches send the first frames of this conversation for each distributed router to that
  /// chassis, if it has that physical network.
  void deliver_to(std::size_t chassis, MacTable::Conversation conversation);
  /// How often plug() has moved something. The routers then forget their neighbours, and so should the hosts.
  int moves() const { return moves_; }
  /// The rows that could not be applied, and those that the daemons complained about. Call plug() first.
  Result<std::vector<health::RejectedRow>> rejected_rows() const;
  /// Empties connection tracking.
  Result<> forget_connections();
  /// Empties the datapath's flow cache on Wire::chassis_of_round().
  Result<> purge_flows_of_round();
  /// Empties both, on every chassis.
  Result<> forget_flows();
  /// Makes the routers resolve these addresses again.
  Result<> forget_neighbours(const std::set<Ip>& addresses);
  /// True if a router has a MAC binding that no earlier call has seen. Call settle() first.
  Result<bool> has_new_neighbours();
  /// Returns when each ovn-controller has made a complete pass through the databases.
  Result<> synchronise();
  /// Returns when ovn-controller has nothing left to do.
  Result<> settle();
  /// This and the next three act on every chassis: see SandboxChassis.
  Result<bool> hit_recirculation_limit();
  Result<> split_paths(bool split);
  Result<> skip_dns_lookups(bool skip);
  Result<> shorten_traces();
  /// A flow in the datapath that matches all fields can be traced as one packet.
  Result<> use_exact_flows(bool exact);
  /// True if no chassis that is up can be the gateway of this router.
  bool lacks_gateway(const Uuid& router) const;
  /// Fails if a daemon has died.
  Result<> check() const;

 private:
  /// The southbound rows that say where the gateways of one node are.
  struct GatewayRows {
    std::set<Uuid> members = {};       ///< in HA_Chassis
    std::set<Uuid> bindings = {};      ///< of gateway routers
    std::set<std::string> ports = {};  ///< the logical ports that the chassis claims
  };

  /// What the chassis have bound.
  struct Bindings {
    std::map<std::string, ovsdb::Value> chassis = {};  ///< by logical port
    std::size_t interfaces = 0;
    bool operator==(const Bindings&) const = default;
  };

  Testbed(const Content& content, TestbedOptions options, ovsdb::Tables expected);

  const sandbox::Sandbox& box() const { return running_.value().sandbox; }
  Result<> connect();
  Result<> signal_northd(int signal) const;
  Result<> load();
  Result<> compile(ovsdb::Tables& tables);
  Result<> take_monitors();
  Result<> call_switches(const std::string& command);
  // These are in seating.cc.
  Result<> join_underlay(SandboxChassis& added);
  Result<> find_gateway_rows();
  void cover_all_switches();
  Result<bool> release_moved();
  Result<bool> commit();
  Result<> move_gateways();
  Result<> forget_places();
  Result<> recompute_flows();
  void announce_routers();
  Result<> connect_wire(bool has_moved);
  Result<std::string> first_misplaced();
  Result<> wait_for_northd();
  Result<> wait_for_vswitchd();
  Result<> wait_until(const std::string& daemon, const std::function<Result<bool>()>& is_ready) const;

  Content content_;
  std::optional<sandbox::TemporarySandbox> running_;
  TestbedOptions options_;
  std::unique_ptr<ovsdb::Client> northbound_;
  std::unique_ptr<ovsdb::Client> southbound_;
  std::vector<std::unique_ptr<SandboxChassis>> running_chassis_;
  std::shared_ptr<const Network> expected_;
  std::shared_ptr<const Network> network_;
  Chassis chassis_;
  std::vector<health::RejectedRow> not_applied_;
  Failover failover_;
  Wire wire_;
  Seats seats_;
  std::set<std::string> expected_ports_;
  Seats plugged_;                                                   ///< what plug() has made of them
  std::optional<std::map<std::string, GatewayRows>> gateway_rows_;  ///< by gateway_seat()
  Bindings bindings_;                                               ///< as settle() has last seen them
  std::vector<ovsdb::Row> monitors_;
  std::set<std::pair<std::string, std::string>> seen_neighbours_;  ///< a router port and an address
  int moves_ = 0;
  bool has_underlay_ = false;
  bool is_split_ = false;
  bool skips_lookups_ = false;
  int sequence_ = 2;  ///< `nb_cfg`; the sandbox starts with 1
};

}  // namespace kiln::checks
