kiln_layer(planfile RANK 3
  SOURCES action_json.cc action_read.cc migration.cc plan_json.cc saved_plan.cc
  DEPENDS base ovsdb pki model
  LINK nlohmann_json::nlohmann_json)
