kiln_layer(checks RANK 9
  SOURCES adapt.cc changed_paths.cc check_plan.cc classes.cc columns.cc comparison_plan.cc correspondence.cc cover.cc
    deployment.cc dns_responder.cc end_classes.cc endpoints.cc examiner.cc expand.cc explain.cc failover.cc first_hop.cc
    flow_edits.cc forwarding.cc frame.cc gateways.cc host.cc host_setup.cc hosts.cc load_rows.cc matcher.cc network.cc
    openflow.cc outage.cc outside_hosts.cc overlaps.cc pair_paths.cc passages.cc port_ranges.cc probe.cc prober.cc reachability.cc
    reachability_groups.cc resolution.cc rounds.cc routing_table.cc rules.cc run.cc sampler.cc setup_messages.cc
    testbed.cc traced_packet.cc uncertain_replies.cc uncompared.cc variants.cc walk.cc wire.cc workloads.cc
  DEPENDS base ovsdb pki model match catalog rows network resources planner transport config health sandbox engine
  TESTS classes_test.cc cover_test.cc flow_edits_test.cc frame_test.cc matcher_test.cc port_ranges_test.cc
    progress_test.cc setup_messages_test.cc)
kiln_page(checks probe_pl "${CMAKE_CURRENT_SOURCE_DIR}/probe.pl")
kiln_page(checks columns_txt "${CMAKE_CURRENT_SOURCE_DIR}/columns.txt")
