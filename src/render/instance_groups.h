#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "model/finding.h"

/// Finds the changes that are equal apart from their instance, such as a tenant. Text, Markdown and HTML all
/// group by this.

namespace kiln::render {

struct Comparable {
  std::vector<std::string> names;  ///< the instance is a part of one of these: "t07-db"
  std::string instance;            ///< the instance of a module, or "" if it is not known
  /// Everything that must be equal. The order within a field does not matter.
  std::vector<std::vector<std::string>> fields;
  std::string source = {};  ///< equal for the changes that one line of a module makes; "" if it is not known
};

struct InstanceGroup {
  std::vector<std::size_t> members;  ///< positions in the input, in the natural order of `names`
  std::vector<std::string> names;    ///< for each member, the name that has its instance
};

/// Two changes are in one group if their fields are equal after one part of the name is replaced everywhere,
/// and the addresses that only this instance owns are replaced by their relation to the owner. Numbers and
/// all other names and addresses must be the same.
///
/// The smallest groups come first. Among groups of one size, those come last that differ from many others
/// only in names, numbers and addresses, and all but two of those follow the larger groups.
std::vector<InstanceGroup> group_by_instance(const std::vector<Comparable>& changes,
                                             const std::map<std::string, AddressOwner>& owners);

/// "the same in t02-db..t20-db (20 in all)" has every name but the first. "" for a single name. Unless the
/// values `are_identical`, it says that each has its own.
std::string other_instances_text(const std::vector<std::string>& names, bool are_identical);

}  // namespace kiln::render
