#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/uuid.h"
#include "resources/provider/published_settings.h"
#include "rows/store.h"
#include "serve/api/json.h"
#include "serve/settings.h"

/// The published settings have two parts. A server publishes the keys of [provider]. What they say of the
/// configured switches, and the version of the rows, changes only with a person's command, so a configuration
/// that is only saved has no effect on either.

namespace kiln::serve {

using resources::PublishedSettings;

/// In the settings: true once `kiln apply` has written their switches.
inline constexpr const char* kAppliedKey = "applied";
inline constexpr const char* kDefaultsKey = "defaults";

/// The id of one of DeclaredNetwork::subnets.
Uuid declared_subnet_id(const Uuid& network, const Json& subnet);

/// True if the rows include an object of the Networking API.
bool has_objects(const rows::RowStore& rows);

/// The settings that a server publishes. It adds only the switches that an earlier release has applied
/// without describing them.
std::string settings_for_server(const Settings& own, const std::optional<PublishedSettings>& published,
                                const rows::RowStore& rows);

/// The ownership marks of a switch before and after an apply.
struct SwitchMarks {
  std::string before;
  std::string after;
};
/// The settings that an apply publishes. `configured` has the networks of config::provider_networks(). A
/// subnet keeps its id when its prefix grows or shrinks. Without [provider], a switch stays as shared as it
/// is.
Json settings_for_apply(const Settings& own, Json configured, const Json& published,
                        const std::map<Uuid, SwitchMarks>& switches, bool has_provider_table);

}  // namespace kiln::serve
