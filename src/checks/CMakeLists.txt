kiln_layer(checks RANK 9
  SOURCES guard.cc run.cc test_runner.cc trace.cc workloads.cc
    compare/changed_paths.cc compare/comparison_plan.cc compare/correspondence.cc compare/end_classes.cc
    compare/pair_paths.cc compare/reachability.cc compare/reachability_groups.cc compare/uncompared.cc
    packets/ends.cc packets/examiner.cc packets/flow_edits.cc packets/host_setup.cc packets/hosts.cc
    packets/mac_table.cc packets/monitors.cc packets/one_sided.cc packets/openflow.cc packets/outcomes.cc
    packets/prober.cc packets/rounds.cc packets/setup_messages.cc packets/traced_packet.cc packets/wire.cc
    paths/contested_backends.cc paths/dns_responder.cc paths/explain.cc paths/failover.cc paths/first_hop.cc
    paths/forwarding.cc paths/gateways.cc paths/matcher.cc paths/network.cc paths/passages.cc
    paths/resolution.cc paths/rules.cc paths/uncertain_replies.cc paths/walk.cc
    placement/anywhere.cc placement/everywhere.cc placement/placements.cc placement/seating_plan.cc
    probes/check_plan.cc probes/classes.cc probes/closed_pairs.cc probes/columns.cc probes/cover.cc probes/endpoints.cc
    probes/expand.cc probes/host.cc probes/outside_hosts.cc probes/overlaps.cc probes/port_ranges.cc
    probes/probe.cc probes/sampler.cc probes/variants.cc probes/ways_in.cc
    testbed/adapt.cc testbed/deployment.cc testbed/load_rows.cc testbed/nodes.cc testbed/outage.cc
    testbed/sandbox_chassis.cc testbed/seating.cc testbed/testbed.cc
  DEPENDS base ovsdb pki model match catalog rows network resources planner transport config health sandbox engine
  TESTS progress_test.cc
    packets/flow_edits_test.cc packets/mac_table_test.cc packets/rounds_test.cc packets/setup_messages_test.cc
    paths/matcher_test.cc placement/seating_plan_test.cc
    probes/classes_test.cc probes/cover_test.cc probes/port_ranges_test.cc)
kiln_page(checks probe_pl "${CMAKE_CURRENT_SOURCE_DIR}/probe.pl")
kiln_page(checks columns_txt "${CMAKE_CURRENT_SOURCE_DIR}/probes/columns.txt")
kiln_page(checks anywhere_txt "${CMAKE_CURRENT_SOURCE_DIR}/placement/anywhere.txt")
