#include "catalog/catalog.h"

// ovn-nb(5), DHCP_Options. A port names the one with which OVN answers its requests. Rows have no name: the
// mark tells which is which.

namespace kiln::catalog {

const RowKind& dhcp_options() {
  static const RowKind kKind{
      .name = "dhcp-options",
      .called = "DHCP option set",
      .one = "DHCP option set",
      .what = "The options that OVN sends in replies to DHCP requests (ovn-nb(5)).",
      .table = "DHCP_Options",
      .block = {.name = "dhcp-options",
                .doc = "DHCP_Options rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "office"},
      .keys =
          {{.field =
                {.name = "cidr",
                 .doc =
                     "DHCP_Options.cidr: the network of the ports' addresses. Ports outside it get no reply.",
                 .format = Format::network,
                 .example = "\"172.16.255.0/24\"",
                 .required = true},
            .column = "cidr"},
           {.field = {.name = "options",
                      .doc = "DHCP_Options.options, with OVN's key names. OVN replies only if `server_id`, "
                             "`server_mac` and `lease_time` are set. Write values in their natural type; "
                             "kiln adds the quotes and braces that OVN needs.",
                      .example =
                          "{ server_id = \"172.16.255.1\", server_mac = \"02:ac:10:ff:00:01\", "
                          "lease_time = 3600, dns_server = [\"192.0.2.53\"], domain_name = \"example.org\" }",
                      .keys = {{.name = "default_ttl", .minimum = 0, .maximum = 255},
                               {.name = "ethernet_encap", .choices = {"0", "1"}},
                               {.name = "ip_forward_enable", .choices = {"0", "1"}},
                               {.name = "mtu", .minimum = 68, .maximum = 65535},
                               {.name = "netbios_node_type", .minimum = 0, .maximum = 255},
                               {.name = "router_discovery", .choices = {"0", "1"}},
                               {.name = "tcp_ttl", .minimum = 0, .maximum = 255}}},
            .otherwise = TextMap(),
            .column = "options",
            .whole = true}},
      .name_column = "",
      .telling = {"cidr"},
      .identity = {"cidr"}};
  return kKind;
}

}  // namespace kiln::catalog
