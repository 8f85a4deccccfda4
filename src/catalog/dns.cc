#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& dns() {
  static const RowKind kKind{
      .name = "dns",
      .called = "DNS record set",
      .one = "DNS record set",
      .what = "DNS records with which OVN answers the queries of ports (ovn-nb(5)).",
      .table = "DNS",
      .block = {.name = "dns",
                .doc = "DNS rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "internal"},
      .keys =
          {{.field = {.name = "records",
                      .doc =
                          "DNS.records: maps a name, in lower case and without a final dot, to addresses "
                          "separated by spaces. A name in `in-addr.arpa` or `ip6.arpa` maps to a host name.",
                      .example = R"({ "db.example.org" = "172.16.255.22 fd00::22" })"},
            .otherwise = TextMap(),
            .column = "records",
            .whole = true},
           {.field = {.name = "options",
                      .doc = "DNS.options, with OVN's key names. Keys set by other tools are kept.",
                      .example = R"({ ovn-owned = "true" })",
                      .keys = {{.name = "ovn-owned", .choices = {"true", "false"}}}},
            .otherwise = TextMap(),
            .column = "options",
            .since = "24.03"}},
      .name_column = "",
      .identity = {"records"}};
  return kKind;
}

}  // namespace kiln::catalog
