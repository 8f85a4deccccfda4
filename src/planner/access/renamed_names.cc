#include "planner/access/renamed_names.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "match/expression.h"
#include "match/parse.h"
#include "model/plan.h"
#include "model/state.h"

namespace kiln::planner {
namespace {

/// The names in a match, each after its sign.
std::vector<std::string> signed_names(const std::string& text) {
  const match::Parsed parsed = match::parse(text);
  std::vector<std::string> names;
  if (!parsed.expression) return names;
  for (const match::Leaf& leaf : match::leaves(*parsed.expression))
    for (const match::Constant& constant : leaf.constants)
      if (!constant.numeric()) names.push_back(text[constant.range.begin] + constant.name);
  return names;
}

}  // namespace

RenamedNames::RenamedNames(const Plan& plan) {
  for (const Change& change : plan.changes) {
    const std::string& kind = change.id.kind;
    if (change.verb == Verb::remove && kind == catalog::address_set().name)
      deleted_.insert('$' + change.id.name);
    if (change.verb == Verb::remove && kind == catalog::port_group().name)
      deleted_.insert({'@' + change.id.name, '$' + change.id.name + "_ip4", '$' + change.id.name + "_ip6"});
    if (change.verb != Verb::update) continue;
    const auto name = std::ranges::find(change.attributes, "name", &AttributeChange::path);
    if (name == change.attributes.end() || !name->from || !name->to) continue;
    const std::string from = kiln::to_text(*name->from);
    const std::string to = kiln::to_text(*name->to);
    if (kind == catalog::logical_switch_port().name || kind == catalog::logical_router_port().name)
      names_['"' + from] = to;
    if (kind == catalog::address_set().name) names_['$' + from] = to;
    if (kind != catalog::port_group().name) continue;
    names_['@' + from] = to;
    for (const char* const version : {"_ip4", "_ip6"}) names_['$' + from + version] = to + version;
  }
  for (const auto& [from, to] : names_) {
    taken_.insert(from.front() + to);
    if (from.front() == '"') taken_.insert(from);  // A new port may get it.
  }
}

std::string RenamedNames::in_match(const std::string& text) const {
  const match::Parsed parsed = match::parse(text);
  if (!parsed.expression) return text;
  std::string renamed;
  std::size_t done = 0;
  for (const match::Leaf& leaf : match::leaves(*parsed.expression))
    for (const match::Constant& constant : leaf.constants) {
      if (constant.numeric() || constant.range.begin < done) continue;
      const char sign = text[constant.range.begin];
      const std::string name = find(sign, constant.name);
      if (name == constant.name) continue;
      renamed += text.substr(done, constant.range.begin - done) + sign + name + (sign == '"' ? "\"" : "");
      done = constant.range.end;
    }
  return renamed + text.substr(done);
}

bool RenamedNames::has_lost_name(const std::string& text) const {
  return std::ranges::any_of(signed_names(text), [&](const std::string& name) {
    return names_.contains(name) || deleted_.contains(name);
  });
}

bool RenamedNames::has_taken_name(const std::string& text) const {
  return !taken_.empty() && std::ranges::any_of(signed_names(text), [&](const std::string& name) {
    return taken_.contains(name);
  });
}

std::string RenamedNames::find(char sign, const std::string& name) const {
  const auto found = names_.find(sign + name);
  return found == names_.end() ? name : found->second;
}

}  // namespace kiln::planner
