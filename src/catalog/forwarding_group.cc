#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& forwarding_group() {
  static const RowKind kKind{
      .name = "forwarding-group",
      .called = "forwarding group",
      .one = "forwarding group",
      .what = "A virtual address whose traffic is spread over ports of one switch (ovn-nb(5)).",
      .table = "Forwarding_Group",
      .block = {.name = "forwarding-groups",
                .doc = "Forwarding_Group rows, by name.",
                .format = Format::network_name,
                .example = "pair"},
      .parent = logical_switch,
      .held_in = "forwarding_groups",
      .on = "switch",
      .needs_parent = "it belongs to this switch",
      .keeps_parent = true,
      .keys =
          {{.field = {.name = "name",
                      .doc = "Forwarding_Group.name. Defaults to `<switch>-<group>`.",
                      .format = Format::northbound_name,
                      .example = R"("ls1-pair")",
                      .own = true},
            .column = "name"},
           {.field = {.name = "vip",
                      .doc = "Forwarding_Group.vip: the IPv4 address for which OVN answers ARP requests.",
                      .format = Format::ip,
                      .example = R"("172.16.255.100")",
                      .required = true},
            .column = "vip"},
           {.field = {.name = "vmac",
                      .doc = "Forwarding_Group.vmac: the MAC address in those answers.",
                      .format = Format::mac,
                      .example = R"("02:ac:10:ff:00:64")",
                      .required = true},
            .column = "vmac"},
           {.field = {.name = "child-ports",
                      .doc = "Forwarding_Group.child_port: the names in OVN of the switch ports.",
                      .format = Format::northbound_name,
                      .minimum = 1,
                      .example = R"(["ls1-vm1", "ls1-vm2"])",
                      .required = true},
            .otherwise = std::vector<std::string>(),
            .column = "child_port"},
           {.field = {.name = "liveness",
                      .doc =
                          "Forwarding_Group.liveness: if true, only ports on reachable chassis get traffic.",
                      .example = "true"},
            .otherwise = false,
            .column = "liveness"}},
      .moved =
          {.name = "moved",
           .doc = "Previous name in the configuration, as `<switch>/<name>`. The row is kept, not recreated.",
           .format = Format::northbound_name,
           .example = R"("old/pair")",
           .own = true},
      .telling = {"vip"},
      .steers = Steers::always};
  return kKind;
}

}  // namespace kiln::catalog
