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
  /// The tree of the file that `from` names, or nothing if it cannot be read whole.
  using Read = std::function<std::optional<Value>(const std::string& path, const Span& from)>;

  ModuleFiles(Read read, Diags& diags) : read_(std::move(read)), diags_(diags) {}

  /// Null if the file has errors, which are reported at the first call.
  const Module* find(const std::string& path, const Span& from);

  /// Reads the modules that this one uses. After an instance has failed, their texts still show whether it
  /// defines more than networks.
  void read_used_modules(const std::string& path, const Span& from, int depth = 0);

  /// True if the module and those that it uses define nothing. Their variables are not checked.
  bool is_empty(const std::string& path, const Span& from, int depth = 0);

 private:
  struct File {
    std::optional<Value> tree;
    std::optional<bool> is_empty = {};
    bool is_decoded = false;
    bool has_read_used = false;
    std::optional<Module> module = {};
  };
  File& file(const std::string& path, const Span& from);

  Read read_;
  Diags& diags_;
  std::map<std::string, File> files_;
};

/// Returns false, with an error, if the tree of a file that is not read as a module has `[variables]`.
bool check_is_not_module(const Value& root, const Span& included_at, Diags& diags);

}  // namespace kiln::config
