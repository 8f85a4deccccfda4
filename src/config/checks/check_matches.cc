#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/checks/doubts.h"
#include "config/checks/first_use.h"
#include "config/checks/match_report.h"
#include "config/checks/suggestions.h"
#include "config/checks/topology.h"
#include "config/syntax/string_places.h"
#include "match/expression.h"
#include "match/fields.h"
#include "match/lexer.h"
#include "match/parse.h"
#include "match/problem.h"
#include "model/row.h"
#include "model/spec.h"

// The syntax of matches, and the address sets and port groups that they name. ovn-controller skips an ACL or
// policy whose match it cannot parse, so a mistake in a drop rule lets the traffic through.

namespace kiln::config {
namespace {

class MatchChecker {
 public:
  MatchChecker(const Desired& desired, const SourceTexts& sources, Diags& diags)
      : desired_(desired), report_(sources), diags_(diags) {
    for (const auto& [name, set] : desired.rows_of(catalog::address_set()))
      sets_['$' + name] = {.width =
                               set.texts("addresses").empty() ? 0 : width_of(set.texts("addresses").front())};
    for (const auto& [name, group] : desired.rows_of(catalog::port_group())) {
      sets_['@' + name] = {};
      for (const bool v6 : {false, true})
        sets_['$' + name + (v6 ? "_ip6" : "_ip4")] = {.width = v6 ? 128 : 32, .group = &group};
    }
  }

  void check(const RowSpec& row) {
    const std::string& text = row.text("match");
    // An empty match was refused when it was decoded.
    if (text.empty() || !report_.is_new(row)) return;
    const match::Parsed parsed = match::parse(text);
    for (const match::Problem& problem : parsed.problems) report(row, problem);
    if (!parsed.expression) return;
    const bool is_acl = catalog::is_acl(*row.kind);
    // ovn-northd puts the match of an ACL in parentheses, and the comment hides the closing one. OVN 23.03
    // omits them on switches without stateful ACLs.
    if (is_acl && parsed.open_comment)
      report(row, {.kind = match::Problem::Kind::unverified,
                   .range = *parsed.open_comment,
                   .message = "`//` comment at the end",
                   .help = "write it as `/* … */`; most OVN releases ignore this ACL"});
    for (const match::Leaf& leaf : match::leaves(*parsed.expression)) {
      if (row.kind->find_key("direction") && leaf.field == "outport" && row.text("direction") == "from-lport")
        report(row, {.kind = match::Problem::Kind::suspicious,
                     .range = leaf.field_range,
                     .message = "`outport` is never true for direction `from-lport`",
                     .help = "test `inport` or the destination address, or write direction = \"to-lport\""});
      for (const match::Constant& constant : leaf.constants) check_constant(row, leaf, constant);
    }
  }

 private:
  struct NamedSet {
    int width = 0;                   ///< The bits of each address; 0 for a port group or an empty set.
    const RowSpec* group = nullptr;  ///< The port group from which OVN generates this address set.
  };

  static int width_of(const std::string& address) {
    return normal_mac(address) ? 48 : address.contains(':') ? 128 : 32;
  }

  void report(const RowSpec& row, const match::Problem& problem) {
    const Span place = report_.place(row, problem.range);
    const std::string message = problem.message + " in " + MatchReport::subject(row);
    if (problem.kind == match::Problem::Kind::error)
      diags_.error("bad-match", place, message + "; OVN would ignore the " + row.kind->one).help =
          problem.help;
    else
      diags_
          .warning(problem.kind == match::Problem::Kind::unverified ? "unverified-match" : "suspicious-match",
                   place, message)
          .help = problem.help;
  }

