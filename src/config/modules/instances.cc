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

/// Stands for `{name}` until the previous name of an instance is known. No valid text contains it.
constexpr std::string_view kNameMark = "\x01";

/// Returns true if some text had `old`. Stops when `octets` passes the limit.
bool replace_in_texts(Value& value, std::string_view old, std::string_view name, std::size_t& octets) {
  bool is_found = value.text.contains(old);
  std::string text;
  std::string_view rest = value.text;
  for (std::size_t at = rest.find(old); at != std::string_view::npos; at = rest.find(old)) {
    octets += name.size();
    if (octets > kMostOctets) return true;
    text.append(rest.substr(0, at)).append(name);
    rest.remove_prefix(at + old.size());
  }
  value.text = text.append(rest);
  for (Value& item : value.items) is_found |= replace_in_texts(item, old, name, octets);
  for (Entry& entry : value.entries) is_found |= replace_in_texts(entry.value, old, name, octets);
  return is_found;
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

void InstanceTables::take_from(Value& root) {
  Value declarations = split_off(root, "modules");
  if (declarations.entries.empty()) return;
  const std::size_t findings = diags_.size();
  Value& modules = declarations.entries.front().value;
  if (modules_ != nullptr) drop_empty_instances(modules);
  Value unnamed;
  for (const Entry& entry : modules.entries)
    if (const Entry* vars = entry.value.find("vars"); vars != nullptr && is_range(entry.key))
      if (Value marked = vars->value; replace_in_texts(marked, "{name}", kNameMark, unnamed_ranges_.octets))
        unnamed.entries.push_back({entry.key, entry.key_span, std::move(marked)});
  Diags reported_with_the_instances;
  expand_ranges_in(unnamed, "modules", unnamed_ranges_, reported_with_the_instances);
  for (Entry& entry : unnamed.entries) unnamed_vars_.emplace(entry.key, std::move(entry.value));
  expand_ranges_in(modules, "modules", ranges_, diags_);
  merge(declarations_, std::move(declarations), merged_, diags_);
  is_complete_ = is_complete_ && findings == diags_.size();
}

void InstanceTables::drop_empty_instances(Value& modules) {
  std::erase_if(modules.entries, [&](const Entry& entry) {
    if (!modules_->is_empty(entry)) return false;
    if (const auto names = names_in_range(entry.key, empty_.size() < kMostInstances ? kMostInstances : 0))
      empty_.insert(names->begin(), names->end());
    return true;
  });
}

Instance::Former InstanceTables::former_of(const Instance& instance, const std::string& name,
                                           const Span& place) {
  Instance::Former former{name, instance.vars, place};
  const auto unnamed = unnamed_vars_.find(instance.name);
  for (Entry& variable : former.vars.entries) {
    const Entry* of_range = unnamed == unnamed_vars_.end() ? nullptr : unnamed->second.find(variable.key);
    if (of_range != nullptr && of_range->key_span == variable.key_span) {
      variable.value = of_range->value;
      replace_in_texts(variable.value, kNameMark, name, unnamed_ranges_.octets);
    }
    if (variable.value.text == instance.name) variable.value.text = name;
  }
  return former;
}

std::vector<Instance> InstanceTables::instances() {
  std::vector<Instance> instances;
  if (declarations_.entries.empty()) return instances;
  Value& modules = declarations_.entries.front().value;
  // A range and the table of one of its members are left out together, unless the member has another module.
  std::erase_if(modules.entries, [&](const Entry& entry) {
    return empty_.contains(entry.key) &&
           (entry.value.origin == Value::Origin::range || entry.value.find("source") == nullptr);
  });
  if (!count_instances(modules, ranges_, diags_)) {
    is_complete_ = false;
    return instances;
  }
  const std::size_t findings = diags_.size();
  const std::map<std::string, ModuleSpec> specs = decode_instances(declarations_, diags_);
  is_complete_ = is_complete_ && findings == diags_.size() && modules.is(Value::Type::table);
  for (const Entry& entry : modules.entries) {
    const ModuleSpec& spec = specs.at(entry.key);
    if (!is_understood(entry, spec)) {
      is_complete_ = false;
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
    if (!spec.moved.empty()) instance.former = former_of(instance, spec.moved, spec.places.at("moved"));
  }
  return instances;
}

bool drop_conflicting_instances(std::vector<Instance>& instances, Diags& diags) {
  const std::size_t findings = diags.size();
  std::erase_if(instances, [](const Instance& instance) { return !instance.enabled; });
  std::map<std::string, Span> names;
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
