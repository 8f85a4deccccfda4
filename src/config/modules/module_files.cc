#include "config/modules/module_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "config/decoding/format.h"
#include "config/limits.h"
#include "config/modules/variables.h"
#include "config/paths.h"
#include "config/syntax/value.h"

namespace kiln::config {
namespace {

/// The top-level keys say what a module defines, whatever the values of its variables.
bool check_top_level_keys(const Value& root, Diags& diags) {
  bool is_valid = true;
  for (const Entry& entry : root.entries) {
    if (entry.key == "include")
      diags.error("bad-module", entry.key_span, "a module cannot have `include`").help =
          "use the other file as a module too: [modules.NAME] with `source`";
    else if (entry.key.contains("${"))
      diags.error("bad-module", entry.key_span, "a top-level key of a module cannot have a variable").help =
          R"(use variables in the names below it, as in [switches."${name}-web"])";
    else
      continue;
    is_valid = false;
  }
  return is_valid;
}

/// Null if the instance has no `source` that is the same for all values of the variables.
const Value* fixed_source(const Entry& instance) {
  const Entry* source = instance.value.find("source");
  const bool is_fixed =
      source != nullptr && source->value.is(Value::Type::string) && !source->value.text.contains("${");
  return is_fixed ? &source->value : nullptr;
}

}  // namespace

ModuleFiles::File& ModuleFiles::file(const std::string& path, const Span& from) {
  const auto [known, is_new] = files_.try_emplace(path);
  if (is_new) known->second.tree = read_(path, from, known->second.findings);
  return known->second;
}

const Module* ModuleFiles::find(const std::string& path, const Span& from) {
  File& found = file(path, from);
  if (std::exchange(found.is_decoded, true)) return found.module ? &*found.module : nullptr;
  for (const Diag& diag : found.findings.all()) diags_.add(diag);
  if (!found.tree) return nullptr;
  Value tables = *found.tree;
  const bool has_valid_keys = drop_long_keys(tables, diags_) && check_top_level_keys(tables, diags_);
  std::optional<std::vector<Variable>> variables = take_variables(tables, diags_);
  if (!variables || !has_valid_keys) return nullptr;
  return &found.module.emplace(Module{std::move(*variables), std::move(tables)});
}

void ModuleFiles::read_all(const std::vector<Value>& sources, int depth) {
  for (const Value& source : sources) {
    File& found = file(beside(source.text, source.span.file), source.span);
    if (found.tree && depth < kDeepestModule && !std::exchange(found.has_read_used, true))
      read_all(fixed_sources(*found.tree), depth + 1);
  }
}

bool ModuleFiles::is_empty(const Entry& instance, int depth) {
  const Value* source = fixed_source(instance);
  if (source == nullptr || depth >= kDeepestModule) return false;
  File& found = file(beside(source->text, source->span.file), source->span);
  if (found.is_empty || !found.tree) return found.is_empty.value_or(false);
  found.is_empty = false;  // for a module that uses itself
  const auto is_empty_instance = [&](const Entry& inner) { return is_empty(inner, depth + 1); };
  found.is_empty = std::ranges::all_of(found.tree->entries, [&](const Entry& entry) {
    return entry.key == "variables" ||
           (entry.key == "modules" && std::ranges::all_of(entry.value.entries, is_empty_instance));
  });
  return *found.is_empty;
}

std::vector<Value> fixed_sources(const Value& root) {
  std::vector<Value> sources;
  if (const Entry* modules = root.find("modules"))
    for (const Entry& instance : modules->value.entries)
      if (const Value* source = fixed_source(instance)) sources.push_back(*source);
  return sources;
}

bool check_is_not_module(const Value& root, const Span& included_at, Diags& diags) {
  const Entry* variables = root.find("variables");
  if (variables == nullptr) return true;
  Diag& diag = diags.error("bad-module", variables->place(),
                           fmt::format("{} has [variables], but is not used as a module",
                                       in_backticks(variables->key_span.file.text())));
  if (included_at.known()) diag.notes.push_back({.text = "it is included here", .span = included_at});
  diag.help = included_at.known() ? "name it in the `source` of a [modules.NAME] instead"
                                  : "run kiln on the file that names it in the `source` of a [modules.NAME]";
  return false;
}

}  // namespace kiln::config
