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

/// A temporary sandbox that holds a set of logical networks, with interfaces for the ports under test.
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
  Wire& wire() { return *wire_; }
  ovsdb::Client& southbound() { return *southbound_; }
  sandbox::Control& vswitchd() { return *vswitchd_; }

  /// Why no chassis that is up can bind the port, or "".
  std::string why_unbound(const Port& port) const;
  /// Connects the ports with these labels, except unbound ones, and returns once their flows are installed.
  Result<> plug(const std::set<std::string>& labels);
  /// The rows that could not be applied, and those that the daemons complained about. Call plug() first.
  Result<std::vector<health::RejectedRow>> rejected_rows() const;
  /// Empties connection tracking.
  Result<> forget_connections();
  /// Empties that and the datapath's flow cache.
  Result<> forget_flows();
  /// Makes the routers resolve these addresses again.
  Result<> forget_neighbours(const std::set<Ip>& addresses);
  /// True if a router has a MAC binding that no earlier call has seen. Call settle() first.
  Result<bool> has_new_neighbours();
  /// Returns when ovn-controller has nothing left to do.
  Result<> settle();
  /// True if the datapath has dropped a packet for too many passes through connection tracking since the
  /// last call.
  Result<bool> hit_recirculation_limit();
  /// Avoids those drops, at the cost of speed: see looped_patch_flows().
  Result<> split_paths(bool split);
  /// Installs or removes flows_without_lookup(), for the switches that have flows now.
  Result<> skip_dns_lookups(bool skip);
  /// Installs flows_that_end_traces().
  Result<> shorten_traces() const;
  /// A flow in the datapath that matches all fields can be traced as one packet.
  Result<> use_exact_flows(bool exact);
  /// True if no chassis that is up can be the gateway of this router.
  bool lacks_gateway(const Uuid& router) const;
  /// Fails if a daemon has died.
  Result<> check() const { return box().check(); }

 private:
  using Devices = std::map<std::string, Wire::Device>;  ///< by the name of the interface on the wire

  Testbed(const Content& content, TestbedOptions options, ovsdb::Tables expected);

  const sandbox::Sandbox& box() const { return running_.value().sandbox; }
  Result<> connect();
  Result<> signal_northd(int signal) const;
  Result<> load();
  Result<> compile(ovsdb::Tables& tables);
  void add_chassis_ports(ovsdb::Transaction& changes, Devices& devices);
  Wire::Device add_interface(const std::string& bridge, const std::string& iface_id,
                             ovsdb::Transaction& changes);
  std::string management_socket(const std::string& bridge) const;
  /// Runs ovs-ofctl for the integration bridge.
  Result<std::string> ofctl(const std::string& command, const std::string& argument,
                            const std::string& input = "") const;
  Result<> connect_wire(Devices devices);
  Result<> edit_groups() const;
  Result<> wait_for_northd();
  Result<> wait_for_vswitchd();
  Result<> wait_until(const std::string& daemon, const std::function<Result<bool>()>& is_ready) const;

  Content content_;
  std::optional<sandbox::TemporarySandbox> running_;
  TestbedOptions options_;
  Chassis chassis_;
  std::unique_ptr<ovsdb::Client> northbound_;
  std::unique_ptr<ovsdb::Client> southbound_;
  std::unique_ptr<ovsdb::Client> local_;
  std::optional<sandbox::Control> vswitchd_;
  std::shared_ptr<const Network> expected_;
  std::shared_ptr<const Network> network_;
  std::vector<health::RejectedRow> not_applied_;
  Failover failover_;
  std::optional<Wire> wire_;
  std::set<std::string> to_bind_;  ///< the plugged ports that the chassis must bind
  std::set<std::pair<std::string, std::string>> seen_neighbours_;  ///< a router port and an address
  int interfaces_ = 0;
  std::string loop_name_;  ///< of the loop interface in Open vSwitch
  std::string recirculation_drops_ = "0\n";
  bool is_split_ = false;
  bool skips_lookups_ = false;
  int sequence_ = 2;  ///< `nb_cfg`; the sandbox starts with 1
};

}  // namespace kiln::checks
