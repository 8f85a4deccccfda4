#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "cli/screen.h"
#include "engine/observer.h"
#include "engine/session.h"
#include "model/plan_summary.h"
#include "model/run_input.h"

namespace kiln::cli {

/// That of a command: what goes on is on the screen, and Ctrl-C asks it to stop. `desired`, `world` and
/// `screen` outlive it.
class Session : public engine::Session {
 public:
  Session(const Desired& desired, World& world, const Arguments& arguments, Screen& screen);

 private:
  std::unique_ptr<engine::Repeated> ticks_;  ///< of the progress
};

/// What the file says, and its text for the findings that come later.
struct Wanted {
  RunInput desired;
  std::map<std::string, std::string> sources;
  std::optional<Desired> whole = {};  ///< with --sandbox, the configuration before it was reduced
};
/// The file, read and checked: findings are shown, and nothing is returned if one is an error.
std::optional<Wanted> load_wanted(const Arguments& arguments, World& world, Screen& screen);

/// The `run` of a command that first loads the configuration, and ends if that is invalid.
template <ExitCode (*kRun)(Wanted&, const Arguments&, World&, Screen&)>
ExitCode with_wanted(const Arguments& arguments, World& world, Screen& screen) {
  std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  return wanted ? kRun(*wanted, arguments, world, screen) : ExitCode::invalid;
}

/// Whether this is a trace through the rows of the deployment or the sandbox, not those of the configuration.
inline bool reads_live_rows(const Arguments& arguments) {
  return arguments.command == "trace" && (arguments.live || arguments.sandbox);
}

/// Whether this is `kiln apply` with CI=true.
bool is_pipeline_apply(const Arguments& arguments, const World& world);

/// Applies --require-clean and the rules for pipelines to the configuration in a saved plan.
std::optional<engine::Refusal> check_saved_commit(const Desired& desired, const Arguments& arguments,
                                                  const World& world, Session& session, Screen& screen);

/// Reads the deployment's journal when it is first needed, and warns if it is unreadable. `world` and
/// `screen` outlive the result.
engine::HistorySource history_of(const Desired& desired, const World& world, Screen& screen);

/// The journal of the deployment on this machine; it need not be there. An error where neither HOME nor
/// XDG_STATE_HOME says where.
Result<std::string> journal_of(const Desired& desired, const World& world);
/// What is in it; not_found where there is none.
Result<std::string> read_journal_of(const Desired& desired, const World& world);

/// Which nodes answered, and whole: model/silence.h.
Answers answers_of(const Desired& desired, const Facts& facts);

}  // namespace kiln::cli
