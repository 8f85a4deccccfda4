#pragma once

#include <string>

#include "cli/options.h"

/// The options that choose a source (--local, --live, --sandbox) and an output (--format, --json,
/// --json-into). A command names its `sources` and `formats`, and gets those options from here.

namespace kiln::cli {

void add_shared_options(CommandSpec& command);

/// `kiln test` on a deployment or a sandbox is `verify`, and `kiln verify --local` is `test`.
const CommandSpec& command_to_run(const CommandSpec& typed, const Arguments& arguments);

/// Sets `json` and `diagnostics` from the format. Returns why the options contradict each other, or "".
std::string resolve_shared_options(const CommandSpec& command, Arguments& arguments);

/// For a command that is local in one form, such as `restore` with "--drill": why --local or --live does not
/// fit the form that was typed, or "".
std::string why_wrong_source(const Arguments& arguments, bool is_local, const std::string& local_form);

}  // namespace kiln::cli
