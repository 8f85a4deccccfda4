kiln_layer(engine RANK 6 COLD
  SOURCES announcer.cc audit.cc authority_store.cc backup.cc carry_out.cc checks.cc cluster.cc converge.cc drill.cc execute.cc former_nodes.cc gate.cc gate_wait.cc git_ignore.cc global_keys.cc global_keys_quickly.cc history_source.cc journal.cc
    journal_path.cc journal_read.cc last_backup.cc lease.cc lease_self.cc look.cc observe.cc pending.cc pending_rotation.cc perform.cc plan.cc propagate.cc prove.cc quorum.cc recheck.cc record.cc remembered.cc restore.cc runner.cc safeguards.cc schedule.cc
    secret_source.cc session.cc settle.cc signature.cc tools.cc turn.cc unattended.cc watch.cc verdict.cc
  DEPENDS base ovsdb pki model catalog resources transport config planner
  LINK nlohmann_json::nlohmann_json
  TESTS ../pki/workbench_for_test.cc audit_test.cc authority_store_test.cc backup_test.cc cluster_test.cc execute_test.cc former_nodes_test.cc gate_test.cc gate_wait_test.cc journal_read_test.cc journal_test.cc last_backup_test.cc lease_self_test.cc
    observe_test.cc pending_test.cc propagate_test.cc prove_test.cc quorum_test.cc remembered_test.cc schedule_test.cc unattended_test.cc)
if(TARGET kiln_engine_test)
  target_compile_definitions(kiln_engine_test PRIVATE KILN_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
endif()
