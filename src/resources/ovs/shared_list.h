#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/fact.h"
#include "ovsdb/operation.h"

/// Comma-separated lists in external_ids of Open_vSwitch, to which other tools may add elements
/// (ovn-controller(8)).

namespace kiln::resources {

inline constexpr const char* kBridgeMappings = "ovn-bridge-mappings";

/// The elements in their order, without empty ones.
std::vector<std::string> list_elements(const std::optional<std::string>& list);

/// Replaces the list `before` with `elements`. If the list has changed since it was read, nothing happens,
/// and the next plan reads it again.
ovsdb::Mutate replace_list(const std::string& key, const std::optional<std::string>& before,
                           const std::vector<std::string>& elements);

/// The bridge to which the host maps a physical network now, or "".
std::string mapped_bridge(const Facts& facts, const HostName& host, const std::string& physnet);

}  // namespace kiln::resources
