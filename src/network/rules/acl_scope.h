#pragma once

#include <optional>
#include <set>

#include "network/model.h"
#include "network/row.h"

namespace kiln::network {

/// The ports to which the match of an ACL limits it. Holding an ACL in a port group does not limit it.
struct AclScope {
  /// The ports and port groups that it names as receivers (`to-lport`) or senders. Nothing if it names none.
  std::optional<std::set<const Row*>> named;
  /// True if it matches all IP traffic of those ports, or of the switch.
  bool is_blanket = false;
};
AclScope scope_of(const Model& model, const Row& acl);

/// The ports among `named`, and the members of the groups among them.
std::set<const Row*> ports_among(const Model& model, const std::set<const Row*>& named);

}  // namespace kiln::network
