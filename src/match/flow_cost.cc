#include "match/flow_cost.h"

#include <algorithm>
#include <map>

#include "match/fields.h"
#include "match/lexer.h"

namespace kiln::match {
namespace {

/// Three IPv4 hosts exceed this, and the three private IPv4 networks do not.
constexpr double kMostCombinations = 20'000;

struct FlowCost {
  double combinations = 1;
  Range range = {};
};
using FlowCosts = std::map<std::string, FlowCost>;  ///< by field

/// OVN writes `!=` as one alternative for each bit of the value, and multiplies out all such tests of a
/// field.
struct FlowEstimate {
  const std::function<std::vector<std::string>(const std::string&)>& entries;

  FlowCosts of_comparison(const Expression& leaf, bool negated) const {
    const Comparison& test = leaf.comparison;
    // These stand for three or more IPv6 addresses.
    if (test.field == "ip6.mcast_flood" || test.field == "ip6.mcast_rsvd" ||
        test.field == "ip6.mcast_all_rtrs") {
      const bool tests_zero = !test.constants.empty() && test.constants.front().value.none();
      const bool is_false = (negated != tests_zero) != (test.op == Operator::not_equal);
      return is_false ? FlowCosts{{test.field, {128.0 * 128 * 128, leaf.range}}} : FlowCosts();
    }
    const Field* field = find_field(test.field);
    if (field == nullptr || test.op != (negated ? Operator::equal : Operator::not_equal)) return {};
    const int width = test.bits ? test.bits->high - test.bits->low + 1 : field->width;
    FlowCost cost{.range = leaf.range};
    const auto add = [&](const Constant& value) {
      if (value.numeric())
        cost.combinations *= value.mask ? std::max(1.0, static_cast<double>(value.mask->count())) : width;
    };
    for (const Constant& constant : test.constants) {
      add(constant);
      if (constant.kind == Constant::Kind::address_set)
        for (const std::string& entry : entries(constant.name)) add(Lexer(entry).next().constant);
    }
    // A narrow field has few values, whatever is excluded.
    return width <= 16 ? FlowCosts() : FlowCosts{{test.field, cost}};
  }

  FlowCosts of(const Expression& expression, bool negated) const {
    if (expression.kind == Expression::Kind::comparison) return of_comparison(expression, negated);
    const bool multiplies = (expression.kind == Expression::Kind::all) != negated;
    FlowCosts costs;
    for (const Expression& operand : expression.operands)
      for (const auto& [field, cost] :
           of(operand, negated != (expression.kind == Expression::Kind::negation))) {
        FlowCost& total = costs[field];
        if (multiplies || cost.combinations > total.combinations)
          total = {(multiplies ? total.combinations : 1) * cost.combinations, cost.range};
      }
    return costs;
  }
};

}  // namespace

std::vector<Problem> lost_tests(const Expression& expression) {
  std::vector<Problem> found;
  for (const Leaf& leaf : leaves(expression)) {
    const Field* field = find_field(leaf.field);
    if (field == nullptr || field->type != Field::Type::nominal) continue;
    const std::uint64_t all = (std::uint64_t{1} << field->width) - 1;
    const auto is_partial = [&](const Constant& one) { return (one.number_mask() & all) != all; };
    // Open vSwitch takes a mask for exact only if it covers whole bytes, and these two fields share one.
    if (leaf.field == "ip.dscp" || leaf.field == "ip.ecn")
      found.push_back({Problem::Kind::suspicious, leaf.field_range,
                       "Open vSwitch drops the test of `" + leaf.field + '`',
                       "it is true for every IP packet; select the traffic by addresses or ports"});
    else if (const auto masked = std::ranges::find_if(leaf.constants, is_partial);
             masked != leaf.constants.end())
      found.push_back({Problem::Kind::suspicious, masked->range,
                       "Open vSwitch drops the masked test of `" + leaf.field + '`',
                       "it is true for every value; list the values without a mask, as in `== {1, 2}`"});
  }
  return found;
}

std::vector<Problem> costly_tests(
    const Expression& expression,
    const std::function<std::vector<std::string>(const std::string&)>& entries) {
  std::vector<Problem> found;
  for (const auto& [field, cost] : FlowEstimate{entries}.of(expression, false))
    if (cost.combinations > kMostCombinations)
      found.push_back(
          {Problem::Kind::suspicious, cost.range,
           "the exclusion from `" + field + "` expands to thousands of flows",
           "it can stall ovn-controller; match the excluded values with `==` in a rule of higher priority"});
  return found;
}

}  // namespace kiln::match
