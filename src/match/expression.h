#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.h"

/// The syntax tree of OVN's match language, which ovn-sb(5) defines under Logical_Flow.match.

namespace kiln::match {

/// Byte offsets into the text of a match. The end is exclusive.
struct Range {
  std::size_t begin = 0;
  std::size_t end = 0;

  std::string_view in(std::string_view text) const { return text.substr(begin, end - begin); }
  bool operator==(const Range&) const = default;
};

/// A number, an address or a mask. Bit 0 is the least significant one.
using Bits = std::bitset<128>;

/// The number of bits up to and including the highest one that is set.
int significant_bits(const Bits& bits);

struct Constant {
  enum class Kind {
    integer,
    ipv4,
    ipv6,
    mac,
    string,       ///< `"vm1"`
    address_set,  ///< `$web_ip4`
    port_group,   ///< `@web`
    variable,     ///< `^name`, which each chassis replaces from its Chassis_Template_Var row
  };

  Kind kind = Kind::integer;
  Range range = {};
  std::string name = {};          ///< The content of a string, or a name without its `$`, `@` or `^`.
  Bits value = {};                ///< As written. OVN ignores the bits outside the mask.
  std::optional<Bits> mask = {};  ///< A prefix length is converted to a mask.

  /// True for integers and addresses.
  bool numeric() const { return kind <= Kind::mac; }
  /// The number of bits that a field needs to be compared with this numeric constant.
  int width() const;
  /// The low 64 bits of the value and of the mask. Without a mask, all bits of `number_mask` are set.
  std::uint64_t number() const;
  std::uint64_t number_mask() const;
  /// The masked value of an IPv4 or IPv6 constant.
  IpAddress address() const;
  /// The prefix length of an IPv4 or IPv6 constant (32 or 128 without a mask), or nothing if the mask has
  /// gaps.
  std::optional<int> prefix_length() const;
};

enum class Operator {
  none,  ///< A bare field or predicate such as `tcp`, which is true if it is not zero.
  equal,
  not_equal,
  less,
  less_equal,
  greater,
  greater_equal,
};

/// "==", "<=" and so on; empty for `none`.
std::string_view to_string(Operator op);

/// The bits `[low..high]` of a field.
struct BitRange {
  int low = 0;
  int high = 0;
};

/// A test of one field. The field is always on the left: `80 < tcp.dst` is stored as `tcp.dst > 80`, and
/// `1 <= tcp.dst <= 9` as the conjunction of two comparisons.
struct Comparison {
  std::string field = {};  ///< The name without a bit range.
  std::optional<BitRange> bits = {};
  Range field_range = {};  ///< The name and the bit range.
  Operator op = Operator::none;
  Range operator_range = {};
  std::vector<Constant> constants = {};  ///< `==` needs one of them to be equal, `!=` none. Empty for `none`.
  bool braces = false;                   ///< The constants were written as `{…}`.

  /// The name with its bit range, such as "ip4.src[0..7]".
  std::string written() const;
};

struct Expression {
  enum class Kind {
    boolean,           ///< `0` or `1`, in `truth`
    comparison,        ///< in `comparison`
    all,               ///< `&&` of two or more operands
    any,               ///< `||` of two or more operands
    negation,          ///< `!` of one operand
    chassis_resident,  ///< `is_chassis_resident("PORT")`, with the port in `name`
    variable,          ///< `^NAME` as a whole condition, in `name`
  };

  Kind kind = Kind::boolean;
  Range range = {};
  bool truth = false;
  std::string name = {};
  Comparison comparison = {};
  std::vector<Expression> operands = {};
};

/// A comparison or a bare predicate of a match.
struct Leaf : Comparison {
  bool negated = false;  ///< It is inside an odd number of `!` operators.
};

/// Lists the leaves from left to right.
std::vector<Leaf> leaves(const Expression& expression);

/// OVN keeps the addresses of each port group in the sets NAME_ip4 and NAME_ip6.
struct GroupSet {
  std::string group;
  bool v6 = false;
};
/// Nothing if no port group can have a set of this name.
std::optional<GroupSet> group_set_named(const std::string& name);

}  // namespace kiln::match
