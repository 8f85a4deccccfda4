#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& copp() {
  static const RowKind kKind{
      .name = "copp",
      .called = "control plane policy",
      .one = "control plane policy",
      .what = "Rate limits for the packets that are sent to ovn-controller (ovn-nb(5)).",
      .table = "Copp",
      .block = {.name = "copp",
                .doc = "Control plane protection policies (Copp rows), by name.",
                .format = Format::network_name,
                .example = "strict"},
      .keys = {{.field = {.name = "meters",
                          .doc = "Copp.meters: maps a protocol to the name of the meter that limits it.",
                          .example = R"({ arp = "logs" })",
                          .other_keys = {"arp", "arp-resolve", "bfd", "dhcpv4-opts", "dhcpv4-relay",
                                         "dhcpv6-opts", "dns", "event-elb", "icmp4-error", "icmp6-error",
                                         "igmp", "nd-na", "nd-ns", "nd-ns-resolve", "nd-ra-opts", "reject",
                                         "svc-monitor", "tcp-reset"}},
                .otherwise = TextMap(),
                .column = "meters",
                .whole = true}},
      .unique_names = true};
  return kKind;
}

}  // namespace kiln::catalog
