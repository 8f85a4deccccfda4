kiln_layer(render RANK 12
  SOURCES audit_json.cc audit_text.cc backup_json.cc backup_text.cc certificates_json.cc certificates_text.cc
    diag.cc diag_formats.cc diag_json.cc diag_sarif.cc doctor_json.cc doctor_metrics.cc doctor_text.cc
    error_json.cc event_json.cc explain_resource.cc fleet_doctor.cc fleet_progress.cc gauges.cc graphviz.cc
    history_json.cc history_runs.cc history_text.cc line.cc logs.cc logs_json.cc name_ranges.cc picture.cc
    picture_html.cc picture_overview.cc picture_text.cc plan_graph.cc plan_text_changes.cc plan_text_steps.cc
    problem_list.cc progress.cc put_off.cc readiness.cc reboot_text.cc recovery_text.cc report_json.cc
    report_text.cc slug_text.cc stale.cc status_json.cc style.cc table.cc watch.cc watch_json.cc
    document/html.cc document/markdown.cc document/text.cc
    drops/drops_json.cc drops/drops_text.cc
    plan/access.cc plan/broken_checks.cc plan/folded_changes.cc plan/grouped.cc plan/host_rows.cc
    plan/instance_groups.cc plan/notices.cc plan/plan_document.cc plan/plan_text.cc plan/port_names.cc
    plan/risks.cc plan/words.cc
    ports/port_inventories.cc ports/port_list.cc ports/port_list_json.cc
    status/status_document.cc status/status_html.cc status/summary.cc status/tables.cc
    test/reachability.cc test/test_ci.cc test/test_json.cc test/test_text.cc
  DEPENDS base ovsdb pki model catalog network config health planner engine planfile survey drops doctor checks
  LINK nlohmann_json::nlohmann_json
  TESTS backup_test.cc diag_formats_test.cc diag_golden_test.cc diag_mutation_test.cc diag_robustness_test.cc
    diag_test.cc doctor_metrics_test.cc doctor_test.cc drops/drops_test.cc explain_resource_test.cc fleet_test.cc
    golden_for_test.cc history_test.cc host_diag_golden_test.cc plan/instance_groups_test.cc
    journal_schema_test.cc line_test.cc logs_test.cc name_ranges_test.cc picture_overview_test.cc
    picture_test.cc plan_graph_test.cc plan/grouped_test.cc plan_markdown_test.cc plan_schema_test.cc
    plan_test.cc plan/words_test.cc ports/port_list_test.cc progress_test.cc recovery_test.cc report_test.cc
    samples_history_for_test.cc samples_plan_for_test.cc samples_report_for_test.cc saved_plan_test.cc
    schema_for_test.cc slug_test.cc status_test.cc style_test.cc
    document/draw_test.cc
    plan/plan_document_test.cc
    status/status_html_test.cc
  TEST_LINK kiln_config)
kiln_page(render report_css "${CMAKE_CURRENT_SOURCE_DIR}/report.css")