  void check_constant(const RowSpec& row, const match::Leaf& leaf, const match::Constant& constant) {
    const bool is_group = constant.kind == match::Constant::Kind::port_group;
    if (!is_group && constant.kind != match::Constant::Kind::address_set) return;
    const std::string name = (is_group ? '@' : '$') + constant.name;
    // OVN defines a port group only on the switches of its ports, and never on a router.
    if (is_group && &row.kind->parent() == &catalog::logical_router())
      return report(row, {.range = constant.range,
                          .message = fmt::format("port group `{}` cannot be used", name),
                          .help = fmt::format("test the addresses of its ports, as in `ip4.src == ${}_ip4`",
                                              constant.name)});
    const auto set = sets_.find(name);
    if (set == sets_.end()) return report_unknown(row, constant, name);
    if (leaf.op >= match::Operator::less)
      report(row, {.kind = allows_ordering(constant.name) ? match::Problem::Kind::suspicious
                                                          : match::Problem::Kind::error,
                   .range = leaf.operator_range,
                   .message = fmt::format("`{}` is used with address set `{}`", to_string(leaf.op), name),
                   .help = "use `==` or `!=`"});
    const match::Field* field = match::find_field(leaf.field);
    const int width = set->second.width;
    if (!field || width == 0 || width == field->width || (leaf.bits && width < field->width)) return;
    const bool unparsable =
        width > field->width && (!set->second.group || has_address(*set->second.group, width == 128));
    report(row, {.kind = unparsable ? match::Problem::Kind::error : match::Problem::Kind::suspicious,
                 .range = constant.range,
                 .message = fmt::format("`{}` is compared with the {} addresses of `{}`", leaf.field,
                                        width == 32   ? "IPv4"
                                        : width == 48 ? "MAC"
                                                      : "IPv6",
                                        name),
                 .help = fmt::format("compare the set with `{0}.src` or `{0}.dst`", width == 32   ? "ip4"
                                                                                    : width == 48 ? "eth"
                                                                                                  : "ip6")});
  }

  /// OVN refuses `<` and `>` if the set is empty, or if its lowest entry is a network.
  bool allows_ordering(const std::string& name) const {
    const RowSpec* set = desired_.find(catalog::address_set(), name);
    if (!set) return true;
    const std::vector<std::string>& entries = set->texts("addresses");
    const auto lowest = std::ranges::min_element(entries, {}, [](const std::string& entry) {
      return std::pair(match::Lexer(entry).next().constant.value.to_string(), !entry.contains('/'));
    });
    return lowest != entries.end() && !lowest->contains('/');
  }

  bool has_address(const RowSpec& group, bool v6) {
    const auto [known, is_new] = has_address_.try_emplace({&group, v6}, false);
    if (!is_new) return known->second;
    for (const std::string& key : group.texts("ports"))
      if (const RowSpec* port = desired_.find(catalog::logical_switch_port(), key))
        if (std::ranges::count(addresses_of(*port), v6, &IpAddress::v6) > 0) return known->second = true;
    return false;
  }

  void report_unknown(const RowSpec& row, const match::Constant& constant, const std::string& name) {
    const bool is_group = name.front() == '@';
    Diag& diag = diags_.warning(
        "unknown-in-match", report_.place(row, constant.range),
        fmt::format("{} uses {} `{}`, which is not in the configuration; unless it exists in OVN, the {} has "
                    "no effect",
                    MatchReport::subject(row), is_group ? "port group" : "address set", name, row.kind->one));
    std::vector<std::string> names;
    if (suggestions_.may_search(sets_.size()))
      for (const auto& [known, set] : sets_)
        if (known.front() == name.front()) names.push_back(known);
    const std::string near =
        sets_.contains(name + "_ip4") ? name + "_ip4" : Suggestions::nearest(name, names);
    diag.help = near.empty() ? fmt::format("define it as [{}.{}]", is_group ? "port-groups" : "address-sets",
                                           constant.name)
                             : fmt::format("did you mean `{}`?", near);
  }

  const Desired& desired_;
  MatchReport report_;
  Diags& diags_;
  std::map<std::string, NamedSet> sets_;  ///< By the name in a match, with its `$` or `@`.
  std::map<std::pair<const RowSpec*, bool>, bool> has_address_;
  Suggestions suggestions_;
};

}  // namespace

void check_matches(const Desired& desired, const SourceTexts& sources, Diags& diags) {
  Diags doubts;
  MatchChecker checker(desired, sources, doubts);
  for (const RowKind* kind : catalog::kinds_with_match())
    for (const RowSpec* row : in_file_order(desired.rows_of(*kind))) checker.check(*row);
  for (const auto& [key, rule] : desired.rows_of(catalog::nat())) checker.check(rule);
  add_doubts(desired.safety, doubts, diags);
}

}  // namespace kiln::config
