#include "fault/story.h"

#include <algorithm>
#include <cstdio>
#include <map>

namespace kiln::test {

Lab Story::begin() const {
  // The hosts that come later are there from the start, and those that go stay.
  RunInput all = wanted();
  for (const auto& node : first.nodes) all.nodes.insert(node);
  Lab lab(all, seed);
  lab.desired = wanted();
  if (!then) return lab;
  lab.desired = first;
  lab.apply();
  lab.desired = *then;
  if (rotates) lab.cluster.replace_authority(1);
  return lab;
}

std::vector<std::string> apply_in_rounds(Lab& lab) {
  std::vector<std::string> failed;
  for (int round = 0; round < 3; ++round) {
    const Plan plan = lab.plan().plan;
    for (const std::string& step : steps_with(lab.execute(plan), StepStatus::failed)) failed.push_back(step);
    if ((plan.deferred() == 0 && !plan.goes_on) || plan.steps.empty()) break;
  }
  return failed;
}

std::string end_of(const Story& story) {
  Lab lab = story.begin();
  apply_in_rounds(lab);
  lab.verify();
  lab.cluster.settle();
  return end_state(lab.cluster);
}

void for_each_kill(const Story& story, const std::vector<FaultKind>& moments, const Visit& visit) {
  Lab lab = story.begin();
  lab.cluster.on_moment = [&](const FakeCluster& left, FaultKind moment) {
    if (std::ranges::find(moments, moment) == moments.end()) return;
    visit(left, moment,
          std::string(story.name) + ", " + to_string(moment) + " action " +
              std::to_string(left.sent().size()) + ", " + left.sent().back());
  };
  apply_in_rounds(lab);
}

KilledEverywhere kill_everywhere(const Story& story) {
  const std::string end = end_of(story);
  KilledEverywhere run;
  for_each_kill(story, {FaultKind::kill_before, FaultKind::kill_middle, FaultKind::kill_after},
                [&](const FakeCluster& left, FaultKind, const std::string& place) {
                  ++run.kills;
                  Lab again(story.wanted(), left);
                  for (const std::string& what : run_again(again, end))
                    run.wrong.push_back(place + " -> " + what);
                });
  std::printf("%s: %zu kill points\n", story.name, run.kills);
  return run;
}

bool apply_until_killed(Lab& lab) {
  try {
    lab.apply();
    return true;
  } catch (const Killed&) {
    return false;
  }
}

std::vector<std::string> run_again(Lab& lab) {
  lab.cluster.faults().clear();
  std::vector<std::string> wrong = apply_in_rounds(lab);
  for (const std::string& change : lab.remaining()) wrong.push_back("remaining: " + change);
  for (const StepReport& check : lab.verify())
    if (check.status != StepStatus::done) wrong.push_back(check.title + ": " + check.text);
  for (const std::string& violation : lab.cluster.oracle().violations()) wrong.push_back(violation);
  return wrong;
}

std::vector<std::string> run_again(Lab& lab, const std::string& end) {
  std::vector<std::string> wrong = run_again(lab);
  lab.cluster.settle();
  if (end_state(lab.cluster) != end) wrong.emplace_back("another end state");
  return wrong;
}

std::vector<std::string> dishonest(const Plan& plan, const Report& report) {
  std::map<std::string, StepStatus> status;
  for (const StepReport& step : report.steps) status[step.step] = step.status;
  std::vector<std::string> wrong;
  for (std::size_t at = 0; at < plan.steps.size(); ++at) {
    const StepReport& step = report.steps[at];
    bool blocked = false;
    for (const StepNeed& need : plan.steps[at].needs)
      blocked = blocked || status[need.step] != StepStatus::done;
    if (step.status == StepStatus::not_started) wrong.push_back(step.step + " was not started");
    if (blocked != (step.status == StepStatus::skipped))
      wrong.push_back(step.step + (blocked ? " ran although a need failed" : " was skipped for nothing"));
    if (step.status != StepStatus::done && step.text.empty()) wrong.push_back(step.step + " gives no reason");
  }
  return wrong;
}

RunInput without_two() {
  RunInput desired = deployment(3);
  for (const char* gone : {"n2", "n3"}) {
    auto node = desired.nodes.extract(gone);
    node.mapped().state = "dead";
    desired.dead.insert(std::move(node));
  }
  for (const char* gone : {"vm2", "vm3"}) {
    desired.workloads.erase(gone);
    ports_of(desired).erase(std::string("ls1/") + gone);
  }
  desired.checks.clear();
  return desired;
}

Lab survivor() {
  Lab lab(deployment(3));
  lab.apply();
  lab.cluster.power_off("n2");
  lab.cluster.power_off("n3");
  lab.cluster.settle();
  lab.desired = without_two();
  return lab;
}

RunInput with_a_moved_port(RunInput desired) {
  // It keeps its name in the northbound, by which the interface of a workload is bound.
  move_port(desired, "ls1/vm2", "ls2/vm2")["name"] = "ls1-vm2";
  desired.workloads.at("vm2").port = "ls2/vm2";
  return desired;
}

RunInput with_a_renamed_switch(RunInput desired) {
  switches_of(desired).erase("ls1");
  switch_of(desired, "net1");
  std::vector<std::string> names;
  for (const auto& [key, port] : ports_of(desired))
    if (port.parent == "ls1") names.push_back(port.name);
  for (const std::string& name : names)
    move_port(desired, "ls1/" + name, "net1/" + name)["name"] = "ls1-" + name;
  for (auto& [name, workload] : desired.workloads)
    if (workload.port.starts_with("ls1/")) workload.port = "net1/" + workload.port.substr(4);
  return desired;
}

RunInput with_a_renamed_bridge(RunInput desired) {
  auto& bridges = desired.nodes.at("n2").bridges;
  auto bridge = bridges.extract("br-phys");
  bridge.key() = bridge.mapped().name = "br-ext";
  bridges.insert(std::move(bridge));
  return desired;
}

RunInput after_a_move(RunInput desired) {
  desired.workloads.at("vm3").node = "n1";
  desired.workloads.erase("vm2");
  desired.checks = {{.from = "vm1", .to = "vm3", .order = 0, .places = {}}};
  ports_of(desired).erase("ls1/vm2");
  erase_switch(desired, "ls2");
  return desired;
}

}  // namespace kiln::test
