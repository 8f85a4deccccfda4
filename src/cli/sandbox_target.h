#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cli/options.h"
#include "cli/session.h"

namespace kiln::cli {

/// For --sandbox: reduces the configuration to its logical networks and directs them at the sandbox of
/// `file`. Returns the whole configuration, or shows an error and returns nothing if that sandbox does not
/// run. `simulates` is true if the command will use with_simulated_workloads().
std::optional<Desired> direct_at_sandbox(Desired& desired, const std::string& file, const World& world,
                                         Screen& screen, bool simulates = false);

/// With --sandbox, its networks with the workloads and all checks of the whole configuration. The result is
/// for simulations only: its workloads are on nodes that it does not have.
std::optional<Desired> with_simulated_workloads(const Wanted& wanted);

/// For commands that load no configuration: the database of the sandbox with --sandbox, else --northbound.
Result<RemoteSpec> northbound_to_read(const Arguments& arguments, const World& world);

/// The error for a node that is named together with --sandbox.
inline std::string no_node_in_sandbox(const std::string& name) {
  return "a sandbox has no nodes, so `" + name + "` cannot be used with --sandbox";
}

/// With --sandbox, notes that the commands in the advice above need that option too.
void remind_of_sandbox(const Arguments& arguments, Screen& screen);

/// Runs a command that has --sandbox. It fails if the sandbox is missing, or if one of its daemons has died
/// before or during the command.
ExitCode run_on_sandbox(const std::function<ExitCode(const Arguments&, World&, Screen&)>& command,
                        const Arguments& arguments, World& world, Screen& screen);

}  // namespace kiln::cli
