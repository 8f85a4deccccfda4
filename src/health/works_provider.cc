#include <vector>

#include "health/works_parts.h"
#include "resources/context.h"
#include "resources/provider/provider.h"

namespace kiln::health {

void add_provider_troubles(const resources::Context& context, std::vector<Finding>& found) {
  for (const auto& [name, node] : context.desired.nodes) {
    if (!resources::runs_provider(context.desired, context.placement, name)) continue;
    const auto seen =
        resources::provider_on(context.facts, name, resources::provider_look(context.desired.provider, node));
    if (seen && seen->answers() && !seen->is_healthy())
      found.push_back({.resource = resources::provider_id(name),
                       .host = name,
                       .evidence = "the provider has no connection to the northbound database",
                       .fix = "run `journalctl -u kiln-provider` on " + name + " to see why"});
  }
}

}  // namespace kiln::health
