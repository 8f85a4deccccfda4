#pragma once

#include <cstdint>
#include <string>

#include "model/fact.h"

namespace kiln::resources {

/// Less than this beside its databases, and a central is about to lose its servers: each writes its log, and
/// one that cannot stops.
inline constexpr std::int64_t kLeastRoom = 64 << 20;

/// The central's disk is full, or almost: "3 MiB are free below /var/lib/ovn"; else "".
inline std::string why_no_room(const Facts& facts, const HostName& host) {
  const auto* seen = facts.seen<HostSeen>(host, HostLook{});
  if (seen && !seen->is_writable) return "/var/lib/ovn is read-only";
  if (seen && !seen->has_free_inodes)
    return "no file can be created in /var/lib/ovn, which has no free inodes";
  if (!seen || seen->free_bytes < 0 || seen->free_bytes >= kLeastRoom) return "";
  return "only " + std::to_string(seen->free_bytes >> 20) + " MiB are free in /var/lib/ovn";
}

}  // namespace kiln::resources
