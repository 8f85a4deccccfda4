#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "model/certified.h"
#include "model/clients.h"
#include "pki/digest.h"
#include "resources/central/firewall.h"
#include "resources/central/rbac.h"
#include "resources/clients/clients.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/relay/relay.h"
#include "resources/relay/remotes.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kind `client-service/<node>/<client>`: the units of a client have loaded its current certificate, trusted
// CAs and database addresses. The nodes of a client restart in turn.

namespace kiln::resources {
namespace {

constexpr const char* kIncusNorthbound = "network.ovn.northbound_connection";
constexpr const char* kLoadedFormat = "1";

std::vector<std::string> units_of_client(const ClientSpec& client) {
  std::set<std::string> units;
  for (const std::string& unit : client.restart) units.insert(unit.contains('.') ? unit : unit + ".service");
  if (client.is_incus()) units.insert(kIncusUnit);
  return {units.begin(), units.end()};
}

/// A file that the client loads, and the resource that writes it.
struct LoadedFile {
  const char* key;
  std::string path;
  const Resource* writer;
};

enum class Freshness { loaded, renewed, changed };  ///< from best to worst

class ClientService : public Resource {
 public:
  ClientService(const Context& context, const NodeSpec& node, const ClientSpec& client,
                std::vector<LoadedFile> files, std::vector<Need> needs)
      : Resource(client_service_id(node.name, client.name), node.name,
                 client.places.at(client.is_incus() ? "type" : "restart")),
        client_(client.name),
        is_incus_(client.is_incus()),
        rotates_(authority_in(context)->rotates()),
        units_(units_of_client(client)),
        files_(std::move(files)),
        // Incus takes the southbound addresses from the chassis.
        settings_{{"type", client.type},
                  {"units", join(units_, ",")},
                  {"northbound", context.endpoints(Database::northbound)},
                  {"southbound",
                   is_incus_ ? chassis_remotes(context, node).text : unrestricted_endpoints(context)}},
        sets_option_(is_incus_) {
    needs_ = std::move(needs);
    // A run that may only renew restarts the client with the addresses that it has.
    const Scope& scope = context.options.scope;
    if (!scope.renewals && scope.unattended.empty()) return;
    std::map<std::string, std::string> loaded = loaded_by_client(context.facts, host(), client_);
    if (loaded.empty() || !is_renewed(loaded, context.facts)) return;
    for (const char* key : {"northbound", "southbound"}) settings_[key] = loaded[key];
    sets_option_ = false;
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes{{host(), loaded_look(client_)}};
    for (const LoadedFile& file : files_) probes.push_back({host(), FileLook{file.path}});
    for (const std::string& unit : units_) probes.push_back({host(), UnitLook{unit}});
    if (is_incus_) probes.push_back({host(), IncusLook{}});
    return probes;
  }

  std::optional<State> wanted() const override {
    State state(settings_.begin(), settings_.end());
    for (const LoadedFile& file : files_) state[file.key] = std::string("loaded");
    state[kRenewal] = std::string("not due");
    if (sets_option_) state[kIncusNorthbound] = settings_.at("northbound");
    return state;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    std::map<std::string, std::string> loaded = loaded_by_client(facts, host(), client_);
    if (loaded.empty()) return Absent{};
    State state = wanted().value_or(State{});
    for (const auto& [key, value] : settings_) state[key] = loaded[key];
    if (sets_option_)
      state[kIncusNorthbound] = incus_on(facts, host()).northbound.value_or(loaded["northbound"]);
    for (const LoadedFile& file : files_)
      if (freshness_of(file, loaded[file.key], facts) != Freshness::loaded)
        state[file.key] = std::string("outdated");
    if (is_renewed(loaded, facts)) state[kRenewal] = std::string("due");
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random& /*random*/) const override {
    for (const std::string& unit : units_)
      if (facts.absent(host(), UnitLook{unit}))
        return fail(ErrorCode::precondition, host() + " has no unit " + unit + ": install " +
                                                 (unit == kIncusUnit ? "Incus" : "it") +
                                                 " there, or correct [clients." + client_ + ']');
    Step step = make_step(change, "restart", "restart " + join(units_, ", ") + " of client " + client_);
    if (change.touches(kIncusNorthbound)) {
      if (incus_on(facts, host()).state == "stopped")
        return fail(ErrorCode::precondition,
                    "Incus is stopped on " + host() + ": run `systemctl start incus.socket` there");
      // Incus 6.0 keeps its old connection, so it must restart even if only the option has drifted.
      if (change.verb == Verb::update) step.actions.emplace_back(RemoveFile{loaded_look(client_).path});
      step.actions.emplace_back(SetIncusOption{kIncusNorthbound, settings_.at("northbound")});
    }
    std::string settings = std::string("format ") + kLoadedFormat + '\n';
    for (const auto& [key, value] : settings_) settings += key + ' ' + value + '\n';
    step.actions.emplace_back(
        RestartClient{certificate_directory(kClientPrefix + client_), units_, settings});
    step.risk = Risk::control_plane;
    step.deadline = std::chrono::minutes(10);  // Incus waits up to 5 minutes for its operations
    return only(std::move(step));
  }

