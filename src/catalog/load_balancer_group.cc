#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& load_balancer_group() {
  static const RowKind kKind{
      .name = "load-balancer-group",
      .called = "load balancer group",
      .one = "load balancer group",
      .what = "Load balancers that are attached to switches and routers together (ovn-nb(5)).",
      .table = "Load_Balancer_Group",
      .block = {.name = "load-balancer-groups",
                .doc = "Load_Balancer_Group rows, by name.",
                .format = Format::network_name,
                .example = "shared"},
      .keys =
          {{.field = {.name = "load-balancers",
                      .doc = "Load_Balancer_Group.load_balancer. Unmanaged load balancers stay in the group.",
                      .format = Format::network_name,
                      .reference = "load-balancers",
                      .example = R"(["web"])"},
            .otherwise = std::vector<std::string>(),
            .column = "load_balancer",
            .refers_to = load_balancer}},
      .unique_names = true,
      .telling = {"load_balancer"},
      .has_external_ids = false};
  return kKind;
}

}  // namespace kiln::catalog
