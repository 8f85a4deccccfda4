#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "model/fact.h"
#include "model/spec.h"
#include "resources/placement.h"

/// The network provider on the nodes.

namespace kiln::resources {

inline constexpr const char* kProviderUnit = "kiln-provider.service";

inline ResourceId provider_id(const HostName& node) {
  return {"provider", node};
}
inline constexpr const char* kProviderObjectsKind = "provider-objects";
/// Its attribute for the version of the rows. Settings that no apply has written lack it.
inline constexpr const char* kProviderDefaults = "defaults";
inline ResourceId provider_rows_id(const std::string& cluster) {
  return {kProviderObjectsKind, cluster};
}
inline ResourceId provider_user_id(const HostName& node) {
  return {"provider-user", node};
}

bool runs_provider(const Desired& desired, const Placement& placement, const HostName& node);
/// It asks the provider at an address on which it listens.
ProviderLook provider_look(const ProviderSpec& provider, const NodeSpec& node);

struct ProviderSeen {
  std::map<std::string, std::string> digests;  ///< by path; "" if the file's mode is wrong
  bool is_loaded = false;                      ///< the process was started with these files
  std::string status;                          ///< of /healthz, or ""

  bool answers() const { return !status.empty(); }
  bool is_healthy() const { return status == "200"; }
};
/// Nothing if it is not known.
std::optional<ProviderSeen> provider_on(const Facts& facts, const HostName& node, const ProviderLook& look);

/// A warning for each secret that this machine cannot read, and that the plan therefore does not compare.
std::set<std::string> warnings_of_provider(const Desired& desired, const Facts& facts);

}  // namespace kiln::resources
