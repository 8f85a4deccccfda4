#include <fnmatch.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/json_text.h"
#include "checks/probes/expand.h"
#include "checks/test_runner.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/session.h"
#include "cli/testbeds.h"
#include "config/git/git_files.h"
#include "config/load.h"
#include "render/test/test_json.h"
#include "render/test/test_text.h"

namespace kiln::cli {
namespace {

/// The configuration at --since. If the file did not exist then, it has no networks. Returns nothing if it
/// was invalid: the commit that corrects it must be able to pass.
Result<std::optional<Desired>> configuration_at(const Desired& now, const Arguments& arguments,
                                                const World& world) {
  KILN_TRY_ASSIGN(const config::FilesOfCommit commit,
                  config::files_of_commit(arguments.file, arguments.since));
  if (!commit.files->is_there(arguments.file)) {
    Desired empty;
    empty.cluster = now.cluster;
    return empty;
  }
  return config::load(arguments.file, world.files, *commit.files).desired;
}

std::string take_check(Arguments& arguments, const std::string& value) {
  arguments.checks.push_back(value);
  return value.empty() ? "the pattern is empty" : "";
}

/// A title has the name of a group as OVN spells it, with `_` for `-`.
bool selects(std::string pattern, std::string title) {
  std::ranges::replace(pattern, '_', '-');
  std::ranges::replace(title, '_', '-');
  return title.contains(pattern) || ::fnmatch(pattern.c_str(), title.c_str(), 0) == 0;
}

/// The checks whose title has a match for one of the patterns of --check. Each pattern must select one.
Result<std::vector<CheckSpec>> selected_checks(const Desired& desired,
                                               const std::vector<std::string>& patterns) {
  if (patterns.empty()) return desired.checks;
  std::set<std::string> unused(patterns.begin(), patterns.end());
  std::vector<CheckSpec> selected;
  for (const CheckSpec& check : desired.checks) {
    const std::string title = checks::traffic_of(check).title();
    bool is_selected = false;
    for (const std::string& pattern : patterns) {
      if (!selects(pattern, title)) continue;
      is_selected = true;
      unused.erase(pattern);
    }
    if (is_selected) selected.push_back(check);
  }
  if (unused.empty()) return selected;
  return fail(ErrorCode::not_found,
              "no check has a name that contains or matches `" + *unused.begin() + '`' +
                  (desired.checks.empty() ? ""
                                          : "; the first is named `" +
                                                checks::traffic_of(desired.checks.front()).title() + '`'));
}

Result<checks::TestRun> run_on_testbeds(const Desired& desired, const std::vector<CheckSpec>& selected,
                                        const std::optional<Desired>& earlier, const Arguments& arguments,
                                        const World& world, Screen& screen) {
  const Duration start = world.clock.monotonic();
  KILN_TRY_ASSIGN(const checks::TestbedOptions options,
                  testbed_options(desired.packages.ovn, arguments, world, screen));
  KILN_TRY_ASSIGN(const auto testbed, checks::Testbed::prepare({desired}, options));
  KILN_TRY(check_down(arguments, testbed->network()));
  checks::Explain explain = checks::Explain::failures;
  if (arguments.json || !arguments.json_into.empty()) explain = checks::Explain::all_if_few;
  if (arguments.verbose) explain = checks::Explain::all;
  KILN_TRY_ASSIGN(checks::TestRun run,
                  checks::run_test(selected, *testbed, options, earlier ? &*earlier : nullptr, explain,
                                   arguments.format == "html"));
  if (earlier) run.since = arguments.since;
  run.took = world.clock.monotonic() - start;
  return run;
}

ExitCode run_test(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  const auto stop = [&](const std::string& text, ExitCode code) {
    screen.findings({}, wanted.sources);
    return screen.fail(code, text);
  };
  if (const Result<> writable = arguments.junit.empty() ? Result<>() : world.may_write(arguments.junit);
      !writable)
    return stop(writable.error().text(), ExitCode::failed);
  const Result<std::vector<CheckSpec>> selected = selected_checks(wanted.desired, arguments.checks);
  if (!selected) return stop("--check: " + selected.error().text(), ExitCode::usage);
  std::optional<Desired> earlier;
  if (!arguments.since.empty()) {
    Result<std::optional<Desired>> found = configuration_at(wanted.desired, arguments, world);
    if (!found) return stop("--since: " + found.error().text(), ExitCode::invalid);
    earlier = std::move(*found);
    if (!earlier)
      screen.talk("warning: changes of traffic are not listed, because the configuration is invalid at " +
                  arguments.since + '\n');
  }
  const Result<checks::TestRun> run =
      run_on_testbeds(wanted.desired, *selected, earlier, arguments, world, screen);
  if (!run) return stop(run.error().text(), ExitCode::failed);

  if (screen.findings_for_programs()) screen.findings(render::test_findings(*run), wanted.sources);
  const auto text = [&] {
    if (arguments.format == "html") return render::test_html(*run, format_utc(world.clock.now()));
    if (arguments.format == "markdown") return render::test_markdown(*run, arguments.most_bytes);
    return render::test_text(*run, screen.out_style(), arguments.verbose);
  };
  screen.result(text, [&] { return json_text(render::test_json(*run)); });
  const Result<> saved = arguments.junit.empty()
                             ? Result<>()
                             : world.files.write(arguments.junit, render::test_junit(*run), 0644);
  if (!saved) screen.error(saved.error().text(), "the JUnit report was not saved");
  return run->passed() && saved ? ExitCode::done : ExitCode::failed;
}

}  // namespace

CommandSpec test_command() {
  return {
      .name = "test",
      .group = CommandGroup::inspect,
      .summary = "run the [[checks]] with real packets, on this machine or --live",
      .detail =
          "Loads the logical networks into a temporary OVN on this machine, and sends the request and the "
          "reply of each check through it. It needs no root and contacts no host. If OVN is not installed, "
          "run "
          "`kiln sandbox fetch` first.\n\n"
          "A failed check names the rule that decided it; -v does so for every probe. Exits with 1 if a "
          "check "
          "fails or cannot be decided, or if OVN rejects a row.\n\n"
          "With --live or --sandbox, this is `kiln verify`, and takes only the options of that command.",
      .example = "kiln test --since main",
      .takes_file = true,
      .options = {{"--since", "REF", "also list the traffic that is newly allowed or denied since commit REF",
                   nullptr, take_text<&Arguments::since>},
                  {"--check", "PATTERN",
                   "run only the checks whose name contains or matches PATTERN; repeatable", nullptr,
                   take_check, true},
                  {"--exhaustive", "", "send a probe for every pair of classes and every class of port; slow",
                   &Arguments::exhaustive},
                  kDown,
                  kOvn,
                  kRevision,
                  {"--junit", "FILE", "also write the result to FILE as JUnit XML", nullptr,
                   take_new_file<&Arguments::junit>},
                  kDiagnostics,
                  kMostBytes},
      .sources = "local|live|sandbox",
      .formats = "text|json|markdown|html",
      .run = with_wanted<run_test>};
}

}  // namespace kiln::cli
