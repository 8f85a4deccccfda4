#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "model/spec.h"
#include "ovsdb/operation.h"

/// Why a row that others work with has to stay as it is for now, or "". Only ports of logical switches are
/// known to others by their names.

namespace kiln::resources {

struct Context;

/// That it is called so: `now` is its name. `by_the_file`: its block has another name by now.
std::string why_it_keeps_its_name(const Context& context, const RowSpec& spec, const std::string& now,
                                  bool by_the_file);
/// That it is there at all.
std::string why_it_stays(const Context& context, const RowKind& kind, const std::string& name);

/// The switch ports that have left the configuration, and stay because they, their switches or their
/// workloads are protected.
std::vector<Uuid> protected_ports(const Context& context);
/// The switch ports whose deletion is deferred, with the reason. They stay in their port groups, because they
/// would otherwise be connected and unfiltered.
std::map<Uuid, std::string> ports_that_stay(const Context& context);
/// Why an unwanted ACL, port group or address set stays: it still filters such a port.
std::string why_filter_stays(const Context& context, const RowKind& kind, const Uuid& uuid);

/// The port groups with ACLs that a new switch port joins at once, so that it never exists without them
/// (planner/security_order.h). Empty for other rows.
std::vector<Uuid> groups_of_new_row(const Context& context, const RowSpec& spec);

/// The column that ovn-northd fills from `column` and does not clear with it, or null.
const char* column_filled_from(const RowKind& kind, std::string_view column);

}  // namespace kiln::resources
