#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "cli/commands/commands.h"
#include "cli/graphviz.h"
#include "cli/option_values.h"
#include "cli/prefetch.h"
#include "cli/saved.h"
#include "cli/terminal.h"
#include "cli/testbeds.h"
#include "cli/version.h"
#include "config/checks/remotes.h"
#include "config/git/git_files.h"
#include "config/load.h"
#include "doctor/doctor.h"
#include "engine/checking/broken_checks.h"
#include "engine/checking/rollback.h"
#include "engine/observation/global_keys.h"
#include "engine/safety/safeguards.h"
#include "model/run_record.h"
#include "model/silence.h"
#include "planfile/plan_json.h"
#include "planner/since.h"
#include "render/html.h"
#include "render/plan/broken_checks.h"
#include "render/plan/plan_text.h"
#include "render/plan_graph.h"
#include "render/report_json.h"
#include "render/test/test_json.h"
#include "resources/nb/deployment.h"

namespace kiln::cli {
namespace {

std::string take_graph(Arguments& arguments, const std::string& value) {
  arguments.graph = value;
  return one_of(value, {"dot", "mermaid"});
}

/// With --detailed-exitcode: a host that is off is no drift, and neither is a new commit that changes
/// nothing.
ExitCode detailed(const engine::Planned& planned) {
  const Plan& plan = planned.plan;
  const bool only_commit = std::ranges::all_of(plan.changes, resources::is_only_commit);
  if (plan.troubles.empty() && only_commit) return ExitCode::done;
  const auto silent = silent_nodes(planned.desired, planned.facts);
  const bool only_unseen =
      plan.troubles.empty() && std::ranges::all_of(plan.changes, [&](const Change& change) {
        return resources::is_only_commit(change) || (change.verb == Verb::defer && rests_on(silent, change));
      });
  return only_unseen ? ExitCode::unseen : ExitCode::pending;
}

/// What the files of the commit --since ask of the hosts.
Result<Plan> plan_since(const RunInput& now, const Arguments& arguments, World& world, Screen& screen) {
  KILN_TRY_ASSIGN(const config::FilesOfCommit commit,
                  config::files_of_commit(arguments.file, arguments.since));
  std::optional<Desired> then = config::load(arguments.file, world.files, *commit.files).desired;
  if (!then)
    return fail(ErrorCode::failed, "the configuration is invalid at that commit: run `kiln validate --rev " +
                                       commit.commit + '`');
  if (now.mode() == Mode::sandbox)
    then = config::for_sandbox(*then, now.sandbox, now.northbound.remotes.front(),
                               now.southbound.remotes.front());
  if (then->mode() == Mode::offline)
    return fail(ErrorCode::failed, "the configuration has neither nodes nor [northbound] at that commit");
  RunInput earlier(std::move(*then));
  earlier.options.scope = now.options.scope;
  Session session(earlier, world, arguments, screen);
  KILN_TRY_ASSIGN(engine::Planned planned, engine::plan(earlier, session.seams(), session.limits()));
  planned.plan.revision = commit.commit;
  return std::move(planned.plan);
}

ExitCode run_plan(const Arguments& arguments, World& world, Screen& screen) {
  Prefetch prefetch(arguments, world);
  const std::optional<Wanted> wanted = prefetch.load(screen);
  if (!wanted) return ExitCode::invalid;
  const RunInput& desired = wanted->desired;
  // From here the file is right by itself. Hosts are only looked at.
  Session session(desired, prefetch.world(), arguments, screen);
  Terminal terminal(*wanted, arguments, world, screen);
  auto planned = engine::plan_for(desired, session, terminal);
  if (!planned) return terminal.end(planned.error());
  engine::tell_unknown_subjects(*planned, planned->plan.losses, terminal);

  if (!arguments.since.empty()) {
    const Result<Plan> earlier = plan_since(desired, arguments, world, screen);
    if (!earlier) {
      screen.error("--since: " + earlier.error().text(), "");
      return ExitCode::invalid;
    }
    planner::add_origins(planned->plan, *earlier);
  }
  std::optional<checks::Reachability> reachability;
  if (arguments.reachability) {
    auto compared =
        reachability_of_plan(desired, session, arguments.format == "html", arguments, world, screen);
    if (!compared) {
      screen.error("--reachability: " + compared.error().text(), "");
      return ExitCode::failed;
    }
    reachability = std::move(*compared);
  }
  if (!engine::global_key_in(planned->facts, planned->desired, kUndoKey).empty())
    screen.talk(std::string(engine::kUnverifiedRows) + '\n');
  std::optional<render::BrokenChecks> broken;
  if (engine::needs_simulation(*planned)) broken = engine::broken_checks(*planned, session);
  if (broken && *broken)
    for (const std::string& warning : engine::take_unguarded(**broken)) screen.talk(warning + '\n');
  const Plan& plan = planned->plan;
  const Answers answers = answers_of(planned->desired, planned->facts);
  if (!arguments.out.empty()) {
    planfile::SavedPlan saved{plan, answers, arguments.file, wanted->sources, format_utc(world.clock.now())};
    saved.scope = desired.options.scope;
    saved.kiln_version = kiln_version();
    saved.defaults_version = desired.defaults_version;
    saved.sandbox = arguments.sandbox;
    saved.plan.later = {};  // applying a saved plan runs only its own steps
    if (!save_plan(arguments.out, saved, world, screen)) return ExitCode::failed;
  }
  const render::PlanOptions options{.verbose = arguments.verbose,
                                    .full = arguments.full,
                                    .broken = broken ? &*broken : nullptr,
                                    .reachability = reachability ? &*reachability : nullptr};
  const auto text = [&] {
    using enum render::GraphFormat;
    if (arguments.format == "html") {
      const survey::Status status = doctor::read_status(desired, session.seams(), session.limits());
      return render::plan_html(plan, answers, planned->desired, &status, format_utc(world.clock.now()),
                               options, local_graphviz(desired, screen));
    }
    if (arguments.format == "markdown")
      return render::plan_markdown(plan, answers, arguments.most_bytes, options);
    if (!arguments.graph.empty()) return render::plan_graph(plan, arguments.graph == "dot" ? dot : mermaid);
    return render::plan_text(plan, answers, screen.out_style(), options);
  };
  screen.result(text, [&] {
    nlohmann::json document = planfile::plan_json(plan, answers);
    if (reachability) document.update(render::reachability_json(*reachability));
    if (broken) document.update(render::broken_checks_json(*broken));
    return json_text(document);
  });
  if (reachability && !reachability->undecided.empty()) return ExitCode::failed;
  const ExitCode code = arguments.detailed_exitcode ? detailed(*planned) : ExitCode::done;
  world.discard(std::make_shared<const Desired>(desired));  // a copy shares the rows
  world.discard(std::make_shared<const engine::Planned>(std::move(*planned)));
  return code;
}

}  // namespace

CommandSpec plan_command() {
  return {
      .name = "plan",
      .group = CommandGroup::inspect,
      .summary = "show the changes that apply would make",
      .detail =
          "Compares the hosts with the configuration and prints the changes. Changes nothing. Add -v "
          "to see every step in order.",
      .example = "kiln plan --detailed-exitcode",
      .takes_file = true,
      .options =
          {{"-o,--out", "PLAN", "save the plan to this file, for `kiln show` and `kiln apply`", nullptr,
            take_new_file<&Arguments::out>},
           {"--graph", "FORMAT", "print the steps as a graph: dot or mermaid", nullptr, take_graph},
           {"--detailed-exitcode", "",
            "exit with 2 if there are changes or problems, or with 10 if the only issue is unreachable hosts",
            &Arguments::detailed_exitcode},
           kFull,
           kNode,
           kExclude,
           kOnly,
           kEmptyInclude,
           kRevision,
           {"--since", "REF", "show which changes come from commits after REF and which from drift", nullptr,
            take_text<&Arguments::since>},
           {"--reachability", "", "also list the traffic that the plan newly allows or denies",
            &Arguments::reachability},
           kRequireClean,
           kAllowedSigners,
           kAllowOlder,
           kOnFailedCheck,
           kAllowLoss,
           kDiagnostics,
           kMostBytes},
      .sources = "live|sandbox",
      .formats = "text|json|markdown|html",
      .run = run_plan};
}

}  // namespace kiln::cli
