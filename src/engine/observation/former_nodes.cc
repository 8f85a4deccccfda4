#include "engine/observation/former_nodes.h"

#include <algorithm>
#include <optional>

#include "base/number.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "config/leaving.h"
#include "resources/host/mark.h"
#include "resources/nb/roster.h"

namespace kiln::engine {
namespace {

using config::is_normal;
using resources::RosterEntry;

/// What an entry says has to be what a file could say.
bool set(SshSpec& ssh, const std::string& key, const std::string& value) {
  const auto take = [&](std::string& member, Format format, bool may_be_empty) {
    member = value;
    return value.empty() ? may_be_empty : is_normal(format, value);
  };
  if (key == "host") return take(ssh.host, Format::host, false);
  if (key == "host-key") return take(ssh.host_key, Format::host_key, false);
  if (key == "user") return take(ssh.user, Format::user, false);
  if (key == "jump") return take(ssh.jump, Format::jump, true);
  if (key == "become") {
    ssh.become = value;
    return value.empty() || value == "sudo";
  }
  if (key != "port") return true;  // of a later kiln
  ssh.port = number_in<int>(value).value_or(0);
  return ssh.port > 0 && ssh.port < 65536;
}

/// Where it was in a file that has its nodes by name: lists of endpoints stay the same while it cannot leave.
int place_of(const std::string& name, const Desired& desired) {
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (natural_less(name, node->name)) return node->order;
  return static_cast<int>(desired.nodes.size() + desired.waiting.size());
}

std::optional<NodeSpec> former_node(const std::string& name, const RosterEntry& entry, const Desired& desired,
                                    const WayToNode& way) {
  NodeSpec node;
  node.name = name;
  node.order = place_of(name, desired);
  node.address = entry.address;
  node.state = "absent";
  node.former = true;
  config::take_out(node);
  if (!is_normal(Format::node_name, name) || !is_normal(Format::ip, entry.address)) return std::nullopt;
  const std::optional<SshSpec> ssh = way(name, entry.address);
  node.out_of_reach = !ssh;
  node.ssh = ssh.value_or(desired.ssh);
  return node;
}

/// Where ssh leads.
std::string machine_of(const NodeSpec& node) {
  const std::string& host = node.ssh.host.empty() ? node.address : node.ssh.host;
  return node.ssh.jump + ' ' + host + ' ' + std::to_string(node.ssh.port);
}

bool on_one_machine(const NodeSpec& left, const NodeSpec& right) {
  return left.address == right.address || machine_of(left) == machine_of(right);
}

/// A node of the file is on its machine, by that machine's own word or by the roster's: whoever may write
/// there could have named it once more, so that it would be taken apart.
bool is_taken(const NodeSpec& former, const Desired& desired,
              const std::map<std::string, RosterEntry>& roster, const Facts& facts) {
  return std::ranges::any_of(desired.nodes, [&](const auto& named) {
    if (!on_one_machine(named.second, former)) return false;
    const auto own = roster.find(named.first);
    return resources::is_marked_as(named.first, facts) ||
           (own != roster.end() && own->second.address == former.address);
  });
}

/// This machine's journal tells of a member of a database on a node that the file has not.
bool lost_members(const RunInput& desired) {
  for (const Database database : {Database::northbound, Database::southbound})
    for (const std::string& node : desired.history.members_of(database))
      if (!desired.nodes.contains(node) && !desired.dead.contains(node)) return true;
  return false;
}

/// Where the deployment's nodes are. A file that has lost all centrals leads to no northbound that would
/// tell: then the last one that was applied here does.
std::map<std::string, RosterEntry> known_nodes(const RunInput& desired, const Facts& facts) {
  const bool none = facts.absent(kCluster, resources::roster_look());
  if (!none || desired.options.new_database || !lost_members(desired)) return resources::roster(facts);
  std::map<std::string, RosterEntry> nodes;
  for (const auto& [name, address] : desired.history.last_nodes)
    nodes[name] = {.address = address, .ssh = {}};
  return nodes;
}

/// No configured node has been touched by kiln: the hosts are new or were reinstalled.
bool all_hosts_are_fresh(const Desired& desired, const Facts& facts) {
  const FileLook mark{resources::kMarkPath};
  bool any_fresh = false;
  for (const auto& [name, node] : desired.nodes) {
    if (facts.seen(name, mark)) return false;
    any_fresh = any_fresh || (node.stays() && facts.absent(name, mark));
  }
  return any_fresh;
}

/// Drops from the journal's members those that report having no database file. A member that is unreachable
/// or still has its file stays remembered, and prevents a second database until the user allows one. A
/// configured node stays remembered too: it prevents nothing, and the plan warns that it was reinstalled.
RunInput without_reinstalled_members(RunInput desired, const Facts& facts) {
  std::map<Database, std::set<std::string>> members;
  for (const Database database : kClustered)
    for (const std::string& node : desired.history.members_of(database)) {
      const auto* file = facts.seen<DatabaseFileSeen>(node, DatabaseFileLook{database});
      const bool has_none = facts.absent(node, DatabaseFileLook{database}) || (file && !file->clustered);
      if (!has_none || desired.nodes.contains(node)) members[database].insert(node);
    }
  desired.history.members = std::move(members);
  desired.history.last_nodes.clear();
  return desired;
}

}  // namespace

std::optional<SshSpec> ssh_of(const std::string& way, const SshSpec& defaults) {
  SshSpec ssh = defaults;
  for (const auto& [key, value] : resources::read_entry(way).ssh)
    if (!set(ssh, key, value)) return std::nullopt;
  return ssh;
}

RunInput with_former_nodes(const RunInput& desired, const Facts& facts, const WayToNode& way) {
  RunInput whole = desired;
  if (desired.has_external_databases()) return whole;
  const std::map<std::string, RosterEntry> roster = known_nodes(desired, facts);
  for (const auto& [name, entry] : roster) {
    if (desired.nodes.contains(name) || desired.dead.contains(name)) continue;
    std::optional<NodeSpec> former = former_node(name, entry, whole, way);
    if (!former || is_taken(*former, desired, roster, facts)) continue;
    // Another name for the same machine: never both at once. One that has a place of its own already is left
    // alone; then the hosts tell who is there.
    const auto next = std::ranges::find_if(whole.nodes, [&](const auto& named) {
      return !roster.contains(named.first) && on_one_machine(named.second, *former);
    });
    if (next != whole.nodes.end()) {
      next->second.after = name;
      whole.waiting.insert(whole.nodes.extract(next));
    }
    whole.nodes.emplace(name, std::move(*former));
  }
  return whole;
}

bool has_more_nodes(const Desired& whole, const Desired& desired) {
  return std::ranges::any_of(whole.nodes,
                             [&](const auto& named) { return !desired.nodes.contains(named.first); });
}

void reach_former_nodes(const Desired& whole, transport::Transport& transport) {
  for (const auto& [name, node] : whole.nodes)
    if (node.former && !node.out_of_reach) transport.add(node);
}

std::pair<RunInput, Facts> with_all_nodes(const RunInput& desired, Seams& seams, const LookAt& look) {
  // The journal may lead to a northbound, and that to others. More than that nobody has to follow: what it
  // says is anybody's.
  constexpr int kMostLooks = 4;
  RunInput configured = desired;
  RunInput whole = desired;
  std::optional<Facts> of_fresh_hosts;
  for (int looks = 1;; ++looks) {
    Facts facts = look(whole);
    // The journal's nodes lead to no northbound database, so they are not part of what the fresh hosts
    // become.
    if (of_fresh_hosts && !facts.seen(kCluster, resources::roster_look())) {
      configured.history = read_history(seams.history, desired, *of_fresh_hosts);
      return {without_reinstalled_members(configured, facts), std::move(*of_fresh_hosts)};
    }
    configured.history = whole.history = read_history(seams.history, whole, facts);
    RunInput more = with_former_nodes(configured, facts, seams.history.way_to_former);
    if (looks == kMostLooks || !has_more_nodes(more, whole)) return {std::move(whole), std::move(facts)};
    if (looks == 1 && facts.absent(kCluster, resources::roster_look()) && all_hosts_are_fresh(desired, facts))
      of_fresh_hosts = std::move(facts);
    reach_former_nodes(more, seams.transport);
    whole = std::move(more);
  }
}

RunInput find_former_nodes(const RunInput& desired, Seams& seams, const Limits& limits) {
  if (desired.has_external_databases()) return desired;
  const auto look = [&](const RunInput& nodes) {
    std::vector<Probe> probes{{kCluster, resources::roster_look()}};
    for (const auto& [name, node] : nodes.nodes) probes.push_back({name, FileLook{resources::kMarkPath}});
    return observe(nodes, probes, seams, limits);
  };
  return with_all_nodes(desired, seams, look).first;
}

}  // namespace kiln::engine
