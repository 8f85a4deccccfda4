#include "guests/netavark.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/json_text.h"
#include "base/number.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "guests/vif_settings.h"
#include "pki/digest.h"
#include "resources/podman/network_files.h"
#include "resources/podman/podman.h"
#include "transport/vif_script.h"

namespace kiln::guests {
namespace {

using resources::ContainerPort;
using resources::ContainerPorts;
using resources::ContainerRoute;

/// What netavark passes to `setup` and `teardown`.
struct ContainerRequest {
  std::string id;
  std::string name;
  std::string network;
  std::string interface;
  std::vector<std::string> aliases;
  std::vector<std::string> static_ips;
  std::string static_mac;
  bool publishes_ports = false;

  /// The host's end of the veth. It differs between containers, so the teardown after a failed start cannot
  /// remove the port of another one.
  std::string link() const { return "kc-" + pki::sha256(id + '/' + network).substr(0, 12); }
};

/// netavark writes null for a field that is not set.
template <typename T>
T optional_field(const nlohmann::json& object, const char* key) {
  return object.contains(key) && !object.at(key).is_null() ? object.at(key).get<T>() : T();
}

Result<ContainerRequest> read_container_request(const std::string& text) {
  try {
    const nlohmann::json input = nlohmann::json::parse(text);
    const nlohmann::json& options = input.at("network_options");
    return ContainerRequest{
        .id = input.at("container_id").get<std::string>(),
        .name = input.at("container_name").get<std::string>(),
        .network = input.at("network").at("name").get<std::string>(),
        .interface = options.at("interface_name").get<std::string>(),
        .aliases = optional_field<std::vector<std::string>>(options, "aliases"),
        .static_ips = optional_field<std::vector<std::string>>(options, "static_ips"),
        .static_mac = optional_field<std::string>(options, "static_mac"),
        .publishes_ports = !optional_field<nlohmann::json>(input, "port_mappings").empty()};
  } catch (const nlohmann::json::exception& error) {
    return fail(ErrorCode::malformed, std::string("cannot read the request of netavark: ") + error.what());
  }
}

Result<ContainerPorts> read_container_ports(const std::string& network, const FileIo& files) {
  const std::string path = resources::podman_ports_path(network);
  KILN_TRY_ASSIGN(const std::optional<std::string> text, files.read_if_there(path));
  if (!text)
    return fail(
        ErrorCode::not_found,
        fmt::format(
            "this node has no network {}: add it to the node's `podman.networks` and run `kiln apply`",
            config::in_backticks(network)));
  Result<ContainerPorts> ports = resources::read_ports_file(*text);
  if (!ports) return fail(ErrorCode::malformed, path + ": " + ports.error().text() + "; run `kiln apply`");
  return ports;
}

Error unknown_container_port(const ContainerRequest& request, const ContainerPorts& ports) {
  std::vector<std::string> names;
  for (const auto& [name, port] : ports)
    if (port.refusal.empty()) names.push_back(name);
  const std::vector<std::string> near = near_names(request.name, names);
  return {
      ErrorCode::not_found,
      fmt::format("switch `{}` has no port {}: give the container the name of a port with --name{}, or add "
                  "the port and run `kiln apply`",
                  request.network, config::in_backticks(request.name),
                  names.empty() ? "" : " (" + (near.empty() ? names_in_short(names) : near.front()) + ')')};
}

/// Returns why the options of podman contradict the port, or "".
std::string find_contradiction(const ContainerRequest& request, const ContainerPort& port) {
  if (!request.static_mac.empty() && parse_mac(request.static_mac) != parse_mac(port.mac))
    return fmt::format("its MAC address is {}, not {}; remove --mac-address", port.mac, request.static_mac);
  for (const std::string& wanted : request.static_ips)
    if (std::ranges::none_of(port.addresses, [&](const std::string& address) {
          return Ip::parse(address.substr(0, address.find('/'))) == Ip::parse(wanted);
        }))
      return fmt::format("it does not have the address {}; remove --ip, or change the port's `ip`", wanted);
  return "";
}

/// The port with the container's name, or else with one of its aliases.
Result<ContainerPort> choose_container_port(const ContainerRequest& request, const ContainerPorts& ports) {
  auto found = ports.find(request.name);
  for (const std::string& alias : request.aliases)
    if (found == ports.end()) found = ports.find(alias);
  if (found == ports.end()) return std::unexpected(unknown_container_port(request, ports));
  const auto& [name, port] = *found;
  const std::string why = port.refusal.empty() ? find_contradiction(request, port) : port.refusal;
  if (why.empty()) return port;
  return fail(ErrorCode::precondition,
              fmt::format("the container cannot use port `{}/{}`: {}", request.network, name, why));
}

bool is_in_subnet(const std::string& ip, const std::string& address) {
  const std::optional<Prefix> subnet = Prefix::parse(address);
  const std::optional<Ip> parsed = Ip::parse(ip);
  return subnet && parsed && subnet->contains(*parsed);
}

/// eth0 gets the metric of podman's own networks, and is preferred to eth1.
int route_metric(std::string_view interface) {
  constexpr int kPodmanMetric = 100;
  const std::size_t digits = interface.find_last_not_of("0123456789") + 1;
  return kPodmanMetric + std::min(number_in<int>(interface.substr(digits)).value_or(0), kPodmanMetric);
}

std::vector<std::string> container_ip_commands(const ContainerPort& port, const std::string& interface) {
  std::vector<std::string> commands{"link set dev " + interface + " up"};
  // Duplicate address detection would keep an IPv6 address unusable for a second.
  for (const std::string& address : port.addresses)
    commands.push_back(
        fmt::format("address add {} dev {}{}", address, interface, address.contains(':') ? " nodad" : ""));
  for (const ContainerRoute& route : port.routes) {
    const bool is_neighbour =
        route.via.empty() || std::ranges::any_of(port.addresses, [&](const std::string& own) {
          return is_in_subnet(route.via, own);
        });
    commands.push_back(fmt::format("route append {}{} dev {} metric {}{}", route.to,
                                   route.via.empty() ? "" : " via " + route.via, interface,
                                   route_metric(interface), is_neighbour ? "" : " onlink"));
  }
  return commands;
}

/// podman shows this in `podman inspect`, and writes /etc/resolv.conf from it.
std::string container_status(const ContainerPort& port, const std::string& interface) {
  nlohmann::json subnets = nlohmann::json::array();
  for (const std::string& address : port.addresses) {
    nlohmann::json& subnet = subnets.emplace_back(nlohmann::json{{"ipnet", address}});
    for (const ContainerRoute& route : port.routes)
      if (route.to.ends_with("/0") && is_in_subnet(route.via, address)) subnet["gateway"] = route.via;
  }
  nlohmann::json status{{"dns_server_ips", port.dns_servers}, {"dns_search_domains", port.search_domains}};
  status["interfaces"][interface] = {{"mac_address", port.mac}, {"subnets", subnets}};
  return json_line(status) + '\n';
}

Result<std::string> set_up_container(const ContainerRequest& request, const std::string& netns,
                                     const NetavarkHost& host) {
  if (!config::is_normal(Format::link_name, request.interface))
    return fail(ErrorCode::precondition,
                config::in_backticks(request.interface) + " is not " + config::wanted(Format::link_name));
  KILN_TRY_ASSIGN(const ContainerPorts ports, read_container_ports(request.network, *host.files));
  KILN_TRY_ASSIGN(const ContainerPort port, choose_container_port(request, ports));
  if (request.publishes_ports)
    host.warn(fmt::format("--publish has no effect on network `{}`; use a floating IP or a load balancer",
                          request.network));
  KILN_TRY(host.run(transport::connect_container_script(
      {.link = request.link(),
       .netns = netns,
       .inner = request.interface,
       .port = port.name,
       .quoted_port = json_line(port.name),
       .mac = port.mac,
       .addresses = port.addresses,
       .mtu = port.mtu,
       .commands = container_ip_commands(port, request.interface),
       .settings = interface_settings(port.name, {{"attached-mac", port.mac},
                                                  {resources::kContainerKey, request.id},
                                                  {resources::kContainerNetworkKey, request.network}})})));
  return container_status(port, request.interface);
}

}  // namespace

Result<std::string> answer_netavark(const std::vector<std::string>& words, const NetavarkHost& host) {
  const auto is = [&](const char* verb, std::size_t count) {
    return words.size() == count && words[0] == verb;
  };
  if (is("info", 1)) return json_line({{"version", host.version}, {"api_version", "1.0.0"}}) + '\n';
  if (!is("create", 1) && !is("sweep", 1) && !is("setup", 2) && !is("teardown", 2))
    return fail(ErrorCode::precondition,
                "expected `info`, `create`, `sweep`, `setup NETNS` or `teardown NETNS`");
  if (!host.is_root)
    return fail(ErrorCode::denied,
                "rootless podman cannot connect a container to Open vSwitch: run podman as root");
  if (is("create", 1))
    return fail(
        ErrorCode::precondition,
        "kiln creates these networks: add the switch to the node's `podman.networks` and run `kiln apply`");
  if (is("sweep", 1)) return host.run(transport::sweep_containers_script());
  KILN_TRY_ASSIGN(const ContainerRequest request, read_container_request(host.read_input()));
  if (is("setup", 2)) return set_up_container(request, words[1], host);
  return host.run(transport::disconnect_container_script(request.link()));
}

std::string netavark_error(const Error& error) {
  return json_line({{"error", error.text()}}) + '\n';
}

}  // namespace kiln::guests
