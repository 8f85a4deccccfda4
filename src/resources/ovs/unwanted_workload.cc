#include "resources/ovs/unwanted_workload.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "base/uuid.h"
#include "model/action.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/spec.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/ovs/port_move.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/stopped_guests.h"
#include "resources/paths.h"
#include "resources/resource.h"
#include "resources/steps.h"

namespace kiln::resources {
namespace {

class UnwantedWorkload : public Resource {
 public:
  UnwantedWorkload(LeftWorkload left, std::string next, std::string until)
      : Resource(unwanted_workload_id(left.name, left.node), left.node, {}),
        left_(std::move(left)),
        next_(std::move(next)),
        until_(std::move(until)) {}
  std::vector<Probe> probes() const override { return {{host(), ports_look()}, {host(), bridges_look()}}; }
  std::optional<State> wanted() const override { return std::nullopt; }
  std::vector<Need> needs() const override {
    if (next_.empty()) return {};
    // A workload that moves stays where it is while it cannot be created on its new host.
    return {{.resource = workload_id(next_),
             .reason = until_ == kMakeStep
                           ? "the new namespace is prepared before the old one releases the port"
                           : "the new host binds the port before the old one releases it",
             .order_only = !is_moving(),
             .step = kReleaseStep,
             .until = until_,
             .mutual = true}};
  }
  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    const ovsdb::Row* row = find_row(facts.seen<RowsSeen>(host(), ports_look()), left_.port);
    if (row == nullptr) return Absent{};
    if (std::string why = protection(*row); !why.empty() && !is_moving()) return Foreign{std::move(why)};
    return State{{"port", text_in(*row, "name")}};
  }

  /// The row is deleted last: while it exists, the next plan finds an interrupted run and finishes it.
  Steps steps(const Change& change, const Facts& facts, Random& /*random*/) const override {
    const std::string unit = workload_unit(left_.name);
    const bool has_unit = left_.link_type != kAttached;
    Step release =
        make_step(change, kReleaseStep, (has_unit ? "stop workload " : "detach workload ") + left_.name);
    release.risk = Risk::data_plane;
    if (has_unit) release.actions = {UnitAction{unit, UnitVerb::disable}, UnitAction{unit, UnitVerb::stop}};
    // A veth disappears with its unit, and OVN then unbinds the port. Other interfaces stay.
    const ovsdb::Row& port = facts.seen<RowsSeen>(host(), ports_look())->rows().at(left_.port);
    if (!left_.link_type.empty())
      for (const Uuid& interface : column(port, "interfaces").as_uuids())
        release.actions.emplace_back(
            Transact{Database::open_vswitch,
                     {ovsdb::Mutate{"Interface",
                                    ovsdb::by_uuid(interface),
                                    {{"external_ids", "delete", ovsdb::Value("iface-id")}}}}});
    Step remove = make_step(change, kRemoveStep, "delete workload " + left_.name);
    if (has_unit) remove.actions = {RemoveFile{unit_path(unit)}, DaemonReload{}};
    if (is_attachment_recorded(facts, host(), left_.link))
      remove.actions.emplace_back(Transact{Database::open_vswitch, {forget_attachment(left_.link)}});
    if (const auto* bridges = facts.seen<RowsSeen>(host(), bridges_look()))
      for (const auto& [uuid, row] : bridges->rows())
        if (std::ranges::count(column(row, "ports").as_uuids(), left_.port) > 0)
          remove.actions.emplace_back(Transact{
              Database::open_vswitch,
              {ovsdb::Mutate{
                  "Bridge", ovsdb::by_uuid(uuid), {{"ports", "delete", ovsdb::Value(left_.port)}}}}});
    return std::vector<Step>{release, remove};
  }

 private:
  bool is_moving() const { return next_ == left_.name; }

  LeftWorkload left_;
  std::string next_;
  std::string until_;
};

void add_left_workloads(const Context& context, const HostName& node, std::vector<LeftWorkload>& all) {
  const auto* ports = context.facts.seen<RowsSeen>(node, ports_look());
  if (ports == nullptr) return;
  const std::string& cluster = context.desired.cluster.name;
  const auto* interfaces = context.facts.seen<RowsSeen>(node, interfaces_look());
  const auto* host = context.facts.seen<HostSeen>(node, HostLook{});
  const std::map<std::string, Uuid> owned = interfaces == nullptr
                                                ? std::map<std::string, Uuid>()
                                                : owned_names(*interfaces, cluster, kWorkloadKind);
  for (const auto& [name, port] : owned_names(*ports, cluster, kWorkloadKind)) {
    const auto wanted = context.desired.workloads.find(name);
    if (wanted != context.desired.workloads.end() && wanted->second.node == node) continue;
    LeftWorkload left{.name = name, .node = node, .port = port, .iface_id = {}, .link_type = {}};
    if (const auto interface = owned.find(name); interface != owned.end()) {
      const ovsdb::Row& row = interfaces->rows().at(interface->second);
      left.iface_id = column(row, "external_ids").at("iface-id").value_or("");
      left.link_type = column(row, "external_ids").at(kLinkTypeKey).value_or("");
      left.link = column(row, "name").as_string().value_or("");
      left.has_link =
          left.link_type == "internal" || (host != nullptr && host->find_link(left.link) != nullptr);
    }
    all.push_back(std::move(left));
  }
}

}  // namespace

std::vector<LeftWorkload> left_workloads(const Context& context) {
  std::vector<LeftWorkload> all;
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    add_left_workloads(context, node->name, all);
  return all;
}

void make_unwanted_workload(const LeftWorkload& left, const std::string& next, const std::string& until,
                            Resources& resources) {
  resources.push_back(std::make_unique<UnwantedWorkload>(left, next, until));
}

}  // namespace kiln::resources
