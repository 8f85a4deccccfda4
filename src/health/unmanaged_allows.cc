#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/uuid.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "health/works_parts.h"
#include "match/expression.h"
#include "match/parse.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/row.h"
#include "model/trouble.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/rows/exclusive.h"

// The ACLs of a port group apply to every switch on which the group has a port; only their matches restrict
// them to the group. Apart from that restriction, matches are not compared.

namespace kiln::health {
namespace {

/// An ACL, and the switch or port group that holds it.
struct HeldAcl {
  Uuid uuid;
  const ovsdb::Row* row = nullptr;
  const RowKind* holder_kind = nullptr;
  Uuid holder_uuid;
  const ovsdb::Row* holder = nullptr;
};

/// OVN evaluates lower tiers first, and higher priorities first within a tier.
std::pair<std::int64_t, std::int64_t> rank_of(const ovsdb::Row& acl) {
  return {-column(acl, "tier").as_integer().value_or(0), column(acl, "priority").as_integer().value_or(0)};
}

bool is_dropping(const ovsdb::Row& acl) {
  const std::string action = text_in(acl, "action");
  return action == "drop" || action == "reject";
}

class AllowJudge {
 public:
  explicit AllowJudge(const resources::Context& context)
      : context_(context),
        acls_(live_rows(context, catalog::acl())),
        ports_(live_rows(context, catalog::logical_switch_port())) {
    if (const auto* global = context.facts.seen<RowsSeen>(kCluster, resources::global_options_look()))
      for (const auto& [uuid, row] : global->rows())
        drops_by_default_ = column(row, "options").at("default_acl_drop") == "true";
  }

  void judge(std::vector<Trouble>& troubles) {
    if (std::ranges::none_of(acls_, [&](const auto& acl) { return is_suspect(acl.second); })) return;
    std::set<Uuid> reported;
    for (const auto& [on, acls] : acls_by_switch())
      for (const HeldAcl& acl : acls) {
        if (reported.contains(acl.uuid) || !is_suspect(*acl.row)) continue;
        const RowSpec* holder = spec_of(context_, *acl.holder_kind, *acl.holder);
        if (holder != nullptr && resources::is_exclusive(*holder)) continue;  // the plan removes it
        const RowSpec* overridden = overridden_by(acl, acls);
        if (overridden == nullptr && drops_by_default_) overridden = on;
        if (overridden == nullptr || spares_managed_ports(*acl.row)) continue;
        reported.insert(acl.uuid);
        troubles.push_back(trouble_of(acl, *overridden));
      }
  }

 private:
  bool is_managed(const ovsdb::Row& row) const {
    return resources::is_of(row, context_.desired.cluster.name);
  }
  bool is_suspect(const ovsdb::Row& acl) const {
    return !is_managed(acl) && !is_dropping(acl) && !is_meant(acl);
  }

  /// Of the configured switches.
  std::vector<std::pair<const RowSpec*, std::vector<HeldAcl>>> acls_by_switch() const {
    std::vector<std::pair<const RowSpec*, std::vector<HeldAcl>>> all;
    const auto add = [&](std::size_t index, const RowKind& kind, const Uuid& uuid, const ovsdb::Row& holder) {
      for (const Uuid& acl : column(holder, "acls").as_uuids())
        if (acls_.contains(acl)) all[index].second.push_back({acl, &acls_.at(acl), &kind, uuid, &holder});
    };
    std::map<Uuid, std::size_t> switch_of_port;
    for (const auto& [uuid, row] : live_rows(context_, catalog::logical_switch())) {
      const RowSpec* spec = spec_of(context_, catalog::logical_switch(), row);
      if (spec == nullptr) continue;
      all.emplace_back(spec, std::vector<HeldAcl>());
      add(all.size() - 1, catalog::logical_switch(), uuid, row);
      for (const Uuid& port : column(row, "ports").as_uuids()) switch_of_port.emplace(port, all.size() - 1);
    }
    for (const auto& [uuid, row] : live_rows(context_, catalog::port_group())) {
      std::set<std::size_t> switches;
      for (const Uuid& port : column(row, "ports").as_uuids())
        if (switch_of_port.contains(port)) switches.insert(switch_of_port.at(port));
      for (const std::size_t index : switches) add(index, catalog::port_group(), uuid, row);
    }
    return all;
  }

