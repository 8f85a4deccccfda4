#include "catalog/catalog.h"
#include "catalog/shorthand_keys.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& health_check() {
  static const RowKind kKind{
      .name = "health-check",
      .called = "health check",
      .one = "health check",
      .what = "Monitors the backends of one virtual address of a load balancer (ovn-nb(5)).",
      .table = "Load_Balancer_Health_Check",
      .block = {.name = "health-checks",
                .doc = "Load_Balancer_Health_Check rows, by name. Each backend needs an entry in the load "
                       "balancer's `ip-port-mappings`.",
                .format = Format::network_name,
                .example = "http"},
      .parent = load_balancer,
      .held_in = "health_check",
      .on = "load balancer",
      .needs_parent = "it belongs to this load balancer",
      .keeps_parent = true,
      .keys =
          {{.field =
                {.name = "vip",
                 .doc = "Load_Balancer_Health_Check.vip: a key of the load balancer's `vips`, with its port.",
                 .format = Format::northbound_name,
                 .example = R"("203.0.113.80:80")",
                 .required = true},
            .column = "vip"},
           {.field = {.name = "options",
                      .doc = "Load_Balancer_Health_Check.options, with OVN's key names. Keys set by other "
                             "tools are kept.",
                      .example = R"({ interval = "2", failure_count = "2" })",
                      .keys = health_check_settings()},
            .otherwise = TextMap(),
            .column = "options"}},
      .moved = {.name = "moved",
                .doc = "Previous name in the configuration, as `<load balancer>/<name>`. The row is kept, "
                       "not recreated.",
                .format = Format::northbound_name,
                .example = R"("old/http")",
                .own = true},
      .name_column = "",
      .telling = {"vip"},
      .steers = Steers::always,
      .identity = {"vip"}};
  return kKind;
}

}  // namespace kiln::catalog
