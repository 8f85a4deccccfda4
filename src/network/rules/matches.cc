#include <algorithm>

#include "base/address.h"
#include "base/version.h"
#include "match/fields.h"
#include "match/flow_cost.h"
#include "match/lexer.h"
#include "match/parse.h"
#include "network/rules.h"

// The syntax of matches, and the sets, groups and ports that they name. ovn-controller skips a rule whose
// match it cannot parse, so a mistake in a drop rule lets the traffic through. It logs that at a limited
// rate, and only on a chassis with a port on the switch.

namespace kiln::network {
namespace {

/// The newest release whose fields src/match/ lists.
constexpr std::string_view kNewestKnownRelease = "26.03";

std::string match_of(const Row& row) {
  return "the match of " + row.subject();
}

std::string so_it_is_ignored(const Row& row) {
  return std::string(", so OVN ignores the whole ") + row.kind->one;
}

/// Calls `visit` with each row that has a match. The rows of a range share their place, and count as one.
template <typename Visit>
void for_each_match(const Model& model, const std::vector<const RowKind*>& kinds, const Visit& visit) {
  std::set<std::pair<Span, std::string>> seen;
  for (const RowKind* kind : kinds) {
    std::vector<const Row*> rows;
    for (const Row& row : model.all(*kind))
      if (model.is_complete() ? kind != &catalog::nat() || row.is_set("match") : row.is_set("match"))
        rows.push_back(&row);
    if (!model.is_complete()) std::ranges::stable_sort(rows, {}, [](const Row* row) { return row->place(); });
    for (const Row* row : rows)
      if (model.is_complete() || seen.emplace(row->place("match"), row->text("match")).second) visit(*row);
  }
}

class MatchSets {
 public:
  explicit MatchSets(Report& report) : report_(report), model_(report.model) {
    for (const Row& set : model_.all(catalog::address_set())) {
      int width = 0;  // one entry that is too wide makes a match invalid
      for (const std::string& entry : address_entries(set))
        if (width == 0 || model_.is_complete()) width = std::max(width, width_of(entry));
      sets_['$' + set.name()] = {.width = width, .row = &set};
    }
    for (const Row& group : model_.all(catalog::port_group())) {
      sets_['@' + group.name()] = {};
      for (const bool v6 : {false, true})
        sets_['$' + group.name() + (v6 ? "_ip6" : "_ip4")] = {.width = v6 ? 128 : 32, .row = &group};
    }
    if (model_.is_complete()) sets_["$svc_monitor_mac"] = {};  // ovn-northd keeps this one
    const std::string version = model_.global_option("northd_internal_version");
    release_ = version.substr(0, version.find('-'));
  }

  void check(const Row& row) {
    const match::Parsed parsed = match::parse(row.text("match"));
    for (const match::Problem& problem : parsed.problems) report(row, problem);
    if (!parsed.expression) return;
    // ovn-northd puts the match of an ACL in parentheses, and the comment hides the closing one. OVN 23.03
    // omits them on switches without stateful ACLs.
    if (catalog::is_acl(*row.kind) && parsed.open_comment) {
      report(row, {.kind = match::Problem::Kind::unverified,
                   .range = *parsed.open_comment,
                   .message = "`//` comment at the end",
                   .help = "write it as `/* … */`; most OVN releases ignore this ACL"});
      report_.findings.back().is_unparsable = true;
    }
    for (const match::Problem& lost : match::lost_tests(*parsed.expression))
      report_.warning("ineffective-match", row, "match", lost.message + " in " + match_of(row))
          .advise(lost.help)
          .range = lost.range;
    const auto entries = [&](const std::string& name) {
      const auto set = sets_.find('$' + name);
      return set == sets_.end() ? std::vector<std::string>() : entries_of(set->second);
    };
    for (const match::Problem& costly : match::costly_tests(*parsed.expression, entries))
      report_.warning("costly-match", row, "match", costly.message + " in " + match_of(row))
          .advise(costly.help)
          .range = costly.range;
    for (const match::Leaf& leaf : match::leaves(*parsed.expression)) {
      if (leaf.field == "outport" && row.kind->find_key("direction") && row.text("direction") == "from-lport")
        report(row, {.kind = match::Problem::Kind::suspicious,
                     .range = leaf.field_range,
                     .message = "`outport` is never true for direction `from-lport`",
                     .help = "test `inport` or the destination address, or write direction = \"to-lport\""});
      if (lacks_field(leaf.field))
        report_
            .missing("bad-match", row, "match", "",
                     fmt::format("OVN {} has no field `{}`{}", release_, leaf.field, so_it_is_ignored(row)))
            .advise("use a field that ovn-sb(5) of that release lists under Logical_Flow")
            .is_unparsable = true;
      for (const match::Constant& constant : leaf.constants) check_constant(row, leaf, constant);
    }
  }

 private:
  struct NamedSet {
    int width = 0;             ///< the bits of each address; 0 for a port group or an empty set
    const Row* row = nullptr;  ///< the address set, or the port group from which OVN generates it
  };

