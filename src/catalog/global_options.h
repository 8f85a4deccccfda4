#pragma once

#include <string_view>

/// Keys of NB_Global.options that do not come from the user.

namespace kiln::catalog {

/// kiln sets this key itself when it runs the databases.
inline constexpr std::string_view kNorthdProbeOption = "northd_probe_interval";

inline bool is_overwritten_by_northd(std::string_view key) {
  return key == "max_tunid" || key == "northd_internal_version";
}

/// ovn-northd generates a value if the key is missing, and keeps one that is set.
inline bool is_generated_by_northd(std::string_view key) {
  return key == "mac_prefix" || key == "svc_monitor_mac" || key == "svc_monitor_mac_dst";
}

}  // namespace kiln::catalog
