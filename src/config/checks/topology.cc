#include "config/checks/topology.h"

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config {

const std::string& map_entry(const RowSpec& row, const char* map, const std::string& key) {
  static const std::string kNone;
  const auto& entries = std::get<TextMap>(row.at(map));
  const auto found = entries.find(key);
  return found == entries.end() ? kNone : found->second;
}

std::vector<std::string> load_balancers_on(const Desired& desired, const RowSpec& holder) {
  std::vector<std::string> names = holder.texts("load-balancers");
  for (const std::string& group : holder.texts("load-balancer-groups"))
    for (const std::string& name :
         desired.find(catalog::load_balancer_group(), group)->texts("load-balancers"))
      names.push_back(name);
  return names;
}

BackendMapping read_backend_mapping(const std::string& text) {
  const std::size_t colon = text.find(':');
  BackendMapping mapping{.port = text.substr(0, colon), .source = {}};
  if (colon == std::string::npos) return mapping;
  const std::string rest = text.substr(colon + 1);
  const bool v6 = rest.starts_with('[');
  const std::size_t end = rest.find(':', v6 ? rest.find(']') : 0);
  const std::string source = rest.substr(0, end);
  mapping.source =
      IpAddress::parse(v6 && source.ends_with(']') ? source.substr(1, source.size() - 2) : source);
  mapping.is_remote = end != std::string::npos;
  return mapping;
}

}  // namespace kiln::config
