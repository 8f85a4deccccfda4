#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "model/security_group.h"
#include "network/filters.h"
#include "network/recipes/security_acls.h"

// A security group in audit mode must change no traffic, also beside plain ACLs.

namespace kiln::config {
namespace {

using Acls = std::vector<const network::Row*>;

bool is_outranked(const network::Row* acl) {
  return drops(*acl) && may_be_overridden(*acl, network::kAuditedRulePriority);
}

/// One `allow-related` lets the replies of every port on a switch pass its drop ACLs.
void keep_stateless(Expansion& to, const SecurityGroupSpec& group, const network::Row& on,
                    const network::Row& drop) {
  if (!to.has_defaults(2)) return;
  const RowSpec& holder = *to.desired().find(catalog::port_group(), port_group_name(group.name));
  for (const RowSpec* acl : to.desired().rows_in(holder, catalog::acl()))
    if (!acl->origin.empty()) to.desired().row(catalog::acl(), acl->key())["action"] = "allow";
  Diag& diag = to.diags().warning(
      "inexact-audit", group.places.at("mode"),
      fmt::format(
          "security group `{}` also logs replies, because connection tracking would weaken the stateless "
          "ACLs of switch `{}`",
          group.name, on.label()));
  diag.notes.push_back(
      {.text = "replies would pass this ACL, as they will once the group is enforced", .span = drop.place()});
  diag.help = "ignore the replies in the log, or use `allow-related` on that switch";
}

void report_overridden(Expansion& to, const SecurityGroupSpec& group, const std::string& what,
                       const Span& place) {
  Diag& diag = to.diags().warning(
      "inexact-audit", group.places.at("mode"),
      fmt::format("security group `{}` allows all traffic of its ports in audit mode, which overrides {}",
                  group.name, what));
  diag.notes.push_back({.text = "this drops less than it says", .span = place});
  diag.help = "drop that traffic with an ACL in tier 0 that has a priority above 1";
}

}  // namespace

void fit_audit_mode(Expansion& to) {
  std::map<std::string, const SecurityGroupSpec*> audited;
  for (const auto& [name, group] : to.desired().security_groups)
    if (group.mode == "audit") audited[port_group_name(name)] = &group;
  if (audited.empty()) return;
  to.next_step();
  const network::Model& model = to.model();
  std::map<const network::Row*, Acls> others = acls_by_switch(model);
  for (auto& [on, acls] : others)
    std::erase_if(acls, [&](const network::Row* acl) {
      return acl->kind == &catalog::acl() && !acl->spec()->origin.empty() &&
             audited.contains(acl->parent->label());
    });
  for (const auto& [name, group] : audited) {
    const std::set<const network::Row*>& switches =
        model.switches_of(*model.find(catalog::port_group(), name));
    if (!switches.empty() && drops_by_default(model))
      report_overridden(to, *group, "`default_acl_drop`",
                        to.desired().global.places.at("options.default_acl_drop"));
    for (const network::Row* on : switches)
      if (const auto acl = std::ranges::find_if(others[on], is_outranked); acl != others[on].end()) {
        report_overridden(to, *group, (*acl)->subject(), (*acl)->place());
        break;
      }
    for (const network::Row* on : switches) {
      const Acls& acls = others[on];
      const auto drop = std::ranges::find_if(acls, [](const network::Row* acl) { return drops(*acl); });
      const auto tracks = [](const network::Row* acl) { return acl->text("action") == "allow-related"; };
      if (drop == acls.end() || std::ranges::any_of(acls, tracks) || !vips_on(model, *on).empty()) continue;
      keep_stateless(to, *group, *on, **drop);
      break;
    }
  }
}

}  // namespace kiln::config
