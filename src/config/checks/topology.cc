#include "config/checks/topology.h"

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/suggestions.h"
#include "model/row.h"
#include "model/spec.h"

namespace kiln::config {

bool may_have_unmanaged_parts(const Desired& desired, const RowSpec& router) {
  return desired.has_external_databases() || router.flag("partly-managed");
}

const std::string& map_entry(const RowSpec& row, const char* map, const std::string& key) {
  static const std::string kNone;
  const auto& entries = std::get<TextMap>(row.at(map));
  const auto found = entries.find(key);
  return found == entries.end() ? kNone : found->second;
}

std::vector<IpInterface> networks_of(const RowSpec& router_port) {
  std::vector<IpInterface> networks;
  for (const std::string& text : router_port.texts("networks")) networks.push_back(*IpInterface::parse(text));
  return networks;
}

std::vector<IpAddress> addresses_of(const RowSpec& switch_port) {
  std::vector<IpAddress> addresses;
  for (const std::string& entry : switch_port.texts("addresses"))
    for (const std::string& word : split(entry, ' '))
      if (auto address = IpAddress::parse(word)) addresses.push_back(std::move(*address));
  return addresses;
}

std::vector<std::string> load_balancers_on(const Desired& desired, const RowSpec& holder) {
  std::vector<std::string> names = holder.texts("load-balancers");
  for (const std::string& group : holder.texts("load-balancer-groups"))
    for (const std::string& name :
         desired.find(catalog::load_balancer_group(), group)->texts("load-balancers"))
      names.push_back(name);
  return names;
}

Topology::Topology(const Desired& desired) : desired_(desired) {
  index_ports(catalog::logical_router_port());
  if (ports_.empty()) return;
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) {
    if (port.text("type") != "router") continue;
    if (const auto found = ports_.find(map_entry(port, "options", "router-port")); found != ports_.end())
      attachments_[found->second->parent].push_back({found->second, &port});
  }
}

void Topology::index_ports(const RowKind& kind) {
  for (const auto& [key, port] : desired_.rows_of(kind)) ports_.emplace(port.row_name(), &port);
}

const RowSpec* Topology::port_named(const std::string& name) {
  if (!ports_.contains(name) && !std::exchange(has_switch_ports_, true))
    index_ports(catalog::logical_switch_port());
  const auto found = ports_.find(name);
  return found == ports_.end() ? nullptr : found->second;
}

std::string Topology::intended_port(const std::string& name, const RowKind* kind) {
  if (port_named(name) || !suggestions_.may_search(ports_.size())) return "";
  std::vector<std::string> names;
  std::vector<std::string> with_that_key;
  for (const auto& [row_name, port] : ports_) {
    if (kind && port->kind != kind) continue;
    names.push_back(row_name);
    if (port->name == name || port->key() == name) with_that_key.push_back(row_name);
  }
  return with_that_key.size() == 1 ? with_that_key.front() : Suggestions::nearest(name, names);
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
