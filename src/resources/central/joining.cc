#include "resources/central/joining.h"

#include <fmt/format.h>

#include <algorithm>

namespace kiln::resources {

std::string why_none_may_join(const Context& context, Database database, const Membership& members) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (members.has(*node, database) && std::ranges::count(members.unknown, node->name) > 0)
      return "the member on " + node->name + " is unreachable";
  for (const auto& [name, address] : members.addresses)
    if (!context.placement.has(name, "central") && context.facts.absent(name, RaftLook{database}))
      return fmt::format("the member on {0} is stopped; run `systemctl start {1}` on {0}", name,
                         server_unit(database));
  return "";
}

}  // namespace kiln::resources
