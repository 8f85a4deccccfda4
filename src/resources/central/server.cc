#include "resources/central/server.h"

#include "base/text.h"
#include "base/version.h"
#include "resources/bgp/bgp.h"
#include "resources/central/central.h"
#include "resources/central/rbac.h"
#include "resources/ids.h"
#include "resources/paths.h"

namespace kiln::resources {
namespace {

constexpr const char* kLibraries = "openvswitch-common";

}  // namespace

/// The ciphers are those of TLS 1.2, and its floor, too, as none of them is there before it: --ssl-protocols
/// has no spelling that Open vSwitch 3.1 and 3.5 both take for "1.2 and later".
std::vector<std::string> tls_arguments(const TlsSpec& tls) {
  std::vector<std::string> arguments{"--ssl-ciphers=" +
                                     (tls.ciphers.empty() ? kDefaultCiphers : join(tls.ciphers, ":"))};
  if (tls.min_version == "1.3") arguments.emplace_back(kOnlyTls13);
  return arguments;
}

const char* certificate_name(Database database) {
  return database == Database::northbound ? kNorthboundName : kSouthboundName;
}

Daemon server_daemon(const Context& context, const NodeSpec& node, Database database) {
  const std::string db = "--db-" + std::string(short_name(database));
  const std::string address = bracketed(node.address);
  Daemon daemon;
  daemon.unit = server_unit(database);
  daemon.environment_path = server_environment_path(database);
  daemon.cluster = context.desired.cluster.name;
  daemon.resource = database_id(node.name, database).text();
  daemon.options = {
      db + "-cluster-local-addr=" + address, db + "-cluster-local-proto=ssl",
      // With a remote address ovn-ctl neither creates a cluster nor converts the schema of a running one; any
      // address does once the file exists, and the own one never has to change when members come and go.
      db + "-cluster-remote-addr=" + address, db + "-cluster-remote-proto=ssl",
      db + "-create-insecure-remote=no", "--db-cluster-schema-upgrade=no"};
  daemon.add_tls("--ovn-" + std::string(short_name(database)) + "-db-ssl-", certificate_name(database),
                 server_trust_path(database));
  // What follows is for ovsdb-server itself, which takes the last of each.
  daemon.options.emplace_back("--");
  for (const std::string& argument : tls_arguments(context.desired.central.tls)) {
    daemon.options.push_back(argument);
    daemon.arguments.insert(argument);
  }
  daemon.watched = {kOnlyTls13};
  if (database == Database::northbound) return daemon;
  daemon.watched.push_back(unrestricted_remote(node));
  if (uses_rbac(context) || keeps_unrestricted(context)) {
    daemon.options.push_back(unrestricted_remote(node));
    daemon.arguments.insert(unrestricted_remote(node));
  }
  return daemon;
}

std::string why_not_this_tls(const Context& context) {
  for (const Probe& probe : probes_of_tls(context.desired))
    if (const auto* seen = context.facts.seen<PackageSeen>(probe.host, probe.look);
        seen && version_numbers(upstream_version(seen->version)) < std::vector{3, 5})
      return probe.host + " has Open vSwitch " + upstream_version(seen->version) +
             ", but allowing only TLS 1.3 needs 3.5 or later";
  return "";
}

std::vector<Probe> probes_of_tls(const Desired& desired) {
  std::vector<Probe> probes;
  if (desired.central.tls.min_version == "1.3")
    for (const auto& [name, node] : desired.nodes) probes.push_back({name, PackageLook{kLibraries}});
  return probes;
}

}  // namespace kiln::resources
