#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"
#include "config/decoding/describe_modules.h"
#include "config/syntax/value.h"
#include "model/spec.h"

namespace kiln::config {

/// A key that names a thing of another table, to be looked up when all tables are known.
struct Reference {
  std::string_view table;  ///< Field::reference
  std::string name;
  std::string key;    ///< that holds it
  std::string where;  ///< the key's table: "[workloads.vm1]"
  Span span;
  bool is_of_range = false;  ///< the key takes ranges, so other references may have the same place
};

struct Decoded {
  Desired desired;
  std::vector<Reference> references;
  std::set<Span> refused;  ///< values that have a Diag, and hold their default in `desired`
};

/// Walks the tree along model/describe.h. Every problem becomes a Diag; what has one keeps its default.
Decoded decode(const Value& root, Diags& diags);

/// The same for a tree that has only `[modules]`, or only `[variables]`. The results point into the tree.
std::map<std::string, ModuleSpec> decode_instances(const Value& root, Diags& diags);
std::map<std::string, VariableSpec> decode_variables(const Value& root, Diags& diags);

}  // namespace kiln::config
