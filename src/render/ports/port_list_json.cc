#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/json_text.h"
#include "render/ports/port_list.h"
#include "survey/port_list.h"

namespace kiln::render {
namespace {

nlohmann::json text_or_null(const std::string& text) {
  return text.empty() ? nlohmann::json() : nlohmann::json(text);
}

}  // namespace

std::string ports_json(const std::string& cluster, const std::vector<survey::ListedPort>& ports) {
  nlohmann::json list = nlohmann::json::array();
  for (const survey::ListedPort& port : ports)
    list.push_back({{"port", port.key},
                    {"name", port.name},
                    {"switch", port.on},
                    {"mac", text_or_null(port.mac)},
                    {"ips", port.ips},
                    {"dns_name", text_or_null(port.dns_name)},
                    {"groups", port.groups},
                    {"floating_ips", port.floating_ips},
                    {"node", text_or_null(port.node)},
                    {"state", to_string(port.state)}});
  return json_text({{"format_version", "1.0"}, {"cluster", cluster}, {"ports", std::move(list)}});
}

}  // namespace kiln::render
