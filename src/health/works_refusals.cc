#include <algorithm>
#include <string>
#include <vector>

#include "health/works.h"
#include "health/works_parts.h"
#include "resources/ids.h"
#include "resources/ovs/rows.h"

namespace kiln::health {

RowsLook datapaths_look() {
  return {Database::open_vswitch, "Datapath", {"capabilities"}};
}

void add_refusal_trouble(const resources::Context& context, const NodeSpec& node,
                         std::vector<Finding>& troubles) {
  const auto* flows = context.facts.seen<FlowsSeen>(node.name, flows_look(resources::kIntegrationBridge));
  const auto* datapaths = context.facts.seen<RowsSeen>(node.name, datapaths_look());
  // The userspace datapath has all of these, so a row that lacks one is the kernel's.
  std::string lacking;
  if (datapaths != nullptr && node.integration_datapath() == "system")
    for (const auto& [uuid, row] : datapaths->rows())
      for (const char* feature : {"ct_state", "ct_state_nat", "ct_zone", "ct_mark", "ct_label"})
        if (column(row, "capabilities").at(feature) == "false")
          lacking += (lacking.empty() ? "" : ", ") + std::string(feature);
  const std::string refusal = flows == nullptr ? "" : flows->refusal;
  if (lacking.empty() && refusal.empty()) return;
  Finding trouble{
      resources::chassis_id(node.name), node.name,
      "Open vSwitch refuses the flows of ovn-controller, so ACLs and other changes do not take effect: ",
      "run `kiln logs " + node.name +
          " ovn-controller` to see the flow, remove the cause, and restart ovn-controller",
      Passing::after_steps};
  trouble.evidence += lacking.empty() ? refusal : "the kernel's conntrack lacks " + lacking;
  if (!lacking.empty()) {
    trouble.fix =
        "boot a kernel with conntrack zones, marks, labels and NAT, or set `datapath = \"netdev\"` in " +
        datapath_table(node, resources::kIntegrationBridge);
    trouble.passing = Passing::by_hand;
  } else if (refusal.contains("TABLE_FULL")) {
    trouble.fix =
        "raise the `flow_limit` that `ovs-vsctl list Flow_Table` shows on that node, and restart "
        "ovn-controller";
  }
  troubles.push_back(std::move(trouble));
}

}  // namespace kiln::health
