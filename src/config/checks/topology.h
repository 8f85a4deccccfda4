#pragma once

#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/address.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config {

/// An entry of one of the row's maps, or an empty string.
const std::string& map_entry(const RowSpec& row, const char* map, const std::string& key);

/// The load balancers of a switch or router, including those in its groups.
std::vector<std::string> load_balancers_on(const Desired& desired, const RowSpec& holder);

/// A value of `ip-port-mappings`: PORT[:SOURCE[:ZONE]]. An IPv6 source is in brackets.
struct BackendMapping {
  std::string port;
  std::optional<IpAddress> source;
  bool is_remote = false;
};
BackendMapping read_backend_mapping(const std::string& text);

}  // namespace kiln::config
