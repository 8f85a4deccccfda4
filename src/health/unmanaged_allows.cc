#include <algorithm>
#include <cstddef>
#include <cstdint>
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
#include "model/id.h"
#include "model/row.h"
#include "model/trouble.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/provider/provider.h"
#include "resources/rows/exclusive.h"

// The ACLs of a port group apply to every switch on which the group has a port; only their matches restrict
// them to the group. Apart from that restriction, matches are not compared.

namespace kiln::health {
namespace {

using network::Row;

/// OVN evaluates lower tiers first, and higher priorities first within a tier.
std::pair<std::int64_t, std::int64_t> rank_of(const ovsdb::Row& acl) {
  return {-column(acl, "tier").as_integer().value_or(0), column(acl, "priority").as_integer().value_or(0)};
}

bool is_dropping(const ovsdb::Row& acl) {
  const std::string action = text_in(acl, "action");
  return action == "drop" || action == "reject";
}

constexpr std::size_t kLongestText = 160;

std::string how_to_remove(const Row& acl) {
  return std::string("run `ovn-nbctl remove ") + acl.parent->kind->table + ' ' + acl.parent->uuid.text() +
         " acls " + acl.uuid.text() + '`' + or_meant("ACL " + acl.uuid.text());
}

class AllowJudge {
 public:
  explicit AllowJudge(const resources::Context& context)
      : model_(resources::live_model(context)),
        drops_by_default_(model_.global_option("default_acl_drop") == "true") {}

  void judge(std::vector<Trouble>& troubles) {
    if (std::ranges::none_of(model_.all(catalog::acl()), is_suspect) &&
        std::ranges::none_of(model_.all(catalog::switch_acl()), is_suspect))
      return;
    std::set<Uuid> reported;
    for (const auto& [on, acls] : acls_by_switch(model_))
      for (const Row* acl : on->spec() == nullptr ? std::vector<const Row*>() : acls) {
        if (reported.contains(acl->uuid) || !is_suspect(*acl)) continue;
        const RowSpec* holder = acl->parent->spec();
        if (holder != nullptr && resources::is_exclusive(*holder)) continue;  // the plan removes it
        const RowSpec* overridden = overridden_by(*acl->columns, acls);
        if (overridden == nullptr && drops_by_default_) overridden = on->spec();
        if (overridden == nullptr || spares_managed_ports(*acl->columns)) continue;
        reported.insert(acl->uuid);
        troubles.push_back(trouble_of(*acl, *overridden));
      }
  }

 private:
  static bool is_managed(const Row* row) { return row->manager() == network::Manager::configuration; }
  static bool is_suspect(const Row& acl) {
    return !is_managed(&acl) && !is_dropping(*acl.columns) && !is_meant(*acl.columns);
  }

  /// The first configured ACL that drops, and that OVN may evaluate after this one. Null if there is none.
  static const RowSpec* overridden_by(const ovsdb::Row& allow, const std::vector<const Row*>& acls) {
    for (const Row* acl : acls) {
      const ovsdb::Row& other = *acl->columns;
      if (!is_dropping(other) || text_in(other, "direction") != text_in(allow, "direction") ||
          rank_of(allow) < rank_of(other))
        continue;
      // `pass` ends only its own tier.
      if (text_in(allow, "action") == "pass" && rank_of(allow).first != rank_of(other).first) continue;
      if (const RowSpec* spec = acl->spec()) return spec;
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
    const bool is_port = ports.kind == match::Constant::Kind::string;
    if (!is_port && ports.kind != match::Constant::Kind::port_group) return false;
    const Row* row =
        model_.named(is_port ? catalog::logical_switch_port() : catalog::port_group(), ports.name);
    if (is_port) return row != nullptr && !is_managed(row);
    return row == nullptr || std::ranges::none_of(model_.references(*row, "ports"), is_managed);
  }

  static Trouble trouble_of(const Row& acl, const RowSpec& overridden) {
    const std::string text = resources::describe_acl(*acl.columns);
    return {resources::row_id(overridden),
            kCluster,
            std::string("an unmanaged ACL on ") + acl.parent->kind->one + ' ' + acl.parent->name() +
                " allows traffic that " +
                (catalog::is_acl(*overridden.kind) ? "this ACL" : "options:default_acl_drop") +
                " would drop: " + std::string(utf8_prefix(text, kLongestText)) +
                (text.size() > kLongestText ? "..." : ""),
            how_to_remove(acl),
            Passing::by_hand,
            overridden.places.self};
  }

  const network::Model& model_;
  bool drops_by_default_ = false;
};

}  // namespace

void add_unmanaged_allow_troubles(const resources::Context& context, std::vector<Trouble>& troubles) {
  AllowJudge(context).judge(troubles);
  if (!context.desired.provider.is_configured()) return;
  const network::Model& model = resources::live_model(context);
  // oVirt's provider adds its rules without a mark.
  for (const Row& acl : model.all(catalog::acl()))
    if (acl.manager() == network::Manager::other && acl.parent != nullptr &&
        acl.parent->manager() == network::Manager::provider && !is_dropping(*acl.columns) &&
        !is_meant(*acl.columns) && acl.column("external_ids").find("ovirt_port_group_id") == nullptr)
      troubles.push_back({resources::provider_rows_id(context.desired.cluster.name), kCluster,
                          provider_subject(*acl.parent) +
                              ": an unmanaged ACL allows traffic that none of its rules does: " +
                              std::string(utf8_prefix(resources::describe_acl(*acl.columns), kLongestText)),
                          how_to_remove(acl), Passing::by_hand, context.desired.provider.places.self});
}

}  // namespace kiln::health
