#include <string>

#include "config/checks/check.h"
#include "model/relay.h"

// Where the service `relay` may run.

namespace kiln::config {

void check_relays(const Desired& desired, Diags& diags) {
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    if (!node->has(kRelayService)) continue;
    const Span& place = node->places.at("services");
    if (desired.has_external_databases()) {
      diags
          .error("foreign-central", place,
                 "`relay` cannot run on " + node->name + " when the databases are external")
          .help = "remove `relay`; kiln runs relays only for databases that it manages";
    } else if (desired.central.rbac) {
      // A relay checks rows and columns only in its own copy, and forwards the write with full access.
      Diag& diag =
          diags.warning("relay-weakens-rbac", place,
                        "through a relay, RBAC does not stop one chassis from changing another's rows");
      diag.notes.push_back({.text = "RBAC is enabled here", .span = desired.central.places.at("rbac")});
      diag.help = "if you do not trust every chassis, do not use relays";
      return;
    }
  }
}

}  // namespace kiln::config
