kiln_layer(doctor RANK 11
  SOURCES bgp.cc chassis.cc daemons.cc doctor.cc external.cc gateways.cc hosts.cc measurements.cc members.cc network.cc
    nft_ruleset.cc other_software.cc ports.cc scale.cc security.cc services.cc status.cc
    trials/clients.cc trials/datapaths.cc trials/exchange.cc trials/guests.cc trials/host_causes.cc
    trials/interfaces.cc trials/ipsec.cc trials/namespaces.cc trials/ping_checks.cc trials/processes.cc
    trials/provider.cc trials/return_paths.cc trials/segments.cc trials/transactions.cc trials/trials.cc
    trials/stale_gateways.cc trials/tunnels.cc trials/uplinks.cc
  DEPENDS base ovsdb pki model catalog rows network resources health transport config planner engine checks survey
  TESTS bgp_test.cc daemons_test.cc doctor_for_test.cc doctor_test.cc measurements_test.cc nft_ruleset_test.cc
    other_software_test.cc scale_test.cc status_test.cc
    trials/tunnels_test.cc)
