#include <gmock/gmock.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <set>

#include "engine/history/journal.h"
#include "fault/drift.h"
#include "fault/story.h"
#include "planner/planner.h"

// For random pairs of a file and of hosts as they are found: what is done is what the plan says, the plan is
// the same each time, and after it nothing is left to do, or it is said why.

namespace kiln::test {
namespace {

using ::testing::IsEmpty;

/// What the journal is told, as "n1: write /etc/kiln/x".
class Told : public engine::Journal {
 public:
  std::vector<std::string> intents;
  std::size_t results = 0;

  void begin_run(const Plan&, const std::string&) override {}
  void intent(const Step& step, const Action& action) override {
    intents.push_back(step.id + ": " + describe(action));
  }
  void result(const Step&, const Action&, bool, const std::string&) override { ++results; }
  void end_run(const Report&) override {}
};

/// What the plan says of the steps that were begun, sorted: it is a graph, not a list.
std::vector<std::string> said(const Plan& plan, const Report& report) {
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < plan.steps.size(); ++at)
    if (report.steps[at].status == StepStatus::done)
      for (const Action& action : plan.steps[at].actions)
        lines.push_back(plan.steps[at].id + ": " + describe(action));
  std::ranges::sort(lines);
  return lines;
}

/// Without the host: a step of the cluster is sent to whichever member answers.
std::string without_place(const std::string& line) {
  return line.substr(line.find(": ") + 2);
}

std::vector<std::string> received_but_not_told(const std::vector<std::string>& sent, std::size_t before,
                                               const Told& told) {
  std::multiset<std::string> open;
  for (const std::string& intent : told.intents) open.insert(without_place(intent));
  std::vector<std::string> wrong;
  for (std::size_t at = before; at < sent.size(); ++at) {
    const auto found = open.find(without_place(sent[at]));
    if (found == open.end())
      wrong.push_back("received, but not in the journal: " + sent[at]);
    else
      open.erase(found);
  }
  for (const std::string& intent : open) wrong.push_back("in the journal, but not received: " + intent);
  return wrong;
}

/// Hosts (and kCluster) whose rows could not be read.
std::set<HostName> untold(const Facts& facts) {
  std::set<HostName> hosts;
  for (const auto& [probe, fact] : facts.all())
    if (std::holds_alternative<RowsLook>(probe.look) && !std::holds_alternative<Seen>(fact))
      hosts.insert(probe.host);
  return hosts;
}

/// What a second plan still wants to do although the first one did not put it off. What is no longer wanted
/// is only found where rows can be read.
std::vector<std::string> unexplained(const engine::Planned& first, const engine::Planned& second) {
  std::set<ResourceId> put_off;
  for (const Change& change : first.plan.changes)
    if (change.verb == Verb::defer) put_off.insert(change.id);
  // A member whose leaving was put off stays in the endpoint lists until it leaves.
  const bool lingers =
      std::ranges::any_of(put_off, [](const ResourceId& id) { return id.kind == "database"; });
  const std::set<HostName> hidden = untold(first.facts);
  std::vector<std::string> wrong;
  for (const Change& change : second.plan.changes) {
    if (change.verb == Verb::remove && hidden.contains(change.host)) continue;
    // A node that the file has no more is known from the northbound alone.
    if (hidden.contains(kCluster) && second.desired.nodes.contains(change.host) &&
        !first.desired.nodes.contains(change.host))
      continue;
    const std::string& kind = change.id.kind;
    if (lingers && change.verb == Verb::update && (kind == "chassis" || kind == "client" || kind == "northd"))
      continue;
    // It also keeps its client files until then.
    const bool is_of_client =
        kind == "client" || change.id == ResourceId{"certificate", change.host + "/ovn-client"};
    if (change.verb == Verb::remove && is_of_client && planner::staying(first.plan).contains(change.host))
      continue;
    if (change.verb == Verb::defer ? change.why.empty() : !put_off.contains(change.id))
      wrong.push_back("remains: " + change.id.text() + ' ' + std::string(to_string(change.verb)) + ' ' +
                      change.why);
  }
  return wrong;
}

/// An update that names no attribute, or one that is as it is wanted: nobody could say what has drifted.
std::vector<std::string> empty_updates(const Plan& plan) {
  std::vector<std::string> wrong;
  for (const Change& change : plan.changes) {
    if (change.verb == Verb::update && change.attributes.empty())
      wrong.push_back("updates nothing: " + change.id.text());
    for (const AttributeChange& attribute : change.attributes)
      if (attribute.from == attribute.to)
        wrong.push_back("does not differ: " + change.id.text() + ' ' + attribute.path);
  }
  return wrong;
}

/// A workload that moves off a host that does not answer while somebody deleted the switch by hand: there is
/// nothing left that tells of the port's binding.
bool cannot_be_known(const std::string& violation, const std::string& drifts) {
  return violation.starts_with("two hosts claim a port: ") &&
         drifts.find("does not answer") != std::string::npos &&
         drifts.find("a switch is gone") != std::string::npos;
}

struct Figures {
  std::size_t updates = 0;
  std::size_t steps = 0;
  std::size_t drifts = 0;
  std::size_t deferred = 0;
  std::size_t refused = 0;
  std::size_t more_runs = 0;
};

std::vector<std::string> try_pair(Lab& lab, Figures& figures) {
  FakeCluster twin(lab.cluster);
  const engine::Planned planned = lab.plan();
  std::vector<std::string> wrong;
  Lab other(lab.desired, twin);
  if (!(other.plan().plan == planned.plan)) wrong.emplace_back("planned otherwise the second time");
  figures.updates +=
      static_cast<std::size_t>(std::ranges::count(planned.plan.changes, Verb::update, &Change::verb));
  for (const std::string& what : empty_updates(planned.plan)) wrong.push_back(what);
  if (planned.diags.has_errors()) {
    ++figures.refused;
    return wrong;
  }
  for (const planner::Stale& stale : lab.recheck(planned.plan).stale)
    wrong.push_back("stale at once: " + stale.resource.text() + ": " + stale.fact + ": " + stale.now);
  const std::size_t before = lab.cluster.sent().size();
  Told told;
  const Report report = lab.execute(planned.plan, &told);
  figures.steps += report.steps.size();
  for (const std::string& what : dishonest(planned.plan, report)) wrong.push_back(what);
  for (const std::string& what : steps_with(report, StepStatus::failed)) wrong.push_back("failed: " + what);
  for (const std::string& what : received_but_not_told(lab.cluster.sent(), before, told))
    wrong.push_back(what);
  if (told.results != told.intents.size()) wrong.emplace_back("an intent without a result");
  std::vector<std::string> intents = told.intents;
  std::ranges::sort(intents);
  if (steps_with(report, StepStatus::failed).empty() && intents != said(planned.plan, report))
    wrong.emplace_back("the journal is not the plan");
  // What was put off because of something that is mended by now is done in a second run, or a third.
  engine::Planned last = planned;
  for (int run = 0; run < 4; ++run) {
    engine::Planned next = lab.plan();
    for (const std::string& what : unexplained(last, next)) wrong.push_back(what);
    for (const std::string& what : empty_updates(next.plan)) wrong.push_back(what);
    last = std::move(next);
    if (last.plan.steps.empty()) break;
    ++figures.more_runs;
    lab.execute(last.plan);
  }
  if (!last.plan.steps.empty()) wrong.emplace_back("never comes to an end");
  figures.deferred += last.plan.deferred();
  for (const std::string& what : lab.cluster.oracle().violations()) wrong.push_back(what);
  return wrong;
}

/// Pairs of one seed: hosts of a deployment that some file made, drifted, and then another file for them.
void try_pairs(std::uint64_t shard, std::size_t pairs) {
  constexpr std::size_t kPairsOfOneStart = 25;
  SeededRandom random(shard);
  Figures figures;
  std::vector<std::string> wrong;
  std::optional<Lab> start;
  for (std::size_t pair = 0; pair < pairs; ++pair) {
    if (pair % kPairsOfOneStart == 0) {
      start.emplace(random_desired(random), shard);
      if (random.below(6) != 0) start->apply();
    }
    Lab lab(another_file(start->desired, random), start->cluster, pair + 1);
    std::string name = "shard " + std::to_string(shard) + ", pair " + std::to_string(pair) + ':';
    for (std::size_t drifts = random.below(5); drifts > 0; --drifts) {
      name += ' ' + drift(lab.cluster, random) + ',';
      ++figures.drifts;
    }
    for (const std::string& what : try_pair(lab, figures))
      if (wrong.size() < 40 && !cannot_be_known(what, name)) wrong.push_back(name + " -> " + what);
  }
  std::printf(
      "%zu pairs, %zu drifts, %zu updates, %zu steps, %zu second runs, %zu changes deferred with a reason, "
      "%zu refused\n",
      pairs, figures.drifts, figures.updates, figures.steps, figures.more_runs, figures.deferred,
      figures.refused);
  EXPECT_THAT(wrong, IsEmpty());
  EXPECT_GT(figures.updates, 0U);
}

class Property : public ::testing::TestWithParam<std::uint64_t> {};

TEST_P(Property, WhatIsDoneIsThePlan) {
  try_pairs(GetParam(), 500);
}

INSTANTIATE_TEST_SUITE_P(Quick, Property, ::testing::Range<std::uint64_t>(1, 5));

class Nightly : public ::testing::TestWithParam<std::uint64_t> {};

TEST_P(Nightly, WhatIsDoneIsThePlan) {
  if (!std::getenv("KILN_NIGHTLY")) GTEST_SKIP() << "KILN_NIGHTLY=1 runs it";
  try_pairs(1000 + GetParam(), 2500);
}

INSTANTIATE_TEST_SUITE_P(Pairs, Nightly, ::testing::Range<std::uint64_t>(0, 40));

}  // namespace
}  // namespace kiln::test
