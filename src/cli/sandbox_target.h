#pragma once

#include <string>

#include "cli/options.h"
#include "cli/screen.h"
#include "model/spec.h"

namespace kiln::cli {

/// For --sandbox: reduces the configuration to its logical networks and directs them at the sandbox of
/// `file`. Shows an error and returns false if that sandbox does not run.
bool direct_at_sandbox(Desired& desired, const std::string& file, const World& world, Screen& screen);

/// Runs a command that has --sandbox. It fails if the sandbox is missing, or if one of its daemons has died
/// before or during the command.
ExitCode run_on_sandbox(decltype(CommandSpec::run) command, const Arguments& arguments, World& world,
                        Screen& screen);

}  // namespace kiln::cli
