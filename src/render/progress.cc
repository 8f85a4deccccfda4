#include "render/progress.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ostream>
#include <utility>
#include <vector>

#include "base/text.h"
#include "model/silence.h"
#include "render/event_json.h"
#include "render/line.h"
#include "render/plan/words.h"
#include "render/problem_list.h"

namespace kiln::render {
namespace {

constexpr Duration kHeartbeat{30000};
constexpr const char* kLooking = "";  ///< the "step" of an observation: sorts first

}  // namespace

Progress::Progress(std::ostream& out, const Style& style, ProgressMode mode, bool verbose,
                   std::size_t live_lines)
    : out_(out),
      style_(style),
      mode_(mode == ProgressMode::actions ? ProgressMode::lines : mode),
      verbose_(verbose),
      tells_actions_(verbose || mode == ProgressMode::actions),
      live_lines_(live_lines) {}

Progress::~Progress() {
  clear();
}

void Progress::expect(const Plan& plan, std::optional<Duration> took_before) {
  const std::lock_guard lock(mutex_);
  took_before_ = took_before;
  steps_.clear();
  for (const Step& step : plan.steps) steps_.emplace(step.id, Known{steps_.size() + 1, one_line(step.title)});
  total_ = plan.steps.size();
  fleet_ = FleetProgress(plan);
}

/// What each event does to the lines.
struct Progress::Printer {
  Progress& progress;
  const Event& event;

  void operator()(const Looking& look) const {
    if (!look.done) {
      progress.running_[look.host][kLooking] = {"inspecting", "", event.at, event.at};
      return;
    }
    finish(look.host, kLooking);
    if (look.host != kController) progress.inspected_.insert(look.host);
    if (look.problem.empty())
      progress.told_.erase(look.host);
    else if (progress.told_[look.host] != look.problem)
      progress.silent_[look.host] = look.problem;
    if (!look.problem.empty() && progress.verbose_ && progress.mode_ != ProgressMode::quiet)
      progress.say(event, Tone::bad, progress.style_.cross(),
                   "cannot be inspected: " + one_line(look.problem));
    else if (progress.mode_ == ProgressMode::lines &&
             (progress.tells_actions_ || (!look.problem.empty() && !is_large_fleet(progress.silent_.size()))))
      progress.say(event, Tone::plain, "", look.problem.empty() ? "is reachable" : "is unreachable");
  }
  void operator()(const RunStarted& run) const {
    progress.total_ = run.steps;
    progress.done_ = 0;
    progress.begun_ = event.at;
    if (logs_details())
      progress.say(event, Tone::plain, "", "run started: " + count_of(run.steps, "step", "steps"));
  }
  void operator()(const StepStarted& step) const {
    progress.running_[event.host][step.step] = {progress.title_of(step.step), "", event.at, event.at};
    if (logs_details()) progress.say(event, Tone::plain, "start", progress.numbered_title(step.step));
  }
  void operator()(const ActionDone& action) const {
    const std::string text = one_line(action.action) + (action.changed ? "" : " (no change needed)");
    if (progress.tells_actions_ || progress.mode_ == ProgressMode::live) news_of(action.step).detail = text;
    if (progress.tells_actions_)
      progress.say(event, Tone::dim, "did", fmt::format("{} ({})", text, duration_text(action.took)));
  }
  void operator()(const GateWaiting& gate) const {
    if (progress.mode_ == ProgressMode::lines && !logs_details() && gate.waited < kHeartbeat) return;
    const std::string seen = gate.seen.empty() ? "" : ", last seen: " + one_line(gate.seen);
    const std::string what = "waiting until " + one_line(gate.condition) + seen;
    news_of(gate.step).detail = what;
    if (progress.mode_ != ProgressMode::lines) return;
    const auto last = progress.heartbeats_.find(gate.step);
    if (last != progress.heartbeats_.end() && gate.waited >= last->second &&
        gate.waited < last->second + kHeartbeat)
      return;
    progress.heartbeats_[gate.step] = gate.waited;
    progress.say(event, Tone::plain, "", fmt::format("{} ({} so far)", what, duration_text(gate.waited)));
  }
  void operator()(const StepDone& step) const {
    finish(event.host, step.step);
    progress.say_finished(event, step.step, StepStatus::done, " (" + duration_text(step.took) + ')');
  }
  void operator()(const StepFailed& step) const {
    finish(event.host, step.step);
    progress.say_finished(event, step.step, StepStatus::failed, ": " + one_line(step.error));
  }
  void operator()(const StepSkipped& step) const {
    finish(event.host, step.step);
    progress.say_finished(event, step.step, StepStatus::skipped, ": " + one_line(step.because));
  }
  void operator()(const RunEnded& run) const {
    progress.running_.clear();
    progress.heartbeats_.clear();
    if (progress.summarises() && progress.mode_ == ProgressMode::live) progress.say_totals(event.at);
    if (logs_details())
      progress.say(
          event, Tone::plain, "",
          fmt::format("run ended: {} done, {} failed, {} skipped", run.done, run.failed, run.skipped));
  }

