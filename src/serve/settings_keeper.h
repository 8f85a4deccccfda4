#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <optional>
#include <thread>

#include "serve/chassis_probe.h"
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
  void keep(const std::stop_token& stop);
  bool is_abandoned();
  void follow_database();
  void keep_working_gateways();
  Outcome<> publish_and_reconcile();
  void try_to_reconcile();

  Northbound& northbound_;
  const Databases databases_;
  const std::function<std::optional<Settings>()> reload_;
  const Log log_;
  bool must_publish_ = true;
  bool is_starting_ = true;
  std::optional<Instant> due_;  ///< when to reconcile next
  std::optional<Instant> abandoned_since_;
  std::size_t dhcp_changes_ = 0;
  std::atomic<std::size_t> settings_changes_ = 0;  ///< at the last reconciliation
  std::jthread thread_;
};

}  // namespace kiln::serve
