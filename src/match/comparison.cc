#include "match/comparison.h"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "match/expression.h"
#include "match/fields.h"
#include "match/problem.h"

namespace kiln::match {
namespace {

/// The rules for one comparison of a known field. Each function returns the first violation.
struct ComparisonRules {
  using Violation = std::optional<Problem>;

  const Comparison& comparison;
  const Field& field;
  bool negated;
  std::string_view text;

  static Problem error(Range range, std::string message, std::string help) {
    return {.range = range, .message = std::move(message), .help = std::move(help)};
  }
  static Problem warning(Range range, std::string message, std::string help) {
    return {.kind = Problem::Kind::suspicious,
            .range = range,
            .message = std::move(message),
            .help = std::move(help)};
  }
  static std::string bit_count(int count) { return count_of(static_cast<std::size_t>(count), "bit", "bits"); }

  std::string name() const { return '`' + comparison.field + '`'; }
  std::string quoted(const Constant& constant) const {
    return '`' + std::string(constant.range.in(text)) + '`';
  }
  int selected_width() const {
    return comparison.bits ? comparison.bits->high - comparison.bits->low + 1 : field.width;
  }
  bool holds_address() const {
    return (field.width == 32 || field.width == 48 || field.width == 128) && is_header();
  }
  bool is_header() const { return (field.protocols != protocols::kAll) || field.name.starts_with("eth."); }
  Constant::Kind address_kind() const {
    return field.width == 32   ? Constant::Kind::ipv4
           : field.width == 48 ? Constant::Kind::mac
                               : Constant::Kind::ipv6;
  }

  /// Suggests the field of the other IP version, if the constant belongs to that version.
  std::string other_family(const Constant& constant) const {
    const bool v6 = constant.kind == Constant::Kind::ipv6;
    if (!v6 && constant.kind != Constant::Kind::ipv4) return "";
    if (!field.name.starts_with(v6 ? "ip4." : "ip6.") || !holds_address()) return "";
    return std::string("compare it with `") + (v6 ? "ip6" : "ip4") + comparison.field.substr(3) + "` instead";
  }

  Violation bit_range() const {
    if (!comparison.bits) return std::nullopt;
    const auto [low, high] = *comparison.bits;
    const Range range = comparison.field_range;
    if (low > high) return error(range, "reversed bit range of " + name(), "write the lower bit first");
    if (field.type == Field::Type::port ||
        (field.type == Field::Type::nominal && selected_width() < field.width))
      return error(range, "bits of " + name() + " cannot be selected", "compare the whole field");
    if (high >= field.width)
      return error(range, name() + " has no bit " + std::to_string(high),
                   "use bits 0 to " + std::to_string(field.width - 1));
    return std::nullopt;
  }

  Violation bare_field() const {
    if (comparison.op != Operator::none) return std::nullopt;
    if (field.type == Field::Type::port)
      return error(comparison.field_range, "missing comparison after " + name(),
                   "write `" + comparison.field + " == \"PORT\"` or `" + comparison.field + " == @GROUP`");
    if (selected_width() > 1 && !negated)
      return error(comparison.field_range, "missing comparison after " + name(),
                   "write `" + comparison.written() + " == VALUE`");
    return std::nullopt;
  }

  Violation constant_type(const Constant& constant) const {
    if (constant.kind == Constant::Kind::variable) return std::nullopt;
    const bool names_ports =
        constant.kind == Constant::Kind::string || constant.kind == Constant::Kind::port_group;
    if (field.type == Field::Type::port && !names_ports)
      return error(constant.range, name() + " needs a port, not " + quoted(constant),
                   "write the name of a port in double quotes, or `@GROUP` for a port group");
    if (field.type != Field::Type::port && names_ports)
      return error(constant.range, name() + " needs a number or an address, not " + quoted(constant),
                   constant.kind == Constant::Kind::string
                       ? "remove the quotes"
                       : "the addresses of this port group are `$" + constant.name + "_ip4` and `$" +
                             constant.name + "_ip6`");
    if (!constant.numeric() || constant.width() <= field.width) return std::nullopt;
    std::string help = other_family(constant);
    if (help.empty())
      help = field.width < 32 ? "write a number from 0 to " + std::to_string((1 << field.width) - 1)
                              : "write a value of at most " + bit_count(field.width);
    return error(constant.range, quoted(constant) + " does not fit in " + name(), std::move(help));
  }

