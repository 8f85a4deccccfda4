#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "model/id.h"

/// The steps that other code has to recognise. Saved plans and journals store a step's resource and role as
/// its id, "database/n1/nb:join", so the names are part of those formats.

namespace kiln {

enum class StepRole : std::uint8_t {
  create,   ///< creates a database
  join,     ///< adds a member
  adopt,    ///< turns a standalone database into the first member
  start,    ///< starts a member's server
  retire,   ///< archives a database file
  kick,     ///< removes a lost member
  upgrade,  ///< installs another version of packages
};

/// The name to give to make_step().
std::string step_name(StepRole role);

struct StepIdentity {
  ResourceId resource;
  StepRole role{};
};
/// Decodes a stored step id. Returns nothing for a step without one of these roles.
std::optional<StepIdentity> read_step_id(std::string_view id);

}  // namespace kiln
