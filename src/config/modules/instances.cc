#include "config/modules/instances.h"

#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "config/decoding/decode.h"
#include "config/decoding/describe_modules.h"
#include "config/decoding/format.h"
#include "config/limits.h"
#include "config/paths.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"
#include "model/field.h"

namespace kiln::config {
namespace {

/// Stops when `octets` passes the limit.
void replace_name_placeholder(Value& value, const std::string& name, std::size_t& octets) {
  constexpr std::string_view kPlaceholder = "{name}";
  std::string text;
  std::string_view rest = value.text;
  for (std::size_t at = rest.find(kPlaceholder); at != std::string_view::npos; at = rest.find(kPlaceholder)) {
    octets += name.size();
    if (octets > kMostOctets) return;
    text.append(rest.substr(0, at)).append(name);
    rest.remove_prefix(at + kPlaceholder.size());
  }
  value.text = text.append(rest);
  for (Value& item : value.items) replace_name_placeholder(item, name, octets);
  for (Entry& entry : value.entries) replace_name_placeholder(entry.value, name, octets);
}

/// The `vars` of the instances in ranges with `moved`, in which `{name}` is the previous name.
std::map<std::string, Value> former_vars_of_ranges(const Value& modules) {
  Value renamed;
  Ranges ranges;
  for (const Entry& entry : modules.entries) {
    const Entry* moved = entry.value.find("moved");
    const Entry* vars = entry.value.find("vars");
    if (moved == nullptr || vars == nullptr || !is_range(entry.key)) continue;
    renamed.entries.push_back({entry.key, entry.key_span, vars->value});
    replace_name_placeholder(renamed.entries.back().value, moved->value.text, ranges.octets);
  }
  Diags reported_with_the_instances;
  expand_ranges_in(renamed, "modules", ranges, reported_with_the_instances);
  std::map<std::string, Value> vars;
  for (Entry& entry : renamed.entries) vars.emplace(entry.key, std::move(entry.value));
  return vars;
}

/// Returns false if a limit is exceeded.
bool count_instances(const Value& modules, Ranges& ranges, Diags& diags) {
  if (ranges.is_exhausted()) return false;
  const std::size_t room = kMostInstances - ranges.instances;
  ranges.instances += modules.entries.size();
  if (!ranges.is_exhausted()) return true;
  const Entry& first = modules.entries[room];
  diags
      .error(
          "expansion-too-large", first.place(),
          fmt::format("the configuration has more than {} instances of modules; the limit is reached at {}",
                      kMostInstances, in_backticks(first.key)))
      .help = "use fewer instances; those that a module declares count too";
  return false;
}

/// An instance with an error in its own table would only cause further errors.
bool is_understood(const Entry& entry, const ModuleSpec& spec) {
  const auto has_type = [&](const char* key, Value::Type type) {
    const Entry* found = entry.value.find(key);
    return found == nullptr || found->value.is(type);
  };
  const std::size_t known_keys = spec.places.keys.size();
  return !spec.source.empty() && known_keys == entry.value.entries.size() &&
         is_normal(Format::network_name, entry.key) && has_type("vars", Value::Type::table) &&
         has_type("enabled", Value::Type::boolean);
}

}  // namespace

bool take_instances(Value& root, std::vector<Instance>& instances, Ranges& ranges, Diags& diags) {
  Value declarations = split_off(root, "modules");
  if (declarations.entries.empty()) return true;
  const std::size_t findings = diags.size();
  Value& modules = declarations.entries.front().value;
  std::map<std::string, Value> former_vars = former_vars_of_ranges(modules);
  expand_ranges_in(modules, "modules", ranges, diags);
  if (!count_instances(modules, ranges, diags)) return false;
  const std::map<std::string, ModuleSpec> specs = decode_instances(declarations, diags);
  bool is_complete = findings == diags.size() && modules.is(Value::Type::table);
  for (const Entry& entry : modules.entries) {
    const ModuleSpec& spec = specs.at(entry.key);
    if (!is_understood(entry, spec)) {
      is_complete = false;
      continue;
    }
    const Span& source = spec.places.at("source");
    Instance& instance = instances.emplace_back(Instance{.name = entry.key,
                                                         .place = entry.place(),
                                                         .enabled = spec.enabled,
                                                         .path = beside(spec.source, source.file),
                                                         .source_place = source,
                                                         .vars = spec.vars.table ? *spec.vars.table : Value{},
                                                         .former = std::nullopt});
    if (spec.moved.empty()) continue;
    const auto of_range = former_vars.find(entry.key);
    instance.former = {spec.moved, of_range == former_vars.end() ? instance.vars : of_range->second,
                       spec.places.at("moved")};
    for (Entry& variable : instance.former->vars.entries)
      if (variable.value.text == instance.name) variable.value.text = spec.moved;
  }
  return is_complete;
}

bool drop_conflicting_instances(std::vector<Instance>& instances, Diags& diags) {
  const std::size_t findings = diags.size();
  std::map<std::string, Span> names;
  std::erase_if(instances, [&](const Instance& instance) {
    const auto [first, is_new] = names.emplace(instance.name, instance.place);
    if (!is_new)
      diags
          .error("duplicate-definition", instance.place,
                 fmt::format("[modules.{}] is defined in two files", instance.name))
          .notes.push_back({.text = "first defined here", .span = first->second});
    return !is_new || !instance.enabled;
  });
  names.clear();
  for (const Instance& instance : instances) names.emplace(instance.name, instance.place);
  std::map<std::string, Span> former_names;
  std::erase_if(instances, [&](const Instance& instance) {
    if (!instance.former) return false;
    const auto& [name, vars, place] = *instance.former;
    if (const auto other = names.find(name); other != names.end()) {
      Diag& diag = diags.error(
          "moved-and-there", place,
          fmt::format(
              "instance `{0}` is marked as renamed from `{1}`, but the configuration still defines `{1}`",
              instance.name, name));
      diag.notes.push_back({.text = "the old name is defined here", .span = other->second});
      diag.help = "to rename it, remove the old definition; if it was already renamed, remove `moved`";
      return true;
    }
    const auto [first, is_new] = former_names.emplace(name, place);
    if (is_new) return false;
    Diag& diag =
        diags.error("moved-twice", place, fmt::format("two instances are marked as renamed from `{}`", name));
    if (first->second != place) diag.notes.push_back({.text = "first used here", .span = first->second});
    diag.help = "remove `moved` from one of them; in a range, use `{n}` or `{name}` in it";
    return true;
  });
  return findings == diags.size();
}

}  // namespace kiln::config
