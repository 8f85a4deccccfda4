#include "match/satisfiable.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "match/expression.h"
#include "match/fields.h"
#include "match/problem.h"

namespace kiln::match {
namespace {

/// A superset of the packets for which the comparison, or its negation, is true.
Protocols selected_protocols(const Comparison& comparison, bool negated) {
  const Field* field = find_field(comparison.field);
  if (!field) return protocols::kAll;
  // The prerequisites of a field also apply under a negation. Those of a predicate are negated with it.
  if (field->type == Field::Type::predicate && (negated || comparison.op != Operator::none))
    return protocols::kAll;
  return field->protocols;
}

bool may_be_equal(const Constant& left, const Constant& right) {
  if (left.kind == Constant::Kind::string && right.kind == Constant::Kind::string)
    return left.name == right.name;
  if (!left.numeric() || !right.numeric()) return true;
  return ((left.value ^ right.value) & left.mask.value_or(~Bits()) & right.mask.value_or(~Bits())).none();
}

bool exclude_each_other(const Comparison& left, const Comparison& right) {
  // Long lists are not compared, because the cost is the product of their lengths.
  if (left.constants.size() * right.constants.size() > 10'000) return false;
  return std::ranges::none_of(left.constants, [&](const Constant& one) {
    return std::ranges::any_of(right.constants,
                               [&](const Constant& other) { return may_be_equal(one, other); });
  });
}

struct ContradictionSearch {
  std::string_view text;
  std::vector<Problem> found = {};

  /// Returns a superset of the packets that satisfy the expression. It is never empty.
  Protocols visit(const Expression& expression, bool negated) {
    using enum Expression::Kind;
    if (expression.kind == comparison) return selected_protocols(expression.comparison, negated);
    if (expression.kind == negation) return visit(expression.operands.front(), !negated);
    if (expression.kind == all && !negated) return visit_conjunction(expression);
    Protocols possible = expression.operands.empty() ? protocols::kAll : 0;
    for (const Expression& operand : expression.operands) possible |= visit(operand, negated);
    return possible;
  }

  Protocols visit_conjunction(const Expression& conjunction) {
    Protocols possible = protocols::kAll;
    std::map<std::string_view, const Comparison*> equalities;
    for (const Expression& operand : conjunction.operands) {
      possible &= visit(operand, false);
      const Comparison& comparison = operand.comparison;
      bool contradicts = possible == 0;
      if (comparison.op == Operator::equal && !comparison.bits) {
        const auto [first, fresh] = equalities.emplace(comparison.field, &comparison);
        contradicts = contradicts || (!fresh && exclude_each_other(*first->second, comparison));
      }
      if (!contradicts) continue;
      found.push_back(
          {.kind = Problem::Kind::suspicious,
           .range = operand.range,
           .message = "contradictory condition `" + std::string(operand.range.in(text)) + '`',
           .help = "no packet satisfies it and the conditions before it; join alternatives with `||`"});
      return protocols::kAll;
    }
    return possible;
  }
};

}  // namespace

std::vector<Problem> contradictions(const Expression& expression, std::string_view text) {
  ContradictionSearch search{text};
  search.visit(expression, false);
  return search.found;
}

}  // namespace kiln::match