  static int width_of(const std::string& address) {
    return normal_mac(address.substr(0, address.find('/'))) ? 48 : address.contains(':') ? 128 : 32;
  }

  bool lacks_field(const std::string& name) const {
    if (release_.empty()) return false;
    const std::vector<int> running = release_of(release_);
    const match::Field* field = match::find_field(name);
    if (field == nullptr) return running <= release_of(kNewestKnownRelease);
    return (!field->since.empty() && running < release_of(field->since)) ||
           (!field->removed.empty() && running >= release_of(field->removed));
  }

  void report(const Row& row, const match::Problem& problem) {
    const std::string message = problem.message + " in " + match_of(row);
    const bool is_error = problem.kind == match::Problem::Kind::error;
    RowFinding& finding =
        is_error
            ? report_.doubt("bad-match", row, "match", message + "; OVN would ignore the " + row.kind->one)
            : report_.warning(
                  problem.kind == match::Problem::Kind::unverified ? "unverified-match" : "suspicious-match",
                  row, "match", message);
    finding.advise(problem.help).range = problem.range;
    finding.may_be_written = true;  // validation has reported it, and refuses it if that is asked for
    finding.is_unparsable = is_error;
    if (is_error)
      finding.unhealthy("the match is invalid (" + problem.message + ')' + so_it_is_ignored(row),
                        problem.help.empty() ? "correct the match" : problem.help);
  }

  void check_constant(const Row& row, const match::Leaf& leaf, const match::Constant& constant) {
    const bool is_group = constant.kind == match::Constant::Kind::port_group;
    if (!is_group && constant.kind != match::Constant::Kind::address_set) return;
    const std::string name = (is_group ? '@' : '$') + constant.name;
    // OVN defines a port group only on the switches of its ports, and never on a router.
    if (is_group && &row.kind->parent() == &catalog::logical_router())
      return report(row, {.range = constant.range,
                          .message = fmt::format("port group `{}` cannot be used", name),
                          .help = fmt::format("test the addresses of its ports, as in `ip4.src == ${}_ip4`",
                                              constant.name)});
    const auto found = sets_.find(name);
    if (found == sets_.end()) return report_unknown(row, constant, name);
    const NamedSet& set = found->second;
    if (leaf.op >= match::Operator::less)
      report(row,
             {.kind = allows_ordering(set) ? match::Problem::Kind::suspicious : match::Problem::Kind::error,
              .range = leaf.operator_range,
              .message = fmt::format("`{}` is used with address set `{}`", to_string(leaf.op), name),
              .help = "use `==` or `!=`"});
    const match::Field* field = match::find_field(leaf.field);
    if (!field || set.width == 0 || set.width == field->width || (leaf.bits && set.width < field->width))
      return;
    const bool unparsable = set.width > field->width && !entries_of(set).empty();
    report(row,
           {.kind = unparsable ? match::Problem::Kind::error : match::Problem::Kind::suspicious,
            .range = constant.range,
            .message = fmt::format("`{}` is compared with the {} addresses of `{}`", leaf.field,
                                   set.width == 32   ? "IPv4"
                                   : set.width == 48 ? "MAC"
                                                     : "IPv6",
                                   name),
            .help = fmt::format("compare the set with `{0}.src` or `{0}.dst`", set.width == 32   ? "ip4"
                                                                               : set.width == 48 ? "eth"
                                                                                                 : "ip6")});
  }

  const std::vector<std::string>& entries_of(const NamedSet& set) {
    const auto [known, is_new] = entries_.try_emplace(&set);
    if (!is_new || set.row == nullptr) return known->second;
    if (set.row->kind == &catalog::address_set()) return known->second = address_entries(*set.row);
    for (const Row* port : model_.references(*set.row, "ports"))
      for (const Ip& ip : ips_of(*port))
        if (ip.width() == set.width) known->second.push_back(ip.text());
    return known->second;
  }

  /// OVN refuses `<` and `>` if the set is empty, or if its lowest entry is a network.
  bool allows_ordering(const NamedSet& set) {
    if (set.row == nullptr || set.row->kind != &catalog::address_set()) return true;
    const std::vector<std::string>& entries = entries_of(set);
    const auto lowest = std::ranges::min_element(entries, {}, [](const std::string& entry) {
      return std::pair(match::Lexer(entry).next().constant.value.to_string(), !entry.contains('/'));
    });
    return lowest != entries.end() && !lowest->contains('/');
  }

  void report_unknown(const Row& row, const match::Constant& constant, const std::string& name) {
    const bool is_group = name.front() == '@';
    const char* const called = is_group ? "port group" : "address set";
    std::vector<std::string> names;
    if (report_.may_search(sets_.size()))
      for (const auto& [known, set] : sets_)
        if (known.front() == name.front()) names.push_back(known);
    report_
        .missing("unknown-in-match", row, "match",
                 fmt::format("{} uses {} `{}`, which {}{}the {} has no effect", match_of(row), called, name,
                             report_.is_absent(), report_.so(), row.kind->one),
                 fmt::format("the {} `{}` {}{}", called, name, report_.is_absent(), so_it_is_ignored(row)))
        .about(name)
        .advise(did_you_mean(
            sets_.contains(name + "_ip4") ? name + "_ip4" : nearest(name, names),
            fmt::format("define it as [{}.{}]", is_group ? "port-groups" : "address-sets", constant.name)))
        .range = constant.range;
    report_.findings.back().is_unparsable = true;
  }

