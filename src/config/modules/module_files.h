#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/diag.h"
#include "config/modules/variables.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// A module's file, before its variables are replaced.
struct Module {
  std::vector<Variable> variables;
  Value tables;
};

/// Parses each module once, however many instances use it.
class ModuleFiles {
 public:
  /// The tree of the file that `from` names, or nothing and errors if it cannot be read whole.
  using Read = std::function<std::optional<Value>(const std::string& path, const Span& from, Diags& diags)>;

  ModuleFiles(Read read, Diags& diags) : read_(std::move(read)), diags_(diags) {}

  /// Null if the file has errors, which are reported at the first call.
  const Module* find(const std::string& path, const Span& from);

  /// Reads the modules that these sources name, and those that they use, without reporting anything. After an
  /// error, their texts still show whether an instance defines more than networks.
  void read_all(const std::vector<Value>& sources, int depth = 0);

  /// True if the module of an instance defines nothing. The instance is not checked.
  bool is_empty(const Entry& instance, int depth = 0);

 private:
  struct File {
    std::optional<Value> tree;
    Diags findings;
    std::optional<bool> is_empty;
    bool is_decoded = false;
    bool has_read_used = false;
    std::optional<Module> module;
  };
  File& file(const std::string& path, const Span& from);

  Read read_;
  Diags& diags_;
  std::map<std::string, File> files_;
};

/// The `source` of each instance in the tree of a file, unless it has a variable.
std::vector<Value> fixed_sources(const Value& root);

/// Returns false, with an error, if the tree of a file that is not read as a module has `[variables]`.
bool check_is_not_module(const Value& root, const Span& included_at, Diags& diags);

}  // namespace kiln::config
