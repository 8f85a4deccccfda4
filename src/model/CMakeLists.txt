kiln_layer(model RANK 2
  SOURCES action.cc bgp.cc condition.cc database.cc describe_host.cc event.cc fact.cc id.cc large_variant.cc
    lease.cc logging.cc look.cc loss.cc plan.cc plan_summary.cc reason.cc row.cc run_input.cc run_record.cc
    service.cc silence.cc slugs.cc spec.cc state.cc step_role.cc traffic.cc
  DEPENDS base ovsdb pki
  TESTS id_test.cc lease_test.cc loss_test.cc plan_field_test.cc silence_test.cc step_role_test.cc)
kiln_page(model messages "${PROJECT_SOURCE_DIR}/docs/reference/messages.md")
