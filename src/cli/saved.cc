#include "cli/saved.h"

#include <fmt/format.h>

#include "config/load.h"
#include "config/source_files.h"
#include "planner/scope.h"

namespace kiln::cli {

bool is_saved_plan(const std::string& path, const World& world) {
  // A pipe would be empty for who reads it after this.
  constexpr std::size_t kEnough = 4096;
  const Result<std::string> text = world.files.read_start(path, kEnough, FileIo::Takes::regular_files);
  return text && planfile::looks_like_saved_plan(*text);
}

std::optional<planfile::SavedPlan> load_saved(const std::string& path, World& world, Screen& screen) {
  const Result<std::string> text = world.files.read(path);
  if (!text) {
    screen.error(text.error().text(), "");
    return std::nullopt;
  }
  Result<planfile::SavedPlan> saved = planfile::read_saved_plan(*text);
  if (saved) return std::move(*saved);
  screen.error(path + ": " + saved.error().text(), "save a plan with `kiln plan -o FILE`");
  return std::nullopt;
}

std::optional<Wanted> wanted_of(const planfile::SavedPlan& saved, const FileIo& files, Screen& screen) {
  const Scope scope = saved.scope ? *saved.scope : planner::read_scope(saved.plan.part);
  const config::SourceFiles sources(saved.sources);
  config::Loaded loaded = scope.renewals ? config::load_despite_networks(saved.file, files, sources)
                                         : config::load(saved.file, files, sources, saved.defaults_version);
  if (loaded.diags.has_errors() || !loaded.desired) {
    screen.findings(loaded.diags, loaded.sources);
    return std::nullopt;
  }
  screen.hold(std::move(loaded.diags));
  RunInput desired(std::move(*loaded.desired));
  desired.options.scope = scope;
  // The plan's id covers only the text.
  if (saved.scope && planner::to_text(*saved.scope) != saved.plan.part) {
    screen.error("the scope of the saved plan was edited", "create a new plan");
    return std::nullopt;
  }
  desired.revision = saved.plan.revision;
  // It rests on the commit that was applied last: another one makes it stale.
  desired.options.allow_older = true;
  return Wanted{std::move(desired), std::move(loaded.sources)};
}

bool save_plan(const std::string& path, const planfile::SavedPlan& saved, World& world, Screen& screen) {
  const Result<> written = world.files.write(path, planfile::saved_plan_text(saved), 0600);
  if (!written) {
    screen.error(written.error().text(), "the plan was not saved");
    return false;
  }
  std::vector<std::string> subjects;
  for (const Loss& loss : saved.plan.losses)
    if (loss.status == Loss::Status::accepted) subjects.push_back(loss.subject);
  screen.talk(fmt::format(
      "saved to {0}: review it with `kiln show {0}`, apply exactly this plan with `kiln apply {1}{0}{2}`\n",
      path, saved.sandbox ? "--sandbox " : "", options_to_accept(subjects)));
  return true;
}

}  // namespace kiln::cli
