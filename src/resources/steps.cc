#include "resources/steps.h"

#include "model/bgp.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"

namespace kiln::resources {
namespace {

/// What a resource waits for where all that it would do is done; of anything else describe() has the words.
struct Awaited {
  std::string operator()(const ChassisRegistered&) const {
    return "the chassis is registered in OVN_Southbound";
  }
  std::string operator()(const ControllerConnected&) const { return "ovn-controller is connected"; }
  std::string operator()(const ChassisGone& wait) const {
    return "chassis " + wait.chassis + " is removed from OVN_Southbound";
  }
  std::string operator()(const LinkPresent& wait) const { return "link " + wait.link + " exists"; }
  std::string operator()(const LinkGone& wait) const { return "link " + wait.link + " is deleted"; }
  std::string operator()(const PortUp& wait) const { return "logical switch port " + wait.port + " is up"; }
  std::string operator()(const PortsReached&) const {
    return "the database ports of the other central nodes are reachable";
  }
  std::string operator()(const auto& other) const { return describe(Condition(other)); }
};

Step step_without_reasons(const Change& change, const std::string& suffix, std::string title) {
  Step step;
  step.id = change.id.text() + ':' + suffix;
  step.resources = {change.id};
  step.host = change.host;
  step.title = std::move(title);
  return step;
}

}  // namespace

Step make_step(const Change& change, const std::string& suffix, std::string title) {
  Step step = step_without_reasons(change, suffix, std::move(title));
  step.why = reasons(change);
  return step;
}

Step make_row_step(const Change& change, std::string title) {
  Step step = step_without_reasons(change, "row", std::move(title));
  if (change.verb == Verb::update && !bgp_node_of(change.id.name).empty())
    step.why = reasons(change);  // it joins no batch, because the gateways of a router change one at a time
  else
    step.pool = kRows;
  step.id.shrink_to_fit();  // there may be 100,000
  step.title.shrink_to_fit();
  return step;
}

std::string wait_title(const Condition& condition) {
  return "wait until " + std::visit(Awaited{}, condition);
}

void arm(Step& step, ArmGuard guard) {
  step.title += " (rolled back if the host becomes unreachable)";
  step.pool = guard_id(step.host).text();  // a host has one
  step.actions.insert(step.actions.begin(), std::move(guard));
  step.actions.emplace_back(DisarmGuard{});
}

}  // namespace kiln::resources
