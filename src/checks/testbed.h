#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/adapt.h"
#include "checks/failover.h"
#include "checks/load_rows.h"
#include "checks/network.h"
#include "checks/wire.h"
#include "health/rejected_rows.h"
#include "model/spec.h"
#include "ovsdb/client.h"
#include "sandbox/control.h"
#include "sandbox/installation.h"
#include "sandbox/start.h"

namespace kiln::checks {

/// Receives a line about the current stage of a long run.
using Progress = std::function<void(const std::string&)>;

struct TestbedOptions {
  sandbox::Installation ovn;
  sandbox::Environment environment;
  std::set<std::string> down = {};  ///< chassis that are stopped
  Progress progress = [](const std::string&) {};
};

/// The rows of a testbed.
struct Content {
  const Desired& desired;          ///< names the rows, also if it is not applied
  const LiveRows* live = nullptr;  ///< copied first
  bool apply = true;               ///< `desired` is applied on top
};

/// A temporary sandbox that holds a set of logical networks, with sockets for the ports under test.
class Testbed {
 public:
  static Result<std::unique_ptr<Testbed>> start(const Content& content, const TestbedOptions& options);

  const Network& network() const { return *network_; }
  const std::string& version() const { return options_.ovn.version; }
  const Progress& progress() const { return options_.progress; }
  const Chassis& chassis() const { return chassis_; }
  const Failover& failover() const { return failover_; }
  Wire& wire() { return wire_; }
  ovsdb::Client& southbound() { return *southbound_; }
  sandbox::Control& vswitchd() { return *vswitchd_; }

  /// Why no chassis that is up can bind the port, or "".
  std::string why_unbound(const Port& port) const;
  /// Connects the ports with these labels, except unbound ones, and returns once their flows are installed.
  Result<> plug(const std::set<std::string>& labels);
  /// The rows that could not be applied, and those that the daemons complained about. Call plug() first.
  Result<std::vector<health::RejectedRow>> rejected_rows() const;
  /// Empties connection tracking and the datapath's flow cache.
  Result<> forget_connections();
  /// A counter of the packets that the datapath dropped for too many passes through connection tracking.
  Result<std::string> recirculation_drops();
  /// Fails if a daemon has died.
  Result<> check() const { return running_.sandbox.check(); }

 private:
  Testbed(sandbox::TemporarySandbox running, const Content& content, TestbedOptions options);

  Result<> connect();
  Result<> signal_northd(int signal) const;
  Result<> load(const Content& content);
  Result<> compile(ovsdb::Tables& tables);
  void add_chassis_ports(ovsdb::Transaction& changes, std::map<std::string, std::string>& sockets);
  void add_interface(const std::string& bridge, const std::string& iface_id, const std::string& socket,
                     ovsdb::Transaction& changes);
  std::string next_socket();
  Result<> settle();
  Result<> reflect_markers(const std::string& bridge) const;
  Result<> wait_for_northd();
  Result<> wait_for_vswitchd();
  Result<> wait_until(const std::string& daemon, const std::function<Result<bool>()>& is_ready) const;

  sandbox::TemporarySandbox running_;
  TestbedOptions options_;
  Chassis chassis_;
  std::unique_ptr<ovsdb::Client> northbound_;
  std::unique_ptr<ovsdb::Client> southbound_;
  std::unique_ptr<ovsdb::Client> local_;
  std::optional<sandbox::Control> vswitchd_;
  std::optional<Network> network_;
  std::vector<health::RejectedRow> not_applied_;
  Failover failover_;
  Wire wire_;
  std::vector<std::string> bridges_;  ///< empty until the first plug()
  std::set<std::string> expected_;    ///< the plugged ports that the chassis must bind
  int interfaces_ = 0;
  int sequence_ = 2;  ///< `nb_cfg`; the sandbox starts with 1
};

}  // namespace kiln::checks
