#include "model/plan_summary.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace kiln {

std::vector<std::string> restarted_services(const Step& step) {
  std::vector<std::string> services;
  for (const Action& action : step.actions) {
    if (const auto* bgp = std::get_if<ConfigureBgp>(&action); bgp && bgp->daemon == "frr")
      services.push_back(bgp->daemon);
    if (const auto* unit = std::get_if<UnitAction>(&action); unit && unit->verb == UnitVerb::restart)
      services.push_back(unit->unit);
    if (const auto* client = std::get_if<RestartClient>(&action))
      services.insert(services.end(), client->units.begin(), client->units.end());
  }
  return services;
}

PlanSummary summarize(const Plan& plan) {
  PlanSummary summary;
  for (const Change& change : plan.changes) {
    switch (change.verb) {
      case Verb::none:
        break;
      case Verb::create:
        ++summary.create;
        break;
      case Verb::update:
        ++summary.update;
        break;
      case Verb::replace:
        ++summary.replace;
        break;
      case Verb::remove:
        ++summary.remove;
        break;
      case Verb::defer:
        ++summary.defer;
        break;
    }
  }
  summary.unchanged = plan.unchanged;
  summary.steps = plan.steps.size() + plan.later.steps.size();
  for (const std::vector<Step>* steps : {&plan.steps, &plan.later.steps})
    for (const Step& step : *steps) {
      summary.restarts += restarted_services(step).size();
      summary.irreversible += step.irreversible ? 1U : 0U;
    }
  return summary;
}

std::vector<std::size_t> waves(const Plan& plan) {
  std::map<std::string, std::size_t> of;
  std::vector<std::size_t> waves;
  for (const Step& step : plan.steps) {  // needs come first in the order of the plan
    std::size_t wave = 0;
    for (const StepNeed& need : step.needs)
      if (const auto found = of.find(need.step); found != of.end()) wave = std::max(wave, found->second + 1);
    of[step.id] = wave;
    waves.push_back(wave);
  }
  return waves;
}

}  // namespace kiln