 private:
  /// A file has been renewed, and none has changed for another reason.
  bool is_renewed(std::map<std::string, std::string> loaded, const Facts& facts) const {
    Freshness worst = Freshness::loaded;
    for (const LoadedFile& file : files_)
      worst = std::max(worst, freshness_of(file, loaded[file.key], facts));
    // The first restart of a rotation must wait for the servers, so it is not a renewal.
    const LoadedFile& trusted = files_.back();
    if (rotates_ && freshness_of(trusted, loaded[trusted.key], facts) != Freshness::loaded) return false;
    return worst == Freshness::renewed;
  }

  /// A file that this plan will replace counts as replaced.
  Freshness freshness_of(const LoadedFile& file, const std::string& digest, const Facts& facts) const {
    if (file.writer != nullptr) {
      const Observation seen = file.writer->observe(facts);
      const auto* state = std::get_if<State>(&seen);
      if (state == nullptr) return Freshness::changed;
      const std::vector<AttributeChange> changes =
          difference(*state, file.writer->wanted().value_or(State{}));
      if (!changes.empty())
        return std::ranges::count(changes, kRenewal, &AttributeChange::path) > 0 ? Freshness::renewed
                                                                                 : Freshness::changed;
    }
    const auto* seen = facts.seen<FileSeen>(host(), FileLook{file.path});
    return seen != nullptr && pki::sha256(seen->content) == digest ? Freshness::loaded : Freshness::renewed;
  }

