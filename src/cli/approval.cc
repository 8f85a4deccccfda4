#include "cli/approval.h"

namespace kiln::cli {

ExitCode check_approval(const std::string& question, const Arguments& arguments, Screen& screen) {
  if (arguments.auto_approve) return ExitCode::done;
  if (!screen.can_ask())
    return screen.fail(ExitCode::gate_closed,
                       "cannot ask for approval without a terminal; use --auto-approve",
                       "nothing was changed");
  if (screen.agreed(question)) return ExitCode::done;
  screen.stopped("not approved", "nothing was changed");
  return ExitCode::gate_closed;
}

ExitCode check_name(const std::string& cluster, const std::string& question, const Arguments& arguments,
                    Screen& screen) {
  std::string name = arguments.cluster;
  if (name.empty() && !screen.can_ask())
    return screen.fail(ExitCode::gate_closed,
                       "cannot ask for confirmation without a terminal; use --name with the cluster name",
                       "nothing was changed");
  if (name.empty()) name = screen.answer_to(question);
  if (name == cluster) return ExitCode::done;
  return screen.fail(ExitCode::gate_closed,
                     "`" + name + "` does not match the cluster name `" + cluster + '`',
                     "nothing was changed");
}

}  // namespace kiln::cli
