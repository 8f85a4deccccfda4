#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& dhcp_relay() {
  static const RowKind kKind{
      .name = "dhcp-relay",
      .called = "DHCP relay",
      .one = "DHCP relay",
      .what = "An external DHCPv4 server to which a router port relays requests (ovn-nb(5)).",
      .table = "DHCP_Relay",
      .block = {.name = "dhcp-relays",
                .doc = "DHCP_Relay rows, by name. They need OVN 24.09.",
                .format = Format::network_name,
                .example = "central"},
      .keys =
          {{.field = {.name = "servers",
                      .doc = "DHCP_Relay.servers: the IPv4 address of the DHCP server. OVN accepts only one.",
                      .format = Format::ip,
                      .example = R"("192.0.2.67")",
                      .required = true},
            .column = "servers"}},
      .telling = {"servers"},
      .since = "24.09"};
  return kKind;
}

}  // namespace kiln::catalog
