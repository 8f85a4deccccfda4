#pragma once

#include "model/row.h"
#include "ovsdb/operation.h"
#include "resources/context.h"

namespace kiln::resources {

/// Since OVN 23.09, a router stops answering ARP for an address when one load balancer gives it up, even if
/// another still has it. That lasts until ovn-northd recomputes everything, which a change of the router's
/// `external_ids` makes it do. This is that change, if the update of the live row `uuid` needs it.
ovsdb::Transaction recomputation_for(const Context& context, const RowSpec& spec, const Uuid& uuid);

}  // namespace kiln::resources
