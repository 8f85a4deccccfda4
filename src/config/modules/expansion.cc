#include "config/modules/expansion.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/source_file.h"
#include "config/decoding/format.h"
#include "config/limits.h"
#include "config/modules/instances.h"
#include "config/modules/module_files.h"
#include "config/modules/renames.h"
#include "config/modules/substitution.h"
#include "config/modules/variables.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {
namespace {

class ModuleExpander {
 public:
  ModuleExpander(ModuleFiles& files, bool skips_empty, Ranges& ranges, Diags& diags)
      : files_(files), skips_empty_(skips_empty), ranges_(ranges), diags_(diags), findings_(diags.size()) {}

  /// Appends the trees of the instances of one file, or of the whole configuration.
  void expand_all(std::vector<Instance> instances, std::vector<Value>& trees) {
    // Instances mostly repeat their errors, so more of them would only take time.
    constexpr std::size_t kMostFindings = 2000;
    if (!drop_conflicting_instances(instances, diags_)) is_whole_ = false;
    for (const Instance& instance : instances) {
      if (is_refused() || (!is_whole_ && diags_.size() - findings_ > kMostFindings)) {
        is_whole_ = false;
        return;
      }
      const bool was_whole = std::exchange(is_whole_, true);
      std::vector<Value> own;
      expand(instance, instance.name, instance.vars, own);
      if (instance.former && former_ != nullptr && is_whole_)
        renames_.add(own, former_->former_trees(instance), instance.former->place, diags_);
      is_whole_ = is_whole_ && was_whole;
      std::ranges::move(own, std::back_inserter(trees));
    }
  }

  /// `former` expands the instances that have `moved` a second time.
  ExpandedModules run(std::vector<Instance> instances, ModuleExpander& former) && {
    former_ = &former;
    std::vector<Value> trees;
    expand_all(std::move(instances), trees);
    return {std::move(trees), std::move(renames_), is_whole_, is_refused()};
  }

 private:
  bool is_refused() const { return has_cycle_ || ranges_.is_exhausted(); }

  std::vector<Value> former_trees(const Instance& instance) {
    std::vector<Value> trees;
    is_whole_ = true;
    expand(instance, instance.former->name, instance.former->vars, trees);
    if (!is_whole_) trees.clear();
    return trees;
  }

  void expand(const Instance& instance, const std::string& name, const Value& vars,
              std::vector<Value>& trees) {
    std::optional<Value> tree = is_nested_safely(instance) ? tree_of(instance, name, vars) : std::nullopt;
    if (!tree) {
      is_whole_ = false;
      return;
    }
    if (!drop_long_keys(*tree, diags_)) is_whole_ = false;
    InstanceTables tables(skips_empty_ ? &files_ : nullptr, ranges_, diags_);
    tables.take_from(*tree);
    std::vector<Instance> inner = tables.instances();
    if (!tables.is_complete()) is_whole_ = false;
    if (!expand_ranges(*tree, ranges_, diags_)) is_whole_ = false;
    trees.push_back(std::move(*tree));
    expand_all(std::move(inner), trees);
  }

  std::optional<Value> tree_of(const Instance& instance, const std::string& name, const Value& vars) {
    const Module* module = files_.find(instance.path, instance.source_place);
    if (module == nullptr) return std::nullopt;
    const std::string& outer = instance.place.file.instance();
    const SourceFile file(instance.path, outer.empty() ? name : outer + '/' + name,
                          std::make_shared<const Span>(instance.place));
    const std::optional<Variables> variables =
        bind_variables(module->variables, name, vars, file, ranges_, diags_);
    if (!variables) return std::nullopt;
    return substitute(module->tables, *variables, file, ranges_, diags_);
  }

  /// The places of the enclosing instances lead back to the root file.
  bool is_nested_safely(const Instance& instance) {
    int depth = 0;
    for (const Span* place = &instance.place; place != nullptr; place = place->file.declaration(), ++depth) {
      if (place->file.text() != instance.path) continue;
      diags_
          .error("module-cycle", instance.source_place,
                 fmt::format("module {} uses itself", in_backticks(instance.path)))
          .help = "move the tables that both need into a module of their own";
      has_cycle_ = true;
      return false;
    }
    if (depth <= kDeepestModule) return true;
    diags_
        .error("expansion-too-large", instance.source_place,
               fmt::format("modules are nested more than {} levels deep", kDeepestModule))
        .help = "use fewer levels, and check that no symbolic link leads back to a module";
    has_cycle_ = true;
    return false;
  }

  ModuleFiles& files_;
  bool skips_empty_;
  Ranges& ranges_;
  Diags& diags_;
  std::size_t findings_;
  ModuleExpander* former_ = nullptr;
  InstanceRenames renames_;
  bool is_whole_ = true;
  bool has_cycle_ = false;
};

}  // namespace

ExpandedModules expand_modules(std::vector<Instance> instances, ModuleFiles& files, bool skips_empty,
                               Ranges& ranges, Diags& diags) {
  if (instances.empty()) return {};
  Ranges former_ranges;
  Diags former_diags;
  ModuleExpander former(files, skips_empty, former_ranges, former_diags);
  return ModuleExpander(files, skips_empty, ranges, diags).run(std::move(instances), former);
}

}  // namespace kiln::config
