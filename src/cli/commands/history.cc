#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/session.h"
#include "engine/history/journal_read.h"
#include "engine/observation/global_keys_quickly.h"
#include "render/history_json.h"
#include "render/history_text.h"

namespace kiln::cli {
namespace {

constexpr std::size_t kMostRuns = 1'000'000;

std::string take_newest(Arguments& arguments, const std::string& value) {
  return take_number(arguments.newest, value, kMostRuns);
}

/// The one whose id begins so.
Result<engine::PastRun> find_run(const std::vector<engine::PastRun>& runs, const std::string& digits,
                                 const std::string& path) {
  std::vector<engine::PastRun> found;
  std::ranges::copy_if(runs, std::back_inserter(found),
                       [&](const engine::PastRun& run) { return run.run.starts_with(digits); });
  if (found.empty()) return fail(ErrorCode::not_found, fmt::format("no run `{}` in {}", digits, path));
  if (found.size() == 1) return found.front();
  std::vector<std::string> ids;
  for (const engine::PastRun& run : found) ids.push_back('`' + run.run + '`');
  return fail(ErrorCode::failed,
              fmt::format("`{}` matches {} runs in {}: {}", digits, found.size(), path, join(ids, ", ")));
}

std::vector<engine::PastRun> newest_first(std::vector<engine::PastRun> runs, std::size_t most) {
  std::ranges::reverse(runs);
  if (runs.size() > most) runs.erase(runs.begin() + static_cast<std::ptrdiff_t>(most), runs.end());
  return runs;
}

std::string take_host_timeout(Arguments& arguments, const std::string& value) {
  return take_seconds(arguments.host_timeout_s, value);
}

void add_runs_of_others(const Desired& desired, const std::vector<engine::PastRun>& here, Session& session,
                        const Arguments& arguments, render::History& history) {
  const std::size_t most = arguments.newest;
  Result<TextMap> keys =
      engine::read_global_keys_quickly(desired, session.seams().transport,
                                       std::chrono::seconds(arguments.host_timeout_s), arguments.parallelism);
  if (!keys && keys.error().code() == ErrorCode::timed_out) {
    history.why_not_elsewhere = keys.error().text() + "; use --host-timeout to wait longer";
    return;
  }
  if (!keys) {
    if (keys.error().code() != ErrorCode::not_found) history.why_not_elsewhere = keys.error().text();
    return;
  }
  for (RunRecord& record : read_run_records((*keys)[kRunsKey]))
    if (history.elsewhere.size() < most && std::ranges::none_of(here, [&](const engine::PastRun& run) {
          return run.plan == record.plan && run.by == record.by;
        }))
      history.elsewhere.push_back(std::move(record));
}

ExitCode run_history(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  render::History history;
  history.cluster = wanted.desired.cluster.name;
  const Result<std::string> path = journal_of(wanted.desired, world);
  if (!path) return screen.fail(ExitCode::failed, path.error().text());
  history.journal = *path;
  history.detailed = arguments.verbose || !arguments.run.empty();
  const Result<std::optional<std::string>> journal = world.files.read_if_there(history.journal);
  if (!journal) return screen.fail(ExitCode::failed, journal.error().text());
  engine::PastRuns past = engine::read_journal(journal->value_or(""));
  history.unread = std::move(past.unread);
  if (arguments.run.empty()) {
    history.runs = newest_first(past.runs, arguments.newest);
    history.older = past.runs.size() - history.runs.size();
  } else {
    Result<engine::PastRun> run = find_run(past.runs, arguments.run, history.journal);
    if (!run) return screen.fail(ExitCode::failed, run.error().text());
    history.runs.push_back(std::move(*run));
  }
  // The local runs are printed before any host is contacted.
  if (!arguments.json) screen.result(render::history_text(history, screen.out_style()));
  if (arguments.run.empty() && !arguments.local) {
    Session session(wanted.desired, world, arguments, screen);
    add_runs_of_others(wanted.desired, past.runs, session, arguments, history);
  }
  screen.result([&] { return render::history_elsewhere_text(history, screen.out_style()); },
                [&] { return json_text(render::history_json(history)); });
  return ExitCode::done;
}

}  // namespace

CommandSpec history_command() {
  return {.name = "history",
          .group = CommandGroup::inspect,
          .summary = "list past runs from this and other machines",
          .detail =
              "Lists the runs in the local journal, newest first. Then lists runs from other machines: the "
              "northbound database records the last 50 runs. --local reads only the journal, also that of "
              "--sandbox.\n\n"
              "To show one run with its steps and actions, give RUN: at least the first four characters of "
              "its id.",
          .example = "kiln history -n 1 -v",
          .takes_file = true,
          .options = {{"-n,--newest", "N", "show the newest N runs (default: 20)", nullptr, take_newest},
                      {"--host-timeout", "SPAN", "how long to wait for a central node (default: 30s)",
                       nullptr, take_host_timeout}},
          .sources = "live|local|sandbox",
          .formats = "text|json",
          .beside_sandbox = "--local",
          .takes_run = true,
          .run = with_wanted<run_history>};
}

}  // namespace kiln::cli
