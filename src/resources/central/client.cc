#include "resources/central/central.h"
#include "resources/central/rbac.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/host/authority.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/steps.h"
#include "resources/trusted.h"

// Kind `client/<node>`: plain `ovn-nbctl`, `ovn-sbctl` and `ovn-trace` work on this node, whichever member
// leads. A wrapper in /usr/local/bin comes before the package's program in PATH and gives it endpoints and
// certificate. The plain command uses the local socket, and waits forever if that server is a follower. An
// environment variable could give the endpoints too, but not every kind of shell session would have it.

namespace kiln::resources {
namespace {

constexpr const char* kPrograms[] = {"ovn-nbctl", "ovn-sbctl", "ovn-trace"};

std::string wrapper_path(const std::string& program) {
  return "/usr/local/bin/" + program;
}

struct ManagedFile {
  std::string path;
  std::string content;
  unsigned mode;
};

std::string wrapper(const Context& context, const std::string& resource, const std::string& program) {
  return "#!/bin/sh\n" + file_header(context.desired.cluster.name, resource) + "# " + program +
         " with the deployment's endpoints and this node's client certificate; an OVN_NB_DB or\n"
         "# OVN_SB_DB of the caller, or --db, comes first.\n"
         "nb=${OVN_NB_DB:-} sb=${OVN_SB_DB:-}\n. " +
         kEndpointsPath +
         "\nexport OVN_NB_DB=\"${nb:-$OVN_NB_DB}\" OVN_SB_DB=\"${sb:-$OVN_SB_DB}\"\nexec /usr/bin/" +
         program + " --private-key=" + key_path(kClientName) +
         " --certificate=" + certificate_path(kClientName) + " --ca-cert=" + kTrustPath + " \"$@\"\n";
}

bool is_ours(const Facts& facts, const HostName& host, const std::string& path, const std::string& cluster) {
  const auto* file = facts.seen<FileSeen>(host, FileLook{path});
  return file && file->content.find(file_mark(cluster)) != std::string::npos;
}

/// The endpoints of the southbound in the file of a client, or "".
std::string southbound_in(const std::string& content) {
  const std::string key = "\nOVN_SB_DB=";
  const std::size_t at = content.find(key);
  if (at == std::string::npos) return "";
  const std::size_t start = at + key.size();
  return content.substr(start, content.find('\n', start) - start);
}

class Client : public Resource {
 public:
  Client(const Context& context, const NodeSpec& node)
      : Resource(client_id(node.name), node.name, node.places.at("client")),
        cluster_(context.desired.cluster.name),
        foreign_centrals_(context) {
    const std::string resource = id().text();
    files_ = {{kEndpointsPath,
               file_header(cluster_, resource) + "OVN_NB_DB=" + context.endpoints(Database::northbound) +
                   "\nOVN_SB_DB=" + unrestricted_endpoints(context) + '\n',
               0644}};
    for (const char* program : kPrograms)
      files_.push_back({wrapper_path(program), wrapper(context, resource, program), 0755});
    for (const Database database : {Database::northbound, Database::southbound})
      for (Need& need : context.needs_of_members(database, "the endpoint list names every database member"))
        needs_.push_back(std::move(need));
    needs_.push_back(
        {certificate_id(node.name, kClientName), "the database connection needs a client certificate"});
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes;
    for (const ManagedFile& file : files_) probes.push_back({host(), FileLook{file.path}});
    foreign_centrals_.add_probes(host(), probes);
    return probes;
  }
  std::optional<State> wanted() const override {
    State state;
    for (const ManagedFile& file : files_) add_file_wanted(state, file.path);
    return state;
  }

  Observation observe(const Facts& facts) const override {
    State state;
    for (const ManagedFile& file : files_) {
      if (auto why = facts.unknown(host(), FileLook{file.path})) return Unknown{*why};
      add_file_seen(facts, host(), file.path, file.content, state);
      const auto* seen = facts.seen<FileSeen>(host(), FileLook{file.path});
      if (seen && seen->mode != file.mode) state[file.path] = std::string("other mode");
      if (seen && !is_ours(facts, host(), file.path, cluster_))
        return Foreign{file.path + " on " + host() + " already exists and is not managed by kiln: run `mv " +
                       file.path + ' ' + file.path + ".old` on that node, then run `kiln apply` again"};
    }
    return state.empty() ? Observation(Absent{}) : Observation(state);
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (change.touches(kEndpointsPath)) KILN_TRY(foreign_centrals_.check(host(), facts));
    Step step = make_step(change, "write", "configure ovn-nbctl, ovn-sbctl and ovn-trace");
    for (const ManagedFile& file : files_)
      if (change.touches(file.path)) step.actions.push_back(WriteFile{file.path, file.content, file.mode});
    return only(std::move(step));
  }

 private:
  std::string cluster_;
  CentralsOfOthers foreign_centrals_;
  std::vector<ManagedFile> files_;
};

/// On a node that is no central any more and has no client: its list would name members that are gone. What
/// somebody has put in the place of a program stays.
class UnwantedClient : public Resource {
 public:
  UnwantedClient(const Context& context, const NodeSpec& node)
      : Resource(client_id(node.name), node.name, place_of_services(node)),
        cluster_(context.desired.cluster.name) {}
  std::vector<Probe> probes() const override { return marks_of_client(host()); }
  std::optional<State> wanted() const override { return std::nullopt; }
  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    if (facts.absent(host(), FileLook{kEndpointsPath})) return Absent{};
    return State{{kEndpointsPath, std::string("current")}};
  }
  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    Step step = make_step(change, "remove", "remove the wrappers for ovn-nbctl, ovn-sbctl and ovn-trace");
    for (const char* program : kPrograms)
      if (is_ours(facts, host(), wrapper_path(program), cluster_))
        step.actions.push_back(RemoveFile{wrapper_path(program)});
    // It goes last: it marks what is to be done.
    step.actions.push_back(RemoveFile{kEndpointsPath});
    return only(std::move(step));
  }

 private:
  std::string cluster_;
};

}  // namespace

std::vector<Probe> marks_of_client(const HostName& host) {
  std::vector<Probe> probes{{host, FileLook{kEndpointsPath}}};
  for (const char* program : kPrograms) probes.push_back({host, FileLook{wrapper_path(program)}});
  return probes;
}

bool is_client_of_own(const Context& context, const std::string& node) {
  const auto* file = context.facts.seen<FileSeen>(node, FileLook{kEndpointsPath});
  return file && context.is_at_a_node(southbound_in(file->content));
}

void make_clients(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    if (context.placement.has(node->name, "central") || node->client)
      resources.push_back(std::make_unique<Client>(context, *node));
    else if (context.lingers(node->name))
      continue;  // its databases are there, and whoever works there finds them
    else if (is_ours(context.facts, node->name, kEndpointsPath, context.desired.cluster.name) &&
             (!context.desired.has_external_databases() || !is_client_of_own(context, node->name)))
      resources.push_back(std::make_unique<UnwantedClient>(context, *node));
  }
}

}  // namespace kiln::resources
