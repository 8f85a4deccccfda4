#pragma once

#include <atomic>
#include <iosfwd>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "model/event.h"
#include "render/fleet_progress.h"
#include "render/style.h"

namespace kiln::render {

/// live: a terminal, one line per host redrawn in place, finished steps above them. lines: one line per
/// finished step with the time, and a heartbeat every 30 s from what runs or waits. actions: the same, and a
/// line for each start, action and wait. json: schemas/event.schema.json. quiet: failures only.
/// For a large fleet, live and lines show totals and the first failures instead of every finished step.
enum class ProgressMode { live, lines, actions, json, quiet };

/// Shows a run while it goes on. Drawn by events and ticks: it has no thread and reads no clock. What is
/// live is wiped when it goes or by `clear`. Any thread may call it.
class Progress : public Events {
 public:
  /// `out` (as a rule stderr) outlives it. At most `live_lines` hosts have a line of their own.
  Progress(std::ostream& out, const Style& style, ProgressMode mode, bool verbose,
           std::size_t live_lines = 12);
  ~Progress() override;

  /// Titles and numbers of the steps that will be announced, and how long such a run took before.
  void expect(const Plan& plan, std::optional<Duration> took_before = {});
  void announce(const Event& event) override;
  /// It is `now`: what runs shows for how long. `note` is said below the live lines.
  void tick(TimePoint now, std::string_view note = {});
  /// Nothing runs any more: takes the live lines off the screen, so that something else can be written, and
  /// tells which hosts were silent since the last time: once for all with the same cause.
  void clear();
  /// The same before a result that tells of them itself.
  void clear_for_result();

 private:
  struct Known {
    std::size_t number = 0;
    std::string title;
  };
  struct Running {  ///< what the line of a host says
    std::string text;
    std::string detail;
    TimePoint since;
    TimePoint told;  ///< when there was news of it
  };
  struct Printer;

  std::string title_of(const std::string& step) const;
  /// "step 12: TITLE", with the number that `kiln plan -v` shows.
  std::string numbered_title(const std::string& step) const;
  /// Counts the step as finished and returns "[12/86] TITLE". A check is not a step and has no counter.
  std::string count_finished(const std::string& step);
  /// Whether finished steps are shown as totals.
  bool summarises() const { return fleet_.is_large() && !tells_actions_ && mode_ != ProgressMode::quiet; }
  /// Counts a finished step and shows it, or the totals. `rest` follows its title.
  void say_finished(const Event& event, const std::string& step, StepStatus status, const std::string& rest);
  void say_totals(TimePoint now);
  /// A line that stays; in `lines` mode behind the time.
  void say(const Event& event, Tone tone, std::string_view mark, const std::string& text);
  void tell_what_runs_still();
  void leave_the_screen();
  void tell_silent();
  void draw();
  std::string bar_line() const;
  void wipe();
  /// Of what a host does, of which `more` is not shown.
  std::string live_line(const HostName& host, const Running& running, std::size_t more) const;

  std::mutex mutex_;
  std::ostream& out_;
  const Style style_;
  const ProgressMode mode_;
  const bool verbose_;
  const bool tells_actions_;
  const std::size_t live_lines_;
  std::map<std::string, Known> steps_;
  std::map<HostName, std::map<std::string, Running>> running_;  ///< by host and step
  std::map<std::string, Duration> heartbeats_;                  ///< by step: waited when last said
  std::map<HostName, std::string> silent_;                      ///< not told yet: why
  std::map<HostName, std::string> told_;                        ///< as it was told last
  std::size_t done_ = 0;                                        ///< steps that are done, failed or skipped
  std::size_t total_ = 0;
  FleetProgress fleet_;
  std::set<HostName> inspected_;  ///< since the live lines were last cleared
  std::size_t drawn_ = 0;         ///< live lines on the screen
  TimePoint now_;
  TimePoint begun_;  ///< of the steps
  TimePoint last_event_;
  TimePoint last_totals_;
  std::optional<Duration> took_before_;
  std::string note_;
};

}  // namespace kiln::render
