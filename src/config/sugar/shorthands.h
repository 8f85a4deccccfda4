#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/address_pool.h"
#include "base/diag.h"
#include "base/ip.h"
#include "config/sugar/expand.h"
#include "config/sugar/kept_addresses.h"
#include "config/sugar/shared_addresses.h"
#include "model/row.h"
#include "model/spec.h"

/// Subnets, security groups, uplinks and the other shorthands of logical networks. Each has a file here.

namespace kiln::config {

bool uses_shorthands(const Desired& desired);

/// Expands the shorthands of logical networks to plain rows. Every reference must be defined.
void expand_shorthands(Desired& desired, const LiveAddresses& live, Diags& diags);

/// Updates the rows and workloads of an expanded configuration, so that ports keep their live addresses. It
/// expands the shorthands again if that can change anything. If that fails, `desired` is unchanged.
void keep_live_addresses(Desired& desired, const LiveAddresses& live, Diags& diags);

/// Replaces the rows by those of an earlier version of the defaults.
void use_earlier_defaults(Desired& desired, int version);

/// One subnet of a switch.
struct Subnet {
  Prefix network;
  Ip gateway;        ///< also the address of the DHCP server, so it is reserved even without a router
  std::string dhcp;  ///< its DHCP option set, or ""
};

/// The element of a vector of subnets that has `ip` among its host addresses, or null.
auto subnet_with(auto& subnets, const Ip& ip) -> decltype(subnets.data()) {
  for (auto& subnet : subnets)
    if (IpRange::hosts_of(subnet.network).contains(ip)) return &subnet;
  return nullptr;
}

inline bool uses_slaac(const RowSpec& on) {
  return on.text("ipv6-mode") != "dhcpv6-stateful";
}
/// By switch.
using Subnets = std::map<std::string, std::vector<Subnet>>;
/// The source addresses of health checks, each with the length of its subnet, by switch.
using MonitorAddresses = std::map<std::string, std::vector<Prefix>>;

/// The load balancers with `dns-name`, by the switches in whose domains they have it.
using NamedBalancers = std::map<std::string, std::vector<const RowSpec*>>;

/// The backends of load balancers with `health-check`. Port groups must have their members.
struct CheckedBackends {
  std::set<std::string> switches;  ///< of those that are written as ports
  std::set<Ip> addresses;          ///< those that are written as addresses
};
CheckedBackends checked_backends(Desired& desired);

/// False if the expansion is certain to allocate no address, to a port or to a health check.
bool may_allocate_addresses(const Desired& desired);

bool has_rows_to_split(const Desired& desired);
/// Reports the rules that a file cannot add to a group.
void check_added_rules(Expansion& to, const SecurityGroupSpec& group, bool has_members);
/// Filters the networks in `outbound` of a router's uplink. `inside` are the sources that no packet from
/// outside has.
void admit_only_replies(Expansion& to, const RowSpec& router, const std::vector<const network::Link*>& links,
                        const std::set<Prefix>& inside);

// The steps of expand_shorthands(), in its order.
bool check_peering_limit(const Desired& desired, Diags& diags);
void split_rows(Expansion& to);
Subnets expand_subnets(Expansion& to, const KeptAddresses& kept);
void expand_group_members(Expansion& to);
MonitorAddresses expand_port_addresses(Expansion& to, const Subnets& subnets, const KeptAddresses& kept);
void expand_rate_limits(Expansion& to);
void expand_peers(Expansion& to);
void expand_floating_ips(Expansion& to);
void expand_forwards(Expansion& to);
NamedBalancers expand_load_balancers(Expansion& to, const MonitorAddresses& monitors);
void expand_dns_names(Expansion& to, const NamedBalancers& balancers);
/// Takes the load balancers of a router with a gateway off the switches whose routed TCP they would break.
void spare_routed_vlans(Expansion& to);
void expand_security_rules(Expansion& to, const std::vector<SharedAddress>& shared);
void check_security_groups(Expansion& to);
/// Applies the ingress rules of the groups to the datagrams that OVN takes for its own DNS answers.
void close_dns_bypass(Expansion& to);
void fit_audit_mode(Expansion& to);
void expand_physnet_uplinks(Expansion& to);

/// True if this release of OVN has DNS.options.
bool has_dns_options(const std::string& release);
/// Warns about the names that guests cannot resolve on an earlier one. `release` is "" if it is only known to
/// be earlier, and then the warning is limited to lookups with glibc.
void warn_about_old_dns(const Desired& desired, const std::string& release, Diags& diags);
/// Warns about keys of switches that another key makes useless.
void warn_about_unused_keys(Expansion& to);

/// Adds the port `localnet`, which bridges a switch to a physical network.
void add_localnet(Expansion& to, const std::string& on, const std::string& physnet, std::optional<int> vlan);
/// The domain of a switch's ports, or "" if they have no DNS names.
std::string dns_domain_of(Expansion& to, const RowSpec& on);

}  // namespace kiln::config
