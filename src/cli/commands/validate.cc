#include <fmt/format.h>

#include "base/text.h"
#include "catalog/catalog.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/session.h"

namespace kiln::cli {
namespace {

ExitCode run_validate(Wanted& wanted, const Arguments& arguments, World& /*world*/, Screen& screen) {
  if (screen.findings_for_programs()) return ExitCode::done;  // that there are none is the result
  const RunInput& desired = wanted.desired;
  screen.result(fmt::format("{}: valid: cluster {}, {}, {} with {}, {}, {}\n", arguments.file,
                            desired.cluster.name, count_of(desired.nodes.size(), "node", "nodes"),
                            count_of(desired.rows_of(catalog::logical_switch()).size(), "switch", "switches"),
                            count_of(desired.rows_of(catalog::logical_switch_port()).size(), "port", "ports"),
                            count_of(desired.workloads.size(), "workload", "workloads"),
                            count_of(desired.checks.size(), "check", "checks")));
  return ExitCode::done;
}

}  // namespace

CommandSpec validate_command() {
  return {.name = "validate",
          .group = CommandGroup::inspect,
          .summary = "check the configuration without any host; see also `audit`",
          .detail =
              "Reads FILE and the files that it includes, and reports errors and warnings. Exits with 3 if "
              "the configuration is invalid. Each message ends with a slug in brackets; `kiln explain "
              "SLUG` explains it.\n\n"
              "The errors and warnings are the result, so --format and --diagnostics do the same.",
          .example = "kiln validate examples/three-nodes.toml",
          .takes_file = true,
          .options = {kRevision, kRequireClean, kAllowedSigners, kDiagnostics},
          .sources = "local",
          .formats = "text|json|github|sarif",
          .why_no_sandbox = kReadsNoDeployment,
          .run = with_wanted<run_validate>};
}

}  // namespace kiln::cli
