#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/row.h"

/// The tables of OVN_Northbound whose rows the file has, one file each. docs/architecture.md adds one.

namespace kiln::catalog {

/// All of them, a line each, in the order in which the file's reference shows them: those that stand in the
/// block of another, or refer to it, come after it.
#define KILN_ROW_KINDS(KIND) \
  KIND(meter)                \
  KIND(meter_band)           \
  KIND(copp)                 \
  KIND(dhcp_options)         \
  KIND(dhcp_relay)           \
  KIND(dns)                  \
  KIND(mirror)               \
  KIND(template_variables)   \
  KIND(bfd)                  \
  KIND(static_mac_binding)   \
  KIND(ha_chassis_group)     \
  KIND(ha_chassis)           \
  KIND(load_balancer)        \
  KIND(health_check)         \
  KIND(load_balancer_group)  \
  KIND(logical_switch)       \
  KIND(logical_switch_port)  \
  KIND(switch_acl)           \
  KIND(qos)                  \
  KIND(forwarding_group)     \
  KIND(address_set)          \
  KIND(port_group)           \
  KIND(acl)                  \
  KIND(logical_router)       \
  KIND(logical_router_port)  \
  KIND(gateway_chassis)      \
  KIND(nat)                  \
  KIND(static_route)         \
  KIND(router_policy)

#define KILN_DECLARE_ROW_KIND(kind) const RowKind& kind();
KILN_ROW_KINDS(KILN_DECLARE_ROW_KIND)
#undef KILN_DECLARE_ROW_KIND

const std::vector<const RowKind*>& row_kinds();
/// Null if there is no such kind.
const RowKind* find_row_kind(std::string_view name);
/// Those whose blocks stand in that of this one.
std::vector<const RowKind*> kinds_in(const RowKind& parent);

/// True for the ACLs of port groups and those of switches.
bool is_acl(const RowKind& kind);
/// The kinds whose key `match` is an expression that ovn-controller must be able to parse.
const std::vector<const RowKind*>& kinds_with_match();
/// The keys that lead to the kind's blocks, without names: "routers.ports".
std::string path_of(const RowKind& kind);

/// What blocks at the top of the file start as, with what those in them do.
std::vector<RowSpec> fresh_rows();
/// The one of this kind among them.
RowSpec& fresh_in(std::vector<RowSpec>& rows, const RowKind& kind);

}  // namespace kiln::catalog
