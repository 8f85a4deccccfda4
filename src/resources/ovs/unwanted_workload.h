#pragma once

#include <string>
#include <vector>

#include "base/uuid.h"
#include "model/id.h"
#include "resources/context.h"
#include "resources/resource.h"

/// Workloads on hosts where the configuration no longer has them.

namespace kiln::resources {

/// In external_ids of a workload's Interface: "internal" or "attach". A veth has none.
inline constexpr const char* kLinkTypeKey = "kiln-type";
inline constexpr const char* kAttached = "attach";

struct LeftWorkload {
  std::string name;
  HostName node;
  Uuid port;              ///< its Port row
  std::string iface_id;   ///< or ""
  std::string link_type;  ///< the value of kLinkTypeKey
  std::string link = {};  ///< the name of its interface
  bool has_link = false;  ///< its interface exists, so that its port can be bound there
};
std::vector<LeftWorkload> left_workloads(const Context& context);

/// `next`: the workload that takes over, or "". It is the same workload if that moves. `until`: the step of
/// `next` that comes before the release.
void make_unwanted_workload(const LeftWorkload& left, const std::string& next, const std::string& until,
                            Resources& resources);

}  // namespace kiln::resources
