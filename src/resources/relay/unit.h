#pragma once

#include <string>

#include "model/spec.h"

namespace kiln::resources {

struct Context;

/// The systemd unit of a relay.
struct RelayUnit {
  std::string text;
  /// An argument of the process that contains a digest of all its settings. A process without it was started
  /// from another version of the unit.
  std::string settings_argument;
};

/// Precedes the list of database servers in the last argument of a relay.
inline constexpr const char* kRelaySourcePrefix = "relay:OVN_Southbound:";

RelayUnit relay_unit(const Context& context, const NodeSpec& node);

}  // namespace kiln::resources