  std::string client_;
  bool is_incus_;
  bool rotates_;
  std::vector<std::string> units_;
  std::vector<LoadedFile> files_;  ///< the certificate, then the trusted CAs
  std::map<std::string, std::string> settings_;
  bool sets_option_;
};

Removal unwanted_client_service(const HostName& node, const ClientSpec& client) {
  const FileLook record = loaded_look(client.name);
  return {.id = client_service_id(node, client.name),
          .host = node,
          .span = client.places.self,
          .probes = {{node, record}},
          .seen = {{record.path, std::string("current")}},
          .title = "delete the record of the client's restarts",
          .actions = {RemoveFile{record.path}}};
}

/// A restarted client makes new connections, so the servers must be ready for them. Incus trusts only the
/// first CA of its file, which during a rotation is the new one.
std::vector<Need> needs_of_servers(const Context& context) {
  std::vector<Need> needs = needs_of_firewalls(context);
  const std::string accepts = "the database must accept TLS connections first";
  const std::string serves = "the servers must present their new certificates first";
  for (const Database database : kClustered) {
    for (Need& need : context.needs_of_members(database, "the client's list names every database member"))
      needs.push_back(std::move(need));
    needs.push_back({listener_id(database), accepts});
  }
  for (const NodeSpec* central : context.nodes_with("central"))
    for (const char* server : {kNorthboundName, kSouthboundName})
      needs.push_back({certificate_id(central->name, server), serves, true});
  for (const NodeSpec* relay : relay_nodes(context))
    needs.push_back({certificate_id(relay->name, kRelayName), serves, true});
  return needs;
}

/// `earlier` is the node that restarts before `node`, or "". The first one waits for the files of all,
/// because all members of an Incus cluster reconnect when one of them changes the option.
std::vector<Need> needs_on_node(const ClientSpec& client, const std::vector<const NodeSpec*>& nodes,
                                const HostName& node, const HostName& earlier) {
  const std::string loads = "the client loads its TLS files when it starts";
  std::vector<Need> needs{
      {certificate_id(node, kClientPrefix + client.name), loads},
      {trust_id(node), loads},
      {client_id(node), "the client may read the addresses from " + std::string(kEndpointsPath)}};
  if (!earlier.empty())
    needs.push_back({client_service_id(earlier, client.name), "the nodes of a client restart in turn", true});
  if (!client.is_incus()) return needs;
  const auto add = [&](const HostName& member) {
    needs.push_back({incus_id(member), loads, member != node});
    needs.push_back(
        {chassis_id(member), "Incus reads the southbound addresses from the chassis", member != node});
  };
  if (!earlier.empty())
    add(node);
  else
    for (const NodeSpec* member : nodes) add(member->name);
  return needs;
}

}  // namespace

ResourceId client_service_id(const HostName& node, const std::string& client) {
  return {kClientServiceKind, node + '/' + client};
}

FileLook loaded_look(const std::string& client) {
  return {certificate_directory(kClientPrefix + client) + "/loaded"};
}

std::map<std::string, std::string> loaded_by_client(const Facts& facts, const HostName& node,
                                                    const std::string& client) {
  std::map<std::string, std::string> loaded;
  const auto* file = facts.seen<FileSeen>(node, loaded_look(client));
  for (const std::string& line : split(file == nullptr ? "" : file->content, '\n'))
    if (const std::size_t space = line.find(' '); space != std::string::npos)
      loaded[line.substr(0, space)] = line.substr(space + 1);
  if (loaded["format"] != kLoadedFormat) loaded.clear();
  return loaded;
}

bool has_outdated_client(const Desired& desired, const Facts& facts, const HostName& node) {
  return std::ranges::any_of(desired.clients, [&](const auto& named) {
    const auto* file = facts.seen<FileSeen>(node, FileLook{certificate_path(kClientPrefix + named.first)});
    std::map<std::string, std::string> loaded = loaded_by_client(facts, node, named.first);
    return file != nullptr && !units_of_client(named.second).empty() &&
           loaded["certificate"] != pki::sha256(file->content);
  });
}

std::vector<Need> needs_of_client_services(const Context& context, const HostName& node,
                                           const std::string& reason) {
  std::vector<Need> needs;
  for (const auto& [name, client] : context.desired.clients) {
    if (!runs_on(client, context.node(node))) continue;
    const bool may_run = std::ranges::any_of(units_of_client(client), [&](const std::string& unit) {
      const auto* seen = context.facts.seen<UnitSeen>(node, UnitLook{unit});
      return seen != nullptr ? seen->active_state != "inactive" : !context.facts.absent(node, UnitLook{unit});
    });
    needs.push_back({client_service_id(node, name), reason, !may_run});
  }
  return needs;
}

void make_client_services(const Context& context, Resources& resources) {
  if (context.desired.clients.empty()) return;
  std::map<ResourceId, const Resource*> writers;
  for (const auto& resource : resources)
    if (resource->id().kind == kCertificateKind || resource->id().kind == kTrustKind)
      writers.emplace(resource->id(), resource.get());
  const std::vector<Need> of_servers = needs_of_servers(context);
  for (const auto& [name, client] : context.desired.clients) {
    std::vector<const NodeSpec*> nodes = context.desired.nodes_in_file_order();
    std::erase_if(nodes, [&](const NodeSpec* node) { return !node->stays() || !runs_on(client, *node); });
    const std::string holder = kClientPrefix + name;
    HostName earlier;
    for (const NodeSpec* node : nodes) {
      if (units_of_client(client).empty()) {
        resources.push_back(make_removal(unwanted_client_service(node->name, client)));
        continue;
      }
      std::vector<Need> needs = needs_on_node(client, nodes, node->name, earlier);
      needs.insert(needs.end(), of_servers.begin(), of_servers.end());
      std::vector<LoadedFile> files{
          {"certificate", certificate_path(holder), writers[certificate_id(node->name, holder)]},
          {"trusted-ca", kTrustPath, writers[trust_id(node->name)]}};
      resources.push_back(
          std::make_unique<ClientService>(context, *node, client, std::move(files), std::move(needs)));
      earlier = node->name;
    }
  }
}

}  // namespace kiln::resources