  bool logs_details() const { return progress.mode_ == ProgressMode::lines && progress.tells_actions_; }

  /// A gate may wait for what no step does, or inspect a host other than that of its step.
  Running& news_of(const std::string& step) const {
    const auto runs_it = [&](const auto& of_host) { return of_host.second.contains(step); };
    auto host = progress.running_.find(event.host);
    if (host == progress.running_.end() || !runs_it(*host))
      host = std::ranges::find_if(progress.running_, runs_it);
    auto& steps = host == progress.running_.end() ? progress.running_[event.host] : host->second;
    Running& running = steps.try_emplace(step, Running{"", "", event.at, event.at}).first->second;
    running.told = event.at;
    return running;
  }
  void finish(const HostName& host, const std::string& step) const {
    progress.heartbeats_.erase(step);
    const auto found = progress.running_.find(host);
    if (found == progress.running_.end()) return;
    found->second.erase(step);
    if (found->second.empty()) progress.running_.erase(found);
  }
};

void Progress::announce(const Event& event) {
  const std::lock_guard lock(mutex_);
  now_ = last_event_ = event.at;
  if (mode_ == ProgressMode::json) {
    out_ << event_line(event, [&](const std::string& step) { return title_of(step); }) << std::flush;
    return;
  }
  wipe();
  std::visit(Printer{*this, event}, event.body);
  if (mode_ == ProgressMode::live) draw();
  out_.flush();
}

void Progress::tick(TimePoint now, std::string_view note) {
  const std::lock_guard lock(mutex_);
  now_ = now;
  note_ = note;
  if (mode_ == ProgressMode::json && now - last_event_ >= kHeartbeat) {
    last_event_ = now;
    out_ << heartbeat_line(now) << std::flush;
  }
  if (mode_ == ProgressMode::lines) tell_what_runs_still();
  if (mode_ == ProgressMode::lines && summarises() && done_ < total_ && !running_.empty() &&
      now - std::max(begun_, last_totals_) >= kHeartbeat)
    say_totals(now);
  if (drawn_ == 0) return;  // the screen is somebody else's
  wipe();
  draw();
  out_.flush();
}

void Progress::tell_what_runs_still() {
  for (auto& [host, steps] : running_)
    for (auto& [step, running] : steps) {
      if (running.text.empty() || now_ - running.told < kHeartbeat) continue;
      running.told = now_;
      const Duration took = std::chrono::floor<std::chrono::seconds>(now_ - running.since);
      say({now_, host, StepStarted{step}}, Tone::plain,
          "still running:", fmt::format("{} ({} so far)", running.text, duration_text(took)));
      out_.flush();
    }
}

void Progress::clear() {
  const std::lock_guard lock(mutex_);
  leave_the_screen();
  tell_silent();
  out_.flush();
}

void Progress::clear_for_result() {
  const std::lock_guard lock(mutex_);
  leave_the_screen();
  silent_.clear();
  out_.flush();
}

void Progress::leave_the_screen() {
  wipe();
  inspected_.clear();
  running_.clear();
  heartbeats_.clear();
}

void Progress::tell_silent() {
  std::map<HostName, std::string> shown;
  for (const auto& [host, why] : silent_) shown.emplace(host_text(host), why);
  for (const std::string& text : told_together(shown))
    out_ << hanging(std::string(style_.cross()) + ' ', one_line(text), style_, Tone::bad);
  for (auto& [host, why] : silent_) told_[host] = std::move(why);
  silent_.clear();
}

void Progress::wipe() {
  // Its first line alone, then what is below: a terminal that is cleared from its first line on keeps what
  // was there, to be scrolled back to (tmux(1), scroll-on-clear).
  if (drawn_ > 0) out_ << fmt::format("\x1b[{}A\r\x1b[K\x1b[B\x1b[J\x1b[A", drawn_);
  drawn_ = 0;
}

std::string Progress::title_of(const std::string& step) const {
  const auto known = steps_.find(step);
  return known == steps_.end() ? one_line(step) : known->second.title;
}

std::string Progress::numbered_title(const std::string& step) const {
  const auto known = steps_.find(step);
  return (known == steps_.end() ? "" : fmt::format("step {}: ", known->second.number)) + title_of(step);
}

std::string Progress::count_finished(const std::string& step) {
  if (!steps_.contains(step)) return title_of(step);
  ++done_;
  return fmt::format("[{}/{}] {}", done_, total_, title_of(step));
}

void Progress::say_finished(const Event& event, const std::string& step, StepStatus status,
                            const std::string& rest) {
  const std::string text = count_finished(step) + rest;
  const bool is_counted = summarises() && steps_.contains(step);
  if (!is_counted || fleet_.count(step, status)) {
    if (status == StepStatus::done) say(event, Tone::good, style_.tick(), text);
    if (status == StepStatus::failed) say(event, Tone::bad, style_.cross(), text);
    if (status == StepStatus::skipped) say(event, Tone::warn, "skip", text);
  }
  if (is_counted && mode_ == ProgressMode::lines && fleet_.reached_a_tenth()) say_totals(event.at);
}

void Progress::say_totals(TimePoint now) {
  last_totals_ = now;
  say({now, "", RunEnded{}}, Tone::plain, "", fmt::format("[{}/{}] {}", done_, total_, fleet_.totals()));
  out_.flush();
}

void Progress::say(const Event& event, Tone tone, std::string_view mark, const std::string& text) {
  if (mode_ == ProgressMode::quiet && tone != Tone::bad) return;
  const auto* look = std::get_if<Looking>(&event.body);
  const HostName& host = look == nullptr ? event.host : look->host;
  std::string line = mode_ == ProgressMode::lines ? format_utc(event.at) + ' ' : "";
  if (!host.empty()) line += host_text(host) + ' ';
  if (mode_ != ProgressMode::lines) line = std::string(mark) + (mark.empty() ? "" : " ") + line;
  if (mode_ == ProgressMode::lines && !mark.empty()) line += std::string(mark) + ' ';
  // What went well needs no second line.
  const bool is_short =
      mode_ == ProgressMode::live && tone == Tone::good && style_.width > width_of(line) + 20;
  out_ << style_.paint(tone, line) << (is_short ? cut(text, style_.width - 1 - width_of(line), style_) : text)
       << '\n';
}

void Progress::draw() {
  std::size_t hidden = 0;
  for (const auto& [host, steps] : running_) {
    if (drawn_ >= live_lines_) {
      ++hidden;
      continue;
    }
    out_ << style_.paint(Tone::dim, live_line(host, steps.begin()->second, steps.size() - 1)) << '\n';
    ++drawn_;
  }
  if (hidden > 0) {
    out_ << style_.paint(Tone::dim, fmt::format("  {} {}", style_.ellipsis(),
                                                count_of(hidden, "more host", "more hosts")))
         << '\n';
    ++drawn_;
  }
  if (total_ > 0 && !running_.empty()) {
    out_ << style_.paint(Tone::dim, bar_line()) << '\n';
    ++drawn_;
  }
  const bool runs_steps = total_ > 0 && done_ < total_;
  if (!running_.empty() && (runs_steps ? summarises() : is_large_fleet(inspected_.size()))) {
    const std::string totals =
        runs_steps ? fleet_.totals()
                   : (silent_.empty() ? "" : fmt::format("{} unreachable, ", silent_.size())) +
                         fmt::format("{} hosts inspected", inspected_.size());
    out_ << style_.paint(Tone::dim, cut("  " + totals, style_.width - 1, style_)) << '\n';
    ++drawn_;
  }
  if (!note_.empty() && drawn_ > 0) {
    out_ << cut(note_, style_.width - 1, style_) << '\n';
    ++drawn_;
  }
}

std::string Progress::bar_line() const {
  const std::size_t cells = std::min<std::size_t>(style_.width / 5, 40);
  std::string line = "  ";
  for (std::size_t at = 0; at < cells; ++at)
    line += at < cells * done_ / total_ ? (style_.utf8 ? "█" : "#") : (style_.utf8 ? "░" : ".");
  line += fmt::format(" {} of {} steps", done_, total_);
  const auto took = std::chrono::floor<std::chrono::seconds>(now_ - begun_);
  if (took.count() > 0) line += ", " + duration_text(took);
  if (took_before_ && done_ < total_)
    line += took < *took_before_
                ? ", about " + duration_text(std::chrono::ceil<std::chrono::seconds>(*took_before_ - took)) +
                      " left"
                : ", longer than last time";
  return cut(line, style_.width - 1, style_);
}

std::string Progress::live_line(const HostName& host, const Running& running, std::size_t more) const {
  const std::size_t width = style_.width - 1;
  const auto took = std::chrono::floor<std::chrono::seconds>(now_ - running.since);
  std::vector<std::string> beside;
  if (took.count() > 0) beside.push_back(duration_text(took));
  if (more > 0) beside.push_back(fmt::format("+{}", more));
  const std::string behind = beside.empty() ? "" : " (" + join(beside, ", ") + ')';
  // A long title gives way to the time, which shows that something goes on.
  const std::string head = cut(fmt::format("  {}  {}", host_text(host), running.text),
                               width - std::min(width, width_of(behind)), style_);
  return cut(head + behind + (running.detail.empty() ? "" : ": " + running.detail), width, style_);
}

}  // namespace kiln::render
