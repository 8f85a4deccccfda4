#pragma once

#include <string>

#include "base/uuid.h"
#include "model/database.h"
#include "model/id.h"
#include "model/row.h"

namespace kiln::resources {

/// A uuid made from the ownership mark, so that a row is inserted under the same uuid however often it is
/// tried: a second insert is refused by the server and changes nothing.
Uuid row_uuid(const std::string& mark);

/// Names of resources, spelt once.
ResourceId mark_id(const std::string& node);
ResourceId guard_id(const std::string& node);
ResourceId packages_id(const std::string& node);
ResourceId package_files_id(const std::string& node);
ResourceId openvswitch_package_id(const std::string& node);
ResourceId authority_id(const std::string& cluster);
ResourceId trust_id(const std::string& node);
ResourceId certificate_id(const std::string& node, const std::string& daemon);
ResourceId reach_id(const std::string& node);
ResourceId database_id(const std::string& node, Database database);
ResourceId listener_id(Database database);
ResourceId election_timer_id(Database database);
ResourceId schema_id(Database database);
ResourceId northd_id(const std::string& node);
ResourceId client_id(const std::string& node);
ResourceId openvswitch_id(const std::string& node);
ResourceId bridge_id(const std::string& node, const std::string& bridge);
ResourceId chassis_id(const std::string& node);
ResourceId chassis_options_id(const std::string& node);
ResourceId row_id(const RowSpec& row);
ResourceId logical_switch_id(const std::string& name);
ResourceId workload_id(const std::string& name);
ResourceId node_id(const std::string& name);
ResourceId deployment_id(const std::string& cluster);
/// Of one that is on a host where the file no longer has it.
ResourceId unwanted_workload_id(const std::string& name, const HostName& host);
/// The name of the workload that it is, whether wanted or not; "" of other kinds.
std::string workload_of(const ResourceId& id);

}  // namespace kiln::resources
