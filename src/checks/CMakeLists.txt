kiln_layer(checks RANK 8 COLD
  SOURCES adapt.cc classes.cc deployment.cc expand.cc explain.cc first_hop.cc frame.cc load_rows.cc network.cc probe.cc prober.cc
    reachability.cc reachability_groups.cc run.cc testbed.cc wire.cc workloads.cc
  DEPENDS base ovsdb pki model match catalog rows resources transport config health sandbox engine
  TESTS classes_test.cc frame_test.cc)
kiln_page(checks probe_pl "${CMAKE_CURRENT_SOURCE_DIR}/probe.pl")
