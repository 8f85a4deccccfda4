#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "doctor/trials/trials.h"
#include "health/live_network.h"
#include "health/works.h"
#include "network/frame.h"
#include "network/ports.h"
#include "resources/daemon_status.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"

// Part of the check `gateways`: a node without a connected ovn-controller keeps its flows, and may answer for
// a gateway that has moved. The request is only traced, because a real answer would draw the traffic.

namespace kiln::doctor {
namespace {

constexpr std::size_t kMostTraces = 32;

/// "ADDRESS,FRAME,PATCH-PORT" for each IPv4 address of a gateway that is active on another chassis.
std::vector<std::string> requests_for(const resources::Context& context, const HostName& node) {
  const network::Model& model = resources::live_model(context);
  std::vector<std::string> requests;
  for (const network::Row& router : model.all(catalog::logical_router()))
    for (const network::Gateway& gateway : gateways_of(model, router)) {
      if (const std::string active = health::active_chassis(context, gateway).value_or("");
          active.empty() || active == node)
        continue;
      for (const network::Link* link : outer_links(model, gateway))
        for (const network::Row* localnet : model.localnets_of(*link->on))
          for (const Prefix& own : networks_of(*link->router_port)) {
            const std::string patch = "patch-br-int-to-" + localnet->name();
            if (own.address.v6 || requests.size() >= kMostTraces ||
                resources::row_named(context.facts, node, resources::interfaces_look(), patch) == nullptr)
              continue;
            const network::Frame request{.source_mac = 0x0e6b00000001,
                                         .vlan = vlan_of(*localnet),
                                         .source = own.network().address,
                                         .destination = own.address};
            requests.push_back(
                fmt::format("{},{},{}", own.address.text(), hexadecimal(encode(request)), patch));
          }
    }
  return requests;
}

}  // namespace

std::vector<Examination> try_stale_gateways(const TrialInput& input) {
  const resources::Context& context = input.patient.context;
  std::vector<Probe> probes;
  for (const NodeSpec* node : context.nodes_with("chassis")) {
    const auto* flows =
        context.facts.seen<FlowsSeen>(node->name, health::flows_look(resources::kIntegrationBridge));
    const auto* status = context.facts.seen<TextSeen>(node->name, resources::connection_status_look());
    if (flows == nullptr || flows->count == 0 || (status != nullptr && trim(status->text) == "connected"))
      continue;
    if (std::vector<std::string> requests = requests_for(context, node->name); !requests.empty())
      probes.push_back({node->name, TrialLook{"arp_answers", std::move(requests)}});
  }
  if (probes.empty()) return {};
  Examination found{"gateways", {}, {}};
  const Facts facts = input.observe(probes);
  for (const Probe& probe : probes)
    if (const auto addresses = answer_lines(facts, probe, found); addresses && !addresses->empty())
      found.fail(
          resources::chassis_id(probe.host).text(),
          fmt::format("its old flows still answer for {}, so it draws traffic away from the active gateway",
                      names_in_short(*addresses)),
          kApply);
  return {found};
}

}  // namespace kiln::doctor
