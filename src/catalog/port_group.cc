#include "catalog/catalog.h"

// ovn-nb(5), Port_Group: what a cloud calls a security group. An ACL's match names it as `@NAME`; northd
// makes the address sets NAME_ip4 and NAME_ip6 of its ports' addresses.

namespace kiln::catalog {

const RowKind& port_group() {
  static const RowKind kKind{
      .name = "port-group",
      .called = "port group",
      .one = "port group",
      .what = "A group of ports that share ACLs (ovn-nb(5)).",
      .table = "Port_Group",
      .block = {.name = "port-groups",
                .doc = "Port_Group rows, by name. An ACL match refers to a group as `@NAME`.",
                .format = Format::set_name,
                .example = "web"},
      .keys = {{.field = {.name = "ports",
                          .doc = "Port_Group.ports: logical switch ports from the configuration, as "
                                 "`<switch>/<port>`. A range such as `ls1/vm[1-3]` names several.",
                          .format = Format::port_key,
                          .reference = "ports",
                          .example = "[\"ls1/vm1\", \"ls1/vm2\"]",
                          .takes_ranges = true},
                .otherwise = std::vector<std::string>(),
                .column = "ports",
                .refers_to = logical_switch_port}},
      .unique_names = true,
      .telling = {"ports"},
      .sugar = {
          {.field =
               {.name = "exclusive",
                .doc = "If true, an unmanaged ACL on this port group is drift, and `kiln apply` removes it.",
                .example = "true"},
           .otherwise = false,
           .column = ""}}};
  return kKind;
}

}  // namespace kiln::catalog
