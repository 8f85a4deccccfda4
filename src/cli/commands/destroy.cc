#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "config/leaving.h"

namespace kiln::cli {
namespace {

ExitCode run_destroy(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  wanted.desired.configuration() = config::taken_out(wanted.desired);
  wanted.desired.options.destroys = true;
  // From here the file wants nothing, and whatever kiln made is found by its marks.
  return converge(wanted, "destroy", arguments, world, screen);
}

}  // namespace

CommandSpec destroy_command() {
  return {.name = "destroy",
          .group = CommandGroup::change,
          .summary = "remove everything that kiln manages from the hosts",
          .detail =
              "Shows a plan that removes everything kiln created on the nodes, and nothing else. After you "
              "confirm with the cluster name, takes a backup and runs the plan.\n\n"
              "The database files are also archived on their nodes, in /var/lib/ovn/kiln-left-TIME. The "
              "configuration and the CA are kept. So are protected resources and the resources that they "
              "depend on.\n\nWith [northbound], deletes the rows of this configuration from that database.",
          .example = "kiln destroy --name edge",
          .takes_file = true,
          .options = {{"--name", "NAME", "confirm with the cluster name instead of a prompt", nullptr,
                       take_text<&Arguments::cluster>},
                      kPurge,
                      kFolder,
                      kLockTimeout,
                      kDiagnostics},
          .sources = "live|sandbox",
          .formats = "text|json",
          .run = with_wanted<run_destroy>};
}

}  // namespace kiln::cli
