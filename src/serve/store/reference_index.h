#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "catalog/catalog.h"
#include "ovsdb/value.h"

namespace kiln::serve {

/// A set of weak references, to which several objects add their own rows.
struct ReferenceColumn {
  const RowKind* kind;
  const char* name;
};

inline ReferenceColumn group_ports() {
  return {.kind = &catalog::port_group(), .name = "ports"};
}
inline ReferenceColumn switch_dns_records() {
  return {.kind = &catalog::logical_switch(), .name = "dns_records"};
}
inline ReferenceColumn switch_load_balancers() {
  return {.kind = &catalog::logical_switch(), .name = "load_balancer"};
}
inline ReferenceColumn router_load_balancers() {
  return {.kind = &catalog::logical_router(), .name = "load_balancer"};
}

/// Holds these columns instead of their rows, so that a change takes no time in proportion to their size.
class ReferenceIndex {
 public:
  /// Takes the columns out of a new row or a difference. Each reference is added, or removed if it is there.
  void toggle(const std::string& table, const Uuid& holder, ovsdb::Row& row) {
    for (const ReferenceColumn& column :
         {group_ports(), switch_dns_records(), switch_load_balancers(), router_load_balancers()}) {
      if (table != column.kind->table) continue;
      for (const Uuid& member : ovsdb::column(row, column.name).as_uuids())
        if (by_member_.emplace(member, holder).second) {
          by_holder_[holder].insert(member);
        } else {
          by_member_.erase({member, holder});
          by_holder_[holder].erase(member);
        }
      row.erase(column.name);
    }
  }

  void forget(const Uuid& holder) {
    if (const auto members = by_holder_.extract(holder))
      for (const Uuid& member : members.mapped()) by_member_.erase({member, holder});
  }

  std::set<Uuid> holders_of(const Uuid& member) const {
    std::set<Uuid> holders;
    for (auto at = by_member_.lower_bound({member, Uuid{}}); at != by_member_.end() && at->first == member;
         ++at)
      holders.insert(at->second);
    return holders;
  }

  const std::set<Uuid>& members_of(const Uuid& holder) const {
    static const std::set<Uuid> kNone;
    const auto members = by_holder_.find(holder);
    return members == by_holder_.end() ? kNone : members->second;
  }

 private:
  std::set<std::pair<Uuid, Uuid>> by_member_;
  std::map<Uuid, std::set<Uuid>> by_holder_;
};

}  // namespace kiln::serve
