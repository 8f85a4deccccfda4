kiln_layer(planner RANK 7
  SOURCES batch.cc batch_title.cc budget.cc canonical.cc chassis_rollout.cc compose.cc covers.cc defer.cc diff.cc
    draft.cc ending.cc fingerprint.cc forecast.cc graph.cc losses.cc merge.cc migration.cc order.cc planner.cc
    protection.cc provider_objects.cc purge.cc reboot.cc recheck.cc recover.cc restore.cc restore_api.cc restore_owned.cc
    rolled_out.cc row_runs.cc scope.cc security_order.cc since.cc
    access/access.cc access/address_owners.cc access/filters.cc access/groups.cc access/renamed_names.cc
    access/rows.cc access/rule_text.cc access/rules.cc
    gateways/duties.cc gateways/protection.cc
    undo/record.cc undo/undo.cc
  DEPENDS base ovsdb pki model match catalog rows network resources config health serve
  LINK nlohmann_json::nlohmann_json
  TESTS batch_test.cc budget_test.cc compose_test.cc covers_test.cc diff_test.cc ending_test.cc
    fingerprint_test.cc graph_test.cc losses_test.cc migration_test.cc order_test.cc purge_test.cc
    reboot_test.cc recover_test.cc restore_test.cc scope_test.cc
    gateways/protection_test.cc undo/undo_test.cc)
