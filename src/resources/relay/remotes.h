#pragma once

#include <string>
#include <vector>

#include "model/plan.h"
#include "model/spec.h"
#include "model/state.h"
#include "resources/resource.h"

/// The southbound servers that a chassis connects to.
///
/// ovn-controller shuffles `ovn-remote` and has no priorities. To prefer the relays of its zone and still
/// fall back without kiln, a chassis lists those relays several times: at least nine of ten entries.

namespace kiln::resources {

struct Context;

inline constexpr const char* kRemoteAttribute = "external_ids:ovn-remote";

struct ChassisRemotes {
  std::string text;         ///< the value of ovn-remote; the database servers if there is no relay
  std::vector<Need> needs;  ///< of the relays in it
  HandshakeSucceeds trial;  ///< a connection to one of the servers, which the chassis should be able to make
};
/// `current` is the ovn-remote that the chassis has now. Only `needs` depends on it.
ChassisRemotes chassis_remotes(const Context& context, const NodeSpec& chassis,
                               const std::string& current = {});

bool lists_relay(const std::string& remotes);
/// A list with relays in the form that plans compare and show: {"ssl:192.0.2.14:16643 (9 times)", …}.
AttributeValue counted_remotes(const std::string& remotes);
/// True if the change moves an existing chassis to, from or between relays.
bool changes_relays(const Change& change);

}  // namespace kiln::resources
