#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "network/provider_gateways.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// The settings that rows depend on are published in one row, and every server follows them. Servers whose
/// configurations differ therefore write the same rows.

namespace kiln::resources {

struct PublishedSettings {
  std::string text;          ///< serve::Settings::shared
  std::int64_t written = 0;  ///< serve::Settings::written
  /// Those of a server hold only while a server has them in its configuration. Those of `kiln provider sync`
  /// hold until a server starts or reloads.
  bool is_from_server = true;

  /// The `compat` of the server that has published them. Other servers keep their own.
  std::string compat() const;
  /// These settings with other gateway nodes, as `kiln apply` publishes them.
  PublishedSettings with_gateways(const network::ProviderGateways& gateways) const;

  static Uuid row_uuid();
  /// Nothing if the row is null or damaged.
  static std::optional<PublishedSettings> read(const ovsdb::Row* row);
  /// Raises `written` in a key of its own, so that a rollback can still restore the settings.
  static ovsdb::Operation confirm(std::int64_t written);
  /// `row` is the current one, or null.
  ovsdb::Operation write(const ovsdb::Row* row) const;
};

}  // namespace kiln::resources
