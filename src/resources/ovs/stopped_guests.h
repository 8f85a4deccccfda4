#pragma once

#include <map>
#include <string>

#include "model/fact.h"
#include "model/id.h"
#include "model/spec.h"
#include "ovsdb/operation.h"

/// The interface of a workload with `attach` belongs to a VM or container, which may stop at any time. That
/// is neither drift nor a health problem.

namespace kiln::resources {

/// True if the workload has `attach`, and its node reports no such interface.
bool lacks_attached_interface(const WorkloadSpec& workload, const Facts& facts);

/// kiln adds the port of a missing interface only once, and records that in `external_ids` of br-int. If the
/// port is gone later, the interface's owner has deleted it. That owner adds it again at the next start, and
/// a plain `ovs-vsctl add-port` would fail if kiln had added it in between.
bool is_attachment_recorded(const Facts& facts, const HostName& node, const std::string& link);
ovsdb::Mutate record_attachment(const std::string& link);
ovsdb::Mutate forget_attachment(const std::string& link);

/// By workload, why its attached interface cannot carry traffic: "interface tap0 does not exist on n2". A
/// workload on a node that was not inspected is not among them.
using StoppedGuests = std::map<std::string, std::string>;
StoppedGuests stopped_guests(const Desired& desired, const Facts& facts);

/// False if the port of a missing interface was added before, or if its name may go to another guest.
bool may_add_in_advance(const Facts& facts, const HostName& host, const std::string& link);

}  // namespace kiln::resources