  Violation ordering() const {
    if (comparison.op < Operator::less) return std::nullopt;
    const std::string op = '`' + std::string(to_string(comparison.op)) + '`';
    if (field.type != Field::Type::ordinal)
      return error(comparison.operator_range, op + " cannot be used with " + name(),
                   "list the values, as in `== {1, 2}`");
    if (comparison.braces || comparison.constants.front().mask)
      return error(comparison.operator_range,
                   op + " cannot be used with " + (comparison.braces ? "a set" : "a mask"),
                   "use `==` or `!=`, or compare with one plain value");
    return std::nullopt;
  }

  /// Open vSwitch can match a nominal field only exactly, so OVN cannot express "any other value".
  Violation negation() const {
    const bool inverted = (comparison.op != Operator::equal) != negated;
    bool violated = false;
    if (field.type == Field::Type::nominal || field.type == Field::Type::port) violated = inverted;
    if (field.type == Field::Type::nominal_predicate) {
      violated = comparison.op == Operator::none && negated;
      for (const Constant& constant : comparison.constants) {
        const bool one = constant.value[0] && (!constant.mask || (*constant.mask)[0]);
        violated = violated || (constant.numeric() && one == inverted);
      }
    }
    if (!violated) return std::nullopt;
    return error(comparison.op == Operator::not_equal ? comparison.operator_range : comparison.field_range,
                 name() + " cannot be negated",
                 "list the wanted cases, or handle the exception in a rule of higher priority");
  }

  Violation first_error() const {
    if (auto found = bit_range()) return found;
    if (auto found = bare_field()) return found;
    for (const Constant& constant : comparison.constants)
      if (auto found = constant_type(constant)) return found;
    if (auto found = ordering()) return found;
    return negation();
  }

  Violation suspicious(const Constant& constant) const {
    if (!constant.numeric()) return std::nullopt;
    if (constant.width() > selected_width())
      return warning(constant.range,
                     quoted(constant) + " is cut to the " + bit_count(selected_width()) + " of `" +
                         comparison.written() + '`',
                     "write a smaller value, or select more bits");
    if (constant.kind != Constant::Kind::integer && !comparison.bits && holds_address() &&
        constant.kind != address_kind()) {
      const std::string help = other_family(constant);
      return warning(constant.range, quoted(constant) + " is the wrong kind of address for " + name(),
                     help.empty() ? "compare it with a field of its own kind" : help);
    }
    const bool ip = constant.kind == Constant::Kind::ipv4 || constant.kind == Constant::Kind::ipv6;
    if (ip && constant.mask && constant.prefix_length() && (constant.value & ~*constant.mask).any())
      return warning(constant.range, quoted(constant) + " selects a whole network",
                     "write `" + constant.address().text + '/' + std::to_string(*constant.prefix_length()) +
                         "` for the network, or remove the length for one address");
    return std::nullopt;
  }
};

}  // namespace

std::vector<Problem> check_comparison(const Comparison& comparison, bool negated, std::string_view text) {
  const Field* field = find_field(comparison.field);
  if (!field) return {};
  const ComparisonRules rules{comparison, *field, negated, text};
  if (auto error = rules.first_error()) return {std::move(*error)};
  std::vector<Problem> warnings;
  for (const Constant& constant : comparison.constants)
    if (auto warning = rules.suspicious(constant)) warnings.push_back(std::move(*warning));
  return warnings;
}

}  // namespace kiln::match
