#include "network/rules/acl_scope.h"

#include <optional>
#include <set>

#include "catalog/catalog.h"
#include "match/expression.h"
#include "match/parse.h"
#include "network/filters.h"

namespace kiln::network {
namespace {

AclScope scope_of_comparison(const Model& model, const match::Comparison& test, bool to_port) {
  using Kind = match::Constant::Kind;
  if (test.op == match::Operator::none)
    return {.named = {}, .is_blanket = test.field == "ip" || test.field == "ip4" || test.field == "ip6"};
  if (test.op != match::Operator::equal) return {};
  const bool is_port = test.field == (to_port ? "outport" : "inport");
  const bool is_address = test.field.starts_with("ip") && test.field.ends_with(to_port ? ".dst" : ".src");
  std::set<const Row*> named;
  for (const match::Constant& one : test.constants) {
    const auto set =
        is_address && one.kind == Kind::address_set ? match::group_set_named(one.name) : std::nullopt;
    const Row* row = nullptr;
    if (is_port && one.kind == Kind::string) row = model.named(catalog::logical_switch_port(), one.name);
    if (set || (is_port && one.kind == Kind::port_group))
      row = model.named(catalog::port_group(), set ? set->group : one.name);
    const bool is_any_address =
        (one.kind == Kind::ipv4 || one.kind == Kind::ipv6) && one.prefix_length() == 0;
    if (row != nullptr)
      named.insert(row);
    else if (!is_port || one.kind != Kind::port_group)  // a missing group has no port
      return {.named = {}, .is_blanket = is_any_address};
  }
  return {.named = named, .is_blanket = true};
}

AclScope scope_of_expression(const Model& model, const match::Expression& expression, bool to_port) {
  using Kind = match::Expression::Kind;
  if (expression.kind == Kind::comparison) return scope_of_comparison(model, expression.comparison, to_port);
  if (expression.kind != Kind::all && expression.kind != Kind::any)
    return {.named = {}, .is_blanket = expression.kind == Kind::boolean && expression.truth};
  AclScope whole{.named = {}, .is_blanket = true};
  bool all_name_ports = true;
  for (const match::Expression& operand : expression.operands) {
    const AclScope part = scope_of_expression(model, operand, to_port);
    // Of two lists that must both hold, the first is kept. It may be too large.
    const bool narrows = expression.kind == Kind::all && whole.named && part.named;
    whole.is_blanket = whole.is_blanket && part.is_blanket && !narrows;
    all_name_ports = all_name_ports && part.named;
    if (!part.named || narrows) continue;
    if (!whole.named) whole.named.emplace();
    whole.named->insert(part.named->begin(), part.named->end());
  }
  if (expression.kind == Kind::any && !all_name_ports) whole.named.reset();
  return whole;
}

}  // namespace

AclScope scope_of(const Model& model, const Row& acl) {
  const match::Parsed parsed = match::parse(acl.text("match"));
  if (!parsed.expression) return {};
  return scope_of_expression(model, *parsed.expression, rank_of(acl).stage == Stage::to_port);
}

std::set<const Row*> ports_among(const Model& model, const std::set<const Row*>& named) {
  std::set<const Row*> ports;
  for (const Row* row : named)
    if (row->kind != &catalog::port_group())
      ports.insert(row);
    else
      for (const Row* member : model.references(*row, "ports")) ports.insert(member);
  return ports;
}

}  // namespace kiln::network
