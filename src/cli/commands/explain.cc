#include <algorithm>
#include <set>

#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/saved.h"
#include "cli/terminal.h"
#include "config/git_revision.h"
#include "model/slugs.h"
#include "render/line.h"
#include "render/plan_graph.h"
#include "render/slug_text.h"
#include "resources/nb/deployment.h"

namespace kiln::cli {
namespace {

/// The saved plan, or the one that the hosts ask for now.
std::optional<Plan> plan_of(const Arguments& arguments, World& world, Screen& screen, ExitCode& code) {
  code = ExitCode::invalid;
  if (is_saved_plan(arguments.file, world)) {
    std::optional<render::SavedPlan> saved = load_saved(arguments.file, world, screen);
    if (!saved) return std::nullopt;
    return std::move(saved->plan);
  }
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return std::nullopt;
  Session session(wanted->desired, world, arguments, screen);
  Terminal terminal(*wanted, arguments, world, screen);
  auto planned = engine::plan_for(wanted->desired, session, terminal);
  if (planned) return std::move(planned->plan);
  code = terminal.end(planned.error());
  return std::nullopt;
}

/// The id of a step has a kind and a name, and that of a finding neither.
bool is_slug(const std::string& word) {
  return word.find_first_of(":/") == std::string::npos;
}

ExitCode explain_slug(const std::string& slug, Screen& screen) {
  if (const SlugPage* page = find_slug(slug)) {
    screen.result(render::slug_text(*page, screen.out_style()));
    return ExitCode::done;
  }
  std::vector<std::string> slugs;
  for (const SlugPage& page : slug_pages()) slugs.emplace_back(page.slug);
  const std::vector<std::string> near = near_names(slug, slugs);
  screen.error("there is no finding `" + slug + '`',
               near.empty() ? "docs/reference/messages.md lists them; the name of a step has `:` or `/`"
                            : "a finding with a similar name: `" + near.front() + '`');
  return ExitCode::failed;
}

/// Of the first lines that ask for the step.
std::string blame_text(const Plan& plan, const Step& step) {
  constexpr std::size_t kMostBlamed = 10;
  if (plan.revision.empty()) return "";
  std::set<std::pair<std::string, int>> lines;
  const auto add = [&](const Span& span) {
    if (span.known() && lines.size() < kMostBlamed) lines.emplace(span.file.text(), span.line);
  };
  const std::set<ResourceId> ids(step.resources.begin(), step.resources.end());
  for (const Change& change : plan.changes) {
    if (!ids.contains(change.id) || resources::is_only_commit(change)) continue;
    if (change.verb != Verb::update) add(change.span);
    for (const AttributeChange& attribute : change.attributes) add(attribute.span);
  }
  std::string text;
  for (const auto& [file, line] : lines)
    text += "  written  " +
            render::one_line(file + ':' + std::to_string(line) + ": " +
                             config::who_wrote(file, line, plan.revision)) +
            '\n';
  return text;
}

ExitCode run_explain(const Arguments& arguments, World& world, Screen& screen) {
  if (is_slug(arguments.step)) return explain_slug(arguments.step, screen);
  ExitCode code = ExitCode::done;
  const std::optional<Plan> plan = plan_of(arguments, world, screen, code);
  if (!plan) return code;
  const std::string text = render::step_explained(*plan, arguments.step);
  if (!text.empty()) {
    screen.result(text + blame_text(*plan, *std::ranges::find(plan->steps, arguments.step, &Step::id)));
    return ExitCode::done;
  }
  // What was meant may be a resource, or the beginning of an id.
  std::vector<std::string> like;
  for (const Step& step : plan->steps)
    if (step.id.find(arguments.step) != std::string::npos) like.push_back(step.id);
  if (like.size() > 10) like.resize(10);
  screen.error("the plan has no step `" + arguments.step + '`',
               like.empty() ? "`kiln plan --json` lists the steps" : "did you mean: " + join(like, ", "));
  return ExitCode::failed;
}

}  // namespace

CommandSpec explain_command() {
  return {.name = "explain",
          .group = "Look",
          .summary = "tell everything about one step of the plan, or a finding",
          .detail =
              "Why it is there, after what and before what, what it does and what it waits for.\n"
              "FILE is kiln's file, or a saved plan. STEP may be the slug of a finding, such as\n"
              "unknown-key: then its cause, an example and what to do; no FILE is read.",
          .example = "kiln explain chassis/n2:run",
          .takes_file = true,
          .takes_step = true,
          .run = run_explain};
}

}  // namespace kiln::cli
