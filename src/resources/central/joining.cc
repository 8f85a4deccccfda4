#include "resources/central/joining.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace kiln::resources {
namespace {

bool is_stopped_and_leaving(const Context& context, Database database, const std::string& node) {
  return !context.placement.has(node, "central") && context.facts.absent(node, RaftLook{database});
}

}  // namespace

std::string why_none_may_join(const Context& context, Database database, const Membership& members) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (members.has(*node, database) && std::ranges::count(members.unknown, node->name) > 0)
      return "the member on " + node->name + " is unreachable";
  for (const auto& [name, address] : members.addresses)
    if (is_stopped_and_leaving(context, database, name))
      return fmt::format("the member on {0} is stopped; run `systemctl start {1}` on {0}", name,
                         server_unit(database));
  return "";
}

bool lacks_leaving_members(const Context& context, Database database, const Membership& members) {
  const auto stopped = std::ranges::count_if(members.addresses, [&](const auto& member) {
    return is_stopped_and_leaving(context, database, member.first);
  });
  return stopped > 0 && stopped * 2 >= std::ssize(members.addresses);
}

}  // namespace kiln::resources
