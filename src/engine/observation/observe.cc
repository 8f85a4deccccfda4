#include "engine/observation/observe.h"

#include <algorithm>
#include <mutex>
#include <set>

#include "engine/observation/cluster.h"
#include "engine/observation/look.h"
#include "health/tunnel_summary.h"
#include "model/silence.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/rows/global_marks.h"

namespace kiln::engine {
namespace {

struct HostLooks {
  HostName host;
  std::vector<Look> looks;
};

/// Every probe once, with those that say who is to be asked for the cluster's rows.
std::vector<HostLooks> looks_of_hosts(const Desired& desired, const std::vector<Probe>& probes,
                                      const std::map<Database, std::vector<Look>>& cluster_rows) {
  std::map<HostName, std::vector<Look>> all = by_host(probes);
  all.erase(kCluster);
  for (const auto& [database, rows] : cluster_rows)
    for (Probe& probe : member_probes(desired, database)) all[probe.host].push_back(std::move(probe.look));
  std::vector<HostLooks> hosts;
  for (auto& [host, looks] : all) {
    // Most are in order already.
    const auto rest = std::ranges::is_sorted_until(looks);
    std::sort(rest, looks.end());
    std::inplace_merge(looks.begin(), rest, looks.end());
    looks.erase(std::unique(looks.begin(), looks.end()), looks.end());
    hosts.push_back({host, std::move(looks)});
  }
  return hosts;
}

/// Whoever may write to the northbound may have written its address there.
Facts not_contacted(const NodeSpec& node, const std::vector<Look>& looks) {
  Facts facts;
  for (const Look& look : looks)
    facts.set({node.name, look},
              Unknown{"kiln does not contact this node, because its address " + node.address +
                      " comes only from the northbound database and could be forged"});
  return facts;
}

Facts read_rows(const Desired& desired, Database database, const std::vector<Look>& looks, const Facts& facts,
                Seams& seams, const Limits& limits) {
  if (desired.connects_directly()) return seams.transport.look(kCluster, looks, limits.look_timeout);
  return read_from_leader(members_of(desired, database, facts), looks, seams.transport, limits.look_timeout);
}

}  // namespace

Facts observe_with(const Desired& desired, const std::vector<Probe>& probes, Seams& seams,
                   const Limits& limits, Runner& runner) {
  Announcer announcer(seams.events, seams.clock);
  std::set<Look> of_cluster;
  for (const Probe& probe : probes)
    if (probe.host == kCluster) of_cluster.insert(probe.look);
  resources::add_global_marks_look(of_cluster);
  const auto cluster_rows = by_database({of_cluster.begin(), of_cluster.end()});
  const std::vector<HostLooks> hosts = looks_of_hosts(desired, probes, cluster_rows);

  Facts facts;
  std::mutex mutex;
  for_each(runner, hosts.size(), limits.parallel_hosts, [&](std::size_t at) {
    const auto& [host, looks] = hosts[at];
    const auto node = desired.nodes.find(host);
    if (node != desired.nodes.end() && node->second.out_of_reach) {
      const std::lock_guard lock(mutex);
      return facts.merge(not_contacted(node->second, looks));  // plan tells it, and nobody looks
    }
    announcer.say(host, Looking{.host = host, .done = false, .problem = {}});
    Facts found = seams.transport.look(host, looks, limits.look_timeout);
    announcer.say(host, Looking{.host = host, .done = true, .problem = why_silent(found, host)});
    if (const std::vector<Look> more = resources::unread_units(found, host, desired.cluster.name);
        !more.empty())
      found.merge(seams.transport.look(host, more, limits.look_timeout));
    health::summarise_tunnels(found, host);
    const std::lock_guard lock(mutex);
    facts.merge(std::move(found));
  });
  // Every host has answered or is unknown: it is known whom to ask for what the cluster holds.
  std::vector<std::pair<Database, std::vector<Look>>> databases(cluster_rows.begin(), cluster_rows.end());
  std::vector<Facts> rows(databases.size());
  for_each(runner, databases.size(), limits.parallel_hosts, [&](std::size_t at) {
    rows[at] = read_rows(desired, databases[at].first, databases[at].second, facts, seams, limits);
  });
  for (Facts& found : rows) facts.merge(std::move(found));
  resources::attach_global_marks(facts);
  return facts;
}

Facts observe(const Desired& desired, const std::vector<Probe>& probes, Seams& seams, const Limits& limits) {
  ThreadRunner runner;
  return observe_with(desired, probes, seams, limits, runner);
}

}  // namespace kiln::engine