  Report& report_;
  const Model& model_;
  std::string release_;                   ///< of ovn-northd, or "" if it is unknown
  std::map<std::string, NamedSet> sets_;  ///< by the name in a match, with its `$` or `@`
  std::map<const NamedSet*, std::vector<std::string>> entries_;
};

/// OVN resolves ports and port groups separately on each switch or router.
struct MatchPorts {
  Report& report;
  const Model& model = report.model;
  /// For the holder of a rule and a port group, a switch of the rule without a port of the group, or null.
  std::map<std::pair<const Row*, const Row*>, const Row*> missing = {};

  void visit(const Row& row, const match::Expression& expression) {
    // OVN derives the port `cr-NAME` from a gateway port.
    if (expression.kind == match::Expression::Kind::chassis_resident &&
        !(expression.name.starts_with("cr-") && model.port_named(expression.name.substr(3))))
      resolve(row, expression.name, expression.range);
    for (const match::Constant& constant : expression.comparison.constants) {
      if (constant.kind == match::Constant::Kind::string) check_port(row, constant);
      if (constant.kind == match::Constant::Kind::port_group) check_group(row, constant);
    }
    for (const match::Expression& operand : expression.operands) visit(row, operand);
  }

  const Row* resolve(const Row& row, const std::string& name, match::Range range) {
    if (const Row* port = model.port_named(name)) return port;
    const std::string intended = report.intended_port(name, nullptr);
    report
        .missing("unknown-in-match", row, "match",
                 fmt::format("{} uses port `{}`, which {}{}the test is never true", match_of(row), name,
                             report.is_absent(), report.so()),
                 "")
        .about(name)
        .advise(intended.empty()
                    ? "use the port's name in OVN, which defaults to `<switch>-<port>` or `<router>-<port>`"
                    : fmt::format("did you mean \"{}\"? A match uses the port's name in OVN", intended))
        .range = range;
    return nullptr;
  }

  void check_port(const Row& row, const match::Constant& constant) {
    // These are OVN's own names for no port and for its multicast groups.
    if (constant.name == "none" || constant.name.starts_with("_MC_")) return;
    const Row* port = resolve(row, constant.name, constant.range);
    if (port == nullptr || port->parent == row.parent) return;
    const bool of_group = row.kind == &catalog::acl();
    // A port group with no managed ports may have unmanaged ones on any switch.
    if (of_group && port->kind == &catalog::logical_switch_port() &&
        (model.switches_of(*row.parent).empty() || model.switches_of(*row.parent).contains(port->parent)))
      return;
    report
        .warning("suspicious-match", row, "match",
                 fmt::format("{} uses a port of {} `{}`, where the {} does not apply", match_of(row),
                             port->kind->on, port->parent->label(), row.kind->one))
        .advise(of_group
                    ? "test the port's address instead; an ACL sees only the ports of its group's switches"
                    : fmt::format("use a port of this {}, or test an address instead", row.kind->on))
        .range = constant.range;
  }

  void check_group(const Row& row, const match::Constant& constant) {
    const Row* group = model.named(catalog::port_group(), constant.name);
    if (row.kind == &catalog::router_policy() || group == nullptr || group == row.parent) return;
    const auto [lacking, is_new] = missing.try_emplace({row.parent, group});
    if (is_new)
      for (const Row* on :
           row.kind == &catalog::acl() ? model.switches_of(*row.parent) : std::set{row.parent})
        if (lacking->second == nullptr && !model.switches_of(*group).contains(on)) lacking->second = on;
    if (lacking->second == nullptr) return;
    const std::string on = lacking->second->label();
    report
        .warning(
            "suspicious-match", row, "match",
            fmt::format("{} uses `@{}`, which has no port on switch `{}`; OVN ignores the {} on that switch",
                        match_of(row), constant.name, on, row.kind->one))
        .about(constant.name)
        .advise(fmt::format("test the group's addresses instead, as in `ip4.src == ${}_ip4`", constant.name))
        .unhealthy(
            fmt::format("`@{}` has no port on switch {}{} there", constant.name, on, so_it_is_ignored(row)))
        .range = constant.range;
  }
};

}  // namespace

void check_matches(Report& report) {
  std::vector<const RowKind*> kinds = catalog::kinds_with_match();
  kinds.push_back(&catalog::nat());
  MatchSets sets(report);
  for_each_match(report.model, kinds, [&](const Row& row) { sets.check(row); });
}

void check_match_ports(Report& report) {
  MatchPorts ports{report};
  for_each_match(report.model, catalog::kinds_with_match(), [&](const Row& row) {
    if (!row.is_written("match")) return;
    if (const match::Parsed parsed = match::parse(row.text("match")); parsed.expression)
      ports.visit(row, *parsed.expression);
  });
}

}  // namespace kiln::network
