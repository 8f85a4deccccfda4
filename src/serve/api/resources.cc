#include "serve/api/resources.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <climits>
#include <string>
#include <utility>

#include "catalog/catalog.h"

namespace kiln::serve {
namespace {

using Attributes = std::vector<Attribute>;

Attribute list_of(std::string_view name, unsigned use, Kind kind, int longest = 0, Attributes members = {}) {
  return {.name = name,
          .kind = Kind::list,
          .use = use,
          .fallback = Json::array(),
          .maximum = longest,
          .members = {{.name = name, .kind = kind, .members = std::move(members)}}};
}

Attribute integer_from(std::string_view name, unsigned use, int minimum, int maximum, Json fallback = {}) {
  return {.name = name,
          .kind = Kind::integer,
          .use = use,
          .fallback = std::move(fallback),
          .minimum = minimum,
          .maximum = maximum};
}

Attribute choice_of(std::string_view name, unsigned use, Json fallback,
                    std::vector<std::string_view> choices) {
  return {.name = name, .use = use, .fallback = std::move(fallback), .choices = std::move(choices)};
}

Attribute routes_in(std::string_view name) {
  return list_of(name, kWrite, Kind::object, 0,
                 {{"destination", Kind::cidr, kRequired}, {"nexthop", Kind::ip, kRequired}});
}

Attribute fixed_ips_in(std::string_view name, unsigned use) {
  return list_of(name, use, Kind::object, 32, {{"subnet_id", Kind::id}, {"ip_address", Kind::ip}});
}

Attributes with_standard(Attributes own, bool has_tags = true) {
  Attributes all{{"id", Kind::id},
                 {"project_id", Kind::text, kCreate | kIndexed, ""},
                 {"tenant_id", Kind::text, kCreate | kComputed},
                 {"description", Kind::text, kWrite, ""},
                 {"created_at", Kind::text, kNullable},
                 {"updated_at", Kind::text, kNullable},
                 integer_from("revision_number", 0, 0, INT_MAX, 1)};
  if (has_tags) all.push_back(list_of("tags", kCreate, Kind::text, 50));
  all.insert(all.end(), own.begin(), own.end());
  return all;
}

Attribute indexed_name() {
  return {"name", Kind::text, kWrite | kIndexed, ""};
}

Attribute dns_text(std::string_view name, unsigned use) {
  return {name, Kind::text, use | kAnyCase, ""};
}

Attributes network_attributes() {
  constexpr unsigned kProvider = kWrite | kAdminSets | kAdminSees;
  return with_standard({indexed_name(),
                        {"admin_state_up", Kind::flag, kWrite, true},
                        {"status", Kind::text, kComputed},
                        {"shared", Kind::flag, kWrite | kAdminSets, false},
                        {"router:external", Kind::flag, kWrite | kAdminSets, false},
                        {"port_security_enabled", Kind::flag, kWrite, true},
                        integer_from("mtu", kWrite, 68, 65535, 1400),
                        choice_of("provider:network_type", kProvider, "geneve", {"geneve", "flat", "vlan"}),
                        {"provider:physical_network", Kind::text, kProvider | kNullable | kIndexed},
                        integer_from("provider:segmentation_id", kProvider | kNullable, 1, 4094),
                        dns_text("dns_domain", kWrite),
                        list_of("availability_zone_hints", kCreate, Kind::text),
                        list_of("availability_zones", kComputed, Kind::text),
                        list_of("subnets", kComputed, Kind::id)});
}

Attributes subnet_attributes() {
  const std::vector<std::string_view> modes{"dhcpv6-stateful", "dhcpv6-stateless", "slaac"};
  return with_standard({indexed_name(),
                        {"network_id", Kind::id, kCreate | kRequired | kIndexed},
                        integer_from("ip_version", kCreate | kRequired, 4, 6),
                        {"cidr", Kind::cidr, kCreate},
                        {"gateway_ip", Kind::ip, kWrite | kNullable},
                        list_of("allocation_pools", kWrite, Kind::object, 0,
                                {{"start", Kind::ip, kRequired}, {"end", Kind::ip, kRequired}}),
                        {"enable_dhcp", Kind::flag, kWrite, true},
                        list_of("dns_nameservers", kWrite, Kind::ip, 5),
                        routes_in("host_routes"),
                        choice_of("ipv6_address_mode", kCreate | kNullable, {}, modes),
                        choice_of("ipv6_ra_mode", kCreate | kNullable, {}, modes),
                        {"subnetpool_id", Kind::id, kCreate | kNullable | kIndexed},
                        integer_from("prefixlen", kCreate | kComputed | kNullable | kNotShown, 1, 128),
                        {"use_default_subnetpool", Kind::flag, kCreate | kComputed | kNotShown},
                        {"shared", Kind::flag, kComputed},
                        {"router:external", Kind::flag, kComputed}});
}

Attributes subnet_pool_attributes() {
  return with_standard({indexed_name(),
                        list_of("prefixes", kWrite | kRequired, Kind::cidr),
                        integer_from("ip_version", 0, 4, 6),
                        integer_from("min_prefixlen", kWrite, 0, 128),
                        integer_from("max_prefixlen", kWrite, 0, 128),
                        integer_from("default_prefixlen", kWrite, 0, 128),
                        integer_from("default_quota", kWrite | kNullable, 0, INT_MAX),
                        {"shared", Kind::flag, kCreate | kAdminSets, false},
                        {"is_default", Kind::flag, kWrite | kAdminSets, false},
                        {"address_scope_id", Kind::id, kComputed | kNullable}});
}

Attributes port_attributes() {
  return with_standard(
      {indexed_name(),
       {"network_id", Kind::id, kCreate | kRequired | kIndexed},
       {"admin_state_up", Kind::flag, kWrite, true},
       {"status", Kind::text, kComputed},
       {"mac_address", Kind::mac, kWrite},
       fixed_ips_in("fixed_ips", kWrite | kIndexed),
       dns_text("dns_name", kWrite | kIndexed),
       list_of("dns_assignment", kComputed, Kind::object, 0,
               {{"hostname"}, {"ip_address", Kind::ip}, {"fqdn"}}),
       {"device_id", Kind::text, kWrite | kIndexed, ""},
       {"device_owner", Kind::text, kWrite, ""},
       {"port_security_enabled", Kind::flag, kWrite, true},
       list_of("security_groups", kWrite | kIndexed, Kind::id),
       list_of("allowed_address_pairs", kWrite | kIndexed, Kind::object, 0,
               {{"ip_address", Kind::ip_or_cidr, kRequired | kKeepsHostBits}, {"mac_address", Kind::mac}}),
       list_of("extra_dhcp_opts", kWrite, Kind::object, 0,
               {{"opt_name", Kind::text, kRequired},
                {"opt_value", Kind::text, kRequired | kNullable},
                integer_from("ip_version", 0, 4, 6)}),
       {"binding:host_id", Kind::text, kWrite | kAdminSets | kAdminSees | kNullable, ""},
       {"binding:profile", Kind::text_map, kWrite | kAdminSets | kAdminSees, Json::object()},
       choice_of("binding:vnic_type", kWrite, "normal", {"normal"}),
       {"binding:vif_type", Kind::text, kComputed | kAdminSees},
       {"binding:vif_details", Kind::text_map, kComputed | kAdminSees}});
}

Attributes router_attributes() {
  return with_standard({indexed_name(),
                        {"admin_state_up", Kind::flag, kWrite, true},
                        {"status", Kind::text, kComputed},
                        routes_in("routes"),
                        list_of("availability_zone_hints", kCreate, Kind::text),
                        list_of("availability_zones", kComputed, Kind::text),
                        {.name = "external_gateway_info",
                         .kind = Kind::object,
                         .use = kWrite | kNullable,
                         .members = {{"network_id", Kind::id, kRequired},
                                     {"enable_snat", Kind::flag},
                                     fixed_ips_in("external_fixed_ips", 0)}}});
}

Attributes floating_ip_attributes() {
  return with_standard({{"floating_network_id", Kind::id, kCreate | kRequired | kIndexed},
                        {"floating_ip_address", Kind::ip, kCreate | kAdminSets | kNullable | kIndexed},
                        {"subnet_id", Kind::id, kCreate | kNullable},
                        {"port_id", Kind::id, kWrite | kNullable | kIndexed},
                        {"fixed_ip_address", Kind::ip, kWrite | kNullable},
                        {"router_id", Kind::id, kNullable | kIndexed},
                        {"status", Kind::text, kComputed},
                        dns_text("dns_name", kCreate),
                        dns_text("dns_domain", kCreate),
                        {"port_details", Kind::object, kComputed | kNullable},
                        list_of("port_forwardings", kComputed, Kind::object)});
}

Attributes port_forwarding_attributes() {
  return with_standard({{"floatingip_id", Kind::id, kIndexed | kNotShown},
                        choice_of("protocol", kWrite | kAnyCase, "tcp", {"tcp", "udp", "sctp"}),
                        integer_from("external_port", kWrite | kRequired, 1, 65535),
                        {"internal_port_id", Kind::id, kWrite | kRequired | kIndexed},
                        {"internal_ip_address", Kind::ip, kWrite},
                        integer_from("internal_port", kWrite | kRequired, 1, 65535)},
                       false);
}

Attributes security_group_attributes() {
  return with_standard({indexed_name(),
                        {"stateful", Kind::flag, kWrite, true},
                        list_of("security_group_rules", kComputed, Kind::object)});
}

Attributes security_rule_attributes() {
  return with_standard({{"security_group_id", Kind::id, kCreate | kRequired | kIndexed},
                        choice_of("direction", kCreate | kRequired, {}, {"ingress", "egress"}),
                        choice_of("ethertype", kCreate | kAnyCase, "IPv4", {"IPv4", "IPv6"}),
                        {"protocol", Kind::text, kCreate | kNullable},
                        integer_from("port_range_min", kCreate | kNullable, 0, 65535),
                        integer_from("port_range_max", kCreate | kNullable, 0, 65535),
                        {"remote_ip_prefix", Kind::ip_or_cidr, kCreate | kNullable},
                        {"remote_group_id", Kind::text, kCreate | kNullable | kIndexed}},
                       false);
}

Attributes quota_attributes() {
  Attributes all{{"id", Kind::id}, {"project_id", Kind::text, 0, ""}};
  for (const char* name : {"network", "subnet", "port", "router", "floatingip", "security_group",
                           "security_group_rule", "subnetpool"})
    all.push_back(integer_from(name, kUpdate | kNullable, -1, INT_MAX));
  return all;
}

}  // namespace

const std::vector<Resource>& all_resources() {
  // OVN ignores a DNS row that no switch refers to, so such rows hold the objects that are not networks.
  const RowKind& record = catalog::dns();
  static const std::vector<Resource> kAll{
      {Type::network, "network", "networks", "networks", "Network", catalog::logical_switch(),
       network_attributes()},
      {Type::subnet, "subnet", "subnets", "subnets", "Subnet", catalog::dhcp_options(), subnet_attributes()},
      {Type::port, "port", "ports", "ports", "Port", catalog::logical_switch_port(), port_attributes()},
      {Type::router, "router", "routers", "routers", "Router", catalog::logical_router(),
       router_attributes()},
      {Type::floating_ip, "floatingip", "floatingips", "floatingips", "Floating IP",
       catalog::logical_switch_port(), floating_ip_attributes()},
      {Type::security_group, "security_group", "security_groups", "security-groups", "Security group",
       catalog::port_group(), security_group_attributes()},
      {Type::security_group_rule, "security_group_rule", "security_group_rules", "security-group-rules",
       "Security group rule", catalog::acl(), security_rule_attributes()},
      {Type::subnet_pool, "subnetpool", "subnetpools", "subnetpools", "Subnet pool", record,
       subnet_pool_attributes()},
      {Type::port_forwarding, "port_forwarding", "port_forwardings", "port_forwardings", "Port forwarding",
       catalog::load_balancer(), port_forwarding_attributes()},
      {Type::project,
       "project",
       "projects",
       "",
       "Project",
       record,
       {{"id", Kind::id},
        {"name", Kind::text, kCreate | kRequired | kIndexed},
        {"description", Kind::text, kCreate, ""}}},
      {Type::quota, "quota", "quotas", "", "Quota", record, quota_attributes()},
      {Type::revocation,
       "revocation",
       "revocations",
       "",
       "Revocation",
       record,
       {{"id", Kind::id}, {"expires_at", Kind::text, 0, ""}}},
      {Type::signing_key,
       "signing_key",
       "signing_keys",
       "",
       "Signing key",
       record,
       {{"id", Kind::id}, {"salt", Kind::text, 0, ""}}}};
  return kAll;
}

const Resource& resource_of(Type type) {
  return all_resources().at(static_cast<std::size_t>(type));
}

Refusal not_found(Type type, std::string_view id) {
  const std::string title = resource_of(type).title;
  std::string name;
  for (std::size_t at = 0; at < title.size(); ++at)
    if (title[at] != ' ')
      name += at > 0 && title[at - 1] == ' ' ? static_cast<char>(std::toupper(title[at])) : title[at];
  return refuse(404, name + "NotFound", fmt::format("{} {} could not be found.", title, id));
}

}  // namespace kiln::serve
