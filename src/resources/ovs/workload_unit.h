#pragma once

#include <string>
#include <vector>

#include "model/fact.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/spec.h"

/// The systemd unit that creates a workload's namespace and interface, also after a reboot. The unit is the
/// only record of what kiln configured in the namespace.

namespace kiln::resources {

/// The name of the workload's interface in its namespace. An internal port keeps its name, because the kernel
/// datapath identifies it by that.
std::string inner_link(const WorkloadSpec& workload);

/// The MTU of the host's end of a veth, which drops larger frames. It keeps its default where that is enough.
int outer_mtu(const WorkloadSpec& workload);

/// The IPv4 address that OVN offers to the workload's DHCP client, or "" if none is known. `port` may be
/// null.
std::string expected_lease(const WorkloadSpec& workload, const RowSpec* port);

/// Waits until the workload's DHCP client has that address.
Gate lease_gate(const WorkloadSpec& workload, const std::string& lease);

struct WorkloadUnit {
  WorkloadSpec spec;
  std::string mac;
  std::string header;            ///< file_header()
  bool userspace = false;        ///< the integration bridge uses the userspace datapath
  bool skips_dad = true;         ///< false in earlier units, whose IPv6 address waits for duplicate detection
  bool sets_outer_mtu = true;    ///< false in earlier units, which leave the host's end of the veth at 1500
  bool follows_port = true;      ///< false if the unit predates_default_addresses()
  bool raises_link_last = true;  ///< false in earlier units, which do so only before the link is reopened
  bool asks_systemd = false;     ///< true in earlier units, which delete the namespace if systemctl fails

  /// Names, MAC and addresses hold nothing that systemd, sh(1) or ip(8) would interpret: config/ checks them.
  std::string text() const;
  /// Keeps the defaults that the `existing` unit was written with, because a new text recreates the
  /// namespace. An earlier unit without addresses gets none from its port, and an earlier form of the same
  /// text is kept.
  void keep_defaults_of(const std::string& existing);
};

/// What the text of such a unit configures.
struct UnitSettings {
  std::vector<std::string> ips;
  std::string mac;
  int mtu = WorkloadSpec{}.mtu;
  bool dhcp = false;
};
UnitSettings read_workload_unit(const std::string& text);

/// True for a unit without addresses that an earlier release wrote. Its addresses may have been added by
/// hand.
bool predates_default_addresses(const std::string& text);

/// A warning for each workload that lacks the addresses of its port for that reason.
std::vector<std::string> warnings_of_workloads(const Desired& desired, const Facts& facts);

}  // namespace kiln::resources
