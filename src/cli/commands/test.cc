#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>

#include "checks/reachability.h"
#include "checks/run.h"
#include "checks/test_run.h"
#include "checks/testbed.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/session.h"
#include "cli/testbeds.h"
#include "config/git/git_files.h"
#include "config/load.h"
#include "render/html.h"
#include "render/json_text.h"
#include "render/test_json.h"
#include "render/test_text.h"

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

Result<checks::TestRun> run_on_testbeds(const Desired& desired, const std::optional<Desired>& earlier,
                                        const Arguments& arguments, const World& world, Screen& screen) {
  const Duration start = world.clock.monotonic();
  KILN_TRY_ASSIGN(const checks::TestbedOptions options,
                  testbed_options(desired.packages.ovn, arguments, world, screen));
  KILN_TRY_ASSIGN(const auto testbed, checks::Testbed::start({desired}, options));
  KILN_TRY(check_down(arguments, testbed->network()));
  checks::Explain explain = checks::Explain::failures;
  if (arguments.json || !arguments.json_into.empty()) explain = checks::Explain::all_if_few;
  if (arguments.verbose) explain = checks::Explain::all;
  checks::TestRun run{desired.cluster.name, options.ovn.version, options.down, testbed->failover()};
  KILN_TRY_ASSIGN(run.checks, checks::run_checks(desired.checks, *testbed, explain));
  KILN_TRY_ASSIGN(run.rejected, testbed->rejected_rows());
  std::unique_ptr<checks::Testbed> before;
  if (earlier) {
    run.since = arguments.since;
    KILN_TRY_ASSIGN(before, checks::Testbed::start({*earlier}, options));
  }
  if (const bool with_matrix = arguments.format == "html"; before || with_matrix) {
    KILN_TRY_ASSIGN(run.reachability, checks::compare(before.get(), *testbed, with_matrix));
  }
  if (before && run.reachability && !run.checks.empty()) {
    KILN_TRY_ASSIGN(const auto results,
                    checks::run_checks(desired.checks, *before, checks::Explain::nothing));
    run.reachability->changed_checks = checks::changed_results(results, run.checks);
  }
  run.took = world.clock.monotonic() - start;
  return run;
}

ExitCode run_test(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  const auto stop = [&](const std::string& text, ExitCode code) {
    screen.findings({}, wanted->sources);
    screen.error(text, "");
    return code;
  };
  if (const Result<> writable = arguments.junit.empty() ? Result<>() : world.may_write(arguments.junit);
      !writable)
    return stop(writable.error().text(), ExitCode::failed);
  std::optional<Desired> earlier;
  if (!arguments.since.empty()) {
    Result<std::optional<Desired>> found = configuration_at(wanted->desired, arguments, world);
    if (!found) return stop("--since: " + found.error().text(), ExitCode::invalid);
    earlier = std::move(*found);
    if (!earlier)
      screen.talk("warning: changes of traffic are not listed, because the configuration is invalid at " +
                  arguments.since + '\n');
  }
  const Result<checks::TestRun> run = run_on_testbeds(wanted->desired, earlier, arguments, world, screen);
  if (!run) return stop(run.error().text(), ExitCode::failed);

  if (screen.findings_for_programs()) screen.findings(render::test_findings(*run), wanted->sources);
  const auto text = [&] {
    if (arguments.format == "html") return render::test_html(*run, format_utc(world.clock.now()));
    if (arguments.format == "markdown") return render::test_markdown(*run, arguments.most_bytes);
    return render::test_text(*run, screen.out_style(), arguments.verbose);
  };
  screen.result(text, [&] { return render::json_text(render::test_json(*run)); });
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
      .summary = "run the [[checks]] with real packets in a sandbox",
      .detail =
          "Loads the logical networks into a temporary OVN on this machine, and sends the request and the "
          "reply of each check through it. It needs no root and contacts no host. If OVN is not installed, "
          "run "
          "`kiln sandbox fetch` first.\n\n"
          "A failed check names the rule that decided it; -v does so for every probe. Exits with 1 if a "
          "check "
          "fails or cannot be decided, or if OVN rejects a row.",
      .example = "kiln test --since main",
      .takes_file = true,
      .options = {{"--since", "REF", "also list the traffic that is newly allowed or denied since commit REF",
                   nullptr, take_text<&Arguments::since>},
                  kDown,
                  kOvn,
                  kRevision,
                  {"--junit", "FILE", "also write the result to FILE as JUnit XML", nullptr,
                   take_new_file<&Arguments::junit>},
                  kDiagnostics,
                  kFormat,
                  kMostBytes,
                  kJson,
                  kJsonInto},
      .run = run_test};
}

}  // namespace kiln::cli
