#include "resources/podman/podman.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "network/model.h"
#include "pki/digest.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/kinds.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/podman/network_files.h"
#include "resources/program_copy.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kind `podman/<node>`: the netavark plug-in, its networks, and the unit that cleans up after containers.

namespace kiln::resources {
namespace {

constexpr const char* kPluginPath = "/usr/local/libexec/netavark/kiln";
constexpr const char* kPluginProgramDirectory = "/usr/local/lib/kiln-podman";
constexpr const char* kPodmanNetworksDirectory = "/etc/containers/networks";
constexpr const char* kSweepUnit = "kiln-podman.service";

/// The first command fails the apply if the copy of kiln cannot run on the node.
constexpr const char* kSweepUnitText = R"([Unit]
Description=kiln: remove the ports of containers that are gone
After=ovsdb-server.service ovs-vswitchd.service

[Service]
ExecStartPre={0} sweep
ExecStart=/bin/sh -c 'while sleep 10; do {0} sweep; done'
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
)";

DigestsLook podman_files_look() {
  return {.paths = {kPluginPath, kPluginProgramDirectory, kPodmanNetworksDirectory, kPodmanPortsDirectory,
                    unit_path(kSweepUnit)},
          .mark = kFileMark};
}

std::string podman_network_path(const std::string& network) {
  return std::string(kPodmanNetworksDirectory) + '/' + network + ".json";
}

bool is_in_directory(const std::string& path, const char* directory) {
  return path.starts_with(std::string(directory) + '/');
}

struct PodmanFiles {
  std::map<std::string, std::string> digests;  ///< of kiln's files by path; "" if the mode is wrong
  std::set<std::string> unmanaged;             ///< the definitions of other networks
};

PodmanFiles podman_files_on(const Facts& facts, const HostName& host) {
  const auto* seen = facts.seen<TextSeen>(host, podman_files_look());
  PodmanFiles files;
  for (const std::string& line : split(seen == nullptr ? "" : seen->text, '\n')) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() != 4) continue;  // kiln writes no name with a space
    const std::string& path = words[3];
    const bool is_executable = path == kPluginPath || path.ends_with("/ld.so");
    if (is_in_directory(path, kPodmanNetworksDirectory) && words[2] != "yes")
      files.unmanaged.insert(path);
    else
      files.digests[path] = !is_executable || words[1] == "755" ? words[0] : "";
  }
  return files;
}

/// Without its definition and the plug-in, podman could not disconnect a running container.
std::optional<std::string> why_networks_stay(const Facts& facts, const HostName& host,
                                             const std::vector<std::string>& remaining) {
  if (auto why = facts.unknown(host, interfaces_look())) return why;
  const auto* interfaces = facts.seen<RowsSeen>(host, interfaces_look());
  if (interfaces == nullptr) return std::nullopt;
  for (const auto& [name, uuid] : interfaces->names()) {
    const ovsdb::Value& ids = column(interfaces->rows().at(uuid), "external_ids");
    if (const auto network = ids.at(kContainerNetworkKey);
        network && std::ranges::count(remaining, *network) == 0)
      return fmt::format("a container on {} uses port {} of network {}: stop it first", host,
                         ids.at("iface-id").value_or(std::string(name)), *network);
  }
  return std::nullopt;
}

struct PortsFile {
  std::string text;
  std::string digest;
};
using PortsFiles = std::map<std::string, PortsFile>;  ///< by network

/// All nodes get the same file for a network.
PortsFiles make_ports_files(const Desired& desired) {
  const network::Model model(desired);
  PortsFiles files;
  for (const auto& [name, node] : desired.nodes)
    for (const std::string& network : node.podman.networks) {
      if (files.contains(network)) continue;
      // A configuration that is reduced to find the probes has no rows.
      const RowSpec* on = desired.find(catalog::logical_switch(), network);
      const std::string text =
          ports_file_text(on == nullptr ? ContainerPorts() : container_ports(model, *on));
      files[network] = {.text = text, .digest = pki::sha256(text)};
    }
  return files;
}

class PodmanResource : public Resource {
 public:
  PodmanResource(const Context& context, const NodeSpec& node)
      : Resource(podman_id(node.name), node.name, node.podman.places.at("networks")),
        leaves_upgrade_(context.options.leaves_upgrades),
        networks_(node.podman.networks),
        ports_(context.cached<PortsFiles>([&] { return make_ports_files(context.desired); })) {
    const std::string header = file_header(context.desired.cluster.name, id().text());
    texts_[kPluginPath] = fmt::format("#!/bin/sh\n{}exec {} vif netavark \"$@\"\n", header,
                                      program_copy_command(kPluginProgramDirectory));
    texts_[unit_path(kSweepUnit)] = header + fmt::format(kSweepUnitText, kPluginPath);
    for (const std::string& network : networks_)
      texts_[podman_network_path(network)] = podman_network_text(network, std::string(trim(header)));
  }

  std::vector<Probe> probes() const override {
    // Only the northbound database knows the addresses that kiln has allocated.
    return {{host(), podman_files_look()},
            {host(), UnitLook{kSweepUnit}},
            {host(), outdated_look(kSweepUnit)},
            {host(), PackageLook{"netavark"}},  // for why_netavark_is_too_old()
            {host(), interfaces_look()},
            {kController, ProgramLook{}},
            {kCluster, switch_ports_look()}};
  }
  std::vector<Need> needs() const override {
    return {{mark_id(host()), "a host is marked as managed before any other change"},
            {packages_id(host()), "the plug-in uses the tools of Open vSwitch and OVN", true},
            {openvswitch_id(host()), "the plug-in uses the tools of Open vSwitch and OVN", true}};
  }

