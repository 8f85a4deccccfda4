#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "base/diag.h"
#include "model/finding.h"

/// Finds the changes that are equal in several instances of a module.

namespace kiln::render {

struct Comparable {
  std::string name;  ///< of the object that changes
  Span span;         ///< has the module and the instance
  /// Everything that must be equal. The order within a field does not matter.
  std::vector<std::vector<std::string>> fields;
};

/// Positions in the input, in the natural order of their instances, which all differ.
using InstanceGroup = std::vector<std::size_t>;

/// Two changes are in one group if one line of a module makes them, and their fields are equal apart from the
/// name of each instance and the addresses that only its objects have. A change without an instance, such as
/// the deletion of an object, is never grouped.
///
/// The smallest groups come first. Among groups of one size, those come last that differ from many others
/// only in names, numbers and addresses, and all but two of those follow the larger groups.
std::vector<InstanceGroup> group_by_instance(const std::vector<Comparable>& changes,
                                             const std::map<std::string, AddressOwner>& owners);

/// "the same in t02..t20 (20 in all)" has every name but the first. "" for a single name. Unless the
/// values `are_identical`, it says that each has its own.
std::string other_instances_text(const std::vector<std::string>& names, bool are_identical);

}  // namespace kiln::render
