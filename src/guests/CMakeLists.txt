kiln_layer(guests RANK 6
  SOURCES libvirt_xml.cc netavark.cc vdsm_hooks.cc vif_settings.cc
  DEPENDS base pki model catalog network resources transport config
  LINK pugixml::pugixml nlohmann_json::nlohmann_json
  TESTS netavark_test.cc)
