#include "render/plan/access.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/state.h"
#include "render/document/document.h"
#include "render/name_ranges.h"
#include "render/plan/host_rows.h"
#include "render/plan/instance_groups.h"
#include "render/plan/port_names.h"
#include "render/plan/words.h"

namespace kiln::render {
namespace {

/// "t07-db" of "security group t07-db".
std::string name_in_subject(const AccessChange& change) {
  return change.subject.substr(change.subject.rfind(' ') + 1);
}

std::string origin_of_access(const Plan& plan, const AccessChange& access) {
  return access.resources.empty() ? "" : origin_text(plan, access.resources.front());
}

Verb verb_of_access(const AccessChange& change) {
  if (change.after.empty()) return Verb::remove;
  return change.before.empty() ? Verb::create : Verb::update;
}

DiffRow row_of_access(const Plan& plan, const AccessChange& change) {
  const auto listed = [&, own = name_in_subject(change)](std::vector<std::string> values) {
    for (std::string& value : values) value = name_ports(value, plan.address_owners, own);
    return name_ranges(std::move(values));
  };
  const std::string origin = origin_of_access(plan, change);
  return {.sign = verb_sign(verb_of_access(change)),
          .subject = change.subject,
          .key = change.key,
          .before = listed(change.before),
          .after = listed(change.after),
          .span = change.span,
          .place = change.span.text() + (origin.empty() || !change.span.known() ? "" : ", ") + origin};
}

}  // namespace

Diff access_rows(const Plan& plan, AccessChange::Effect effect, bool grouped) {
  std::vector<const AccessChange*> changes;
  for (const AccessChange& change : plan.access)
    if (change.effect == effect) changes.push_back(&change);
  std::ranges::stable_sort(changes, {}, [](const AccessChange* change) {
    return std::tie(change->span.file.instance(), change->span.file.text(), change->span.line);
  });
  std::vector<Comparable> comparables;
  for (const AccessChange* change : changes)
    comparables.push_back({.name = name_in_subject(*change),
                           .span = change->span,
                           .fields = {{change->subject},
                                      {change->key},
                                      change->before,
                                      change->after,
                                      {origin_of_access(plan, *change)}}});
  Diff rows;
  for (const InstanceGroup& group : group_by_instance(comparables, plan.address_owners)) {
    for (std::size_t at = 0; at < (grouped ? 1 : group.size()); ++at)
      rows.push_back(row_of_access(plan, *changes[group[at]]));
    if (!grouped) continue;
    const AccessChange& first = *changes[group.front()];
    const bool are_identical = std::ranges::all_of(group, [&](std::size_t at) {
      const AccessChange& other = *changes[at];
      return std::tie(other.key, other.before, other.after) == std::tie(first.key, first.before, first.after);
    });
    std::vector<std::string> instances;
    for (const std::size_t at : group) instances.push_back(changes[at]->span.file.instance());
    rows.back().others = other_instances_text(instances, are_identical);
    rows.back().count = group.size();
  }
  return rows;
}

std::set<ResourceId> described_resources(const Plan& plan) {
  std::set<ResourceId> described;
  for (const AccessChange& change : plan.access)
    described.insert(change.resources.begin(), change.resources.end());
  return described;
}

}  // namespace kiln::render
