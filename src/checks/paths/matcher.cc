#include "checks/paths/matcher.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "checks/paths/network.h"
#include "checks/probes/classes.h"
#include "match/expression.h"
#include "match/fields.h"
#include "network/ports.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

using match::Constant;
using match::Operator;

/// True for the predicates that select multicast, neighbour discovery or tagged frames.
bool is_false_for_probes(const std::string& field) {
  return field.contains("cast") || field.starts_with("nd") || field.starts_with("mld") ||
         field == "vlan.present";
}

bool has_variable(const match::Comparison& comparison) {
  return std::ranges::find(comparison.constants, Constant::Kind::variable, &Constant::kind) !=
         comparison.constants.end();
}

bool names_port(const match::Comparison& comparison, const Port& port) {
  return std::ranges::any_of(comparison.constants, [&](const Constant& constant) {
    return constant.kind == Constant::Kind::port_group ? port.groups.contains(constant.name)
                                                       : port.name == constant.name;
  });
}

/// Evaluates the operators of a match. `test` judges a comparison, and `unknown` is the result of any other
/// leaf.
template <typename Test>
bool evaluate_operators(const match::Expression& expression, bool negated, bool unknown, const Test& test) {
  using enum match::Expression::Kind;
  if (expression.kind == boolean) return expression.truth != negated;
  if (expression.kind == comparison) return test(expression.comparison, negated);
  if (expression.kind == negation)
    return evaluate_operators(expression.operands.front(), !negated, unknown, test);
  if (expression.kind != all && expression.kind != any) return unknown;
  const auto is_true = [&](const match::Expression& operand) {
    return evaluate_operators(operand, negated, unknown, test);
  };
  return (expression.kind == all) != negated ? std::ranges::all_of(expression.operands, is_true)
                                             : std::ranges::any_of(expression.operands, is_true);
}

}  // namespace

bool Matcher::may_match(const match::Expression& expression, const Packet& packet, bool negated) const {
  return evaluate_operators(expression, negated, true, [&](const match::Comparison& leaf, bool is_negated) {
    return may_hold(leaf, packet, is_negated);
  });
}

bool Matcher::must_match(const match::Expression& expression, const Packet& packet, bool negated) const {
  return evaluate_operators(expression, negated, false, [&](const match::Comparison& leaf, bool is_negated) {
    return must_hold(leaf, packet, is_negated);
  });
}

bool Matcher::may_match_only(const match::Expression& expression, const Packet& one, const Packet& other,
                             bool negated) const {
  using enum match::Expression::Kind;
  if (expression.kind == negation) return may_match_only(expression.operands.front(), one, other, !negated);
  if (!may_match(expression, one, negated) || must_match(expression, other, negated)) return false;
  if (expression.kind == comparison) return !may_hold(expression.comparison, other, negated);
  return std::ranges::any_of(expression.operands, [&](const match::Expression& operand) {
    return may_match_only(operand, one, other, negated);
  });
}

bool Matcher::may_hold(const match::Comparison& comparison, const Packet& packet, bool negated) const {
  using Type = match::Field::Type;
  const match::Field* const field = match::find_field(comparison.field);
  if (field == nullptr || has_variable(comparison)) return true;
  if (field->type == Type::port) {  // OVN accepts only tests for equality
    const PortChoice& choice = comparison.field == "inport" ? packet.inport : packet.outport;
    const auto is_link = [&](const Constant& constant) { return names_link(constant); };
    return choice.is_any ||
           std::ranges::any_of(choice.hosts,
                               [&](const Port* port) { return names_port(comparison, *port); }) ||
           (choice.link && std::ranges::any_of(comparison.constants, is_link));
  }
  // OVN replaces a comparison with no values by a constant, which has no prerequisites.
  const auto is_empty_set = [&](const Constant& constant) {
    return constant.kind == Constant::Kind::address_set && address_set(constant.name).empty();
  };
  if (!comparison.constants.empty() && std::ranges::all_of(comparison.constants, is_empty_set))
    return (comparison.op == Operator::not_equal) != negated;
  const auto fits = [&](Number value) { return holds(comparison, value) != negated; };
  // The prerequisites of a field also apply under a negation. Those of a predicate are negated with it.
  if ((field->protocols & packet.protocols) == 0) return field->type == Type::predicate && fits(0);
  if (const auto known = packet.values.find(comparison.field); known != packet.values.end())
    return std::ranges::any_of(known->second, fits);
  if (is_false_for_probes(comparison.field)) return fits(0);
  return field->type != Type::nominal_predicate || fits(1);
}

