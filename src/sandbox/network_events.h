#pragma once

#include <functional>

namespace kiln::sandbox {

/// Calls `start`. The processes that it starts get no netlink notifications, so they do not notice when a
/// link or a route of the machine changes. The caller is not affected. Without seccomp(2), they get them as
/// usual.
///
/// On any such change, ovs-vswitchd flushes its route cache, even with --disable-system-route. That deletes
/// the local route of a dummy interface for good, and all tunnels stop. A network namespace would also
/// prevent this, but many machines let only root create one.
void without_network_events(const std::function<void()>& start);

}  // namespace kiln::sandbox
