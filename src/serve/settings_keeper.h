#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "serve/gateway_guard.h"
#include "serve/northbound.h"
#include "serve/settings.h"

namespace kiln::serve {

/// Makes the rows follow a server's configuration.
///
/// A server publishes its settings when it starts and when its configuration changes, and reconciles whenever
/// the settings in force change. Each server also holds a lock of the database that is named after its
/// settings. If nobody holds the lock of the published ones, their servers are gone, and a remaining one
/// publishes its own.
class SettingsKeeper {
 public:
  /// `reload` returns the new settings once after each change of the configuration.
  SettingsKeeper(Northbound& northbound, Databases databases, std::function<std::optional<Settings>()> reload,
                 Log log);

  /// Reconciles, and from then on does so whenever it is needed.
  void start();

 private:
  /// A change of the gateway nodes. Only its result shows whether their tunnels work.
  struct Trial {
    std::vector<GatewayChange> changes;
    network::ProviderGateways previous;
    std::set<std::string> chassis;  ///< of the gateways after the change
    Instant end;
  };

  void keep(const std::stop_token& stop);
  bool is_abandoned();
  void follow_database();
  /// True if the configuration has changed.
  bool take_reload();
  /// Replaces the gateway nodes in the server's own settings.
  void keep_gateways(const network::ProviderGateways& gateways);
  void judge_gateways();
  /// True if a trial has ended with an unbound gateway, so that the previous nodes must be published.
  bool undoes_trial();
  Outcome<> publish_and_reconcile();
  void try_to_reconcile();

  Northbound& northbound_;
  const Databases databases_;
  const std::function<std::optional<Settings>()> reload_;
  const Log log_;
  bool must_judge_ = true;
  bool must_publish_ = true;
  bool is_starting_ = true;
  std::optional<Instant> due_;  ///< when to reconcile next
  std::optional<Instant> abandoned_since_;
  std::optional<Trial> trial_;
  std::set<std::string> failed_chassis_;  ///< of the last trial that failed
  std::stop_token stop_;                  ///< of the thread
  std::size_t dhcp_changes_ = 0;
  std::atomic<std::size_t> settings_changes_ = 0;  ///< at the last reconciliation
  std::jthread thread_;
};

}  // namespace kiln::serve
