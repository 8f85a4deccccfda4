#pragma once

#include <atomic>
#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "model/action.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/run_input.h"
#include "support/fake_cluster.h"
#include "transport/transport.h"

/// A fleet of fake hosts that is too large for the fake daemons, which take quadratic time.

namespace kiln::bench {

inline constexpr std::size_t kPortsOfAHost = 100;

/// The configuration of nodes n1, n2, … and of switches with 100 ports each.
std::string fleet_configuration(std::size_t hosts, std::size_t ports);

/// Parses a configuration, or exits.
RunInput load_fleet(const std::string& text);

/// Brings the hosts to the state that `kiln apply` and OVN would leave, except for tunnels and the
/// interfaces of VMs, which Recording adds. Exits if the fleet does not converge.
void deploy_fleet(test::FakeCluster& cluster, std::size_t hosts);

/// How the Open vSwitch of each host reaches the other chassis.
enum class Tunnels : unsigned char {
  none,        ///< nothing is deployed yet
  mesh,        ///< one port for each other chassis, which is OVN's default
  flow_based,  ///< one port for all (ovn-controller(8), ovn-enable-flow-based-tunnels)
};

/// Records the answers of a fake cluster, and replays them with delays. The replay costs none of the fake's
/// CPU or memory. Rows are replayed as the JSON of an ovsdb-server, and go through kiln's framing and parser.
class Recording : public transport::Transport {
 public:
  Recording(test::FakeCluster& cluster, std::size_t hosts, Tunnels tunnels)
      : cluster_(cluster), hosts_(hosts), tunnels_(tunnels) {}

  /// From now on, a query that was not recorded ends the program.
  void replay(bool with_delays) {
    replaying_ = true;
    with_delays_ = with_delays;
  }
  /// The size of the rows that were replayed.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

  Facts look(const HostName& host, const std::vector<Look>& looks, Duration timeout) override;
  Result<transport::Outcome> act(const HostName& /*host*/, const Action& /*action*/,
                                 Duration /*timeout*/) override {
    return fail(ErrorCode::failed, "a plan changes nothing");
  }
  Result<transport::DatabaseCopy> copy_database(const HostName& /*host*/, Database /*database*/,
                                                const std::string& /*path*/, Duration /*timeout*/) override {
    return fail(ErrorCode::failed, "a plan copies nothing");
  }
  [[nodiscard]] transport::Counters counters() const override { return {}; }

 private:
  struct Answer {
    Facts facts;                           ///< all but the rows
    std::map<Database, std::string> rows;  ///< replies to monitor_cond_since
  };

  [[nodiscard]] Answer record(const HostName& host, const std::vector<Look>& looks, Duration timeout) const;

  test::FakeCluster& cluster_;
  std::size_t hosts_;
  Tunnels tunnels_;
  bool replaying_ = false;
  bool with_delays_ = false;
  std::atomic<std::size_t> bytes_ = 0;
  std::mutex mutex_;
  std::map<std::pair<HostName, std::vector<Look>>, Answer> answers_;
  std::map<HostName, bool> logged_in_;
};

}  // namespace kiln::bench
