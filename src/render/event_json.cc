#include "render/event_json.h"

#include <nlohmann/json.hpp>

#include "base/json_text.h"

namespace kiln::render {
namespace {

struct EventFields {
  nlohmann::json operator()(const Looking& look) const {
    return {{"event", look.done ? "looked" : "looking"}, {"host", look.host}, {"problem", look.problem}};
  }
  nlohmann::json operator()(const RunStarted& run) const {
    return {{"event", "run-started"}, {"steps", run.steps}};
  }
  nlohmann::json operator()(const StepStarted& step) const {
    return {{"event", "step-started"}, {"step", step.step}};
  }
  nlohmann::json operator()(const ActionDone& done) const {
    return {{"event", "action-done"},
            {"step", done.step},
            {"action", done.action},
            {"changed", done.changed},
            {"took_ms", done.took.count()}};
  }
  nlohmann::json operator()(const GateWaiting& gate) const {
    return {{"event", "waiting"},
            {"step", gate.step},
            {"condition", gate.condition},
            {"seen", gate.seen},
            {"took_ms", gate.waited.count()}};
  }
  nlohmann::json operator()(const StepDone& step) const {
    return {{"event", "step-done"}, {"step", step.step}, {"took_ms", step.took.count()}};
  }
  nlohmann::json operator()(const StepFailed& step) const {
    return {{"event", "step-failed"}, {"step", step.step}, {"problem", step.error}};
  }
  nlohmann::json operator()(const StepSkipped& step) const {
    return {{"event", "step-skipped"}, {"step", step.step}, {"problem", step.because}};
  }
  nlohmann::json operator()(const RunEnded& run) const {
    return {{"event", "run-ended"}, {"done", run.done}, {"failed", run.failed}, {"skipped", run.skipped}};
  }
};

std::string dated_line(TimePoint at, nlohmann::json fields) {
  fields["at"] = format_utc(at);
  return json_line(fields) + '\n';
}

}  // namespace

std::string event_line(const Event& event,
                       const std::function<std::string(const std::string& step)>& title_of) {
  nlohmann::json fields = std::visit(EventFields{}, event.body);
  if (!event.host.empty()) fields.emplace("host", event.host);
  if (fields.contains("step")) fields["title"] = title_of(fields["step"]);
  return dated_line(event.at, std::move(fields));
}

std::string heartbeat_line(TimePoint at) {
  return dated_line(at, {{"event", "heartbeat"}});
}

std::string message_line(TimePoint at, const std::string& text) {
  return dated_line(at, {{"event", "message"}, {"text", text}});
}

}  // namespace kiln::render
