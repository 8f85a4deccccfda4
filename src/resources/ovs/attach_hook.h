#pragma once

#include "model/fact.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/spec.h"
#include "ovsdb/value.h"

/// The userspace datapath does not notice that a guest has recreated its interface. On a node with that
/// datapath and attached interfaces, systemd therefore runs shell/attach_hook.sh after each change of a link.
/// A netlink socket starts the script, so it needs no daemon, and also works on a node without udev.

namespace kiln::resources {

inline constexpr const char* kAttachHookKind = "attach-hook";
ResourceId attach_hook_id(const HostName& node);

/// True if the hook has closed this Interface row, because its link was missing or down.
bool is_closed_by_hook(const ovsdb::Row& interface);

/// True if the attached link is up, but the userspace datapath does not read it. `interface` is its row.
bool must_reopen(const WorkloadSpec& workload, const ovsdb::Row& interface, const Facts& facts);

/// Makes the step run the hook, and wait until the datapath reads the attached link if that is up.
void add_attach_hook_run(const WorkloadSpec& workload, Step& step);

}  // namespace kiln::resources
