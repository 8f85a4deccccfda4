#include "drops/collect.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/error.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "engine/execution/runner.h"
#include "engine/observation/addresses.h"
#include "health/live_network.h"
#include "model/fact.h"
#include "model/look.h"
#include "network/model.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/placement.h"
#include "resources/resources.h"
#include "transport/acl_log_look.h"

namespace kiln::drops {
namespace {

std::vector<Probe> row_probes() {
  std::vector<Probe> probes = engine::address_probes();
  for (const RowKind* kind :
       {&catalog::acl(), &catalog::switch_acl(), &catalog::port_group(), &catalog::meter(),
        &catalog::meter_band(), &catalog::static_route(), &catalog::nat(), &catalog::load_balancer()})
    probes.push_back({kCluster, resources::look_of(*kind)});
  return probes;
}

Result<std::vector<std::string>> chassis_to_read(const Desired& desired,
                                                 const resources::Placement& placement,
                                                 const std::vector<std::string>& wanted) {
  std::vector<std::string> chassis;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->stays() && placement.has(node->name, "chassis")) chassis.push_back(node->name);
  for (const std::string& name : wanted) {
    if (std::ranges::count(chassis, name) > 0) continue;
    return fail(ErrorCode::not_found, "--node: `" + name + "` is not a configured chassis" +
                                          (chassis.empty() ? "" : "; there are " + names_in_short(chassis)));
  }
  if (!wanted.empty())
    std::erase_if(chassis, [&](const std::string& name) { return std::ranges::count(wanted, name) == 0; });
  return chassis;
}

NodeLog log_in(const Facts& facts, const std::string& node, const LogLook& look) {
  if (const auto* seen = facts.seen<TextSeen>(node, look)) return parse_node_log(node, seen->text);
  return {.node = node,
          .problems = {"the log was not read: " + facts.cause(node, look).value_or("it is missing")}};
}

NodeLog read_node(const std::string& node, const LogLook& look, transport::Transport& transport,
                  const engine::Limits& limits) {
  // The short query comes first, so that an unreachable node does not use up the long timeout.
  const AppctlLook levels{"ovn-controller", "vlog/list"};
  const HostLook host;
  const Facts first = transport.look(node, {host, levels}, limits.look_timeout);
  if (const auto why = first.cause(node, host))
    return {.node = node, .problems = {"the log was not read: " + *why}};
  NodeLog log = log_in(transport.look(node, {look}, transport::kAclLogTimeout), node, look);
  const auto* seen = first.seen<TextSeen>(node, levels);
  add_daemon_problems(seen == nullptr ? std::nullopt : std::optional(seen->text), log);
  return log;
}

std::vector<NodeLog> read_acl_logs(const Request& request, const std::vector<std::string>& chassis,
                                   engine::Seams& seams, const engine::Limits& limits) {
  const LogLook look = transport::acl_log_look(request.since_ms);
  std::vector<NodeLog> logs(request.files.empty() ? chassis.size() : request.files.size());
  engine::ThreadRunner runner;
  engine::for_each(runner, logs.size(), limits.parallel_hosts, [&](std::size_t at) {
    if (request.files.empty()) {
      logs[at] = read_node(chassis[at], look, seams.transport, limits);
      return;
    }
    const LocalLog& file = request.files[at];
    Facts facts;
    facts.set({file.name, look}, transport::read_local_acl_log(look, file.path));
    logs[at] = log_in(facts, file.name, look);
    if (const std::optional<std::string>& end = logs[at].early_end; end && !file.is_live)
      logs[at].problems.push_back("the log ends " + (end->empty() ? "" : "at " + *end + ", ") +
                                  "before the time of --since; use an earlier --since");
  });
  return logs;
}

}  // namespace

Result<Summary> collect(RunInput& desired, const Request& request, engine::Seams& seams,
                        const engine::Limits& limits) {
  const resources::Placement placement = resources::widest(desired);
  KILN_TRY_ASSIGN(const std::vector<std::string> chassis, chassis_to_read(desired, placement, request.nodes));
  const bool has_database = desired.mode() != Mode::offline && desired.mode() != Mode::chassis;
  const bool reads_all_nodes = request.files.empty() && request.nodes.empty();
  std::vector<Probe> probes = row_probes();
  if (reads_all_nodes) std::ranges::move(health::binding_probes(), std::back_inserter(probes));
  const Facts facts = has_database ? engine::observe(desired, probes, seams, limits) : Facts();
  std::optional<std::string> unread;
  for (const Probe& probe : has_database ? row_probes() : std::vector<Probe>())
    if (!unread) unread = facts.cause(probe.host, probe.look);
  Diags reported_by_plan;
  engine::keep_addresses(desired, facts, reported_by_plan, engine::Precedence::live);

  const resources::Context context(desired, placement, facts);
  const network::Model configured(desired);
  const std::vector<NodeLog> logs = read_acl_logs(request, chassis, seams, limits);
  KILN_TRY_ASSIGN(Summary summary,
                  summarise(desired, has_database && !unread ? resources::live_model(context) : configured,
                            logs, request.filter));
  summary.since_ms = request.since_ms;
  summary.is_filtered = summary.is_filtered || !request.nodes.empty();
  if (unread)
    summary.problems[""].push_back(
        "names come from the configuration alone, because the northbound database is unreadable: " + *unread);
  if (reads_all_nodes)
    for (const auto& [name, known] : health::live_environment(context).chassis)
      if (known.is_registered && std::ranges::count(chassis, name) == 0)
        summary.problems[name].emplace_back(
            "the log was not read, because the chassis is not a configured node; copy it and use --log");
  return summary;
}

}  // namespace kiln::drops
