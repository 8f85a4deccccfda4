#include "model/spec.h"

#include <algorithm>

#include "base/assert.h"
#include "base/text.h"

namespace kiln {

DaemonLoggingSpec& LoggingSpec::of(std::string_view daemon) {
  if (daemon == "nb") return nb;
  if (daemon == "sb") return sb;
  if (daemon == "ovn-northd") return ovn_northd;
  if (daemon == "ovn-controller") return ovn_controller;
  if (daemon == "ovsdb-server") return ovsdb_server;
  KILN_ASSERT(daemon == "ovs-vswitchd");
  return ovs_vswitchd;
}

const DaemonLoggingSpec& LoggingSpec::of(std::string_view daemon) const {
  return const_cast<LoggingSpec*>(this)->of(daemon);  // NOLINT(cppcoreguidelines-pro-type-const-cast)
}

bool NodeSpec::has(const std::string& service) const {
  return std::ranges::find(services, service) != services.end();
}

std::vector<std::string> NodeSpec::encap_ips() const {
  std::vector<std::string> ips = encap.ips;
  if (ips.empty()) ips = {encap.ip.empty() ? address : encap.ip};
  std::ranges::sort(ips);
  return ips;
}

std::string NodeSpec::encap_key() const {
  if (!encap.ips.empty()) return "encap.ips";
  return encap.ip.empty() ? "address" : "encap.ip";
}

std::string NodeSpec::integration_datapath() const {
  if (!datapath.empty()) return datapath;
  const bool any_netdev =
      std::ranges::any_of(bridges, [](const auto& named) { return named.second.datapath == "netdev"; });
  return any_netdev ? "netdev" : "system";
}

Mode Desired::mode() const {
  if (!sandbox.empty()) return Mode::sandbox;
  if (!northbound.remotes.empty()) return Mode::northbound;
  if (!cluster.central_ips.empty()) return Mode::chassis;
  return nodes.empty() && dead.empty() ? Mode::offline : Mode::hosts;
}

bool Desired::has_one_chassis() const {
  return mode() == Mode::hosts && firewall.chassis.empty() &&
         std::ranges::count_if(nodes, [](const auto& node) { return node.second.stays_chassis(); }) == 1;
}

const RemoteSpec& Desired::remote(Database database) const {
  return database == Database::northbound ? northbound : southbound;
}

std::vector<const NodeSpec*> Desired::nodes_in_file_order() const {
  std::vector<const NodeSpec*> ordered;
  for (const auto& [name, node] : nodes) ordered.push_back(&node);
  // One that is out of the file has the place of the one before which its name would be.
  std::ranges::sort(ordered, [](const NodeSpec* left, const NodeSpec* right) {
    return left->order != right->order ? left->order < right->order : natural_less(left->name, right->name);
  });
  return ordered;
}

std::vector<SecretReference> Desired::secrets() const {
  std::vector<SecretReference> all;
  std::set<std::string> listed;
  const auto add = [&](const SecretReference& one) {
    if (!one.value.empty() && listed.insert(one.text()).second) all.push_back(one);
  };
  for (const std::string& name : ca.sign.environment) add({SecretReference::Source::environment, name});
  add(ca.passphrase);
  add(bgp.password);
  add(notify.secret_url);
  add(provider.sso.client_secret);
  for (const auto& [name, user] : provider.users) add(user.password);
  for (const auto& [name, node] : nodes) add(node.bgp.password);
  return all;
}

bool WatchSpec::applies(std::string_view what) const {
  return std::ranges::count(apply, what) + std::ranges::count(apply, "everything") > 0;
}

const Rows& Desired::rows_of(const RowKind& kind) const {
  static const Rows kNone;
  const auto found = rows.find(kind.name);
  return found == rows.end() ? kNone : found->second.all();
}

std::vector<const RowSpec*> Desired::rows_in(const RowSpec& parent, const RowKind& kind) const {
  std::vector<const RowSpec*> found;
  const Rows& all = rows_of(kind);
  const std::string key = parent.key();
  for (auto at = all.lower_bound(key + '/'); at != all.end() && at->second.parent == key; ++at)
    found.push_back(&at->second);
  return found;
}

const RowSpec* Desired::find(const RowKind& kind, const std::string& key) const {
  const Rows& all = rows_of(kind);
  const auto found = all.find(key);
  return found == all.end() ? nullptr : &found->second;
}

RowSpec& Desired::row(const RowKind& kind, const std::string& key) {
  return rows[kind.name].change().try_emplace(key, kind, key).first->second;
}

bool BgpSpec::advertises(std::string_view what) const {
  return std::ranges::find(advertise, what) != advertise.end();
}

std::string SecretReference::text() const {
  switch (source) {
    case Source::environment:
      return "env:" + value;
    case Source::file:
      return "file:" + value;
    case Source::command:
      return "command:" + value;
    case Source::none:
      break;
  }
  return "";
}

SecretReference SecretReference::parse(const std::string& text) {
  for (const Source source : {Source::environment, Source::file, Source::command})
    if (SecretReference reference{source, text.substr(text.find(':') + 1)}; reference.text() == text)
      return reference;
  return {};
}

std::vector<std::string> WorkloadSpec::ips() const {
  if (ip.empty()) return {};
  std::vector<std::string> all{ip};
  all.insert(all.end(), other_ips.begin(), other_ips.end());
  return all;
}

void WorkloadSpec::set_ips(const std::vector<std::string>& addresses) {
  ip = addresses.empty() ? "" : addresses.front();
  other_ips.assign(addresses.begin() + (addresses.empty() ? 0 : 1), addresses.end());
}

std::string WorkloadSpec::link() const {
  return attach.empty() ? workload_link(name) : attach;
}

std::pair<std::string, std::string> ping_addresses(const WorkloadSpec& from, const WorkloadSpec& to) {
  for (const std::string& target : to.ips())
    for (const std::string& source : from.ips())
      if (source.contains(':') == target.contains(':')) return {source, target};
  return {from.ip, to.ip};
}

}  // namespace kiln
