#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/uuid.h"
#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/security_group.h"
#include "model/state.h"
#include "network/row.h"
#include "planner/access/parts.h"
#include "planner/access/rule_text.h"
#include "resources/nb/rows.h"

// Port groups: their members, and which of their ACLs belong to a security group.

namespace kiln::planner {
namespace {

/// True if the group may drop traffic of other ports. Its ACLs apply to each switch on which it has a member,
/// and `default_acl_drop` applies to each switch with an ACL.
bool filters_other_ports(const AccessReview& review, const Change& change) {
  if (review.drops_by_default()) return true;
  const std::optional<ChangedRow> group = review.rows_of(catalog::port_group(), change);
  const RowsSeen* seen = resources::rows_seen(review.context.facts, catalog::acl());
  if (!group || !group->before || seen == nullptr) return false;
  const std::string members = " == @" + group->before->name() + " && ";
  return std::ranges::any_of(group->before->column("acls").as_uuids(), [&](const Uuid& uuid) {
    if (!seen->rows().contains(uuid)) return true;
    const network::Row acl(catalog::acl(), seen->rows().at(uuid));
    const std::string match = acl.text("match") + " && ";
    return !can_only_allow(review, acl) && !match.starts_with("inport" + members) &&
           !match.starts_with("outport" + members);
  });
}

/// The names of the live ports that a group loses. Those that the plan deletes count only if others gain by
/// it.
std::vector<std::string> remaining_ports(const AccessReview& review, const Change& group,
                                         const std::vector<Uuid>& uuids) {
  const bool counts_deleted = !uuids.empty() && filters_other_ports(review, group);
  const RowKind& kind = catalog::logical_switch_port();
  const RowsSeen* seen = resources::rows_seen(review.context.facts, kind);
  std::vector<std::string> names;
  for (const Uuid& uuid : uuids) {
    if (seen == nullptr || !seen->rows().contains(uuid)) {
      names.push_back(uuid.text());
      continue;
    }
    const network::Row port(kind, seen->rows().at(uuid), uuid, nullptr, &review.context.desired);
    if (review.verb_of(kind, port.marked_key()) != Verb::remove || counts_deleted)
      names.push_back(port.label());
  }
  return names;
}

/// A port that leaves a group is no longer filtered by it, and one that joins gets its rules.
void add_member_change(AccessReview& review, const Change& group, const std::string& subject) {
  const RowKind& kind = catalog::logical_switch_port();
  const auto ports = std::ranges::find(group.attributes, "ports", &AttributeChange::path);
  if (ports == group.attributes.end()) return;
  const RowsSeen* seen = resources::rows_seen(review.context.facts, kind);
  if (group.verb == Verb::create && (seen == nullptr || seen->rows().empty())) return;
  std::vector<std::string> joined = gained_elements(*ports);
  if (group.verb == Verb::create)
    std::erase_if(joined, [&](const std::string& key) { return review.verb_of(kind, key) == Verb::create; });
  std::vector<Uuid> left;
  for (const std::string& name : seen == nullptr ? std::vector<std::string>() : lost_elements(*ports))
    if (const auto named = seen->names().find(name); named != seen->names().end())
      left.push_back(named->second);
  std::vector<std::string> remaining = remaining_ports(review, group, left);
  if (joined.empty() && remaining.empty()) return;
  AccessChange& change = review.add(subject, "ports", ports->span);
  change.before = std::move(remaining);
  change.after = std::move(joined);
  if (group.verb == Verb::update && group.attributes.size() == 1) change.resources = {group.id};
}

/// Returns true if the change describes the ACLs too. A deleted security group is known by its default rule.
bool add_deleted_group(AccessReview& review, const ChangedRow& group, const std::vector<ChangedRow>& acls) {
  const bool was_security_group = std::ranges::any_of(acls, [](const ChangedRow& acl) {
    return acl.change->id.own_name() == "ingress.drop" || acl.change->id.own_name() == "ingress.would-drop";
  });
  std::vector<std::string> ports =
      remaining_ports(review, *group.change, group.before->value("ports").as_uuids());
  if (ports.empty() && acls.empty()) return true;
  const bool describes_acls = was_security_group || ports.empty();
  AccessChange& change =
      review.add((was_security_group ? "security group " : "port group ") + group.change->id.name,
                 ports.empty() ? "deleted with its rules" : "deleted, so it no longer filters", {});
  if (ports.empty()) change.effect = AccessChange::Effect::closes;
  change.before = std::move(ports);
  if (describes_acls)
    for (const ChangedRow& acl : acls) change.resources.push_back(acl.change->id);
  return describes_acls;
}

/// Where groups filter traffic, a new port that is in none of them is open.
void add_ungrouped_ports(AccessReview& review) {
  constexpr std::string_view kLinkTypes[] = {"l2gateway", "localnet", "router", "vtep"};
  const Desired& desired = review.context.desired;
  const RowKind& kind = catalog::logical_switch_port();
  const auto changes = review.changes_of(kind.name);
  const bool has_filters =
      !desired.rows_of(catalog::acl()).empty() || !review.changes_of(catalog::acl().name).empty();
  if (!has_filters || std::ranges::count(changes, Verb::create, &Change::verb) == 0) return;
  std::unordered_set<std::string_view> members;
  for (const auto& [name, group] : desired.rows_of(catalog::port_group()))
    if (!desired.rows_in(group, catalog::acl()).empty())
      members.insert(group.texts("ports").begin(), group.texts("ports").end());
  std::map<std::string_view, std::size_t> positions;  // in AccessReview::found, by switch
  for (const Change& change : changes) {
    if (change.verb != Verb::create || members.contains(change.id.name)) continue;
    const RowSpec* port = desired.find(kind, change.id.name);
    if (port == nullptr || port->generated || std::ranges::count(kLinkTypes, port->text("type")) > 0)
      continue;
    const auto [position, is_new] = positions.try_emplace(port->parent, review.found.size());
    if (is_new) review.add("switch " + port->parent, "ports that no group filters", change.span);
    review.found[position->second].after.push_back(port->name);
  }
}

}  // namespace

void add_group_access(AccessReview& review) {
  add_ungrouped_ports(review);
  std::map<std::string, std::vector<ChangedRow>> acls;  // by port group
  for (const Change& change : review.changes_of(catalog::acl().name))
    if (std::optional<ChangedRow> row = review.rows_of(catalog::acl(), change))
      acls[review.renamed.port_group(std::string(change.id.parent()))].push_back(*row);
  const auto groups = review.changes_of(catalog::port_group().name);
  if (acls.empty() && groups.empty()) return;
  for (const Change& change : groups)
    if (change.verb == Verb::remove)
      if (const std::optional<ChangedRow> group = review.rows_of(catalog::port_group(), change))
        if (add_deleted_group(review, *group, acls[change.id.name])) acls.erase(change.id.name);

  const RuleReader reader(review.context.desired);
  for (const auto& [name, rows] : acls) {
    if (const SecurityGroupSpec* group = reader.group_of(name)) {
      add_security_rule_access(review, *group, rows, reader);
      continue;
    }
    for (const ChangedRow& row : rows)
      add_filter_change(review, row, access_subject(catalog::acl(), row.change->id),
                        access_key(catalog::acl(), *row.change));
  }
  for (const Change& change : groups) {
    if (change.verb == Verb::remove) continue;
    const SecurityGroupSpec* group = reader.group_of(change.id.name);
    add_member_change(review, change,
                      group == nullptr ? "port group " + change.id.name : "security group " + group->name);
  }
}

}  // namespace kiln::planner
