#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "config/merge.h"
#include "config/modules/module_files.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// One use of a module: a `[modules.NAME]`, or one name of its range.
struct Instance {
  /// The instance as it was before `moved`.
  struct Former {
    std::string name;
    Value vars;  ///< a value that is the name of the instance is the previous name here
    Span place;  ///< of `moved`
  };

  std::string name;
  Span place;
  bool enabled = true;
  std::string path;  ///< of the module
  Span source_place;
  Value vars;
  std::optional<Former> former;
};

/// The `[modules]` of the files that include each other, or of one module.
class InstanceTables {
 public:
  /// With `modules`, the instances of modules that define nothing are left out, unchecked.
  InstanceTables(ModuleFiles* modules, Ranges& ranges, Diags& diags)
      : modules_(modules), ranges_(ranges), diags_(diags) {}

  /// Removes `[modules]` from the tree of one file.
  void take_from(Value& root);
  /// The instances in the order of the files.
  std::vector<Instance> instances();
  /// False if some are left out because of errors.
  bool is_complete() const { return is_complete_; }

 private:
  Instance::Former former_of(const Instance& instance, const std::string& name, const Span& place);
  void drop_empty_instances(Value& modules);

  ModuleFiles* modules_;
  Ranges& ranges_;
  Diags& diags_;
  Value declarations_;
  MergeIndex merged_;
  /// The `vars` of the instances in ranges, with a mark in place of `{name}`.
  std::map<std::string, Value> unnamed_vars_;
  Ranges unnamed_ranges_;
  std::set<std::string> empty_;  ///< the names of the instances that were left out
  bool is_complete_ = true;
};

/// Removes the disabled instances and, with an error, those whose previous name is taken by another. Returns
/// false if there was an error.
bool drop_conflicting_instances(std::vector<Instance>& instances, Diags& diags);

}  // namespace kiln::config
