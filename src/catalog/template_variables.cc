#include "catalog/catalog.h"
#include "model/field.h"
#include "model/row.h"

namespace kiln::catalog {

const RowKind& template_variables() {
  static const RowKind kKind{
      .name = "template-variables",
      .called = "template variable set",
      .one = "template variable set",
      .what = "The values of template variables on one chassis (ovn-nb(5)).",
      .table = "Chassis_Template_Var",
      .block =
          {.name = "template-variables",
           .doc =
               "Chassis_Template_Var rows, by name. The name is used only in the configuration. "
               "ovn-controller 26.03.1 aborts if the row of its chassis is deleted and later created again.",
           .format = Format::network_name,
           .example = "n1"},
      .keys = {{.field = {.name = "chassis",
                          .doc =
                              "Chassis_Template_Var.chassis. The chassis name of a node is the node's name.",
                          .format = Format::northbound_name,
                          .example = R"("n1")",
                          .required = true},
                .column = "chassis"},
               {.field = {.name = "variables",
                          .doc = "Chassis_Template_Var.variables. A match refers to a variable as `^NAME`.",
                          .example = R"({ resolver = "192.0.2.53" })",
                          .may_be_empty = true},
                .otherwise = TextMap(),
                .column = "variables",
                .whole = true}},
      .name_column = "",
      .telling = {"chassis"},
      .steers = Steers::always,
      .identity = {"chassis"},
      .unique_identity = true};
  return kKind;
}

}  // namespace kiln::catalog
