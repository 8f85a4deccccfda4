#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "cli/commands/commands.h"
#include "cli/graphviz.h"
#include "cli/option_values.h"
#include "cli/saved.h"
#include "planfile/plan_json.h"
#include "planner/recheck.h"
#include "render/html.h"
#include "render/plan/plan_text.h"

namespace kiln::cli {
namespace {

ExitCode run_show(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<planfile::SavedPlan> saved = load_saved(arguments.file, world, screen);
  if (!saved) return ExitCode::invalid;
  const auto wanted = arguments.format == "html" ? wanted_of(*saved, world.files, screen) : std::nullopt;
  if (arguments.format == "html" && !wanted) return ExitCode::invalid;
  if (!arguments.json) screen.talk(fmt::format("saved at {} from {}\n", saved->made_at, saved->file));
  const render::PlanOptions options{.verbose = arguments.verbose, .full = arguments.full};
  screen.result(
      [&] {
        if (wanted)
          return render::plan_html(saved->plan, saved->answers, wanted->desired, nullptr, saved->made_at,
                                   options, local_graphviz(wanted->desired, screen));
        if (arguments.format == "markdown")
          return render::plan_markdown(saved->plan, saved->answers, arguments.most_bytes, options);
        return render::plan_text(saved->plan, saved->answers, screen.out_style(), options);
      },
      [&] { return json_text(planfile::plan_json(saved->plan, saved->answers)); });
  if (!saved->earlier_format.empty())
    screen.talk("warning: this plan has the earlier format " + saved->earlier_format +
                ": `kiln apply` will refuse it, so create a new plan\n");
  else if (!planner::edited(saved->plan).empty())
    screen.talk("warning: this plan was edited after it was saved: `kiln apply` will refuse it\n");
  return arguments.detailed_exitcode && !saved->plan.empty() ? ExitCode::pending : ExitCode::done;
}

}  // namespace

CommandSpec show_command() {
  return {.name = "show",
          .group = CommandGroup::inspect,
          .summary = "show a saved plan",
          .detail = "FILE is a plan saved by `kiln plan -o FILE`. Contacts no host.",
          .example = "kiln show site.plan",
          .takes_file = true,
          .options = {{"--exit-code", "", "exit with 2 if the plan changes anything",
                       &Arguments::detailed_exitcode},
                      kFull,
                      kMostBytes},
          .sources = "local",
          .formats = "text|json|markdown|html",
          .why_no_sandbox = "it reads only the saved plan, also one from `kiln plan --sandbox`",
          .run = run_show};
}

}  // namespace kiln::cli
