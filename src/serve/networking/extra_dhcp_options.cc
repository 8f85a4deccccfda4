#include "serve/networking/extra_dhcp_options.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "base/number.h"
#include "base/text.h"
#include "catalog/dhcp_option_types.h"
#include "network/recipes/match_text.h"

namespace kiln::serve {
namespace {

/// Clients use the names of dnsmasq, or the numbers of the options.
std::string ovn_option_name(std::string name, bool v6) {
  using Aliases = std::map<std::string, std::string>;
  static const Aliases kV4{{"1", "netmask"},
                           {"3", "router"},
                           {"6", "dns_server"},
                           {"7", "log_server"},
                           {"9", "lpr_server"},
                           {"12", "hostname"},
                           {"15", "domain_name"},
                           {"16", "swap_server"},
                           {"19", "ip_forward_enable"},
                           {"21", "policy_filter"},
                           {"23", "default_ttl"},
                           {"26", "mtu"},
                           {"28", "broadcast_address"},
                           {"31", "router_discovery"},
                           {"32", "router_solicitation"},
                           {"35", "arp_cache_timeout"},
                           {"36", "ethernet_encap"},
                           {"37", "tcp_ttl"},
                           {"38", "tcp_keepalive_interval"},
                           {"41", "nis_server"},
                           {"42", "ntp_server"},
                           {"44", "netbios_name_server"},
                           {"46", "netbios_node_type"},
                           {"51", "lease_time"},
                           {"54", "server_id"},
                           {"58", "T1"},
                           {"59", "T2"},
                           {"66", "tftp_server"},
                           {"67", "bootfile_name"},
                           {"119", "domain_search_list"},
                           {"121", "classless_static_route"},
                           {"150", "tftp_server_address"},
                           {"210", "path_prefix"},
                           {"249", "ms_classless_static_route"},
                           {"252", "wpad"},
                           {"255", "next_server"},
                           {"arp-timeout", "arp_cache_timeout"},
                           {"domain-search", "domain_search_list"},
                           {"server-ip-address", "next_server"},
                           {"tcp-keepalive", "tcp_keepalive_interval"}};
  static const Aliases kV6{{"2", "server_id"},
                           {"23", "dns_server"},
                           {"24", "domain_search"},
                           {"39", "fqdn"},
                           {"59", "bootfile_name"}};
  const Aliases& aliases = v6 ? kV6 : kV4;
  if (const auto alias = aliases.find(name); alias != aliases.end()) return alias->second;
  std::ranges::replace(name, '-', '_');
  return name;
}

std::string unwrapped(std::string_view value, char first, char last) {
  const std::string_view trimmed = trim(value);
  const bool is_wrapped = trimmed.size() >= 2 && trimmed.front() == first && trimmed.back() == last;
  return std::string(is_wrapped ? trimmed.substr(1, trimmed.size() - 2) : value);
}

/// Empty if one is not valid. In `routes`, every other one is a destination.
std::vector<std::string> addresses_in_option(const std::string& value, bool v6, bool are_routes) {
  std::vector<std::string> items;
  for (const std::string& item : split(unwrapped(value, '{', '}'), ',')) {
    const bool is_destination = are_routes && items.size() % 2 == 0;
    const std::optional<Prefix> address = Prefix::parse(unwrapped(trim(item), '[', ']'));
    if (!address || address->address.v6 != v6 || item.contains('/') != is_destination) return {};
    items.push_back(is_destination ? cidr_text(address->network()) : address->address.text());
  }
  return are_routes && items.size() % 2 != 0 ? std::vector<std::string>() : items;
}

/// Values become part of a logical flow, so each is rebuilt from what was parsed, or quoted.
std::optional<std::string> ovn_option_value(const std::string& value, catalog::DhcpType type, bool v6,
                                            int defaults) {
  using enum catalog::DhcpType;
  if (type == address || type == addresses || type == routes) {
    const std::vector<std::string> items = addresses_in_option(value, v6, type == routes);
    return items.empty() || (type == address && items.size() > 1) ? std::nullopt
                                                                  : std::optional(network::match_set(items));
  }
  if (type == mac) return parse_mac(value).transform(mac_text);
  // OVN sends an address without quotes as four bytes, which a client reads as a name (RFC 2132, 9.4).
  if (const std::optional<Ip> ip = Ip::parse(value);
      type == host && ip && !ip->v6 && defaults < kRowsLikeNeutrons)
    return ip->text();
  if (type == string || type == domains || type == host) {
    std::string content = unwrapped(value, '"', '"');
    if (type == domains) std::erase(content, ' ');
    const bool is_printable = std::ranges::all_of(content, [](char c) { return c >= ' ' && c <= '~'; });
    return is_printable && !content.empty() ? std::optional(network::match_string(content)) : std::nullopt;
  }
  const std::map<catalog::DhcpType, std::uint64_t> largest{
      {flag, 1}, {uint8, 255}, {uint16, 65535}, {uint32, 4294967295}};
  const std::optional<std::uint64_t> read = number_in<std::uint64_t>(value);
  return read && largest.contains(type) && *read <= largest.at(type) ? std::optional(std::to_string(*read))
                                                                     : std::nullopt;
}

}  // namespace

std::vector<std::string> routes_in_dhcp_option(const std::string& value) {
  const std::vector<std::string> items = addresses_in_option(value, false, true);
  std::vector<std::string> routes;
  for (std::size_t at = 0; at < items.size(); at += 2) routes.push_back(items[at] + ',' + items[at + 1]);
  return routes;
}

ExtraDhcpOptions ExtraDhcpOptions::of(const Json& port, bool v6, int defaults) {
  ExtraDhcpOptions found;
  for (const Json& extra : port.at("extra_dhcp_opts")) {
    if ((number(extra, "ip_version") == 6) != v6) continue;
    const std::string& given = text(extra, "opt_name");
    const std::string& written = text(extra, "opt_value");
    if (given == "dhcp_disabled") {
      found.is_disabled = written == "true" || written == "True" || written == "TRUE";
      continue;
    }
    const std::string name = ovn_option_name(given, v6);
    const catalog::DhcpOption* const option =
        name == "server_mac" ? nullptr : catalog::find_dhcp_option(name, v6);
    const std::optional<std::string> value =
        option == nullptr ? std::nullopt : ovn_option_value(written, option->type, v6, defaults);
    if (!value)
      found.ignored.push_back(given);
    else if (name == "classless_static_route")
      found.routes = routes_in_dhcp_option(*value);
    else
      found.options[name] = *value;
    // Some clients read the boot server from option 150, and others from `siaddr`.
    if (value && given == "server-ip-address") found.options.emplace("tftp_server_address", *value);
  }
  return found;
}

}  // namespace kiln::serve
