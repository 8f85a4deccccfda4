#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/assert.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/decoding/format.h"
#include "network/former_keys.h"

// Does every key that names a thing of another table name one that is there?

namespace kiln::config {
namespace {

/// The places of all things of a kind, by name.
using Defined = std::map<std::string, Span>;

/// What a key may name.
struct Table {
  std::string_view one;
  Defined defined;
  const RowKind* rows = nullptr;  ///< null if the things are no rows
};

template <typename Named>
Defined places_of(const std::map<std::string, Named>& things) {
  Defined places;
  for (const auto& [name, thing] : things) places.emplace(name, thing.places.self);
  return places;
}

/// By what Field::reference calls it.
Table table_of(std::string_view name, const Desired& desired) {
  if (name == "nodes") return {"node", places_of(desired.nodes)};
  if (name == "workloads") return {"workload", places_of(desired.workloads)};
  if (name == "security-groups") return {"security group", places_of(desired.security_groups)};
  const auto& kinds = catalog::row_kinds();
  const auto kind = std::ranges::find_if(kinds, [&](const RowKind* each) {
    return each->block.name == name || catalog::path_of(*each) == name;
  });
  KILN_ASSERT(kind != kinds.end());
  return {(*kind)->one, places_of(desired.rows_of(**kind)), *kind};
}

/// The name that `moved` has given the thing, or "".
std::string new_name(const Reference& reference, const RowKind* rows, const Desired& desired) {
  if (rows != nullptr) return network::FormerKeys(desired).successor(*rows, reference.name);
  for (const auto& [name, group] : desired.security_groups)
    if (reference.table == "security-groups" && group.moved == reference.name) return name;
  return "";
}

std::vector<std::string> names_in(const Defined& places) {
  std::vector<std::string> names;
  for (const auto& [name, place] : places) names.push_back(name);
  return names;
}

/// The port that is meant by a name without its switch: by its name in OVN_Northbound, or by its own where
/// one switch alone has it. "" if there is none.
std::string port_meant(const std::string& name, const Desired& desired) {
  std::vector<std::string> found;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    if (port.row_name() == name) return key;
    if (port.name == name) found.push_back(key);
  }
  return found.size() == 1 ? found.front() : "";
}

}  // namespace

void check_references(const Decoded& decoded, Diags& diags) {
  // Names that are near are looked for as long as somebody reads them: a search takes all names.
  constexpr std::size_t kSearches = 100;
  std::map<std::string_view, Table> tables;
  std::set<Span> reported;  // a range makes many references at one place
  for (const Reference& reference : decoded.references) {
    const auto [table, is_new] = tables.try_emplace(reference.table);
    if (is_new) table->second = table_of(reference.table, decoded.desired);
    const auto& [kind, defined, rows] = table->second;
    if (defined.contains(reference.name) ||
        (reference.is_of_range && !reported.insert(reference.span).second))
      continue;
    Diag& diag = diags.error("unknown-reference", reference.span,
                             fmt::format("`{}` in {} refers to {} {}, which is not defined", reference.key,
                                         reference.where, kind, in_backticks(reference.name)));
    if (defined.empty()) {
      diag.help = fmt::format("no {} is defined; define one as [{}]", kind,
                              kind == "port"          ? "switches.<switch>.ports.<port>"
                              : kind == "router port" ? "routers.<router>.ports.<port>"
                                                      : fmt::format("{}.<name>", reference.table));
      continue;
    }
    if (diags.size() > kSearches) continue;
    if (const std::string now = new_name(reference, rows, decoded.desired); !now.empty()) {
      diag.help = fmt::format("write its new name, `{}`", now);
      continue;
    }
    const std::vector<std::string> names = names_in(defined);
    diag.notes.push_back({.text = fmt::format("defined names: {}", names_in_short(names)), .span = {}});
    if (kind == "port" && reference.name.find('/') == std::string::npos) {
      const std::string meant = port_meant(reference.name, decoded.desired);
      diag.help = meant.empty() ? "include the switch: <switch>/<port>" : fmt::format("write \"{}\"", meant);
      continue;
    }
    const auto near = near_names(reference.name, names);
    if (near.empty()) continue;
    diag.notes.push_back({.text = fmt::format("{} `{}` is defined here", kind, near.front()),
                          .span = defined.at(near.front())});
    diag.help = fmt::format("did you mean `{}`?", near.front());
  }
}

}  // namespace kiln::config
