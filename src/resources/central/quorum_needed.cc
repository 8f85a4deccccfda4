#include "resources/central/quorum_needed.h"

#include "resources/context.h"
#include "resources/kind.h"

namespace kiln::resources {
namespace {

bool needs(const ResourceId& id, Database database) {
  const Kind* const kind = find_kind(id.kind);
  switch (kind == nullptr ? Majority::none : kind->majority) {
    case Majority::none:
      return false;
    case Majority::northbound:
      return database == Database::northbound;
    case Majority::southbound:
      return database == Database::southbound;
    case Majority::both:
      return true;
    case Majority::its_own:
      return id.name == short_name(database);
  }
  return false;
}

}  // namespace

std::string why_no_quorum(const Context& context, const ResourceId& id) {
  for (const auto& [database, members] : context.memberships)
    for (const std::string& why : {members.why_lost, members.why_no_leader})
      if (!why.empty() && needs(id, database)) return why;
  return "";
}

bool databases_end(const Context& context) {
  return context.placement.centrals.empty() && context.desired.safety.allow_last_central_removal;
}

bool is_part_of_teardown(const Context& context, const Change& change) {
  return change.verb == Verb::remove && change.host != kCluster && databases_end(context);
}

}  // namespace kiln::resources
