kiln_layer(config RANK 4
  SOURCES anchors.cc check.cc check_bgp.cc check_routers.cc expand.cc expand_bgp.cc expand_uplink.cc check_central.cc check_encap.cc check_filters.cc check_logging.cc check_maintenance.cc check_network.cc check_nodes.cc check_packages.cc check_references.cc check_trust.cc check_unattended.cc check_underlay.cc
    check_workloads.cc decode.cc format.cc git_checkout.cc git_files.cc git_open.cc git_revision.cc git_squash.cc git_tree.cc identities.cc include.cc invisible.cc layout.cc leaving.cc limits.cc load.cc meant.cc merge.cc network_index.cc
    other_words.cc other_words_list.cc package_files.cc paths.cc quotes.cc range.cc read.cc readable.cc reference.cc scan.cc schema.cc secret.cc statement.cc
    syntax_error.cc table_reader.cc value.cc written.cc remotes.cc
  DEPENDS base ovsdb pki model catalog
  LINK tomlplusplus::tomlplusplus PkgConfig::libgit2 nlohmann_json::nlohmann_json
  TESTS advice_test.cc defaults_test.cc check_encap_test.cc expand_uplink_test.cc format_test.cc git_checkout_test.cc git_files_test.cc git_revision_test.cc git_squash_test.cc invisible_test.cc large_config_test.cc layout_test.cc limits_test.cc load_test.cc meant_test.cc other_words_test.cc range_test.cc read_test.cc readable_test.cc reference_test.cc schema_test.cc user_text_test.cc)
if(TARGET kiln_config_test)
  target_compile_definitions(kiln_config_test PRIVATE KILN_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
endif()
