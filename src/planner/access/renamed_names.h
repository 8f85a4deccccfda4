#pragma once

#include <map>
#include <set>
#include <string>

#include "model/plan.h"

namespace kiln::planner {

/// The names that a plan changes, of the rows that other rows refer to by name: ports, port groups and
/// address sets. A reference that only follows such a rename changes no traffic.
class RenamedNames {
 public:
  explicit RenamedNames(const Plan& plan);

  bool empty() const { return names_.empty(); }
  /// Each of these returns its argument with the new names.
  std::string port(const std::string& name) const { return find('"', name); }
  std::string port_group(const std::string& name) const { return find('@', name); }
  std::string in_match(const std::string& text) const;

  /// True if the plan renames such a row, or deletes a port group or an address set.
  bool loses_any() const { return !names_.empty() || !deleted_.empty(); }
  /// True if the match has the old name of one of them.
  bool has_lost_name(const std::string& text) const;
  /// True if the match has a name that another row takes over.
  bool has_taken_name(const std::string& text) const;

 private:
  std::string find(char sign, const std::string& name) const;

  std::map<std::string, std::string> names_;  ///< by the old name, after the sign that it has in a match
  std::set<std::string> taken_;               ///< likewise: the new names, and the old ones of ports
  std::set<std::string> deleted_;             ///< likewise
};

}  // namespace kiln::planner
