#include "cli/version.h"
#include "cli/commands/commands.h"

namespace kiln::cli {
namespace {

ExitCode run_version(const Arguments& /*arguments*/, World& /*world*/, Screen& screen) {
  screen.result("kiln " + std::string(kiln_version()) + '\n');
  return ExitCode::done;
}

}  // namespace

CommandSpec version_command() {
  return {.name = "version",
          .group = CommandGroup::other,
          .summary = "print the version",
          .example = "kiln version",
          .why_no_sandbox = kReadsNoDeployment,
          .run = run_version};
}

}  // namespace kiln::cli
