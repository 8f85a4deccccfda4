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
    } else if (desired.central.rbac && node->has("chassis") && !node->has("central")) {
      Diag& diag = diags.warning("relay-on-chassis", place,
                                 "RBAC does not restrict node `" + node->name +
                                     "`, because its relay needs full access to the southbound database");
      diag.notes.push_back({.text = "RBAC is enabled here", .span = desired.central.places.at("rbac")});
      diag.help = "run the relay on a central node, or on a node without `chassis`";
    }
  }
}

}  // namespace kiln::config
