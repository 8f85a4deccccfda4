#include "planner/planner.h"

#include <algorithm>
#include <map>

#include "base/heap.h"
#include "catalog/catalog.h"
#include "health/beside.h"
#include "health/networks.h"
#include "health/works.h"
#include "model/silence.h"
#include "planner/access/access.h"
#include "planner/access/address_owners.h"
#include "planner/budget.h"
#include "planner/chassis_rollout.h"
#include "planner/compose.h"
#include "planner/forecast.h"
#include "planner/protection.h"
#include "planner/provider_objects.h"
#include "planner/purge.h"
#include "planner/security_order.h"
#include "resources/bgp/bgp.h"
#include "resources/central/firewall.h"
#include "resources/central/quorum_needed.h"
#include "resources/central/rbac.h"
#include "resources/central/readiness.h"
#include "resources/central/release_notes.h"
#include "resources/central/trace.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/certificate.h"
#include "resources/host/host_releases.h"
#include "resources/host/mark.h"
#include "resources/nb/deployment.h"
#include "resources/nb/roster.h"
#include "resources/ovs/workload_unit.h"
#include "resources/provider/provider.h"
#include "resources/resources.h"

namespace kiln::planner {
namespace {

/// What the file does not say, as it has them no more.
std::vector<std::string> former_nodes(const Desired& desired) {
  std::vector<std::string> texts;
  for (const auto& [name, node] : desired.nodes)
    if (node.out_of_reach)
      texts.push_back(name + " is recorded in the northbound database with address " + node.address +
                      ", but is in no configuration that this machine has applied, so kiln does not contact "
                      "it. To remove the node, add [nodes." +
                      name + "] with address = \"" + node.address +
                      "\", state = \"absent\" and its `ssh` table. If the node does not exist, run "
                      "`ovn-nbctl remove NB_Global . external_ids kiln-node-" +
                      name + '`');
    else if (node.former)
      texts.push_back(name + " is no longer in the configuration and will be removed");
  for (const auto& [name, node] : desired.waiting)
    texts.push_back(name + " uses the same host as " + node.after + " (" + node.address + "): " + node.after +
                    " is removed completely before " + name + " is added");
  return texts;
}

/// The same for the same hosts, so that a plan that is made again is the same plan: drawn from what systemd
/// and the kernel have drawn there (machine-id(5), /proc/sys/kernel/random/boot_id).
std::string drawn_uuid(const Desired& desired, const Facts& facts) {
  std::string seed = "deployment " + desired.cluster.name;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (const auto* host = facts.seen<HostSeen>(node->name, HostLook{}))
      seed += '\n' + node->name + ' ' + node->address + ' ' + host->machine_id + ' ' + host->boot_id;
  return resources::row_uuid(seed).text();
}

/// Who does not answer may have one; where there is a northbound it would have it, too.
bool may_draw(const Desired& desired, const Facts& facts) {
  if (facts.seen<RowsSeen>(kCluster, resources::roster_look())) return true;
  return std::ranges::none_of(desired.nodes, [&](const auto& named) {
    return facts.unknown(named.first, FileLook{resources::kMarkPath}).has_value();
  });
}

/// Those that are to leave, and do not, though the lists of endpoints were made without them.
std::set<std::string> staying_unforeseen(const Plan& plan, const resources::Context& context) {
  std::set<std::string> nodes = staying(plan);
  std::erase_if(nodes, [&](const std::string& node) {
    return context.lingers(node) || context.placement.has(node, "central") ||
           context.input.planning.staying.contains(node);
  });
  return nodes;
}

void add_warnings(Plan& plan, const resources::Context& context, std::vector<std::string> problems) {
  const RunInput& desired = context.input;
  const Facts& facts = context.facts;
  const auto hinder = [&](Reason reason, const std::string& why) {
    if (why.empty()) return;
    plan.hindrances.emplace_back(reason, why);
    plan.warnings.push_back(why);
  };
  const auto warn = [&](auto texts) { std::ranges::move(texts, std::back_inserter(plan.warnings)); };
  plan.warnings = former_nodes(desired);
  if (desired.connects_directly() && health::never_had_northd(facts))
    plan.warnings.emplace_back(
        "no ovn-northd has ever connected to this northbound database, so its rows have no effect yet");
  hinder(Reason::older_commit, resources::why_older(desired, facts));
  if (std::string why = resources::why_not_compared(desired, facts); !why.empty())
    plan.warnings.push_back(std::move(why));
  if (std::string why = resources::warning_of_reinstalled_hosts(context); !why.empty())
    plan.warnings.push_back(std::move(why));
  warn(resources::shrunk_includes(desired, facts));
  warn(resources::warnings_of_workloads(desired, facts));
  warn(resources::warnings_of_upgrade(context));
  warn(resources::warnings_of_certificates(context));
  warn(resources::warnings_of_bgp(context));
  warn(resources::warnings_of_provider(desired, facts));
  warn(resources::warnings_of_untested_releases(desired, facts));
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (std::string why = resources::why_netavark_is_too_old(*node, facts); !why.empty())
      plan.warnings.push_back(std::move(why));
  if (desired.central.rbac_where_possible && !uses_rbac(context))
    plan.warnings.push_back("`rbac` is off: " +
                            resources::why_no_rbac(desired, context.placement.centrals, facts));
  hinder(Reason::cannot_sign, authority_in(context)->elsewhere);
  plan.goes_on = resources::admits_for_now(context) || resources::keeps_unrestricted(context);
  if (authority_in(context)->rotates()) {
    plan.goes_on = true;
    plan.warnings.emplace_back(
        "the CA is being replaced: hosts trust both CAs until every daemon has a new certificate; this apply "
        "or the next then removes the old CA");
    for (const HostName& node : desired.options.rotate_without)
      if (resources::is_left_behind(desired, facts, node))
        plan.warnings.push_back(
            node +
            " is skipped: until an apply reaches it, its daemons cannot connect to the databases, and they "
            "still trust anyone who has the old CA key");
  }
  warn(std::move(problems));
  warn(resources::unread_marks(desired, context.placement, facts));
  if (const Deletions lost = deletions(plan, desired); lost.over())
    plan.warnings.push_back(to_text(lost) +
                            ": to allow this, apply with --allow-delete=" + std::to_string(lost.lost.size()));
}

}  // namespace

std::set<std::string> staying(const Plan& plan) {
  std::set<std::string> nodes;
  for (const Change& change : plan.changes)
    if (change.id.kind == kDatabaseKind && change.verb == Verb::defer) nodes.insert(change.host);
  return nodes;
}

namespace {

/// The deferred database changes of `before` on nodes where `after` defers none.
HeldChanges no_longer_deferred(const Plan& before, const Plan& after) {
  const std::set<std::string> still_staying = staying(after);
  HeldChanges held;
  for (const Change& change : before.changes)
    if (change.id.kind == kDatabaseKind && change.verb == Verb::defer && !still_staying.contains(change.host))
      held.emplace(change.id, Hindrance(change.reason, change.why));
  return held;
}

std::vector<std::string> warnings_of_pauses(const RunInput& desired, const resources::ResourcesToPlan& made) {
  const auto exists = [&](const ResourceId& id) {
    const RowKind* const kind = catalog::find_row_kind(id.kind);
    return (kind && made.omitted_rows > 0 && desired.find(*kind, id.name)) ||
           std::ranges::any_of(made.resources, [&](const auto& one) { return one->id() == id; });
  };
  std::vector<std::string> warnings;
  for (const auto& [name, pause] : desired.pauses) {
    if (!desired.options.scope.excludes(name)) continue;
    const auto id = read_resource_id(name);
    warnings.push_back(!id || exists(*id) ? pause.text()
                                          : "there is no resource " + name + ", so its pause has no effect");
  }
  return warnings;
}

Result<Plan> plan_holding(const RunInput& desired, const Facts& facts, Random& random,
                          const HeldChanges& held) {
  if (resources::identity(desired, facts).id.empty() && may_draw(desired, facts)) {
    RunInput drawn = desired;
    drawn.planning.fresh_id = drawn_uuid(desired, facts);
    return plan_holding(drawn, facts, random, held);
  }
  std::vector<std::string> problems;
  const resources::Placement placement = resources::place(desired, facts, problems);
  // Every node's services are known; who is central stays central.
  resources::ResourcesToPlan made = resources::make_resources_to_plan(desired, placement, facts);
  // Every wanted thing is a resource, and so is everything of ours that is no longer wanted.
  const resources::Context context(desired, placement, facts);
  add_provider_objects(context, made.resources, held, random);
  std::vector<std::string> of_pauses = warnings_of_pauses(desired, made);
  const std::map<HostName, std::string> silent = silent_nodes(desired, facts);
  const auto why_not = [&](const Change& change) -> std::optional<Hindrance> {
    // Of a host that is half known what is seen as missing may be there.
    if (std::string why = why_not_looked_at(silent, change.host); !why.empty())
      return Hindrance(Reason::silent_host, why);
    if (change.verb == Verb::defer) return std::nullopt;
    if (std::string why = resources::why_no_quorum(context, change.id);
        !why.empty() && !resources::is_part_of_teardown(context, change))
      return Hindrance(Reason::no_quorum, why);
    if (const auto found = held.find(change.id); found != held.end()) return found->second;
    return std::nullopt;
  };
  KILN_TRY_ASSIGN(Plan plan, compose_graph(make_graph_owning(std::move(made.resources)), facts, random,
                                           desired.options.scope, why_not));
  plan.unchanged += made.omitted_rows;
  if (const auto more = staying_unforeseen(plan, context); !more.empty()) {
    RunInput known = desired;
    known.planning.staying.insert(more.begin(), more.end());
    KILN_TRY_ASSIGN(Plan again, plan_holding(known, facts, random, held));
    // The endpoint lists now keep these members, so no update of a list holds them back any more. They must
    // stay all the same: a member leaves only after the lists have dropped it.
    HeldChanges freed = no_longer_deferred(plan, again);
    if (freed.empty()) return again;
    freed.insert(held.begin(), held.end());
    return plan_holding(known, facts, random, freed);
  }
  HeldChanges more = held_for_protection(plan, context);
  if (more.empty()) more = held_for_security(plan, desired);
  if (more.empty()) more = held_for_rollout(plan, context);
  // The provider's settings need not wait for the deletion of a switch that stays.
  if (const Change* rows = plan.find_change(resources::provider_rows_id(desired.cluster.name));
      more.empty() && rows != nullptr && rows->verb == Verb::defer) {
    more = deferred_switches(plan);
    std::erase_if(more, [&](const auto& one) { return held.contains(one.first); });
  }
  if (!more.empty()) {
    more.insert(held.begin(), held.end());
    return plan_holding(desired, facts, random, more);
  }
  order_rollout(plan, context);
  // Changes are sorted by id, steps are in an order that respects their needs.
  plan.cluster = desired.cluster.name;
  add_warnings(plan, context, std::move(problems));
  std::ranges::move(of_pauses, std::back_inserter(plan.warnings));
  if (desired.options.purge) add_purge(plan, desired, facts);
  // The graph leaves holes in the heap that are too small for the indexes of the health checks.
  constexpr std::size_t kManyChanges = 5000;
  if (plan.changes.size() >= kManyChanges) release_free_memory();
  return plan;
}

}  // namespace

Result<Plan> make_plan_without_id(const RunInput& desired, const Facts& facts, Random& random,
                                  const HeldChanges& held) {
  return plan_holding(desired, facts, random, held);
}

Findings findings_of(const resources::Context& context) {
  return {.troubles = health::troubles(context),
          .beside = health::beside(context),
          .unchecked = health::unchecked_networks(context)};
}

void add_what_is_not_done(Plan& plan, const RunInput& desired, const Facts& facts, Findings findings) {
  std::vector<std::string> problems;  // the plan has them
  const resources::Placement placement = resources::place(desired, facts, problems);
  const resources::Context context(desired, placement, facts);
  std::ranges::move(findings.unchecked, std::back_inserter(plan.warnings));
  plan.later = forecast(plan, desired, facts);
  plan.beside = std::move(findings.beside);
  plan.access = access_changes(plan, context);
  plan.address_owners = address_owners(plan, desired);
  plan.readiness = resources::readiness(context);
  plan.release_notes = resources::release_notes(context);
  for (Finding& trouble : findings.troubles)
    if (!desired.options.scope.excludes(trouble.host) &&
        !desired.options.scope.excludes(trouble.resource.text()))
      plan.troubles.push_back(std::move(trouble));
}

}  // namespace kiln::planner
