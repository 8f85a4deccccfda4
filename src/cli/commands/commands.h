#pragma once

#include "cli/options.h"
#include "cli/screen.h"
#include "cli/world.h"

/// One function for each command, in the file of its name (`report` is in status.cc): its options, its help,
/// and the function that runs it.

namespace kiln::cli {

CommandSpec validate_command();
CommandSpec audit_command();
CommandSpec test_command();
CommandSpec trace_command();
CommandSpec plan_command();
CommandSpec show_command();
CommandSpec explain_command();
CommandSpec status_command();
CommandSpec ports_command();
CommandSpec report_command();
CommandSpec graph_command();
CommandSpec doctor_command();
CommandSpec verify_command();
CommandSpec history_command();
CommandSpec backup_command();
CommandSpec logs_command();
CommandSpec drops_command();
CommandSpec support_command();
CommandSpec certs_command();
CommandSpec apply_command();
CommandSpec watch_command();
CommandSpec destroy_command();
CommandSpec restore_command();
CommandSpec recover_command();
CommandSpec reboot_command();
CommandSpec lock_command();
CommandSpec ca_command();
CommandSpec init_command();
CommandSpec import_command();
CommandSpec sandbox_command();
CommandSpec serve_command();
CommandSpec provider_command();
CommandSpec vif_command();
CommandSpec fmt_command();
CommandSpec trust_command();
CommandSpec sudoers_command();
CommandSpec schema_command();
CommandSpec exec_command();
CommandSpec completion_command();
CommandSpec man_command();
CommandSpec version_command();

/// apply, if FILE is a saved plan.
ExitCode run_apply_saved(const Arguments& arguments, World& world, Screen& screen);

}  // namespace kiln::cli
