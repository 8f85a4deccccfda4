#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/visible_text.h"
#include "network/filters.h"
#include "network/rules.h"
#include "network/rules/acl_scope.h"

// Unmanaged ACLs that block a managed port, or that open what a managed ACL drops. The ACLs of a port group
// apply to every switch on which the group has a port; only their matches restrict them to the group. Apart
// from their scopes, matches are not compared.

namespace kiln::network {
namespace {

using AclList = std::vector<const Row*>;

bool is_configured_row(const Row* row) {
  return row->manager() == Manager::configuration;
}

/// The plan removes the unmanaged ACLs of an exclusive switch or port group.
bool is_suspect(const Row& acl) {
  const RowSpec* holder = acl.parent->spec();
  return !is_configured_row(&acl) && !acl.is_meant() && (holder == nullptr || !holder->flag("exclusive"));
}

/// For an ACL that comes before the drop. A `pass` skips only the rest of its tier.
bool exempts_from(const Row& acl, const Row& drop) {
  return allows(acl) || (acl.text("action") == "pass" && rank_of(acl).tier == rank_of(drop).tier);
}

class UnmanagedAcls {
 public:
  explicit UnmanagedAcls(Report& report) : report_(report), model_(report.model) {}

  void check_switch(const Row& on, const AclList& acls) {
    const auto is_near = [&](const Row* acl) { return reaches_managed_port(*acl, on); };
    if (drops_by_default(model_) && std::ranges::any_of(acls, is_near)) check_default_drop(on);
    for (const Row* acl : acls)
      if (is_suspect(*acl) && drops(*acl)) check_drop(on, *acl, acls);
    for (const Row* acl : acls)
      if (is_suspect(*acl) && !drops(*acl) && !opening_.contains(acl->uuid)) check_allow(on, *acl, acls);
  }

  /// oVirt's provider adds its rules without a mark.
  void check_provider_groups() {
    for (const Row& acl : model_.all(catalog::acl()))
      if (acl.manager() == Manager::other && acl.parent->manager() == Manager::provider && !drops(acl) &&
          !acl.is_meant() && acl.column("external_ids").find("ovirt_port_group_id") == nullptr)
        add(*acl.parent, acl, "an unmanaged ACL allows traffic that none of its rules does");
  }

 private:
  void check_default_drop(const Row& on) {
    if (model_.desired()->global.options.contains(kDefaultDropOption) ||
        report_.environment->is_default_drop_meant)
      return;
    report_.problem(
        "overridden-row", on, kDefaultDropOption,
        fmt::format("options:{} of NB_Global is true, and {} has ACLs: traffic that no ACL allows is "
                    "dropped",
                    kDefaultDropOption, on.name()),
        fmt::format("if no switch relies on this to block traffic, run `ovn-nbctl remove NB_Global . "
                    "options {}`{}",
                    kDefaultDropOption, or_meant("NB_Global .")));
  }

  /// A drop that follows an allow is the end of a policy, unless it cuts off a port that has no policy.
  void check_drop(const Row& on, const Row& drop, const AclList& acls) {
    const AclScope scope = scope_of(model_, drop);
    if (!reaches_managed_port(drop, on) && (!scope.is_blanket || scope.named)) return;
    const auto is_earlier = [&, rank = rank_of(drop)](const Row* acl) {
      return rank_of(*acl).precedes(rank) && (acl->parent == drop.parent || reaches_managed_port(*acl, on));
    };
    const bool has_allow = std::ranges::any_of(
        acls, [&](const Row* acl) { return exempts_from(*acl, drop) && is_earlier(acl); });
    const Row* port = nullptr;
    if (has_allow && scope.is_blanket) {
      AclList earlier;
      std::ranges::copy_if(acls, std::back_inserter(earlier), is_earlier);
      port = port_without_policy(on, drop, scope, earlier);
    }
    if (!has_allow || port != nullptr)
      add(on, drop,
          fmt::format("an unmanaged ACL on {}{} drops traffic, and no allow rule{} comes before it",
                      drop.parent == &on ? "" : "port group ", drop.parent->name(),
                      has_allow ? " for port " + port->label() : ""));
  }

