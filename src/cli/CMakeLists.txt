kiln_layer(cli RANK 13
  SOURCES arguments.cc complete.cc completion.cc graphviz.cc habits.cc help.cc init_answers.cc init_questions.cc
    init_text.cc interrupt.cc log_since.cc manual.cc option_values.cc options.cc portable.cc prefetch.cc
    program.cc remote_options.cc run.cc sandbox_target.cc saved.cc screen.cc session.cc shared_options.cc
    terminal.cc testbeds.cc version.cc write_checked.cc
    commands/apply.cc commands/apply_saved.cc commands/audit.cc commands/backup.cc commands/ca.cc
    commands/certs.cc commands/destroy.cc commands/doctor.cc commands/drops.cc commands/exec.cc
    commands/explain.cc commands/fmt.cc commands/graph.cc commands/history.cc commands/import.cc
    commands/init.cc commands/lock.cc commands/logs.cc commands/manual.cc commands/plan.cc commands/ports.cc
    commands/provider.cc commands/reboot.cc commands/recover.cc commands/restore.cc
    commands/sandbox.cc commands/schema.cc commands/serve.cc commands/show.cc commands/status.cc
    commands/sudoers.cc commands/support.cc commands/test.cc commands/trace.cc commands/trust.cc
    commands/validate.cc commands/verify.cc commands/version.cc commands/vif.cc commands/watch.cc
  DEPENDS base ovsdb pki model catalog network resources health transport config planner engine survey import sandbox checks serve guests render
  LINK OpenSSL::Crypto CLI11::CLI11 nlohmann_json::nlohmann_json
  TESTS arguments_test.cc cli_test.cc complete_test.cc drops_test.cc exit_code_test.cc explain_test.cc
    fmt_test.cc git_guards_test.cc history_hosts_test.cc import_test.cc init_test.cc interrupt_test.cc
    json_test.cc logs_test.cc manual_test.cc program_test.cc sandbox_option_test.cc screen_test.cc
    shared_options_test.cc terminal_test.cc
    ../render/golden_for_test.cc ../render/schema_for_test.cc)
set_source_files_properties(version.cc PROPERTIES COMPILE_DEFINITIONS KILN_VERSION="${KILN_VERSION}")

# The program: build/<preset>/kiln.
add_executable(kiln main.cc)
target_link_libraries(kiln PRIVATE kiln_cli kiln_warnings)
kiln_compile(kiln hot)
set_target_properties(kiln PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}")
# Where packaging/libraries.py puts libraries; RPATH holds for what they need, too, and RUNPATH would not (ld.so(8)).
set_target_properties(kiln PROPERTIES INSTALL_RPATH "$ORIGIN/../lib/kiln" BUILD_WITH_INSTALL_RPATH ON)
target_link_options(kiln PRIVATE LINKER:--disable-new-dtags)
