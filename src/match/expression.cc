#include "match/expression.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.h"
#include "base/ip.h"

namespace kiln::match {
namespace {

std::uint64_t low_word(const Bits& bits) {
  return (bits & Bits(UINT64_MAX)).to_ullong();
}

void collect_leaves(const Expression& expression, bool negated, std::vector<Leaf>& found) {
  if (expression.kind == Expression::Kind::comparison) found.push_back({expression.comparison, negated});
  for (const Expression& operand : expression.operands)
    collect_leaves(operand, negated != (expression.kind == Expression::Kind::negation), found);
}

}  // namespace

int significant_bits(const Bits& bits) {
  std::size_t count = bits.size();
  while (count > 0 && !bits[count - 1]) --count;
  return static_cast<int>(count);
}

int Constant::width() const {
  if (mask) return significant_bits(*mask);
  if (kind == Kind::ipv4) return 32;
  if (kind == Kind::ipv6) return 128;
  if (kind == Kind::mac) return 48;
  return significant_bits(value);
}

std::uint64_t Constant::number() const {
  return low_word(value);
}

std::uint64_t Constant::number_mask() const {
  return mask ? low_word(*mask) : UINT64_MAX;
}

IpAddress Constant::address() const {
  const Bits bits = mask ? value & *mask : value;
  const Number address = Number{low_word(bits >> 64)} << 64 | low_word(bits);
  return *IpAddress::from_octets(to_bytes(address, kind == Kind::ipv6 ? 16 : 4));
}

std::optional<int> Constant::prefix_length() const {
  const std::size_t size = kind == Kind::ipv6 ? 128 : 32;
  if (!mask) return static_cast<int>(size);
  std::size_t length = 0;
  while (length < size && (*mask)[size - 1 - length]) ++length;
  if (length != mask->count()) return std::nullopt;
  return static_cast<int>(length);
}

std::string_view to_string(Operator op) {
  switch (op) {
    case Operator::none:
      return "";
    case Operator::equal:
      return "==";
    case Operator::not_equal:
      return "!=";
    case Operator::less:
      return "<";
    case Operator::less_equal:
      return "<=";
    case Operator::greater:
      return ">";
    case Operator::greater_equal:
      return ">=";
  }
  return "";
}

std::string Comparison::written() const {
  if (!bits) return field;
  const std::string high = bits->high == bits->low ? "" : ".." + std::to_string(bits->high);
  return field + '[' + std::to_string(bits->low) + high + ']';
}

std::vector<Leaf> leaves(const Expression& expression) {
  std::vector<Leaf> found;
  collect_leaves(expression, false, found);
  return found;
}

std::optional<GroupSet> group_set_named(const std::string& name) {
  if (!name.ends_with("_ip4") && !name.ends_with("_ip6")) return std::nullopt;
  return GroupSet{name.substr(0, name.rfind('_')), name.ends_with('6')};
}

}  // namespace kiln::match
