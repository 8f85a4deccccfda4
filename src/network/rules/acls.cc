#include <algorithm>
#include <functional>
#include <tuple>

#include "match/parse.h"
#include "match/relation.h"
#include "network/filters.h"
#include "network/rules.h"

// ACLs that an earlier one hides, and ACLs between which OVN chooses at random.

namespace kiln::network {
namespace {

struct ParsedAcl {
  const Row* row;
  match::Expression match;
  Rank rank;
  bool drops;
  std::set<const Row*> switches = {};  ///< of an ACL of a switch

  std::string text() const {
    return fmt::format("{} ({}, priority {}: {})", row->subject(), row->text("action"), rank.priority,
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

/// False for the ACLs of shorthands, whose order kiln chooses.
bool is_written_acl(const Row& acl) {
  return acl.spec() != nullptr && acl.spec()->origin.empty();
}

class AclComparison {
 public:
  explicit AclComparison(Report& report) : report_(report), is_audit_(report.model.desired() == nullptr) {
    // An ACL that OVN ignores hides nothing.
    std::set<const Row*> ignored;
    for (const RowFinding& finding : report.findings)
      if (finding.key == "match" && !finding.problem.empty()) ignored.insert(finding.row);
    for (const RowKind* kind : {&catalog::switch_acl(), &catalog::acl()})
      for (const Row& row : report.model.all(*kind))
        if (match::Parsed parsed = match::parse(row.text("match"));
            parsed.expression && !ignored.contains(&row))
          acls_.push_back({&row, std::move(*parsed.expression), rank_of(row), drops(row), {row.parent}});
    // Only ACLs of one stage with a port in common, or with no port at all, need to be compared.
    for (const ParsedAcl& acl : acls_) {
      if (acl.row->text("action") == "pass") {
        std::int64_t& highest = highest_pass_[{acl.rank.stage, acl.rank.tier}];
        highest = std::max(highest, acl.rank.priority);
      }
      const std::set<std::string> ports = ports_in(acl.match);
      for (const std::string& port : ports) index_[{acl.rank.stage, port, nullptr}].push_back(&acl);
      if (ports.empty())
        for (const Row* on : switches_of(acl)) index_[{acl.rank.stage, "", on}].push_back(&acl);
    }
  }

  void check() {
    for (const ParsedAcl& acl : acls_) {
      if (switches_of(acl).empty() || !(is_audit_ || is_written_acl(*acl.row))) continue;
      std::vector<const ParsedAcl*> others = index_[{acl.rank.stage, "", *switches_of(acl).begin()}];
      for (const std::string& port : ports_in(acl.match))
        std::ranges::copy(index_[{acl.rank.stage, port, nullptr}], std::back_inserter(others));
      comparisons_ += others.size();
      if (!is_audit_ && comparisons_ > kMostComparisons) return;
      // Only an audit also lists the ACLs that are merely redundant.
      if (!is_audit_)
        std::erase_if(others, [&](const ParsedAcl* other) { return other->drops == acl.drops; });
      if (!check_shadowed(acl, others)) check_conflicts(acl, others);
    }
  }

 private:
  static constexpr std::size_t kMostComparisons = 2'000'000;

  const std::set<const Row*>& switches_of(const ParsedAcl& acl) const {
    return acl.row->kind == &catalog::acl() ? report_.model.switches_of(*acl.row->parent) : acl.switches;
  }

  /// Several switches or groups can hold one live ACL.
  static std::string identity(const ParsedAcl& acl) {
    return acl.row->columns == nullptr ? acl.row->subject() : acl.row->uuid.text();
  }

  bool applies_wherever(const ParsedAcl& other, const ParsedAcl& acl) const {
    return other.row->parent == acl.row->parent ||
           std::ranges::includes(switches_of(other), switches_of(acl));
  }

  /// An ACL with the action `pass` may take packets around `other`, to the later tier of `acl`.
  bool may_be_bypassed(const ParsedAcl& other, const ParsedAcl& acl) const {
    const auto pass = highest_pass_.find({other.rank.stage, other.rank.tier});
    return other.rank.tier != acl.rank.tier && pass != highest_pass_.end() &&
           pass->second >= other.rank.priority;
  }

  bool check_shadowed(const ParsedAcl& acl, const std::vector<const ParsedAcl*>& others) {
    // It also keeps its packets from connection tracking, in an earlier stage.
    if (acl.row->text("action") == "allow-stateless") return false;
    const ParsedAcl* highest = nullptr;
    for (const ParsedAcl* other : others)
      if (other->rank.precedes((highest == nullptr ? acl : *highest).rank) && !may_be_bypassed(*other, acl) &&
          implies(acl.match, other->match) && applies_wherever(*other, acl))
        highest = other;
    if (highest != nullptr)
      report_
          .warning("shadowed-acl", *acl.row, "match",
                   acl.text() + " never applies, because of " + highest->text())
          .note("this ACL comes first", *highest->row, "match")
          .advise(highest->rank.tier == acl.rank.tier
                      ? "give the narrower ACL the higher priority, or delete it"
                      : "move the narrower ACL to the same tier with a higher priority, or delete it");
    return highest != nullptr;
  }

  void check_conflicts(const ParsedAcl& acl, const std::vector<const ParsedAcl*>& others) {
    for (const ParsedAcl* other : others)
      if (other->rank.order() == acl.rank.order() && other->drops != acl.drops &&
          overlap(acl.match, other->match) && applies_wherever(*other, acl) &&
          conflicts_.insert(std::minmax(identity(acl), identity(*other))).second)
        report_
            .warning(
                "conflicting-acls", *acl.row, "match",
                acl.text() + " and " + other->text() + " match the same packets, and OVN may apply either")
            .note("the other ACL", *other->row, "match")
            .advise("give the ACL that must win a higher priority");
  }

  Report& report_;
  bool is_audit_;
  std::size_t comparisons_ = 0;
  std::vector<ParsedAcl> acls_;
  std::map<std::pair<Stage, std::int64_t>, std::int64_t> highest_pass_;  ///< a priority, by stage and tier
  std::map<std::tuple<Stage, std::string, const Row*>, std::vector<const ParsedAcl*>> index_;
  std::set<std::pair<std::string, std::string>> conflicts_;
};

}  // namespace

void check_acl_order(Report& report) {
  const Model& model = report.model;
  const auto any = [&](const auto& test) {
    return std::ranges::any_of(model.all(catalog::switch_acl()), test) ||
           std::ranges::any_of(model.all(catalog::acl()), test);
  };
  // Validation has compared the configured ACLs with each other.
  const auto is_news = [&](const Row& acl) {
    return !model.is_complete() || acl.manager() == Manager::other;
  };
  if (model.desired() == nullptr ||
      (any(is_news) && any(is_written_acl) && any(drops) && any(std::not_fn(drops))))
    AclComparison(report).check();
}

}  // namespace kiln::network
