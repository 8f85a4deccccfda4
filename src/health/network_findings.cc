#include <algorithm>
#include <set>
#include <tuple>

#include "health/link_checks.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "health/networks.h"
#include "network/provider_gateways.h"
#include "network/rules.h"
#include "network/selectors.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/provider/provider.h"

// What the findings of network/ mean for a deployment, and for a plan.

namespace kiln::health {
namespace {

using network::Manager;
using network::Row;
using network::RowFinding;

/// A sandbox has no unmanaged ports, and its chassis is not the deployment's.
bool is_judged(const std::string& slug, const RowKind& kind, const Desired& desired) {
  return desired.mode() != Mode::sandbox || (slug != "unknown-chassis" && slug != "physnet-without-bridge" &&
                                             (slug != "unknown-port" || &kind == &catalog::static_route()));
}

network::Report run_rules(const resources::Context& context, const network::Model& model,
                          const network::Environment& environment) {
  network::Report report(model, &environment);
  check_rows(report);
  std::erase_if(report.findings,
                [&](const RowFinding& one) { return !is_judged(one.slug, *one.row->kind, context.desired); });
  return report;
}

/// The configured row of a finding, or null.
const Row* configured_row(const RowFinding& finding) {
  if (finding.row->spec() != nullptr) return finding.row;
  return finding.other != nullptr && finding.other->spec() != nullptr ? finding.other : nullptr;
}

/// True if the finding is about a row that validation did not see.
bool has_unconfigured_row(const RowFinding& finding) {
  return finding.row->spec() == nullptr || (finding.other != nullptr && finding.other->spec() == nullptr);
}

Span place_of(const RowFinding& finding) {
  return finding.place.known() || finding.notes.empty() ? finding.place : finding.notes.front().span;
}

const std::string& remedy_of(const RowFinding& finding) {
  return finding.remedy.empty() ? finding.fix : finding.remedy;
}

/// The row that a finding is reported for: a configured one, or one of this configuration's provider, or
/// null.
const Row* judged_row(const RowFinding& finding, const Desired& desired) {
  if (const Row* const row = configured_row(finding)) return row;
  return desired.provider.is_configured() && finding.row->manager() == Manager::provider ? finding.row
                                                                                         : nullptr;
}

/// Nothing unless the finding makes such a row unhealthy.
std::optional<Finding> as_trouble(const RowFinding& finding, const Desired& desired) {
  const Row* row = judged_row(finding, desired);
  if (row == nullptr || finding.problem.empty() || finding.verdict == network::Verdict::unknown)
    return std::nullopt;
  if (row->spec() == nullptr)
    return Finding{resources::provider_rows_id(desired.cluster.name),
                   kCluster,
                   provider_subject(*row) + ": " + finding.problem,
                   remedy_of(finding),
                   Passing::by_hand,
                   desired.provider.places.self};
  return Finding{resources::row_id(*row->spec()),
                 kCluster,
                 finding.problem,
                 remedy_of(finding),
                 Passing::by_hand,
                 place_of(finding)};
}

/// Tells the findings that a plan introduces from those that exist already.
class EarlierFindings {
 public:
  EarlierFindings(const network::Report& before, const network::Model& after) : model_(before.model) {
    for (const RowFinding& finding : before.findings)
      for (const Row* row : {finding.row, finding.other})
        if (row != nullptr)
          known_.emplace(finding.slug, finding.detail,
                         after.find(*row->kind, row->uuid) == nullptr ? Uuid() : row->uuid);
  }

  /// Of three rows with one address any two can be paired, so each row counts by itself.
  bool has(const RowFinding& finding) const {
    const auto is_known = [&](const Row* row) {
      return row != nullptr && known_.contains({finding.slug, finding.detail, row->uuid});
    };
    if (is_known(finding.row) && (finding.other == nullptr || is_known(finding.other))) return true;
    // A renamed row takes over the conflict of the row that the plan deletes.
    return (is_known(finding.row) || is_known(finding.other)) &&
           known_.contains({finding.slug, finding.detail, Uuid()});
  }

