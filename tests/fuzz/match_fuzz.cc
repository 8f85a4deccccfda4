// The parser of OVN's match language. Every problem and leaf lies within the text, and an accepted match is
// still accepted as one operand of a longer match.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/assert.h"
#include "fuzz.h"
#include "match/expression.h"
#include "match/parse.h"
#include "match/problem.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace kiln::match;
  const std::string text = kiln::fuzz::text_of(data, size);
  const auto inside = [&](Range range) { return range.begin <= range.end && range.end <= text.size(); };
  const Parsed parsed = parse(text);
  for (const Problem& problem : parsed.problems) {
    KILN_ASSERT(inside(problem.range) && !problem.message.empty() && !problem.help.empty());
    KILN_ASSERT((problem.kind == Problem::Kind::error) == !parsed.expression);
  }
  if (!parsed.expression) {
    KILN_ASSERT(parsed.problems.size() == 1);
    return 0;
  }
  const auto found = leaves(*parsed.expression);
  for (const Leaf& leaf : found) {
    KILN_ASSERT(inside(leaf.field_range) && leaf.field_range.in(text).starts_with(leaf.field));
    KILN_ASSERT(leaf.constants.empty() == (leaf.op == Operator::none));
    for (const Constant& constant : leaf.constants) KILN_ASSERT(inside(constant.range));
  }
  // The added parentheses must not exceed the limit on nesting.
  if (std::ranges::count(text, '(') < 100) {
    const Parsed longer = parse("ip && (" + text + "\n)");
    KILN_ASSERT(longer.expression && leaves(*longer.expression).size() == found.size() + 1);
  }
  return 0;
}
