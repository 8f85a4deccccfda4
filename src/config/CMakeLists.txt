kiln_layer(config RANK 5
  SOURCES chassis_digest.cc include.cc leaving.cc limits.cc load.cc merge.cc paths.cc pins_file.cc
    provider_files.cc provider_networks.cc source_files.cc stray_exceptions.cc without_networks.cc
    checks/anchors.cc checks/check.cc checks/check_bgp.cc checks/check_bgp_links.cc checks/check_central.cc
    checks/check_clients.cc checks/check_encap.cc checks/check_filters.cc checks/check_host_network.cc
    checks/check_logging.cc checks/check_maintenance.cc checks/check_network.cc checks/check_nodes.cc
    checks/check_packages.cc checks/check_pings.cc checks/check_podman.cc checks/check_provider.cc
    checks/check_references.cc checks/check_relays.cc checks/check_routers.cc checks/check_table_limits.cc
    checks/check_traffic.cc checks/check_trust.cc checks/check_unattended.cc checks/check_underlay.cc
    checks/check_workloads.cc checks/identities.cc checks/logical_network.cc checks/package_files.cc
    checks/remotes.cc checks/suspicious_values.cc
    decoding/column_formats.cc decoding/decode.cc decoding/defaults.cc decoding/format.cc decoding/free_values.cc
    decoding/map_value.cc decoding/other_words.cc decoding/other_words_list.cc decoding/port_ranges.cc
    decoding/reference.cc decoding/schema.cc decoding/secret.cc decoding/table_reader.cc
    git/git_checkout.cc git/git_files.cc git/git_open.cc git/git_revision.cc git/git_squash.cc
    git/git_tree.cc
    modules/expansion.cc modules/findings.cc modules/instances.cc modules/module_files.cc modules/renames.cc
    modules/substitution.cc modules/variables.cc
    sugar/added_rules.cc sugar/endpoints.cc sugar/outbound.cc sugar/split_rows.cc
    sugar/audit_mode.cc sugar/dns_names.cc sugar/expand.cc sugar/expand_bgp.cc sugar/expand_uplink.cc
    sugar/floating_ips.cc sugar/forwards.cc sugar/kept_addresses.cc sugar/load_balancers.cc sugar/peers.cc
    sugar/physnet_uplinks.cc sugar/port_addresses.cc sugar/range.cc sugar/rate_limits.cc
    sugar/router_defaults.cc sugar/security_exceptions.cc sugar/security_groups.cc sugar/dns_bypass.cc sugar/security_warnings.cc
    sugar/shared_addresses.cc sugar/shorthands.cc sugar/subnet_warnings.cc sugar/subnets.cc sugar/wiring.cc
    sugar/workload_defaults.cc
    syntax/chunks.cc syntax/invisible.cc syntax/layout.cc syntax/meant.cc syntax/quotes.cc syntax/read.cc
    syntax/readable.cc syntax/scan.cc syntax/statement.cc syntax/string_places.cc syntax/syntax_error.cc
    syntax/value.cc syntax/written.cc
    writing/toml_values.cc writing/writer.cc
  DEPENDS base ovsdb pki model match catalog rows network
  LINK tomlplusplus::tomlplusplus PkgConfig::libgit2 nlohmann_json::nlohmann_json
  TEST_LINK GTest::gmock
  TESTS advice_test.cc defaults_test.cc exceptions_test.cc large_config_test.cc limits_test.cc load_test.cc merge_test.cc
    partial_load_test.cc pins_file_test.cc user_text_test.cc without_networks_test.cc
    checks/check_encap_test.cc checks/logical_network_test.cc checks/suspicious_values_test.cc
    decoding/format_test.cc decoding/other_words_test.cc decoding/reference_test.cc decoding/schema_test.cc
    git/git_checkout_test.cc git/git_files_test.cc git/git_revision_test.cc git/git_squash_test.cc
    modules/modules_test.cc
    sugar/dns_bypass_test.cc sugar/dns_names_test.cc sugar/endpoints_test.cc sugar/expand_uplink_test.cc
    sugar/generated_rows_test.cc sugar/range_test.cc
    sugar/shorthands_test.cc sugar/workload_defaults_test.cc
    syntax/chunks_test.cc syntax/invisible_test.cc syntax/layout_test.cc syntax/meant_test.cc
    syntax/read_test.cc syntax/readable_test.cc
    writing/writer_test.cc)
