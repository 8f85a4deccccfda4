#include "resources/ovs/reopen_link.h"

#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "base/uuid.h"
#include "model/action.h"
#include "model/condition.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/spec.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/steps.h"

namespace kiln::resources {
namespace {

constexpr const char* kClosedType = "none";  ///< not a type that Open vSwitch knows

}  // namespace

// The datapath makes each link that it has open promiscuous, so that flag shows a stale socket.
bool must_reopen(const WorkloadSpec& workload, const ovsdb::Row& interface, const Facts& facts) {
  const auto* host = facts.seen<HostSeen>(workload.node, HostLook{});
  const LinkSeen* link = host == nullptr ? nullptr : host->find_link(workload.attach);
  return link != nullptr && (!link->promiscuous || text_in(interface, "type") == kClosedType);
}

void add_reopen_steps(const Change& change, const WorkloadSpec& workload, const Uuid& interface,
                      std::vector<Step>& steps) {
  for (const bool open : {false, true}) {
    const std::string verb = open ? "reopen" : "close";
    Step step = make_step(change, verb, verb + " interface " + workload.attach + " in Open vSwitch");
    step.actions.emplace_back(Transact{
        Database::open_vswitch,
        {ovsdb::Update{"Interface", ovsdb::by_uuid(interface), {{"type", open ? "" : kClosedType}}}}});
    step.gates.push_back(link_opened_gate(workload, open));
    steps.push_back(std::move(step));
  }
}

Gate link_opened_gate(const WorkloadSpec& workload, bool open) {
  return {workload.node, LinkOpened{workload.attach, open}, Duration{30000}};
}

}  // namespace kiln::resources
