#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// Turns `moved` of an instance into `moved` of each table that is named after the instance.
class InstanceRenames {
 public:
  /// Compares the trees that an instance gives with its name and with its previous name. `place` is that of
  /// its `moved`.
  void add(const std::vector<Value>& trees, const std::vector<Value>& former_trees, const Span& place,
           Diags& diags);

  /// Adds the keys to the merged tree. Several files may contribute to a table, which needs only one `moved`.
  void apply(Value& root, Diags& diags) const;

 private:
  struct Rename {
    std::string from;
    Span place;
  };
  class Comparison;

  /// By the keys that lead to the table: "switches", "t07-web", "ports", "web1".
  std::map<std::vector<std::string>, Rename> renames_;

  void apply(Value& table, std::vector<std::string>& path, Diags& diags) const;
};

}  // namespace kiln::config
