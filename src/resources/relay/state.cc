#include <string>
#include <vector>

#include "resources/bgp/bgp.h"
#include "resources/context.h"
#include "resources/paths.h"
#include "resources/relay/relay.h"
#include "resources/steps.h"

namespace kiln::resources {

bool runs_relay(const Desired& desired, const Placement& placement, const HostName& node) {
  return placement.has(node, kRelayService) && !desired.has_external_databases() &&
         !placement.centrals.empty();
}

const std::vector<const NodeSpec*>& relay_nodes(const Context& context) {
  return *context.cached<std::vector<const NodeSpec*>>(
      [&] {
        std::vector<const NodeSpec*> nodes = context.desired.nodes_in_file_order();
        std::erase_if(nodes, [&](const NodeSpec* node) {
          return !runs_relay(context.desired, context.placement, node->name);
        });
        return nodes;
      },
      kRelayService);
}

FileLook relay_unit_look() {
  return {unit_path(kRelayUnit)};
}

bool has_unwanted_relay(const Context& context, const HostName& node) {
  return context.facts.seen(node, relay_unit_look()) != nullptr &&
         !runs_relay(context.desired, context.placement, node);
}

RelayState relay_state(const Facts& facts, const HostName& node, const std::string& address) {
  const RelayLook look{address};
  if (facts.absent(node, look)) return RelayState::stopped;
  const auto* seen = facts.seen<TextSeen>(node, look);
  if (seen == nullptr) return RelayState::unknown;
  if (seen->text == "serving refused") return RelayState::restricted;
  if (seen->text == "serving taken") return RelayState::unrestricted;
  if (seen->text == "disconnected") return RelayState::disconnected;
  return seen->text == "not listening" ? RelayState::not_listening : RelayState::no_answer;
}

bool relay_serves(const Context& context, const NodeSpec& relay) {
  return is_serving(relay_state(context.facts, relay.name, relay.address));
}

std::string relay_problem(RelayState state, bool rbac) {
  switch (state) {
    case RelayState::unknown:
      return "cannot be inspected";
    case RelayState::stopped:
      return "is not running";
    case RelayState::no_answer:
      return "does not respond";
    case RelayState::disconnected:
      return "is not connected to the database";
    case RelayState::not_listening:
      return "does not accept connections on port " + std::to_string(kRelayPort);
    case RelayState::unrestricted:
      return rbac ? "does not enforce RBAC" : "";
    case RelayState::restricted:
      break;
  }
  return "";
}

Gate relay_gate(const Context& context, const NodeSpec& node) {
  return {node.name, RelayConnected{node.address, uses_rbac(context)}, kAgreement};
}

}  // namespace kiln::resources
