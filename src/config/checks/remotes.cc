#include "config/checks/remotes.h"

#include <utility>
#include <vector>

#include "base/text.h"
#include "ovsdb/remote.h"

namespace kiln::config {
namespace {

void check_remote_table(const RemoteSpec& spec, const RemoteSpec& northbound, const std::string& table,
                        Diags& diags) {
  std::vector<std::string> unencrypted;
  bool uses_tls = false;
  for (const std::string& text : spec.remotes) {
    const Result<ovsdb::Remote> remote = ovsdb::Remote::parse(text);
    if (!remote) continue;  // the decoder has reported it
    uses_tls = uses_tls || remote->method == ovsdb::Remote::Method::ssl;
    if (remote->method == ovsdb::Remote::Method::tcp && !remote->is_local()) unencrypted.push_back(text);
  }
  if (!unencrypted.empty())
    diags
        .warning("unencrypted-remote", spec.places.at("remote"),
                 "the connection to " + join(unencrypted, ", ") + " is neither encrypted nor authenticated")
        .help = "use `ssl:`, or reach the database through a tunnel to a loopback address";
  std::vector<std::string> missing;
  for (const auto& [key, path] :
       {std::pair("private-key", spec.private_key), std::pair("certificate", spec.certificate),
        std::pair("ca-cert", spec.ca_cert)})
    if (path.empty() && !spec.places.has(key) && !northbound.places.has(key))
      missing.push_back('`' + std::string(key) + '`');
  if (uses_tls && !missing.empty())
    diags
        .error("missing-key", spec.places.at("remote"),
               '[' + table + "] has an `ssl:` remote, but no " + join(missing, ", "))
        .help = "add the files that you pass to `ovn-nbctl` as --private-key, --certificate and --ca-cert";
}

}  // namespace

void check_remotes(const Desired& desired, Diags& diags) {
  check_remote_table(desired.northbound, desired.northbound, "northbound", diags);
  check_remote_table(desired.southbound, desired.northbound, "southbound", diags);
  const Span& northbound = desired.northbound.places.self;
  if (desired.southbound.places.self.known() && !northbound.known())
    diags.error("missing-key", desired.southbound.places.self, "[southbound] needs a [northbound] table")
        .help = "add [northbound] with its `remote`, or remove [southbound]";
  if (northbound.known() && !desired.nodes.empty() && !desired.cluster.places.has("central-ips"))
    diags
        .error(
            "missing-key", northbound,
            "the configuration has [northbound] and nodes, but [cluster] has no `central-ips` for the nodes "
            "to connect to")
        .help = "add `central-ips` to [cluster], or remove [northbound] to let kiln run the databases";
}

void require_target(const Desired& desired, Diags& diags) {
  if (desired.connects_directly() || !desired.nodes.empty() || !desired.dead.empty()) return;
  diags
      .error("no-nodes", desired.cluster.places.self,
             "the configuration has neither nodes nor [northbound], so there is nothing to connect to")
      .help =
      "add [northbound] with remote = \"ssl:192.0.2.11:6641\" for an existing OVN, or [nodes.n1] with "
      "address = "
      "\"192.0.2.11\" to deploy OVN; to try the networks locally, see `kiln sandbox --help`";
}

Desired for_sandbox(const Desired& desired, const std::string& directory, const std::string& northbound,
                    const std::string& southbound) {
  Desired local;
  local.cluster = desired.cluster;
  local.cluster.central_ips.clear();
  local.northbound.remotes = {northbound};
  local.southbound.remotes = {southbound};
  local.sandbox = directory;
  local.simulated_hosts = std::make_shared<Desired>(desired);
  local.safety = desired.safety;
  local.audit.enabled = false;
  local.provider.shared_networks = desired.provider.shared_networks;
  local.provider.external_networks = desired.provider.external_networks;
  local.rows = desired.rows;
  local.global = desired.global;
  local.security_groups = desired.security_groups;
  local.unexpanded = desired.unexpanded;
  local.defaults_version = desired.defaults_version;
  local.default_settings = desired.default_settings;
  local.sources = desired.sources;
  local.pins = desired.pins;
  local.network_errors = desired.network_errors;
  local.assumptions = desired.assumptions;
  local.files = desired.files;
  return local;
}

}  // namespace kiln::config
