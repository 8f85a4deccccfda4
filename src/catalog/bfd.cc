#include <optional>

#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& bfd() {
  static const RowKind kKind{
      .name = "bfd",
      .called = "BFD session",
      .one = "BFD session",
      .what = "A BFD session that monitors a next hop of a router (ovn-nb(5)).",
      .table = "BFD",
      .block = {.name = "bfd-sessions",
                .doc = "BFD rows, by name. The name is used only in the configuration.",
                .format = Format::network_name,
                .example = "upstream"},
      .keys =
          {{.field = {.name = "logical-port",
                      .doc = "BFD.logical_port: the name in OVN of the router port that runs the session. "
                             "The port must be in the configuration.",
                      .format = Format::northbound_name,
                      .example = R"("r1-outside")",
                      .required = true},
            .column = "logical_port",
            // ovn-northd 25.03 and 26.03 crash on a session whose port does not exist.
            .requires_named = logical_router_port},
           {.field = {.name = "dst-ip",
                      .doc = "BFD.dst_ip: the address of the peer.",
                      .format = Format::ip,
                      .example = R"("203.0.113.1")",
                      .required = true},
            .column = "dst_ip"},
           {.field = {.name = "min-tx",
                      .doc = "BFD.min_tx: the shortest interval between sent packets. Defaults to 1000.",
                      .minimum = 1,
                      .maximum = 2147483647,
                      .unit = "milliseconds",
                      .example = "300"},
            .otherwise = std::optional<int>(),
            .column = "min_tx"},
           {.field = {.name = "min-rx",
                      .doc = "BFD.min_rx: the shortest interval between received packets. Defaults to 1000.",
                      .minimum = 0,
                      .maximum = 2147483647,
                      .unit = "milliseconds",
                      .example = "300"},
            .otherwise = std::optional<int>(),
            .column = "min_rx"},
           {.field = {.name = "detect-mult",
                      .doc =
                          "BFD.detect_mult: the session is down after this many lost packets. Defaults to 5.",
                      .minimum = 1,
                      .maximum = 255,
                      .example = "3"},
            .otherwise = std::optional<int>(),
            .column = "detect_mult"}},
      .name_column = "",
      .telling = {"logical_port", "dst_ip"},
      .identity = {"logical-port", "dst-ip"},
      .unique_identity = true};
  return kKind;
}

}  // namespace kiln::catalog
