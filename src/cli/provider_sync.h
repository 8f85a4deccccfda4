#pragma once

#include "cli/screen.h"
#include "model/run_input.h"

namespace kiln::cli {

/// `kiln provider sync`: shows how the provider's rows differ from its objects, and corrects them after
/// approval.
ExitCode sync_provider(const RunInput& desired, const Arguments& arguments, World& world, Screen& screen);

}  // namespace kiln::cli
