kiln_layer(checks RANK 9
  SOURCES adapt.cc classes.cc deployment.cc expand.cc explain.cc failover.cc first_hop.cc frame.cc gateways.cc load_rows.cc
    network.cc outage.cc probe.cc prober.cc reachability.cc reachability_groups.cc run.cc testbed.cc wire.cc workloads.cc
    matcher.cc overlaps.cc resolution.cc rules.cc traced_packet.cc variants.cc
  DEPENDS base ovsdb pki model match catalog rows network resources transport config health sandbox engine
  TESTS classes_test.cc frame_test.cc matcher_test.cc)
kiln_page(checks probe_pl "${CMAKE_CURRENT_SOURCE_DIR}/probe.pl")
