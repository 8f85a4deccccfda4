#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <thread>

#include "serve/northbound.h"
#include "serve/settings.h"

namespace kiln::serve {

/// Makes the rows follow a server's configuration.
///
/// A server publishes its settings and reconciles when it starts and when its configuration changes. Each
/// server also holds a lock of the database that is named after its settings. If nobody holds the lock of the
/// published ones, their servers are gone, and a remaining one publishes its own.
class SettingsKeeper {
 public:
  /// `reload` returns the new settings once after each change of the configuration.
  SettingsKeeper(Northbound& northbound, std::function<std::optional<Settings>()> reload, Log log);

  /// Reconciles, and from then on does so whenever it is needed.
  void start();

 private:
  void keep(const std::stop_token& stop);
  bool is_abandoned();
  bool has_new_dhcp_rows();
  Outcome<> publish_and_reconcile();
  void try_to_reconcile();

  Northbound& northbound_;
  const std::function<std::optional<Settings>()> reload_;
  const Log log_;
  bool must_publish_ = true;
  std::optional<Instant> due_;  ///< when to reconcile next
  std::optional<Instant> abandoned_since_;
  std::size_t dhcp_changes_ = 0;
  std::jthread thread_;
};

}  // namespace kiln::serve