bool Matcher::must_hold(const match::Comparison& comparison, const Packet& packet, bool negated) const {
  if (comparison.field != "inport" && comparison.field != "outport")
    return may_hold(comparison, packet, negated) && !may_hold(comparison, packet, !negated);
  const PortChoice& choice = comparison.field == "inport" ? packet.inport : packet.outport;
  return !choice.link && !choice.is_any && !choice.hosts.empty() &&
         std::ranges::all_of(choice.hosts, [&](const Port* port) { return names_port(comparison, *port); });
}

bool Matcher::holds(const match::Comparison& comparison, Number value) const {
  if (const auto& bits = comparison.bits) value = value >> bits->low & low_bits(bits->high - bits->low + 1);
  if (comparison.op == Operator::none) return value != 0;
  if (comparison.op == Operator::equal || comparison.op == Operator::not_equal) {
    const auto covers = [&](const Pattern& pattern) { return ((value ^ pattern.value) & pattern.mask) == 0; };
    const bool is_listed = std::ranges::any_of(comparison.constants, [&](const Constant& constant) {
      if (!constant.numeric()) return std::ranges::any_of(address_set(constant.name), covers);
      return covers({number_of(constant.value), constant.mask ? number_of(*constant.mask) : ~Number{0}});
    });
    return is_listed == (comparison.op == Operator::equal);
  }
  const Number limit = number_of(comparison.constants.front().value);
  if (value == limit)
    return comparison.op == Operator::less_equal || comparison.op == Operator::greater_equal;
  return (value < limit) == (comparison.op == Operator::less || comparison.op == Operator::less_equal);
}

const std::vector<Pattern>& Matcher::address_set(const std::string& name) const {
  const auto [found, is_new] = address_sets_.try_emplace(name);
  std::vector<Pattern>& patterns = found->second;
  if (!is_new) return patterns;
  for (const auto& [uuid, row] : network_.table("Address_Set")) {
    if (text_in(row, "name") != name) continue;
    for (const std::string& text : network::address_entries({catalog::address_set(), row}))
      if (const auto parsed = parse_address_pattern(text)) patterns.push_back(parsed->pattern);
  }
  if (const auto set = match::group_set_named(name))
    for (const Ip& ip : network_.group_addresses(set->group))
      if (ip.v6 == set->v6) patterns.push_back({ip.value, ~Number{0}});
  return patterns;
}

bool Matcher::names_link(const Constant& constant) const {
  if (!has_links_) {
    std::set<Uuid> uuids;
    for (const auto& [uuid, row] : network_.table("Logical_Switch_Port"))
      if (!network::is_host_port({catalog::logical_switch_port(), row})) {
        uuids.insert(uuid);
        links_.insert(text_in(row, "name"));
      }
    for (const auto& [uuid, row] : network_.table("Logical_Router_Port")) links_.insert(text_in(row, "name"));
    for (const auto& [uuid, row] : network_.table("Port_Group"))
      for (const Uuid& member : ovsdb::column(row, "ports").as_uuids())
        if (uuids.contains(member)) links_.insert('@' + text_in(row, "name"));
    has_links_ = true;
  }
  return links_.contains(constant.kind == Constant::Kind::port_group ? '@' + constant.name : constant.name);
}

}  // namespace kiln::checks
