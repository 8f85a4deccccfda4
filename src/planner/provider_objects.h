#pragma once

#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "model/loss.h"
#include "model/plan.h"
#include "network/model.h"
#include "resources/context.h"
#include "rows/overlay.h"

/// Kind `provider-objects/<cluster>`: what the network provider knows of the configured switches, and the
/// rows of its objects that follow from that. The provider's own code computes those rows.

namespace kiln::serve {
struct Settings;
class Store;
}  // namespace kiln::serve

namespace kiln::planner {

/// Adds the resource to the others, whose changes it builds on. A switch whose deletion is `held` stays in
/// the settings.
void add_provider_objects(const resources::Context& context, resources::Resources& resources,
                          const HeldChanges& held, Random& random);
HeldChanges deferred_switches(const Plan& plan);

/// A loss for each address of the API that the plan leaves without a subnet. These need --allow-loss under
/// any setting, because the API cannot repair them. `after` has the planned rows.
std::vector<Loss> stranded_addresses(const resources::Context& context, const network::Model& after);

/// A configuration without [provider] has the keys that the servers have published. `networks` is the text of
/// config::provider_networks().
Result<serve::Settings> provider_settings(const Desired& desired, const Facts& facts,
                                          const std::string& networks);
/// True if the change only brings the settings and rows of an earlier release up to date.
bool only_upgrades_provider(const Change& change);
/// What fill_store() reads.
std::vector<Probe> store_probes();
/// Whether the facts have any row of the provider.
bool has_provider_rows(const Facts& facts);
void fill_store(serve::Store& store, const Facts& facts, const rows::Overlay& rows);

}  // namespace kiln::planner
