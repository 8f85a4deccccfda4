#include "resources/ovs/attach_hook.h"

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "model/action.h"
#include "model/condition.h"
#include "model/look.h"
#include "model/state.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/ids.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/removal.h"
#include "resources/resource.h"
#include "resources/shell.h"
#include "resources/steps.h"

namespace kiln::resources {
namespace {

constexpr const char* kHookScriptPath = "/etc/kiln/attach-hook";
constexpr const char* kHookSocket = "kiln-attach.socket";
constexpr const char* kHookService = "kiln-attach.service";

/// Group 1 of rtnetlink(7) reports links. `Wants` runs the script once for the links that already exist.
constexpr const char* kHookSocketText = R"([Unit]
Description=kiln: changes of links, for attached interfaces
Wants=kiln-attach.service

[Socket]
ListenNetlink=route 1
ReceiveBuffer=32M
TriggerLimitIntervalSec=0

[Install]
WantedBy=sockets.target
)";

/// The socket is emptied before the script reads the links, so a later change starts the service again.
constexpr const char* kHookServiceText = R"([Unit]
Description=kiln: reopen attached interfaces
Requires=kiln-attach.socket
After=ovs-vswitchd.service
StartLimitIntervalSec=0

[Service]
Type=oneshot
StandardInput=socket
StandardOutput=journal
SyslogLevel=warning
LogLevelMax=notice
ExecStart=-/bin/sh -c 'dd iflag=nonblock of=/dev/null 2>/dev/null'
ExecStart=/bin/sh {}
)";

class AttachHook : public Resource {
 public:
  AttachHook(const Context& context, const NodeSpec& node)
      : Resource(attach_hook_id(node.name), node.name, node.places.self) {
    const std::string header = file_header(context.desired.cluster.name, id().text());
    texts_ = {{kHookScriptPath, header + shell::attach_hook + "follow_links\n"},
              {unit_path(kHookService), header + fmt::format(kHookServiceText, kHookScriptPath)},
              {unit_path(kHookSocket), header + kHookSocketText}};
    needs_ = {{.resource = openvswitch_id(host()), .reason = "the hook uses the tools of Open vSwitch"}};
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes{{host(), UnitLook{kHookSocket}}};
    for (const auto& [path, text] : texts_) probes.push_back({host(), FileLook{path}});
    return probes;
  }

  std::optional<State> wanted() const override {
    State state;
    add_unit_wanted(state, kHookSocket);
    for (const auto& [path, text] : texts_) add_file_wanted(state, path);
    return state;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    State state;
    add_unit_seen(facts, host(), kHookSocket, state);
    for (const auto& [path, text] : texts_) add_file_seen(facts, host(), path, text, state);
    return state.empty() ? Observation(Absent{}) : Observation(state);
  }

  /// The socket is stopped first, so that the next plan finds an interrupted run.
  Steps steps(const Change& change, const Facts& /*facts*/, Random& /*random*/) const override {
    Step step = make_step(change, "install", "install the hook that reopens attached interfaces");
    step.actions = {UnitAction{kHookSocket, UnitVerb::stop}};
    for (const auto& [path, text] : texts_) step.actions.emplace_back(WriteFile{path, text, 0644});
    append(step.actions, {DaemonReload{}, UnitAction{kHookSocket, UnitVerb::enable},
                          UnitAction{kHookService, UnitVerb::start}});
    return only(std::move(step));
  }

 private:
  std::map<std::string, std::string> texts_;  ///< by path; the script sorts first
};

/// The script is written first and removed last, so it marks all files of the hook.
Removal unwanted_attach_hook(const NodeSpec& node) {
  return {.id = attach_hook_id(node.name),
          .host = node.name,
          .span = node.places.self,
          .probes = marks_of_attach_hook(node.name),
          .seen = {{kHookScriptPath, std::string("there")}},
          .title = "remove the hook that reopens attached interfaces",
          .actions = {UnitAction{kHookSocket, UnitVerb::disable}, UnitAction{kHookSocket, UnitVerb::stop},
                      RemoveFile{unit_path(kHookSocket)}, RemoveFile{unit_path(kHookService)}, DaemonReload{},
                      RemoveFile{kHookScriptPath}}};
}

}  // namespace

ResourceId attach_hook_id(const HostName& node) {
  return {kAttachHookKind, node};
}

bool is_closed_by_hook(const ovsdb::Row& interface) {
  return text_in(interface, "type") == "none";
}

bool must_reopen(const WorkloadSpec& workload, const ovsdb::Row& interface, const Facts& facts) {
  const auto* host = facts.seen<HostSeen>(workload.node, HostLook{});
  const LinkSeen* link = host == nullptr ? nullptr : host->find_link(workload.attach);
  return link != nullptr && link->up && (!link->promiscuous || is_closed_by_hook(interface));
}

void add_attach_hook_run(const WorkloadSpec& workload, Step& step) {
  step.actions.emplace_back(UnitAction{kHookService, UnitVerb::start});
  step.gates.push_back({workload.node, LinkOpened{workload.attach, true}, Duration{30000}});
}

std::vector<Probe> marks_of_attach_hook(const HostName& node) {
  return {{node, FileLook{kHookScriptPath}}};
}

void make_attach_hooks(const Context& context, Resources& resources) {
  std::set<HostName> with_attached;
  for (const auto& [name, workload] : context.desired.workloads)
    if (!workload.has_namespace()) with_attached.insert(workload.node);
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (with_attached.contains(node->name) && node->integration_datapath() == "netdev")
      resources.push_back(std::make_unique<AttachHook>(context, *node));
    else if (context.facts.seen<FileSeen>(node->name, FileLook{kHookScriptPath}) != nullptr)
      resources.push_back(make_removal(unwanted_attach_hook(*node)));
}

}  // namespace kiln::resources
