kiln_layer(transport RANK 5
  SOURCES action_script.cc child.cc connection.cc greeting.cc guard.cc host_link.cc lease_rows.cc lease_script.cc login_throttle.cc look_script.cc no_link.cc parse.cc parse_card.cc parse_files.cc parse_log.cc parse_raft.cc pinned_host_key.cc private_directory.cc process.cc refusal.cc run_script.cc ssh_options.cc
    ssh_transport.cc unreached.cc database_link.cc remote_transport.cc own_program.cc connection_pool.cc prefetched.cc new_ports.cc
    acl_log_look.cc
    vif_script.cc
  DEPENDS base ovsdb pki model catalog
  LINK Boost::headers nlohmann_json::nlohmann_json
  TESTS action_script_test.cc greeting_test.cc guard_test.cc host_link_test.cc lease_rows_test.cc lease_script_test.cc login_throttle_test.cc look_script_test.cc look_upgrade_test.cc parse_card_test.cc parse_log_test.cc parse_raft_test.cc parse_test.cc pinned_host_key_test.cc private_directory_test.cc process_test.cc quote_test.cc refusal_test.cc
    ssh_options_test.cc ssh_transport_test.cc unreached_test.cc connection_pool_test.cc prefetched_test.cc connection_test.cc
    acl_log_look_test.cc
    ../ovsdb/ovsdb_server_for_test.cc)
kiln_shell(transport
  bridges certificates chassis clients convert_database copy_database copy_folder database_files drill environment farewell firewalld bgp_daemon look_bgp greeting guard index_packages install_packages lease look_daemons
  look_database_check look_databases look_files look_firewall look_flows look_host look_listeners look_log look_warnings look_modes look_network look_other_software look_packages look_release look_units members os_release relay
  look_relay provider remove_address remove_file sections server_runs start_limit support swap_claim tools transact units write_file
  look_acl_log look_stale_client
  trials_daemons trials_packets vif containers)
kiln_page(transport exchange_pl "${CMAKE_CURRENT_SOURCE_DIR}/exchange.pl")