  std::optional<State> wanted() const override {
    State state;
    add_unit_wanted(state, kSweepUnit);
    add_file_wanted(state, kProgramAttribute);
    for (const auto& [path, text] : texts_) add_file_wanted(state, path);
    for (const std::string& network : networks_) add_file_wanted(state, podman_ports_path(network));
    return state;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    const PodmanFiles files = podman_files_on(facts, host());
    for (const std::string& network : networks_)
      if (files.unmanaged.contains(podman_network_path(network)))
        return Foreign{
            fmt::format("podman on {0} has an unmanaged network {1}: run `podman network rm {1}` "
                        "there, or remove it from `podman.networks`",
                        host(), network)};
    if (files.digests.empty()) return Absent{};
    std::map<std::string, std::string> current;
    for (const auto& [path, text] : texts_) current[path] = pki::sha256(text);
    for (const std::string& network : networks_)
      current[podman_ports_path(network)] = ports_->at(network).digest;
    State state;
    for (const auto& [path, digest] : files.digests)
      if (!is_in_directory(path, kPluginProgramDirectory))
        state[path] =
            std::string(current.contains(path) && current.at(path) == digest ? "current" : "differs");
    program(facts).add_seen(state);
    add_unit_seen(facts, host(), kSweepUnit, state);
    add_unit_load_seen(facts, host(), kSweepUnit, state);
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random& /*random*/) const override {
    std::vector<Step> steps;
    if (add_reload_step(change, kSweepUnit, steps)) return steps;
    Step install = make_step(change, "install", "install the podman networks");
    for (const AttributeChange& attribute : change.attributes)
      if (!attribute.to && attribute_kind(attribute.path) == AttributeKind::file)
        install.actions.emplace_back(RemoveFile{attribute.path});
    if (auto why = why_networks_stay(facts, host(), networks_); why && !install.actions.empty())
      return hindered(Reason::not_possible, *why);
    append(install.actions, program(facts).actions);
    for (const std::string& network : networks_)
      if (change.touches(podman_ports_path(network)))
        install.actions.emplace_back(WriteFile{podman_ports_path(network), ports_->at(network).text, 0644});
    // In reverse, the plug-in comes before the networks that name it.
    for (auto file = texts_.rbegin(); file != texts_.rend(); ++file)
      if (change.touches(file->first))
        install.actions.emplace_back(
            WriteFile{file->first, file->second, file->first == kPluginPath ? 0755U : 0644U});
    Step run = make_step(change, "run", "start the unit that cleans up after containers");
    if (change.touches(unit_path(kSweepUnit)) || change.touches(kSweepUnit) ||
        change.touches(at_boot(kSweepUnit)) || change.touches(kProgramAttribute))
      run.actions = {
          DaemonReload{}, UnitAction{kSweepUnit, UnitVerb::enable},
          UnitAction{kSweepUnit, change.verb == Verb::create ? UnitVerb::start : UnitVerb::restart}};
    add_step(steps, std::move(install));
    add_step(steps, std::move(run));
    return steps;
  }

 private:
  ProgramCopy program(const Facts& facts) const {
    return {kPluginProgramDirectory, podman_files_on(facts, host()).digests,
            facts.seen<TextSeen>(kController, ProgramLook{}), leaves_upgrade_};
  }

  bool leaves_upgrade_;
  std::vector<std::string> networks_;
  std::shared_ptr<const PortsFiles> ports_;
  std::map<std::string, std::string> texts_;  ///< the other files, by path
};

/// Any file that remains shows the next plan that this one was interrupted. The program goes last.
Removal unwanted_podman(const Facts& facts, const NodeSpec& node) {
  const PodmanFiles files = podman_files_on(facts, node.name);
  std::vector<Action> actions{UnitAction{kSweepUnit, UnitVerb::disable},
                              UnitAction{kSweepUnit, UnitVerb::stop}};
  for (const auto& [path, digest] : files.digests)
    if (!is_in_directory(path, kPluginProgramDirectory)) actions.emplace_back(RemoveFile{path});
  actions.emplace_back(DaemonReload{});
  append(actions, program_copy_actions(kPluginProgramDirectory, files.digests, nullptr));
  const auto why = why_networks_stay(facts, node.name, {});
  return {.id = podman_id(node.name),
          .host = node.name,
          .span = node.places.self,
          .probes = marks_of_podman(node.name),
          .seen = {{kPluginPath, std::string("there")}},
          .title = "remove the podman networks and their plug-in",
          .actions = std::move(actions),
          .hindrance = why ? std::optional(Hindrance(Reason::not_possible, *why)) : std::nullopt};
}

}  // namespace

std::vector<Probe> marks_of_podman(const HostName& node) {
  return {{node, podman_files_look()}, {node, interfaces_look()}};
}

void make_podman(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (!node->podman.networks.empty())
      resources.push_back(std::make_unique<PodmanResource>(context, *node));
    else if (!podman_files_on(context.facts, node->name).digests.empty())
      resources.push_back(make_removal(unwanted_podman(context.facts, *node)));
}

}  // namespace kiln::resources
