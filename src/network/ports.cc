#include "network/ports.h"

#include <algorithm>

#include "catalog/catalog.h"
#include "catalog/port_security.h"

namespace kiln::network {

std::vector<PortAddress> addresses_of(const Row& port) {
  if (port.kind == &catalog::logical_router_port()) return {{parse_mac(port.text("mac")), networks_of(port)}};
  std::vector<PortAddress> addresses;
  const auto add = [&](const std::string& entry) {
    PortAddress address;
    for_each_word(entry, [&](std::string_view word) {
      if (const auto mac = parse_mac(word))
        address.mac = mac;
      else if (const auto ip = Prefix::parse(word))
        address.ips.push_back(*ip);
    });
    if (address.mac || !address.ips.empty()) addresses.push_back(std::move(address));
  };
  port.for_each("addresses", add);
  if (const std::string* assigned = port.column("dynamic_addresses").only_string()) add(*assigned);
  return addresses;
}

std::vector<Ip> ips_of(const Row& port) {
  std::vector<Ip> ips;
  const auto add = [&](const std::string& entry) {
    for_each_word(entry, [&](std::string_view word) {
      if (const auto ip = parse_mac(word) ? std::nullopt : Prefix::parse(word)) ips.push_back(ip->address);
    });
  };
  port.for_each(port.kind == &catalog::logical_router_port() ? "networks" : "addresses", add);
  if (const std::string* assigned = port.column("dynamic_addresses").only_string()) add(*assigned);
  return ips;
}

std::optional<Ip> first_ip(const Row& port, bool v6) {
  const std::vector<Ip> ips = ips_of(port);
  const auto found = std::ranges::find(ips, v6, &Ip::v6);
  return found == ips.end() ? std::nullopt : std::optional(*found);
}

std::string mac_of(const Row& port) {
  for (const PortAddress& address : addresses_of(port))
    if (address.mac) return mac_text(*address.mac);
  return {};
}

bool is_dynamic(const Row& port) {
  bool found = false;
  port.for_each("addresses", [&](const std::string& entry) { found = found || entry.contains("dynamic"); });
  return found;
}

std::optional<std::vector<Prefix>> allowed_networks(const Row& port) {
  std::vector<Prefix> networks;
  for (std::string entry :
       (port.columns == nullptr ? catalog::port_security(*port.spec()) : port.value("port-security"))
           .as_strings()) {
    const std::size_t known = networks.size();
    std::ranges::replace(entry, ',', ' ');
    for_each_word(entry, [&](std::string_view word) {
      // A network whose host bits are set allows only that address.
      if (const auto written = parse_mac(word) ? std::nullopt : Prefix::parse(word))
        networks.push_back(*written == written->network() ? *written : Prefix::of(written->address));
    });
    if (networks.size() == known) return std::nullopt;
  }
  return networks.empty() ? std::nullopt : std::optional(networks);
}

std::vector<Ip> allocated_ips(const Row& port) {
  std::vector<Ip> ips;
  for_each_word(port.column("external_ids").at(kAllocatedKey).value_or(""), [&](std::string_view word) {
    if (const auto ip = Ip::parse(word)) ips.push_back(*ip);
  });
  return ips;
}

Allocation allocation_of(const RowSpec& spec) {
  const std::string_view all = spec.allocated.text();
  const std::string_view first = all.substr(0, all.find(' '));
  if (!spec.derives_mac || !parse_mac(first)) return {.mac = {}, .ips = all};
  return {.mac = first, .ips = all.substr(std::min(first.size() + 1, all.size()))};
}

std::vector<std::string> address_columns(const Row& port) {
  if (port.kind == &catalog::logical_router()) return {"nat"};
  if (port.kind == &catalog::logical_router_port()) return {"mac", "networks"};
  std::vector<std::string> columns{"addresses", "dynamic_addresses"};
  if (port.column("external_ids").find(kAllocatedKey) != nullptr) columns.emplace_back("external_ids");
  return columns;
}

std::vector<Prefix> networks_of(const Row& router_port) {
  std::vector<Prefix> networks;
  router_port.for_each("networks", [&](const std::string& text) {
    if (const auto network = Prefix::parse(text)) networks.push_back(*network);
  });
  return networks;
}

const std::string& peer_of(const Row& port) {
  static const std::string kNone;
  if (port.kind == &catalog::logical_router_port()) return port.text("peer");
  return port.text("type") == "router" ? port.option("router-port") : kNone;
}

bool is_host_port(const Row& port) {
  const std::string& type = port.text("type");
  return type.empty() || type == "localport" || type == "external" || type == "virtual";
}

std::string physnet_of(const Row& port) {
  return port.text("type") == "localnet" ? port.option("network_name") : "";
}

int vlan_of(const Row& port) {
  const std::int64_t requested = port.number("tag-request").value_or(0);
  return static_cast<int>(requested != 0 ? requested : port.column("tag").as_integer().value_or(0));
}

BackendMapping read_backend_mapping(const std::string& text) {
  const std::size_t colon = text.find(':');
  BackendMapping mapping{.port = text.substr(0, colon)};
  if (colon == std::string::npos) return mapping;
  const std::string rest = text.substr(colon + 1);
  const bool v6 = rest.starts_with('[');
  const std::size_t end = rest.find(':', v6 ? rest.find(']') : 0);
  const std::string source = rest.substr(0, end);
  mapping.source = Ip::parse(v6 && source.ends_with(']') ? source.substr(1, source.size() - 2) : source);
  mapping.is_remote = end != std::string::npos;
  return mapping;
}

}  // namespace kiln::network
