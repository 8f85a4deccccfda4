#pragma once

#include <array>
#include <string>
#include <string_view>

#include "base/error.h"
#include "ovsdb/value.h"

namespace kiln {
struct Desired;
}

namespace kiln::engine {

struct Limits;
struct Seams;

struct LogicalTable {
  std::string_view name;
  /// Its rows act only on the switches and routers that refer to them, or that name them in a match.
  bool is_local = false;
};
/// All northbound tables up to OVN 26.03, except Connection and SSL.
inline constexpr auto kLogicalTables = std::to_array<LogicalTable>({{"ACL", true},
                                                                    {"Address_Set", true},
                                                                    {"BFD", true},
                                                                    {"Chassis_Template_Var"},
                                                                    {"Copp", true},
                                                                    {"DHCP_Options", true},
                                                                    {"DHCP_Relay", true},
                                                                    {"DNS"},
                                                                    {"Forwarding_Group", true},
                                                                    {"Gateway_Chassis", true},
                                                                    {"HA_Chassis", true},
                                                                    {"HA_Chassis_Group", true},
                                                                    {"Load_Balancer", true},
                                                                    {"Load_Balancer_Group", true},
                                                                    {"Load_Balancer_Health_Check", true},
                                                                    {"Logical_Router", true},
                                                                    {"Logical_Router_Policy", true},
                                                                    {"Logical_Router_Port", true},
                                                                    {"Logical_Router_Static_Route", true},
                                                                    {"Logical_Switch", true},
                                                                    {"Logical_Switch_Port", true},
                                                                    {"Logical_Switch_Port_Health_Check"},
                                                                    {"Meter", true},
                                                                    {"Meter_Band", true},
                                                                    {"Mirror"},
                                                                    {"Mirror_Rule"},
                                                                    {"NAT", true},
                                                                    {"NB_Global"},
                                                                    {"Network_Function"},
                                                                    {"Network_Function_Group"},
                                                                    {"Network_Function_Health_Check"},
                                                                    {"Port_Group", true},
                                                                    {"QoS", true},
                                                                    {"Sample", true},
                                                                    {"Sample_Collector"},
                                                                    {"Sampling_App"},
                                                                    {"Static_MAC_Binding"}});

/// The logical networks of a deployment at one moment.
struct LiveRows {
  ovsdb::Tables tables;
  std::string release;  ///< of its ovn-northd, such as "25.03"; "" if unknown
  /// The southbound tables Chassis, Encap and Service_Monitor. A table that could not be read is missing.
  ovsdb::Tables southbound = {};
  bool is_planned = false;  ///< the nodes then have their configured settings, not those in `southbound`
};
Result<LiveRows> read_live_rows(const Desired& desired, Seams& seams, const Limits& limits);

/// True for the keys of NB_Global.external_ids that say which rows and options are managed.
bool is_mark_key(const std::string& key, const std::string& value);

}  // namespace kiln::engine
