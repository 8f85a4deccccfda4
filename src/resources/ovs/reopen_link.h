#pragma once

#include <vector>

#include "base/uuid.h"
#include "model/fact.h"
#include "model/plan.h"
#include "model/spec.h"
#include "model/state.h"
#include "ovsdb/value.h"

/// The userspace datapath keeps its socket to a link that was deleted. It opens a new link of that name only
/// when the type of the Interface row changes.

namespace kiln::resources {

/// True if the attached link exists, but the datapath does not read it. `interface` is its row.
bool must_reopen(const WorkloadSpec& workload, const ovsdb::Row& interface, const Facts& facts);

void add_reopen_steps(const Change& change, const WorkloadSpec& workload, const Uuid& interface,
                      std::vector<Step>& steps);

/// Waits until the datapath has opened or closed the attached link.
Gate link_opened_gate(const WorkloadSpec& workload, bool open);

}  // namespace kiln::resources
