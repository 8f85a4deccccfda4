#include <algorithm>
#include <tuple>

#include "match/parse.h"
#include "match/relation.h"
#include "network/rules.h"

// ACLs that a higher priority hides, and ACLs between which OVN chooses at random.

namespace kiln::network {
namespace {

struct ParsedAcl {
  const Row* row;
  match::Expression match;
  std::int64_t priority;
  std::set<const Row*> switches = {};  ///< of an ACL of a switch

  bool drops() const { return row->text("action") == "drop" || row->text("action") == "reject"; }
  std::string text() const {
    return fmt::format("{} ({}, priority {}: {})", row->subject(), row->text("action"), priority,
                       row->text("match"));
  }
};

/// The ports and groups that a match is limited to, or none.
std::set<std::string> ports_in(const match::Expression& expression) {
  std::set<std::string> names;
  const match::Comparison& test = expression.comparison;
  if ((test.field == "inport" || test.field == "outport") && test.op == match::Operator::equal)
    for (const match::Constant& constant : test.constants) names.insert(constant.name);
  if (expression.kind == match::Expression::Kind::all)
    for (const match::Expression& operand : expression.operands) names.merge(ports_in(operand));
  return names;
}

class AclComparison {
 public:
  explicit AclComparison(Report& report) : report_(report) {
    // An ACL that OVN ignores hides nothing.
    std::set<const Row*> ignored;
    for (const Finding& finding : report.findings)
      if (finding.key == "match" && !finding.problem.empty()) ignored.insert(finding.row);
    for (const RowKind* kind : {&catalog::switch_acl(), &catalog::acl()})
      for (const Row& row : report.model.all(*kind))
        if (match::Parsed parsed = match::parse(row.text("match"));
            parsed.expression && !ignored.contains(&row))
          acls_.push_back(
              {&row, std::move(*parsed.expression), row.number("priority").value_or(0), {row.parent}});
    // Only ACLs of one stage with a port in common, or with no port at all, need to be compared.
    for (const ParsedAcl& acl : acls_) {
      const std::set<std::string> ports = ports_in(acl.match);
      for (const std::string& port : ports) index_[{stage_of(acl), port, nullptr}].push_back(&acl);
      if (ports.empty())
        for (const Row* on : switches_of(acl)) index_[{stage_of(acl), "", on}].push_back(&acl);
    }
  }

  void check() {
    for (const ParsedAcl& acl : acls_) {
      if (switches_of(acl).empty()) continue;
      std::vector<const ParsedAcl*> others = index_[{stage_of(acl), "", *switches_of(acl).begin()}];
      for (const std::string& port : ports_in(acl.match))
        std::ranges::copy(index_[{stage_of(acl), port, nullptr}], std::back_inserter(others));
      if (!check_shadowed(acl, others)) check_conflicts(acl, others);
    }
  }

 private:
  static std::string stage_of(const ParsedAcl& acl) {
    const bool is_late =
        acl.row->text("direction") == "from-lport" && acl.row->option("apply-after-lb") == "true";
    return fmt::format("{} {} {}", acl.row->text("direction"), acl.row->number("tier").value_or(0), is_late);
  }

  const std::set<const Row*>& switches_of(const ParsedAcl& acl) const {
    return acl.row->kind == &catalog::acl() ? report_.model.switches_of(*acl.row->parent) : acl.switches;
  }

  bool applies_wherever(const ParsedAcl& other, const ParsedAcl& acl) const {
    return other.row->parent == acl.row->parent ||
           std::ranges::includes(switches_of(other), switches_of(acl));
  }

  bool check_shadowed(const ParsedAcl& acl, const std::vector<const ParsedAcl*>& others) {
    // It also keeps its packets from connection tracking, in an earlier stage.
    if (acl.row->text("action") == "allow-stateless") return false;
    const ParsedAcl* highest = nullptr;
    for (const ParsedAcl* other : others)
      if (other->priority > (highest == nullptr ? acl : *highest).priority &&
          implies(acl.match, other->match) && applies_wherever(*other, acl))
        highest = other;
    if (highest != nullptr)
      report_
          .warning("shadowed-acl", *acl.row, "match",
                   acl.text() + " never applies, because of " + highest->text())
          .other = highest->row;
    return highest != nullptr;
  }

  void check_conflicts(const ParsedAcl& acl, const std::vector<const ParsedAcl*>& others) {
    for (const ParsedAcl* other : others)
      if (other->priority == acl.priority && other->drops() != acl.drops() &&
          overlap(acl.match, other->match) && applies_wherever(*other, acl) &&
          conflicts_.insert(std::minmax(acl.row->uuid, other->row->uuid)).second)
        report_
            .warning(
                "conflicting-acls", *acl.row, "match",
                acl.text() + " and " + other->text() + " match the same packets, and OVN may apply either")
            .other = other->row;
  }

  Report& report_;
  std::vector<ParsedAcl> acls_;
  std::map<std::tuple<std::string, std::string, const Row*>, std::vector<const ParsedAcl*>> index_;
  std::set<std::pair<Uuid, Uuid>> conflicts_;
};

}  // namespace

void check_acl_order(Report& report) {
  AclComparison(report).check();
}

}  // namespace kiln::network
