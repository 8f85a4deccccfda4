#include "config/decoding/schema.h"

#include "cli/commands/commands.h"

namespace kiln::cli {
namespace {

ExitCode run_schema(const Arguments& /*arguments*/, World& /*world*/, Screen& screen) {
  screen.result(config::json_schema());
  return ExitCode::done;
}

}  // namespace

CommandSpec schema_command() {
  return {.name = "schema",
          .group = CommandGroup::other,
          .summary = "print the JSON Schema of the configuration, for editors",
          .detail = "The schema uses JSON Schema draft 4, which taplo supports.",
          .example = "kiln schema > schemas/kiln.schema.json",
          .why_no_sandbox = kReadsNoDeployment,
          .run = run_schema};
}

}  // namespace kiln::cli
