#include "cli/provider_sync.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/visible_text.h"
#include "cli/approval.h"
#include "cli/session.h"
#include "survey/provider_rows.h"

namespace kiln::cli {
namespace {

std::string differences_text(const std::vector<serve::Difference>& differences) {
  std::string text;
  for (const serve::Difference& one : differences) {
    text += visible_text(one.subject()) + '\n';
    for (const std::string& change : one.changes) text += "  " + visible_text(change) + '\n';
    if (!one.obstacle.empty()) text += "  cannot be corrected: " + visible_text(one.obstacle) + '\n';
  }
  return text;
}

}  // namespace

ExitCode sync_provider(const RunInput& desired, const Arguments& arguments, World& world, Screen& screen) {
  Session session(desired, world, arguments, screen);
  auto read = survey::read_provider_differences(desired, session.seams(), session.limits());
  screen.progress().clear_for_result();
  if (!read) {
    screen.error("cannot compare the rows: " + read.error().text(), "nothing was changed");
    return ExitCode::failed;
  }
  if (!*read || (*read)->differences.empty()) {
    screen.result(*read ? "No changes. The rows of the network provider match its objects.\n"
                        : "No changes. The database has no objects of the network provider.\n");
    return ExitCode::done;
  }
  serve::Reconciliation& found = **read;
  screen.result(differences_text(found.differences));
  const auto count_with = [&](auto has) {
    return static_cast<std::size_t>(std::ranges::count_if(found.differences, has));
  };
  const std::size_t stuck = count_with([](const serve::Difference& one) { return !one.obstacle.empty(); });
  const std::string objects = count_of(
      count_with([](const serve::Difference& one) { return !one.changes.empty(); }), "object", "objects");
  if (!found.transaction.empty()) {
    if (arguments.check) return ExitCode::pending;
    if (survey::needs_apply(desired, found)) {
      screen.error("the configuration has other gateway nodes than the servers use",
                   "run `kiln apply`, which prepares the nodes before it moves the gateways");
      return ExitCode::failed;
    }
    if (found.replaces_settings)
      screen.result(
          "The servers use another configuration. They will follow this one until they restart or reload.\n");
    if (const ExitCode code =
            check_approval("Correct the rows of " + objects + "? [y/N] ", arguments, screen);
        code != ExitCode::done)
      return code;
    const Result<> written = survey::correct_provider_rows(desired, std::move(found), !arguments.auto_approve,
                                                           session.seams(), session.limits());
    screen.progress().clear_for_result();
    if (!written) {
      screen.error("cannot correct the rows: " + written.error().text(), "run `kiln provider sync` again");
      return written.error().code() == ErrorCode::precondition ? ExitCode::stale : ExitCode::failed;
    }
    screen.result("Corrected the rows of " + objects + ".\n");
  }
  if (stuck == 0) return ExitCode::done;
  screen.error("the rows of " + count_of(stuck, "object", "objects") + " cannot be corrected",
               "restore what is missing, or delete these objects");
  return ExitCode::failed;
}

}  // namespace kiln::cli
