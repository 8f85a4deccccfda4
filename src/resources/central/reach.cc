#include <algorithm>

#include "resources/central/central.h"
#include "resources/central/trace.h"
#include "resources/kinds.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kind `reach/<node>`: before the first member of a database is made, every central tries the ports of the
// others. A firewall that refuses looks like a host where nobody listens, so somebody does for the moment.

namespace kiln::resources {
namespace {

/// The others may be busy with something else first. It ends by itself, whoever was killed.
constexpr const char* kSleep = "/usr/bin/sleep 900";

const char* const kListen = "listen";
const char* const kTry = "try";
const char* const kClose = "close";

/// systemd-socket-activate(1) hands its socket on with the first connection: whoever connects is let in and
/// hears nothing. A port whose server runs already is answered by that.
std::string listener_text(const std::string& cluster, const ResourceId& id, const std::vector<int>& ports) {
  std::string commands;
  for (const int port : ports)
    commands += "/usr/bin/systemd-socket-activate -l " + std::to_string(port) + ' ' + kSleep + " & ";
  return file_header(cluster, id.text()) +
         "[Unit]\nDescription=kiln: ports of OVN's databases, while the other centrals try them\n\n"
         "[Service]\nExecStart=/bin/sh -c \"" +
         commands + "exec " + kSleep + "\"\n";
}

std::vector<Action> close_actions() {
  return {UnitAction{kReachUnit, UnitVerb::stop}, RemoveFile{unit_path(kReachUnit)}, DaemonReload{}};
}

/// A standalone server that is to be taken over may hold its client port on the loopback alone, for now.
std::vector<int> ports_of(const Context& context, const NodeSpec& node) {
  std::vector<int> ports;
  for (const Database database : kClustered) {
    if (!context.facts.seen(node.name, DatabaseFileLook{database})) ports.push_back(client_port(database));
    ports.push_back(raft_port(database));
  }
  return ports;
}

class Reach : public Resource {
 public:
  Reach(const Context& context, const NodeSpec& node, const std::vector<const NodeSpec*>& centrals)
      : Resource(reach_id(node.name), node.name, node.places.at("address")),
        cluster_(context.desired.cluster.name),
        ports_(ports_of(context, node)) {
    for (const NodeSpec* other : centrals) {
      centrals_.push_back(other->name);
      if (other->name != node.name)
        others_.push_back({other->name, other->address, ports_of(context, *other)});
    }
  }

  /// One that cannot be asked has no listener: then nobody tries.
  std::vector<Probe> probes() const override {
    std::vector<Probe> probes;
    for (const std::string& central : centrals_) probes.push_back({central, FileLook{unit_path(kReachUnit)}});
    return probes;
  }
  std::optional<State> wanted() const override {
    return State{{"ports", std::string("reached by the other centrals")}};
  }
  std::vector<Need> needs() const override {
    std::vector<Need> needs = {{mark_id(host()), "a host is marked as managed before any other change"}};
    for (const PortsReached& other : others_) {
      needs.push_back({.resource = reach_id(other.node),
                       .reason = "the other nodes must listen before their ports are tested",
                       .step = kTry,
                       .until = kListen,
                       .mutual = true});
      needs.push_back({.resource = reach_id(other.node),
                       .reason = "the other nodes must finish their port tests first",
                       .step = kClose,
                       .until = kTry,
                       .mutual = true});
    }
    return needs;
  }
  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    return Absent{};  // nobody knows before it was tried
  }

  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step listen = make_step(change, kListen, "start a test listener on the database ports");
    listen.actions = {WriteFile{unit_path(kReachUnit), listener_text(cluster_, id(), ports_), 0644},
                      // One of a run before may be there, with other ports.
                      DaemonReload{}, UnitAction{kReachUnit, UnitVerb::stop},
                      UnitAction{kReachUnit, UnitVerb::start}};
    Step attempt = make_step(change, kTry, "");
    Step close = make_step(change, kClose, "stop the test listener");
    close.actions = close_actions();
    for (const PortsReached& other : others_) attempt.gates.push_back({host(), other, kReached});
    std::vector<Step> steps;
    for (Step* step : {&listen, &attempt, &close}) add_step(steps, std::move(*step));
    return steps;
  }

 private:
  std::string cluster_;
  std::vector<int> ports_;
  std::vector<std::string> centrals_;
  std::vector<PortsReached> others_;
};

/// A run that was killed, or one that found a port closed, has left its listener.
Removal unwanted_reach(const NodeSpec& node) {
  return {.id = reach_id(node.name),
          .host = node.name,
          .span = node.places.at("address"),
          .probes = marks_of_reach(node.name),
          .seen = {{unit_path(kReachUnit), std::string("there")}},
          .step = kClose,
          .title = "stop the test listener",
          .actions = close_actions()};
}

/// Nobody has a member of it, and this plan may make the first.
bool is_to_come(const Context& context, Database database) {
  const Membership& members = context.memberships.at(database);
  const bool standalone = std::ranges::any_of(context.nodes_with("central"), [&](const NodeSpec* node) {
    return context.facts.seen(node->name, DatabaseFileLook{database}) != nullptr;
  });
  return members.addresses.empty() && members.unknown.empty() && members.with_rows.size() < 2 &&
         (!standalone || context.desired.cluster.adopt) && why_not_made_anew(context, database).empty();
}

}  // namespace

std::vector<Probe> marks_of_reach(const HostName& node) {
  return {{node, FileLook{unit_path(kReachUnit)}}};
}

void make_reach(const Context& context, Resources& resources) {
  // All ports or none: a plan that was cut between the two databases goes on with the steps that it had.
  const bool all_to_come =
      std::ranges::all_of(kClustered, [&](Database database) { return is_to_come(context, database); });
  std::vector<const NodeSpec*> centrals;
  for (const NodeSpec* node : context.nodes_with("central"))
    if (!context.options.scope.excludes(node->name)) centrals.push_back(node);
  const bool tried = all_to_come && centrals.size() > 1;
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (tried && std::ranges::find(centrals, node) != centrals.end())
      resources.push_back(std::make_unique<Reach>(context, *node, centrals));
    else if (context.facts.seen(node->name, FileLook{unit_path(kReachUnit)}))
      resources.push_back(make_removal(unwanted_reach(*node)));
}

}  // namespace kiln::resources
