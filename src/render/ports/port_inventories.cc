#include "render/ports/port_inventories.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/toml_string.h"
#include "network/host_settings.h"
#include "survey/port_list.h"

namespace kiln::render {
namespace {

using survey::ListedPort;

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

/// Makes distinct names of letters, digits and `punctuation`, whose first character replaces all others.
class PlainNames {
 public:
  explicit PlainNames(std::set<std::string> reserved = {}) : used_(std::move(reserved)) {}

  std::string make(std::string name, std::string_view punctuation) {
    std::ranges::replace_if(
        name, [&](char c) { return !is_letter_or_digit(c) && !punctuation.contains(c); },
        punctuation.front());
    if (name.empty() || !is_letter_or_digit(name.front())) name.insert(0, "x");
    std::string distinct = name;
    for (int& number = numbers_.try_emplace(name, 1).first->second; !used_.insert(distinct).second;)
      distinct = fmt::format("{}{}{}", name, punctuation.front(), ++number);
    return distinct;
  }

 private:
  std::set<std::string> used_;
  std::map<std::string, int> numbers_;
};

/// Ansible splits a host line like a shell, reads each value as a Python literal, and later evaluates the
/// Jinja templates in it.
std::string ansible_string(const std::string& text) {
  const bool is_template = text.contains("{{") || text.contains("{%") || text.contains("{#");
  std::string literal = "\"";
  for (const char c : text) {
    if (c == '{' && is_template)
      literal += R"({{ \"{\" }})";
    else if (c == '"' || c == '\'' || c == '\\' || static_cast<unsigned char>(c) < ' ')
      literal += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    else
      literal += c;
  }
  return literal + '"';
}

std::string ansible_list(const std::vector<std::string>& texts) {
  std::vector<std::string> items;
  items.reserve(texts.size());
  for (const std::string& text : texts) items.push_back(ansible_string(text));
  return '[' + join(items, ", ") + ']';
}

std::string ansible_variables(const ListedPort& port) {
  std::string line = " ansible_host=" + port.ips.front();
  for (const auto& [name, text] :
       {std::pair("port", &port.key), std::pair("name", &port.name), std::pair("mac", &port.mac),
        std::pair("dns_name", &port.dns_name), std::pair("node", &port.node)})
    if (!text->empty()) line += fmt::format(" kiln_{}='{}'", name, ansible_string(*text));
  return line + fmt::format(" kiln_ips='{}' kiln_floating_ips='{}'", ansible_list(port.ips),
                            ansible_list(port.floating_ips));
}

/// The values are addresses and domain names, which need no escapes. Without quotes, YAML 1.1 reads some of
/// them as numbers.
std::string yaml_list(const auto& values) {
  return fmt::format("[\"{}\"]", fmt::join(values, "\", \""));
}

/// The default routes that earlier interfaces of a guest have.
struct DefaultRoutes {
  std::set<bool> versions;  ///< of the gateways: true for IPv6
  int dhcp_clients = 0;
};

std::string cloud_init_dhcp(DefaultRoutes& routes) {
  constexpr int kDhcpMetric = 1024;  // of systemd-networkd; other clients have a lower default
  const int earlier = routes.dhcp_clients++;
  if (earlier == 0) return "      dhcp4: true\n";
  return fmt::format("      dhcp4: true\n      dhcp4-overrides:\n        route-metric: {}\n",
                     kDhcpMetric + earlier);
}

std::string cloud_init_interface(const ListedPort& port, DefaultRoutes& routes) {
  const network::HostSettings& settings = port.settings;
  std::string text = fmt::format("      match:\n        macaddress: \"{}\"\n", port.mac);
  if (settings.mtu) text += fmt::format("      mtu: {}\n", *settings.mtu);
  if (settings.addresses.empty()) return text + cloud_init_dhcp(routes);
  text += "      addresses: " + yaml_list(settings.addresses | std::views::transform(cidr_text)) + '\n';
  // With `routes`, cloud-init 22.4 loses the prefix length 0 unless it hands the file to Netplan.
  for (const Ip& gateway : settings.gateways)
    if (routes.versions.insert(gateway.v6).second)
      text += fmt::format("      gateway{}: \"{}\"\n", gateway.v6 ? 6 : 4, gateway.text());
  if (settings.dns_servers.empty()) return text;
  text += "      nameservers:\n        addresses: " +
          yaml_list(settings.dns_servers | std::views::transform(&Ip::text)) + '\n';
  if (!settings.search_domains.empty())
    text += "        search: " + yaml_list(settings.search_domains) + '\n';
  return text;
}

}  // namespace

std::string ports_hosts(const std::vector<ListedPort>& ports) {
  std::string text;
  PlainNames names({"localhost"});
  for (const ListedPort& port : ports) {
    if (port.ips.empty()) continue;
    std::string all = port.dns_name.empty() ? "" : names.make(port.dns_name, "-._") + ' ';
    if (port.name != port.dns_name) all += names.make(port.name, "-._");
    for (const std::string& ip : port.ips) text += fmt::format("{}\t{}\n", ip, trim(all));
  }
  return text;
}

std::string ports_ansible(const std::vector<ListedPort>& ports) {
  PlainNames names({"all", "ungrouped", "localhost"});
  std::string text;
  // A playbook that names a group must get all its members, so groups are named before hosts.
  std::map<std::pair<std::string, std::string>, std::string> group_names;
  for (const ListedPort& port : ports)
    for (const std::string& group : port.groups) group_names[{"", group}];
  for (auto& [group, name] : group_names) name = names.make(group.second, "_");
  std::map<std::pair<std::string, std::string>, std::string> members;
  for (const ListedPort& port : ports) {
    if (port.ips.empty()) continue;
    const std::string host = names.make(port.name, "-._");
    text += host + ansible_variables(port) + '\n';
    for (const std::string& group : port.groups) members[{"", group}] += host + '\n';
    members[{"switch_", port.on}] += host + '\n';
    if (!port.node.empty()) members[{"node_", port.node}] += host + '\n';
  }
  for (const auto& [group, hosts] : members)
    text += fmt::format(
        "\n[{}]\n{}",
        group_names.contains(group) ? group_names.at(group) : names.make(group.first + group.second, "_"),
        hosts);
  return text;
}

std::string ports_cloud_init(const std::vector<ListedPort>& ports, bool is_one_guest) {
  std::string interfaces;
  PlainNames names;
  DefaultRoutes routes;
  for (const ListedPort& port : ports) {
    if (!is_one_guest) routes = {};
    if (!port.mac.empty())
      interfaces +=
          fmt::format("    \"{}\":\n{}", names.make(port.name, "-_"), cloud_init_interface(port, routes));
  }
  return "network:\n  version: 2\n  ethernets:" + (interfaces.empty() ? " {}\n" : '\n' + interfaces);
}

// With `p2p`, Incus only creates the link. A `bridged` device would delete kiln's port when it stops.
std::string ports_incus(const std::vector<ListedPort>& ports) {
  std::string text = ports.empty() ? "devices: {}\n" : "devices:\n";
  int number = 0;
  for (const ListedPort& port : ports) {
    text +=
        fmt::format("  eth{0}:\n    type: nic\n    nictype: p2p\n    name: eth{0}\n    host_name: \"{1}\"\n",
                    number++, port.link);
    if (!port.mac.empty()) text += fmt::format("    hwaddr: \"{}\"\n", port.mac);
    if (port.settings.mtu) text += fmt::format("    mtu: \"{}\"\n", *port.settings.mtu);
  }
  return text;
}

std::string unattached_warning(const ListedPort& port) {
  return fmt::format(
      "warning: no workload attaches {0}, so the guest has no network. Add this table, and run `kiln "
      "apply`:\n"
      "  [workloads.NAME]\n  node = \"NODE\"\n  port = {1}\n  attach = \"{0}\"\n",
      port.link, toml_string(port.key));
}

}  // namespace kiln::render
