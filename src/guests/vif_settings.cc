#include "guests/vif_settings.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

namespace kiln::guests {

std::string ovsdb_string(const std::string& text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::vector<std::string> interface_settings(const std::string& port,
                                            std::vector<std::pair<std::string, std::string>> ids) {
  ids.emplace_back("iface-status", "active");
  ids.emplace_back("iface-id", port);
  std::vector<std::string> settings;
  for (const auto& [key, value] : ids)
    if (!value.empty()) settings.push_back("external_ids:" + key + '=' + ovsdb_string(value));
  return settings;
}

}  // namespace kiln::guests