  /// The first configured ACL that drops, and that OVN may evaluate after this one. Null if there is none.
  const RowSpec* overridden_by(const HeldAcl& allow, const std::vector<HeldAcl>& acls) const {
    for (const HeldAcl& other : acls) {
      if (!is_dropping(*other.row) || text_in(*other.row, "direction") != text_in(*allow.row, "direction") ||
          rank_of(*allow.row) < rank_of(*other.row))
        continue;
      // `pass` ends only its own tier.
      if (text_in(*allow.row, "action") == "pass" && rank_of(*allow.row).first != rank_of(*other.row).first)
        continue;
      for (const RowKind* kind : {&catalog::acl(), &catalog::switch_acl()})
        if (const RowSpec* spec = spec_of(context_, *kind, *other.row)) return spec;
    }
    return nullptr;
  }

  bool spares_managed_ports(const ovsdb::Row& acl) const {
    const match::Parsed parsed = match::parse(text_in(acl, "match"));
    return parsed.expression &&
           selects_only_unmanaged(*parsed.expression,
                                  text_in(acl, "direction") == "to-lport" ? "outport" : "inport");
  }

  bool selects_only_unmanaged(const match::Expression& expression, const std::string& field) const {
    const auto recurse = [&](const match::Expression& operand) {
      return selects_only_unmanaged(operand, field);
    };
    if (expression.kind == match::Expression::Kind::all)
      return std::ranges::any_of(expression.operands, recurse);
    if (expression.kind == match::Expression::Kind::any)
      return std::ranges::all_of(expression.operands, recurse);
    const match::Comparison& test = expression.comparison;
    return expression.kind == match::Expression::Kind::comparison && test.field == field &&
           test.op == match::Operator::equal &&
           std::ranges::all_of(test.constants, [&](const match::Constant& one) { return is_unmanaged(one); });
  }

  bool is_unmanaged(const match::Constant& ports) const {
    if (ports.kind == match::Constant::Kind::string)
      return has_unmanaged(context_, catalog::logical_switch_port(), ports.name);
    if (ports.kind != match::Constant::Kind::port_group) return false;
    const RowsSeen* groups = resources::rows_seen(context_.facts, catalog::port_group());
    if (groups == nullptr) return false;
    const auto group = groups->names().find(ports.name);
    return group == groups->names().end() ||
           std::ranges::none_of(
               column(groups->rows().at(group->second), "ports").as_uuids(),
               [&](const Uuid& port) { return ports_.contains(port) && is_managed(ports_.at(port)); });
  }

  static Trouble trouble_of(const HeldAcl& acl, const RowSpec& overridden) {
    constexpr std::size_t kLongestText = 160;
    const std::string text = resources::describe_acl(*acl.row);
    return {resources::row_id(overridden),
            kCluster,
            std::string("an unmanaged ACL on ") + acl.holder_kind->one + ' ' + text_in(*acl.holder, "name") +
                " allows traffic that " +
                (catalog::is_acl(*overridden.kind) ? "this ACL" : "options:default_acl_drop") +
                " would drop: " + std::string(utf8_prefix(text, kLongestText)) +
                (text.size() > kLongestText ? "..." : ""),
            std::string("run `ovn-nbctl remove ") + acl.holder_kind->table + ' ' + acl.holder_uuid.text() +
                " acls " + acl.uuid.text() + '`' + or_meant("ACL " + acl.uuid.text()),
            Passing::by_hand,
            overridden.places.self};
  }

  const resources::Context& context_;
  const ovsdb::Table& acls_;
  const ovsdb::Table& ports_;
  bool drops_by_default_ = false;
};

}  // namespace

void add_unmanaged_allow_troubles(const resources::Context& context, std::vector<Trouble>& troubles) {
  AllowJudge(context).judge(troubles);
}

}  // namespace kiln::health
