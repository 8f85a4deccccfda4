#include "catalog/catalog.h"
#include "catalog/shorthand_keys.h"

// ovn-nb(5), Logical_Switch. Names are not unique in the schema: the mark tells which is kiln's.

namespace kiln::catalog {

const RowKind& logical_switch() {
  static const RowKind kKind{
      .name = "logical-switch",
      .called = "logical switch",
      .one = "switch",
      .what = "A logical switch (ovn-nb(5)).",
      .table = "Logical_Switch",
      .block = {.name = "switches",
                .doc = "Logical_Switch rows, by name.",
                .format = Format::network_name,
                .example = "ls1"},
      .keys =
          {{.field =
                {.name = "other-config",
                 .doc =
                     "Logical_Switch.other_config, with OVN's key names. Keys set by other tools are kept.",
                 .example = "{ mcast_snoop = \"true\", mcast_querier = \"false\" }",
                 .keys = {{.name = "broadcast-arps-to-all-routers", .choices = {"true", "false"}},
                          {.name = "mac_only", .choices = {"true", "false"}},
                          {.name = "mcast_flood_unregistered", .choices = {"true", "false"}},
                          {.name = "mcast_idle_timeout", .minimum = 15, .maximum = 3600},
                          {.name = "mcast_ip4_src", .format = Format::ip},
                          {.name = "mcast_ip6_src", .format = Format::ip},
                          {.name = "mcast_querier", .choices = {"true", "false"}},
                          {.name = "mcast_query_interval", .minimum = 1, .maximum = 3600},
                          {.name = "mcast_query_max_response", .minimum = 1, .maximum = 10},
                          {.name = "mcast_snoop", .choices = {"true", "false"}},
                          {.name = "mcast_table_size", .minimum = 1, .maximum = 32766},
                          {.name = "requested-tnl-key", .minimum = 1, .maximum = 16777215},
                          {.name = "subnet", .format = Format::network},
                          {.name = "vlan-passthru", .choices = {"true", "false"}}},
                 .other_keys = {"dhcp_relay_port", "dynamic-routing-advertise-ifname",
                                "dynamic-routing-arp-prefer-local", "dynamic-routing-bridge-ifname",
                                "dynamic-routing-redistribute", "dynamic-routing-vni",
                                "dynamic-routing-vxlan-ifname", "exclude_ips", "fdb_age_threshold",
                                "ic-vxlan_mode", "interconn-ts", "ipv6_prefix", "mcast_eth_src"}},
            .otherwise = TextMap(),
            .column = "other_config"},
           {.field = {.name = "load-balancers",
                      .doc = "Logical_Switch.load_balancer. Unmanaged load balancers stay attached.",
                      .format = Format::network_name,
                      .reference = "load-balancers",
                      .example = "[\"web\"]"},
            .otherwise = std::vector<std::string>(),
            .column = "load_balancer",
            .refers_to = load_balancer},
           {.field = {.name = "load-balancer-groups",
                      .doc = "Logical_Switch.load_balancer_group. Unmanaged groups stay attached.",
                      .format = Format::network_name,
                      .reference = "load-balancer-groups",
                      .example = R"(["shared"])"},
            .otherwise = std::vector<std::string>(),
            .column = "load_balancer_group",
            .refers_to = load_balancer_group,
            .strong = true},
           {.field = {.name = "dns-records",
                      .doc = "Logical_Switch.dns_records: the record sets that answer the queries of this "
                             "switch's ports. Unmanaged sets stay attached.",
                      .format = Format::network_name,
                      .reference = "dns",
                      .example = R"(["internal"])"},
            .otherwise = std::vector<std::string>(),
            .column = "dns_records",
            .refers_to = dns},
           {.field = {.name = "copp",
                      .doc = "Logical_Switch.copp: the control plane policy.",
                      .format = Format::network_name,
                      .reference = "copp",
                      .example = R"("strict")"},
            .column = "copp",
            .refers_to = copp}},
      .moved = {.name = "moved",
                .doc = "Previous name in the configuration. The rows of the switch and its ports are "
                       "renamed, not recreated.",
                .format = Format::network_name,
                .example = "\"ls0\"",
                .own = true},

      .steers = Steers::never,
      .sugar = switch_shorthands(),
      .unmanaged_children = {
          {"acls", "ACL"}, {"forwarding_groups", "forwarding group"}, {"qos_rules", "QoS rule"}}};
  return kKind;
}

}  // namespace kiln::catalog
