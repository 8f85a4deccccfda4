#include "guests/vif_settings.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/json_text.h"

namespace kiln::guests {

std::vector<std::string> interface_settings(const std::string& port,
                                            std::vector<std::pair<std::string, std::string>> ids) {
  ids.emplace_back("iface-status", "active");
  ids.emplace_back("iface-id", port);
  std::vector<std::string> settings;
  // ovs-vsctl reads a quoted string as JSON.
  for (const auto& [key, value] : ids)
    if (!value.empty()) settings.push_back("external_ids:" + key + '=' + json_line(value));
  return settings;
}

}  // namespace kiln::guests
