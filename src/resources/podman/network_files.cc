#include "resources/podman/network_files.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "network/host_settings.h"
#include "network/ports.h"
#include "pki/digest.h"

namespace kiln::resources {
namespace {

using Json = nlohmann::json;

constexpr int kPortsFileFormat = 1;

std::string json_text(const Json& value, int indent = -1) {
  return value.dump(indent, ' ', false, Json::error_handler_t::replace);
}

std::string why_unusable(const network::Row& port, const network::HostSettings& settings) {
  if (!port.text("type").empty()) return "it has the type " + port.text("type");
  if (!port.text("parent-name").empty()) return "it has a `parent-name`";
  if (!port.flag("enabled")) return "it has `enabled = false`";
  if (network::is_dynamic(port)) return "OVN chooses its addresses; give the switch a `subnet` instead";
  if (network::mac_of(port).empty()) return "it has no MAC address; give the switch a `subnet`";
  if (settings.addresses.empty() && !network::ips_of(port).empty())
    return "the prefix length of its addresses is unknown; give the switch a `subnet`";
  return "";
}

ContainerPort container_port(const network::Row& row, network::HostSettings settings) {
  ContainerPort port;
  port.refusal = why_unusable(row, settings);
  if (!port.refusal.empty()) return port;
  port.name = row.name();
  port.mac = network::mac_of(row);
  for (const Prefix& address : settings.addresses) port.addresses.push_back(cidr_text(address));
  // A gateway may be reachable only through a route on the link.
  std::ranges::stable_partition(settings.routes, [](const auto& route) { return !route.gateway; });
  for (const network::HostRoute& route : settings.routes)
    if (std::ranges::any_of(port.addresses, [&](const std::string& own) {
          return own.contains(':') == route.prefix.address.v6;
        }))
      port.routes.push_back(
          {.to = cidr_text(route.prefix), .via = route.gateway ? route.gateway->text() : ""});
  port.mtu = settings.mtu.value_or(network::kEthernetMtu);
  for (const Ip& server :
       settings.dns_servers.empty() ? settings.advertised_dns_servers : settings.dns_servers)
    port.dns_servers.push_back(server.text());
  port.search_domains = std::move(settings.search_domains);
  return port;
}

Json port_json(const ContainerPort& port) {
  if (!port.refusal.empty()) return {{"refusal", port.refusal}};
  Json routes = Json::array();
  for (const ContainerRoute& route : port.routes) routes.push_back({{"to", route.to}, {"via", route.via}});
  return {{"name", port.name},
          {"mac", port.mac},
          {"ips", port.addresses},
          {"routes", routes},
          {"mtu", port.mtu},
          {"dns_servers", port.dns_servers},
          {"search_domains", port.search_domains}};
}

/// Throws Json::exception.
ContainerPort port_from(const Json& json) {
  ContainerPort port;
  port.refusal = json.value("refusal", "");
  if (!port.refusal.empty()) return port;
  json.at("name").get_to(port.name);
  json.at("mac").get_to(port.mac);
  json.at("ips").get_to(port.addresses);
  for (const Json& route : json.at("routes"))
    port.routes.push_back(
        {.to = route.at("to").get<std::string>(), .via = route.at("via").get<std::string>()});
  json.at("mtu").get_to(port.mtu);
  json.at("dns_servers").get_to(port.dns_servers);
  json.at("search_domains").get_to(port.search_domains);
  return port;
}

}  // namespace

ContainerPorts container_ports(const network::Model& model, const RowSpec& on) {
  std::map<std::string, const WorkloadSpec*> workloads;
  for (const auto& [name, workload] : model.desired()->workloads) workloads[workload.port] = &workload;
  network::SwitchHosts hosts(model, model.at(on));
  ContainerPorts ports;
  for (const network::Row& row : model.children(model.at(on), catalog::logical_switch_port())) {
    const RowSpec& spec = *row.spec();
    if (spec.generated) continue;
    if (const auto taken = workloads.find(spec.key()); taken != workloads.end())
      ports[spec.name].refusal =
          "it belongs to workload " + taken->second->name + " on " + taken->second->node;
    else
      ports[spec.name] = container_port(row, hosts.settings_of(row));
  }
  return ports;
}

std::string ports_file_text(const ContainerPorts& ports) {
  std::vector<std::string> lines;
  for (const auto& [name, port] : ports) lines.push_back(json_text(name) + ':' + json_text(port_json(port)));
  return R"({"format":)" + std::to_string(kPortsFileFormat) + ",\"ports\":{\n" + join(lines, ",\n") +
         "\n}}\n";
}

Result<ContainerPorts> read_ports_file(const std::string& text) {
  try {
    const Json file = Json::parse(text);
    if (const int format = file.at("format").get<int>(); format != kPortsFileFormat)
      return fail(ErrorCode::malformed,
                  "it has format " + std::to_string(format) + ", which this kiln cannot read");
    ContainerPorts ports;
    for (const auto& [name, port] : file.at("ports").get_ref<const Json::object_t&>())
      ports[name] = port_from(port);
    return ports;
  } catch (const Json::exception& error) {
    return fail(ErrorCode::malformed, error.what());
  }
}

std::string podman_network_text(const std::string& network, const std::string& mark) {
  const Json definition{{"name", network},
                        {"id", pki::sha256("kiln/" + network)},
                        {"driver", "kiln"},
                        {"ipv6_enabled", false},
                        {"internal", false},
                        {"dns_enabled", false},
                        {"ipam_options", {{"driver", "none"}}},
                        {"labels", {{"managed-by", mark}}}};
  return json_text(definition, 2) + '\n';
}

}  // namespace kiln::resources
