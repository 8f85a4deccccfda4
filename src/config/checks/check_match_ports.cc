#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/checks/logical_network.h"
#include "config/checks/match_report.h"
#include "config/checks/topology.h"
#include "config/syntax/string_places.h"
#include "match/expression.h"
#include "match/parse.h"
#include "model/row.h"
#include "model/spec.h"

// The ports that matches name, in quotes or through a port group. OVN resolves both separately on each switch
// or router.

namespace kiln::config {
namespace {

class MatchPortChecker {
 public:
  MatchPortChecker(const Desired& desired, Topology& topology, const SourceTexts& sources, Diags& diags)
      : desired_(desired), topology_(topology), report_(sources), diags_(diags) {}

  void check(const RowSpec& row) {
    if (!row.places.has("match") || !report_.is_new(row)) return;
    if (const match::Parsed parsed = match::parse(row.text("match")); parsed.expression)
      visit(row, *parsed.expression);
  }

 private:
  void visit(const RowSpec& row, const match::Expression& expression) {
    if (expression.kind == match::Expression::Kind::chassis_resident) {
      // OVN derives the port `cr-NAME` from a gateway port.
      const bool derived =
          expression.name.starts_with("cr-") && topology_.port_named(expression.name.substr(3));
      if (!derived) resolve(row, expression.name, expression.range);
    }
    for (const match::Constant& constant : expression.comparison.constants) {
      if (constant.kind == match::Constant::Kind::string) check_port(row, constant);
      if (constant.kind == match::Constant::Kind::port_group) check_group(row, constant);
    }
    for (const match::Expression& operand : expression.operands) visit(row, operand);
  }

  const RowSpec* resolve(const RowSpec& row, const std::string& name, match::Range range) {
    if (const RowSpec* port = topology_.port_named(name)) return port;
    const std::string intended = topology_.intended_port(name, nullptr);
    diags_
        .warning("unknown-in-match", report_.place(row, range),
                 fmt::format("{} uses port `{}`, which is not in the configuration; unless it exists in OVN, "
                             "the test is never true",
                             MatchReport::subject(row), name))
        .help = intended.empty()
                    ? "use the port's name in OVN, which defaults to `<switch>-<port>` or `<router>-<port>`"
                    : fmt::format("did you mean \"{}\"? A match uses the port's name in OVN", intended);
    return nullptr;
  }

  void check_port(const RowSpec& row, const match::Constant& constant) {
    // These are OVN's own names for no port and for its multicast groups.
    if (constant.name == "none" || constant.name.starts_with("_MC_")) return;
    const RowSpec* port = resolve(row, constant.name, constant.range);
    if (!port) return;
    const bool for_switches = row.kind != &catalog::router_policy();
    const bool on_switch = port->kind == &catalog::logical_switch_port();
    // A port group with no managed ports may have unmanaged ones on any switch.
    if (for_switches ? on_switch && (scope_of(row).empty() || scope_of(row).contains(port->parent))
                     : !on_switch && port->parent == row.parent)
      return;
    diags_
        .warning("suspicious-match", report_.place(row, constant.range),
                 fmt::format("{} uses a port of {} `{}`, where the {} does not apply",
                             MatchReport::subject(row), port->kind->on, port->parent, row.kind->one))
        .help = row.kind == &catalog::acl()
                    ? "test the port's address instead; an ACL sees only the ports of its group's switches"
                : for_switches ? "use a port of this switch, or test an address instead"
                               : "use a port of this router, or test an address instead";
  }

  void check_group(const RowSpec& acl, const match::Constant& constant) {
    if (acl.kind == &catalog::router_policy() || !desired_.find(catalog::port_group(), constant.name)) return;
    const auto [missing, is_new] = missing_.try_emplace({&scope_of(acl), constant.name});
    if (is_new) {
      const std::set<std::string>& needed = scope_of(acl);
      const std::set<std::string>& present = switches_of(constant.name);
      const auto found =
          std::ranges::find_if(needed, [&](const std::string& name) { return !present.contains(name); });
      if (found != needed.end()) missing->second = *found;
    }
    if (missing->second.empty()) return;
    diags_
        .warning(
            "suspicious-match", report_.place(acl, constant.range),
            fmt::format("{} uses `@{}`, which has no port on switch `{}`; OVN ignores the {} on that switch",
                        MatchReport::subject(acl), constant.name, missing->second, acl.kind->one))
        .help = fmt::format("test the group's addresses instead, as in `ip4.src == ${}_ip4`", constant.name);
  }

  /// The switches on which an ACL or a QoS rule applies.
  const std::set<std::string>& scope_of(const RowSpec& row) {
    if (row.kind == &catalog::acl()) return switches_of(row.parent);
    return single_switches_.try_emplace(row.parent, std::set{row.parent}).first->second;
  }

  const std::set<std::string>& switches_of(const std::string& group) {
    const auto [switches, is_new] = switches_.try_emplace(group);
    if (is_new)
      for (const std::string& key : desired_.find(catalog::port_group(), group)->texts("ports"))
        switches->second.insert(key.substr(0, key.find('/')));
    return switches->second;
  }

  const Desired& desired_;
  Topology& topology_;
  MatchReport report_;
  Diags& diags_;
  std::map<std::string, std::set<std::string>> switches_;  ///< By port group.
  std::map<std::string, std::set<std::string>> single_switches_;
  /// For a scope and a port group, a switch of the scope without a port of the group, or an empty string.
  std::map<std::pair<const std::set<std::string>*, std::string>, std::string> missing_;
};

}  // namespace

void check_match_ports(const Desired& desired, Topology& topology, const SourceTexts& sources, Diags& diags) {
  MatchPortChecker checker(desired, topology, sources, diags);
  for (const RowKind* kind : catalog::kinds_with_match())
    for (const RowSpec* row : in_file_order(desired.rows_of(*kind))) checker.check(*row);
}

}  // namespace kiln::config