  /// True if the plan writes the value at fault, and the missing part could have been there before.
  bool writes_mistake(const RowFinding& finding) const {
    const Row* waits = finding.prerequisite;
    if (finding.may_be_written || (waits != nullptr && model_.find(*waits->kind, waits->uuid) == nullptr))
      return false;
    const Row* earlier = model_.find(*finding.row->kind, finding.row->uuid);
    const std::string key = finding.key.substr(0, finding.key.find('.'));
    return earlier == nullptr || earlier->value(key) != finding.row->value(key);
  }

 private:
  const network::Model& model_;
  std::set<std::tuple<std::string, std::string, Uuid>> known_;
};

/// A new conflict with another manager's row harms that manager's guests, so it stops the plan.
Diag as_conflict(const RowFinding& finding, bool is_new) {
  Diag diag = finding.diag_with_notes();
  if (!diag.span.known() && !diag.notes.empty()) {
    diag.span = diag.notes.front().span;
    diag.notes.clear();
  }
  // The plan defers a gateway's move to a chassis that does not exist, as for a configured router.
  const bool hurts = (finding.row->manager() == Manager::provider && finding.slug != "unknown-chassis") ||
                     ((finding.slug == "duplicate-ip" || finding.slug == "duplicate-mac") &&
                      (!finding.problem.empty() || finding.other->manager() == Manager::provider));
  if (!is_new || !hurts) diag.severity = Severity::warning;
  return diag;
}

/// The live environment, with the bridge mappings that the plan adds.
network::Environment planned_environment(const resources::Context& context) {
  network::Environment planned = live_environment(context);
  for (const auto& [physnet, nodes] : network::nodes_by_physnet(context.desired))
    for (const std::string& node : nodes)
      if (const auto chassis = planned.chassis.find(node); chassis != planned.chassis.end())
        if (auto& mapped = chassis->second.physnets) mapped->insert(physnet);
  // check_planned_vlans() reports the VLANs that only the configured bridges will miss.
  for (const NodeSpec* node : context.nodes_with("chassis"))
    if (const auto chassis = planned.chassis.find(node->name); chassis != planned.chassis.end()) {
      const DivertedVlans later = diverted_vlans(context, *node, true);
      std::erase_if(chassis->second.diverted, [&](const auto& one) { return !later.contains(one.first); });
    }
  return planned;
}

Diag as_mistake(const RowFinding& finding, const Desired& desired) {
  const Row& row = *configured_row(finding);
  Diags one;
  Diag& diag = one.error("unusable-in-ovn", place_of(finding),
                         std::string(row.kind->called) + " `" + row.label() + "`: " + finding.problem);
  diag.severity = desired.safety.severity_of_doubts();
  diag.help = remedy_of(finding);
  return diag;
}

std::vector<Span> confirmed_in(const network::Report& report, const Desired& desired) {
  // A next hop can be in the router's network, and still be a dead end.
  const auto is_dead_end = [](const std::string& slug) {
    return slug == "dead-end" || slug == "unanswered-next-hop";
  };
  std::set<std::tuple<const Row*, std::string, std::string, bool>> open;
  for (const RowFinding& finding : report.findings)
    for (const std::string& key : {finding.key, std::string()})
      open.emplace(finding.row, key, finding.detail, is_dead_end(finding.slug));
  std::map<Span, bool> holds;  // the rows of a range share a place
  for (const Assumption& one : desired.assumptions) {
    bool& all = holds.try_emplace(one.place, true).first->second;
    const RowKind* kind = catalog::find_row_kind(one.row.kind);
    if (kind == nullptr) {  // an endpoint of a check
      all = all && ports_named_by(report.model, Selector::parse(one.detail));
      continue;
    }
    const Row* row = report.model.find(*kind, one.row.name);
    all = all && row != nullptr && !open.contains({row, one.key, one.detail, is_dead_end(one.slug)}) &&
          is_judged(one.slug, *kind, desired);
  }
  std::vector<Span> places;
  for (const auto& [place, is_true] : holds)
    if (is_true) places.push_back(place);
  return places;
}

/// Returns false if the plan has no northbound transaction.
bool apply_to(rows::Overlay& rows, const Plan& plan) {
  bool writes = false;
  for (const Step& step : plan.steps)
    for (const Action& action : step.actions)
      if (const auto* transact = std::get_if<Transact>(&action);
          transact && transact->database == Database::northbound) {
        rows.apply(transact->transaction);
        writes = true;
      }
  return writes;
}

}  // namespace

const network::Report& live_report(const resources::Context& context) {
  return *context.cached<network::Report>(
      [&] { return run_rules(context, resources::live_model(context), live_environment(context)); });
}

PlannedRows::PlannedRows(const resources::Context& context, const Plan& plan) : context_(context) {
  rows::Overlay rows = resources::northbound_rows(context.facts);
  if (!apply_to(rows, plan)) return;
  model_.emplace(std::move(rows), &context.desired);
  environment_ = planned_environment(context);
}

void PlannedRows::run_own_rules() const {
  if (model_ && !report_) report_.emplace(run_rules(context_, *model_, environment_));
}

const network::Model& PlannedRows::model() const {
  return model_ ? *model_ : resources::live_model(context_);
}

const network::Report& PlannedRows::report() const {
  run_own_rules();
  return report_ ? *report_ : live_report(context_);
}

bool may_be_confirmed(std::string_view slug) {
  return slug == "unknown-in-match" || slug == "unknown-port" || slug == "unknown-chassis" ||
         slug == "unknown-meter" || slug == "physnet-without-bridge" || slug == "needs-unmanaged-part" ||
         slug == "nat-without-gateway" || slug == "dead-end" || slug == "unanswered-next-hop";
}

void add_rule_troubles(const resources::Context& context, std::vector<Finding>& troubles,
                       std::vector<std::string>& unchecked) {
  std::set<std::pair<const Row*, std::string>> reported;
  for (const RowFinding& finding : live_report(context).findings)
    if (auto trouble = as_trouble(finding, context.desired);
        trouble && reported.emplace(judged_row(finding, context.desired), finding.key).second)
      troubles.push_back(std::move(*trouble));
    else if (finding.verdict == network::Verdict::unknown &&
             judged_row(finding, context.desired) == finding.row)
      unchecked.push_back(finding.problem);
}

std::vector<Span> check_planned_rows(const resources::Context& context, Plan& plan, Diags& diags) {
  return check_planned_rows(context, PlannedRows(context, plan), plan, diags);
}

std::vector<Span> check_planned_rows(const resources::Context& context, const PlannedRows& rows, Plan& plan,
                                     Diags& diags) {
  const Desired& desired = context.desired;
  if (resources::rows_seen(context.facts, catalog::logical_switch()) == nullptr ||
      context.options.scope.renewals)
    return {};
  const network::Report& before = live_report(context);
  const network::Report& after = rows.report();

  std::set<std::pair<ResourceId, std::string>> shown;
  for (const RowFinding& finding : before.findings)
    if (const auto trouble = as_trouble(finding, desired))
      shown.emplace(trouble->resource, trouble->evidence);
  std::erase_if(plan.troubles,
                [&](const Finding& one) { return shown.contains({one.resource, one.evidence}); });

  const EarlierFindings earlier(before, after.model);
  std::set<std::pair<const Row*, std::string>> reported;
  for (const RowFinding& finding : after.findings) {
    const bool is_new = !earlier.has(finding);
    // A route that the plan creates for the provider has no next hop to lose.
    if (const Row* route = finding.prerequisite; route != nullptr && finding.slug == "port-loses-gateway" &&
                                                 before.model.find(*route->kind, route->uuid) == nullptr)
      continue;
    std::optional<Finding> trouble = as_trouble(finding, desired);
    if (!trouble || (is_new && configured_row(finding) == nullptr) ||
        (is_new && finding.slug.starts_with("duplicate-") && finding.key != "name")) {
      if (has_unconfigured_row(finding) && finding.verdict == network::Verdict::broken &&
          (is_new || finding.row->spec() != nullptr))
        diags.add(as_conflict(finding, is_new && !context.options.destroys));
    } else if (context.options.scope.excludes(kCluster) ||
               context.options.scope.excludes(trouble->resource.text()) ||
               !reported.emplace(judged_row(finding, desired), finding.key).second) {
      continue;
    } else if (is_new && desired.mode() != Mode::sandbox && earlier.writes_mistake(finding)) {
      diags.add(as_mistake(finding, desired));
    } else {
      plan.troubles.push_back(std::move(*trouble));
    }
  }
  std::ranges::stable_sort(plan.troubles, {}, &Finding::resource);
  return confirmed_in(after, desired);
}

}  // namespace kiln::health
