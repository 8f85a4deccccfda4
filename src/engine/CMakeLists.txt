kiln_layer(engine RANK 8
  SOURCES carry_out.cc converge.cc plan.cc session.cc tools.cc watch.cc
    backup/backup.cc backup/drill.cc backup/last_backup.cc backup/restore.cc
    checking/broken_checks.cc checking/change_guard.cc checking/check_record.cc checking/live_rows.cc
    checking/rollback.cc
    credentials/authority_store.cc credentials/git_ignore.cc credentials/pending_rotation.cc
    credentials/secret_source.cc
    execution/announcer.cc execution/execute.cc execution/gate.cc execution/gate_wait.cc execution/perform.cc
    execution/quorum.cc execution/runner.cc execution/schedule.cc execution/verdict.cc
    history/audit.cc history/history_source.cc history/journal.cc history/journal_path.cc
    history/journal_read.cc history/record.cc history/remembered.cc
    maintenance/reboot.cc maintenance/recover.cc maintenance/restore.cc
    observation/addresses.cc observation/cluster.cc observation/defaults.cc observation/former_nodes.cc
    observation/global_keys.cc observation/global_keys_quickly.cc observation/look.cc observation/observe.cc
    observation/pending.cc observation/prefetch.cc observation/settle.cc
    proof/checks.cc proof/propagate.cc proof/prove.cc
    provider/rows.cc
    safety/address_guard.cc safety/lease.cc safety/lease_self.cc safety/recheck.cc safety/safeguards.cc
    safety/signature.cc safety/turn.cc safety/unattended.cc
    watch/commit.cc watch/pass.cc
  DEPENDS base ovsdb pki model catalog rows network resources health transport config serve planner
  LINK nlohmann_json::nlohmann_json
  TESTS
    ../pki/workbench_for_test.cc
    backup/backup_test.cc backup/last_backup_test.cc
    checking/check_record_test.cc
    credentials/authority_store_test.cc
    execution/execute_test.cc execution/gate_test.cc execution/gate_wait_test.cc execution/quorum_test.cc
    execution/schedule_test.cc
    history/audit_test.cc history/journal_read_test.cc history/journal_test.cc history/remembered_test.cc
    observation/cluster_test.cc observation/former_nodes_test.cc observation/observe_test.cc
    observation/pending_test.cc
    proof/propagate_test.cc proof/prove_test.cc
    safety/lease_self_test.cc safety/unattended_test.cc)
