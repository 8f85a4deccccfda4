kiln_layer(sandbox RANK 6
  SOURCES apt.cc control.cc daemon.cc fetch.cc installation.cc logs.cc network_events.cc sandbox.cc start.cc
    underlay.cc
  DEPENDS base ovsdb pki model transport
  LINK nlohmann_json::nlohmann_json)
