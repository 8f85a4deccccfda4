#include "match/relation.h"

#include <algorithm>
#include <map>

#include "match/fields.h"

namespace kiln::match {
namespace {

using Kind = Expression::Kind;
using Conjunction = std::vector<const Expression*>;

void flatten(const Expression& expression, Conjunction& terms) {
  if (expression.kind != Kind::all) return terms.push_back(&expression);
  for (const Expression& operand : expression.operands) flatten(operand, terms);
}

Bits mask_of(const Constant& constant) {
  return constant.mask.value_or(~Bits());
}

/// True if `wide` stands for every value that `narrow` stands for.
bool covers(const Constant& wide, const Constant& narrow) {
  if (!wide.numeric() || !narrow.numeric()) return wide.kind == narrow.kind && wide.name == narrow.name;
  return (mask_of(wide) & ~mask_of(narrow)).none() && ((wide.value ^ narrow.value) & mask_of(wide)).none();
}

bool covers_all(const std::vector<Constant>& wide, const std::vector<Constant>& narrow) {
  return std::ranges::all_of(narrow, [&](const Constant& one) {
    return std::ranges::any_of(wide, [&](const Constant& other) { return covers(other, one); });
  });
}

/// The values of a field of at most 16 bits that the test allows, if it is a range or lists plain numbers.
std::optional<std::pair<std::int64_t, std::int64_t>> bounds_of(const Comparison& test) {
  const Field* field = find_field(test.field);
  if (field == nullptr || field->width > 16 || test.bits || test.constants.empty() ||
      test.op == Operator::not_equal ||
      !std::ranges::all_of(test.constants, [](const Constant& one) { return one.numeric() && !one.mask; }))
    return std::nullopt;
  const auto [lowest, highest] = std::ranges::minmax_element(test.constants, {}, &Constant::number);
  const auto low = static_cast<std::int64_t>(lowest->number());
  const std::int64_t most = (std::int64_t{1} << field->width) - 1;
  if (test.op == Operator::equal) return std::pair(low, static_cast<std::int64_t>(highest->number()));
  if (test.op == Operator::less || test.op == Operator::less_equal)
    return std::pair(std::int64_t{0}, low - (test.op == Operator::less ? 1 : 0));
  return std::pair(low + (test.op == Operator::greater ? 1 : 0), most);
}

bool test_implies(const Comparison& narrow, const Comparison& wide) {
  if (narrow.written() != wide.written()) return false;
  if (narrow.op == wide.op && wide.op == Operator::none) return true;
  if (narrow.op == wide.op && wide.op == Operator::equal) return covers_all(wide.constants, narrow.constants);
  if (narrow.op == wide.op && wide.op == Operator::not_equal)
    return covers_all(narrow.constants, wide.constants);
  const auto inner = bounds_of(narrow);
  const auto outer = bounds_of(wide);
  return inner && outer && wide.op != Operator::equal && outer->first <= inner->first &&
         inner->second <= outer->second;
}

/// A superset of the packet types that satisfy all terms.
Protocols protocols_of(const Conjunction& terms) {
  Protocols possible = protocols::kAll;
  for (const Expression* term : terms) {
    const Field* field = term->kind == Kind::comparison ? find_field(term->comparison.field) : nullptr;
    if (field != nullptr && (field->type != Field::Type::predicate || term->comparison.op == Operator::none))
      possible &= field->protocols;
  }
  return possible;
}

/// True for a test that selects nothing but a packet type: `tcp`, or `ip4.src == 0.0.0.0/0`.
bool is_type_test(const Comparison& test) {
  constexpr std::string_view kTypes[] = {"ip",   "ip4",  "ip6",   "tcp",   "udp",
                                         "sctp", "icmp", "icmp4", "icmp6", "arp"};
  if (test.op == Operator::none) return std::ranges::count(kTypes, test.field) > 0;
  return test.op == Operator::equal && find_field(test.field) != nullptr &&
         std::ranges::any_of(test.constants,
                             [](const Constant& one) { return one.numeric() && mask_of(one).none(); });
}

bool terms_imply(const Conjunction& terms, const Expression& wide) {
  const auto is_implied = [&](const Expression& operand) { return terms_imply(terms, operand); };
  if (wide.kind == Kind::boolean) return wide.truth;
  if (wide.kind == Kind::all) return std::ranges::all_of(wide.operands, is_implied);
  if (wide.kind == Kind::any && std::ranges::any_of(wide.operands, is_implied)) return true;
  if (wide.kind == Kind::comparison && is_type_test(wide.comparison) &&
      (protocols_of(terms) & ~find_field(wide.comparison.field)->protocols) == 0)
    return true;
  return std::ranges::any_of(terms, [&](const Expression* term) {
    if (term->kind == Kind::any)
      return std::ranges::all_of(term->operands, [&](const Expression& one) { return implies(one, wide); });
    if (term->kind == Kind::negation && wide.kind == Kind::negation)
      return implies(wide.operands.front(), term->operands.front());
    return term->kind == Kind::comparison && wide.kind == Kind::comparison &&
           test_implies(term->comparison, wide.comparison);
  });
}

/// True if one value satisfies all these tests of a field.
bool have_common_value(const std::vector<const Comparison*>& tests) {
  const auto holds_for_all = [&](const Comparison& value) {
    return std::ranges::all_of(tests, [&](const Comparison* test) { return test_implies(value, *test); });
  };
  for (const Comparison* test : tests) {
    if (holds_for_all(*test)) return true;
    Comparison value{.field = test->field, .bits = test->bits, .op = Operator::equal};
    std::vector<Constant> candidates =
        test->op == Operator::equal ? test->constants : std::vector<Constant>();
    if (const auto range = bounds_of(*test); range && test->op != Operator::equal)
      candidates.push_back({.value = static_cast<std::uint64_t>(range->first)});
    for (Constant& constant : candidates) {
      value.constants = {std::move(constant)};
      if (holds_for_all(value)) return true;
    }
  }
  return false;
}

}  // namespace

bool implies(const Expression& narrow, const Expression& wide) {
  Conjunction terms;
  flatten(narrow, terms);
  return terms_imply(terms, wide);
}

bool overlap(const Expression& one, const Expression& other) {
  if (implies(one, other) || implies(other, one)) return true;
  Conjunction terms;
  flatten(one, terms);
  flatten(other, terms);
  std::map<std::string, std::vector<const Comparison*>> by_field;
  for (const Expression* term : terms) {
    const Comparison& test = term->comparison;
    // Other predicates, and these fields, depend on further fields.
    if (term->kind != Kind::comparison || test.bits || test.field == "ip.proto" || test.field == "eth.type" ||
        (test.op == Operator::none && !is_type_test(test)))
      return false;
    by_field[test.field].push_back(&test);
  }
  return protocols_of(terms) != 0 &&
         std::ranges::all_of(by_field, [](const auto& field) { return have_common_value(field.second); });
}

}  // namespace kiln::match
