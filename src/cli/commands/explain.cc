#include <algorithm>
#include <set>

#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/saved.h"
#include "cli/shared_options.h"
#include "cli/terminal.h"
#include "config/git/git_revision.h"
#include "model/slugs.h"
#include "render/explain_resource.h"
#include "render/line.h"
#include "render/slug_text.h"
#include "resources/nb/deployment.h"

namespace kiln::cli {
namespace {

/// The saved plan, or the one that the hosts ask for now.
std::optional<Plan> plan_of(const Arguments& arguments, World& world, Screen& screen, ExitCode& code) {
  code = ExitCode::invalid;
  if (is_saved_plan(arguments.file, world)) {
    std::optional<planfile::SavedPlan> saved = load_saved(arguments.file, world, screen);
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
  return screen.fail(
      ExitCode::failed, "no error or warning is called `" + slug + '`',
      near.empty()
          ? "docs/reference/messages.md lists them; resource and step ids contain `/`, as in chassis/n2"
          : "did you mean `" + near.front() + "`?");
}

/// Who wrote the first lines of the configuration that cause the changes of these resources.
std::string blame_text(const Plan& plan, const std::vector<ResourceId>& of) {
  constexpr std::size_t kMostBlamed = 10;
  if (plan.revision.empty()) return "";
  std::set<std::pair<std::string, int>> lines;
  const auto add = [&](const Span& span) {
    if (span.known() && lines.size() < kMostBlamed) lines.emplace(span.file.text(), span.line);
  };
  const std::set<ResourceId> ids(of.begin(), of.end());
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
  const bool is_local = is_slug(arguments.step) || is_saved_plan(arguments.file, world);
  if (const std::string why = why_wrong_source(arguments, is_local, "a slug or a saved plan"); !why.empty())
    return screen.fail(ExitCode::usage, why);
  if (is_slug(arguments.step)) return explain_slug(arguments.step, screen);
  ExitCode code = ExitCode::done;
  const std::optional<Plan> plan = plan_of(arguments, world, screen, code);
  if (!plan) return code;
  const std::string& id = arguments.step;
  if (const auto step = std::ranges::find(plan->steps, id, &Step::id); step != plan->steps.end()) {
    screen.result(render::step_explained(*plan, id) + blame_text(*plan, step->resources));
    return ExitCode::done;
  }
  if (const std::optional<ResourceId> resource = read_resource_id(id)) {
    if (const std::string text = render::resource_explained(*plan, *resource); !text.empty()) {
      screen.result(text + blame_text(*plan, {*resource}) +
                    render::steps_explained(*plan, *resource, arguments.verbose));
      return ExitCode::done;
    }
  }
  const std::vector<std::string> similar = render::similar_ids(*plan, id);
  return screen.fail(
      ExitCode::failed, "the plan has no resource or step `" + id + '`',
      similar.empty() ? "resources that are up to date are not in the plan; `kiln plan --json` lists all ids"
                      : "did you mean: " + join(similar, ", "));
}

}  // namespace

CommandSpec explain_command() {
  return {.name = "explain",
          .group = CommandGroup::inspect,
          .summary = "explain a resource, a step or an error message",
          .detail =
              "RESOURCE is a resource id from the plan, such as chassis/n2. Shows its change and lists its "
              "steps. With -v, shows each step in full.\n\n"
              "STEP is a step id, such as chassis/n2:run. Shows why the step is needed, what it does, what "
              "it waits for, and which steps come before and after it.\n\n"
              "For both, FILE is a saved plan, or a configuration from which kiln creates a new plan.\n\n"
              "SLUG is the name in brackets after an error or a warning, such as unknown-key. Shows the "
              "cause, an example and the fix. Needs no FILE.",
          .example = "kiln explain chassis/n2",
          .takes_file = true,
          .sources = "live|local|sandbox",
          .takes_step = true,
          .run = run_explain};
}

}  // namespace kiln::cli
