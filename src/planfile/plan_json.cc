#include "planfile/plan_json.h"

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "model/revision.h"

namespace kiln::planfile {

using nlohmann::json;

namespace {

json value_json(const std::optional<AttributeValue>& value) {
  if (!value) return nullptr;
  return std::visit([](const auto& content) { return json(content); }, *value);
}

json gate_json(const Gate& gate) {
  json condition = to_json(gate.condition);
  condition["host"] = gate.host;
  condition["deadline_ms"] = gate.deadline.count();
  return condition;
}

json trouble_json(const Finding& trouble) {
  json object{{"resource", trouble.resource.text()},
              {"host", trouble.host},
              {"seen", trouble.evidence},
              {"mend", trouble.fix}};
  if (trouble.place.known()) object["span"] = to_json(trouble.place);
  return object;
}

json access_json(const AccessChange& change) {
  json resources = json::array();
  for (const ResourceId& id : change.resources) resources.push_back(id.text());
  return {{"effect", change.effect == AccessChange::Effect::opens ? "opens" : "closes"},
          {"subject", change.subject},
          {"key", change.key},
          {"before", change.before},
          {"after", change.after},
          {"span", to_json(change.span)},
          {"resources", std::move(resources)}};
}

json release_notes_json(const std::vector<ReleaseNote>& notes) {
  json list = json::array();
  for (const ReleaseNote& note : notes)
    list.push_back({{"release", note.release},
                    {"kind", note.kind},
                    {"text", note.text},
                    {"source", note.source},
                    {"touches", note.touches}});
  return list;
}

json summary_json(const Plan& plan) {
  const PlanSummary sum = summarize(plan);
  return {{"create", sum.create},     {"update", sum.update},     {"replace", sum.replace},
          {"remove", sum.remove},     {"defer", sum.defer},       {"unchanged", sum.unchanged},
          {"steps", sum.steps},       {"restarts", sum.restarts}, {"irreversible", sum.irreversible},
          {"left_out", plan.left_out}};
}

}  // namespace

json beside_json(const std::vector<Beside>& beside) {
  json list = json::array();
  for (const Beside& one : beside)
    list.push_back({{"kind", one.kind}, {"text", one.text}, {"on_ours", one.on_ours}});
  return list;
}

json troubles_json(const std::vector<Finding>& troubles) {
  json list = json::array();
  for (const Finding& trouble : troubles) list.push_back(trouble_json(trouble));
  return list;
}

json to_json(const Change& change) {
  json attributes = json::array();
  for (const AttributeChange& attribute : change.attributes)
    attributes.push_back({{"path", attribute.path},
                          {"from", value_json(attribute.from)},
                          {"to", value_json(attribute.to)},
                          {"span", to_json(attribute.span)}});
  json object{{"resource", change.id.text()},        {"host", change.host}, {"verb", to_string(change.verb)},
              {"attributes", std::move(attributes)}, {"why", change.why},   {"span", to_json(change.span)}};
  if (!change.shorthand.empty()) object["shorthand"] = change.shorthand.text();
  if (change.verb == Verb::defer)
    object.update({{"reason", to_string(change.reason)}, {"waits", change.waits}});
  return object;
}

json to_json(const Step& step) {
  json resources = json::array();
  for (const ResourceId& id : step.resources) resources.push_back(id.text());
  json actions = json::array();
  for (const Action& action : step.actions) actions.push_back(to_json(action));
  json guards = json::array();
  for (const Gate& guard : step.guards) guards.push_back(gate_json(guard));
  json gates = json::array();
  for (const Gate& gate : step.gates) gates.push_back(gate_json(gate));
  json needs = json::array();
  for (const StepNeed& need : step.needs) needs.push_back({{"step", need.step}, {"reason", need.reason}});
  json object{{"id", step.id},
              {"resources", std::move(resources)},
              {"host", step.host},
              {"title", step.title},
              {"why", step.why},
              {"guards", std::move(guards)},
              {"actions", std::move(actions)},
              {"gates", std::move(gates)},
              {"needs", std::move(needs)},
              {"pool", step.pool},
              {"risk", to_string(step.risk)},
              {"irreversible", step.irreversible},
              {"deadline_ms", step.deadline.count()}};
  if (step.pool_limits.depth > 1) object["pool_depth"] = step.pool_limits.depth;
  if (step.pool_limits.max_failed) object["pool_max_failed"] = *step.pool_limits.max_failed;
  return object;
}

json frame_json(const Plan& plan, const Answers& answers) {
  json frame{
      {"format_version", kPlanFormat},
      {"cluster", plan.cluster},
      {"plan_id", plan.id},
      {"revision", plan.revision},
      {"dirty", is_dirty(plan.revision)},
      {"digests", plan.digests},
      {"hosts", {{"total", answers.total}, {"answered", answers.answered()}, {"silent", answers.silent}}},
      {"part", plan.part},
      {"summary", summary_json(plan)},
      {"losses", json::array()},
      {"warnings", plan.warnings},
      {"troubles", troubles_json(plan.troubles)},
      {"beside", beside_json(plan.beside)},
      {"release_notes", release_notes_json(plan.release_notes)}};
  for (const Step& step : plan.later.steps)
    frame["later_steps"].push_back({{"id", step.id},
                                    {"host", step.host},
                                    {"title", step.title},
                                    {"risk", to_string(step.risk)},
                                    {"irreversible", step.irreversible}});
  for (const Loss& loss : plan.losses) {
    json one{{"subject", loss.subject},
             {"loses", loss.loses},
             {"cause", loss.cause},
             {"status", to_string(loss.status)}};
    if (!loss.fix.empty()) one["fix"] = loss.fix;
    frame["losses"].push_back(std::move(one));
  }
  for (const Impact& impact : plan.impacts)
    frame["impacts"].push_back({{"effect", impact.effect}, {"names", impact.names}});
  for (const AccessChange& change : plan.access) frame["access"].push_back(access_json(change));
  for (const auto& [address, owner] : plan.address_owners)
    frame["address_owners"][address] = {{"names", owner.names}, {"relation", owner.relation}};
  if (plan.later.incomplete) frame["totals_incomplete"] = true;
  if (!plan.since.empty()) frame["since"] = plan.since;
  for (const auto& [step, origin] : plan.origins) frame["origins"][step] = to_string(origin);
  for (const auto& [id, origin] : plan.change_origins) frame["change_origins"][id.text()] = to_string(origin);
  for (const Hindrance& one : plan.hindrances)
    frame["hindrances"].push_back({{"reason", to_string(one.reason)}, {"why", one.why}});
  return frame;
}

json plan_json(const Plan& plan, const Answers& answers) {
  json whole = frame_json(plan, answers);
  json& changes = whole["changes"] = json::array();
  for (const Change& change : plan.changes) changes.push_back(to_json(change));
  json& steps = whole["steps"] = json::array();
  for (const Step& step : plan.steps) steps.push_back(to_json(step));
  return whole;
}

}  // namespace kiln::planfile