  /// A managed port in the scope of `drop` that no earlier ACL names or exempts, or null.
  const Row* port_without_policy(const Row& on, const Row& drop, const AclScope& scope,
                                 const AclList& earlier) const {
    std::set<const Row*> named;
    for (const Row* acl : earlier)
      if (const auto own = scope_of(model_, *acl).named)
        named.insert(own->begin(), own->end());
      else if (exempts_from(*acl, drop))
        return nullptr;
    const std::set<const Row*> covered = ports_among(model_, named);
    const std::set<const Row*> reached = ports_among(model_, scope.named.value_or(std::set<const Row*>()));
    for (const Row& port : model_.children(on, catalog::logical_switch_port()))
      if (is_configured_row(&port) && !covered.contains(&port) && (!scope.named || reached.contains(&port)))
        return &port;
    return nullptr;
  }

  void check_allow(const Row& on, const Row& allow, const AclList& acls) {
    const auto overridden = std::ranges::find_if(acls, [&](const Row* acl) {
      return drops(*acl) && may_override(allow, *acl) && acl->spec() != nullptr;
    });
    const bool is_default = overridden == acls.end();
    if (is_default && !drops_by_default(model_)) return check_tracking(allow, acls);
    if (spares_managed_ports(allow)) return;
    opening_.insert(allow.uuid);
    add(is_default ? on : **overridden, allow,
        fmt::format("an unmanaged ACL on {} {} allows traffic that {} would drop", allow.parent->kind->one,
                    allow.parent->name(), is_default ? "options:default_acl_drop" : "this ACL"));
  }

  /// `allow-stateless` acts before all stages, so the reply to its traffic is not known as one.
  void check_tracking(const Row& allow, const AclList& acls) {
    if (allow.text("action") != "allow-stateless") return;
    if (const AclScope scope = scope_of(model_, allow); !scope.is_blanket || scope.named) return;
    const auto closing =
        std::ranges::find_if(acls, [&](const Row* acl) { return drops(*acl) && acl->spec() != nullptr; });
    const auto tracks = [](const Row* acl) {
      return acl->spec() != nullptr && acl->text("action") == "allow-related";
    };
    if (closing == acls.end() || std::ranges::none_of(acls, tracks)) return;
    opening_.insert(allow.uuid);
    add(**closing, allow,
        fmt::format("an unmanaged ACL on {} {} turns off connection tracking, so this ACL can drop replies",
                    allow.parent->kind->one, allow.parent->name()));
  }

  void add(const Row& harmed, const Row& acl, const std::string& effect) {
    constexpr std::size_t kLongestText = 160;
    const std::string text = describe_acl(acl);
    report_
        .problem("overridden-row", harmed, acl.uuid.text(),
                 fmt::format("{}: {}{}", effect, utf8_prefix(text, kLongestText),
                             text.size() > kLongestText ? "..." : ""),
                 fmt::format("run `ovn-nbctl remove {} acls {}`{}", acl.parent->record(), acl.uuid.text(),
                             or_meant(acl.record())))
        .about(acl.uuid.text());
  }

  bool reaches_managed_port(const Row& acl, const Row& on) {
    if (acl.parent == &on) return true;
    const auto [switches, is_new] = with_managed_member_.try_emplace(acl.parent);
    for (const Row* port : is_new ? model_.references(*acl.parent, "ports") : AclList())
      if (is_configured_row(port)) switches->second.insert(port->parent);
    return switches->second.contains(&on);
  }

  bool spares_managed_ports(const Row& acl) const {
    const auto named = scope_of(model_, acl).named;
    return named && std::ranges::none_of(ports_among(model_, *named), is_configured_row);
  }

  Report& report_;
  const Model& model_;
  std::set<Uuid> opening_;                                          ///< the allows that are reported
  std::map<const Row*, std::set<const Row*>> with_managed_member_;  ///< switches, by port group
};

}  // namespace

void check_unmanaged_acls(Report& report) {
  const Model& model = report.model;
  if (!model.is_complete() || model.desired() == nullptr || report.environment == nullptr) return;
  if (!drops_by_default(model) && std::ranges::none_of(model.all(catalog::acl()), is_suspect) &&
      std::ranges::none_of(model.all(catalog::switch_acl()), is_suspect))
    return;
  UnmanagedAcls rule(report);
  for (const auto& [on, acls] : acls_by_switch(model))
    if (on->spec() != nullptr) rule.check_switch(*on, acls);
  if (model.desired()->provider.is_configured()) rule.check_provider_groups();
}

}  // namespace kiln::network
