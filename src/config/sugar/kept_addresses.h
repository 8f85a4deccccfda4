#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "model/id.h"
#include "model/pins.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/former_keys.h"

/// Where the configuration gives no address, a row gets its pin, or else the address that it has in the live
/// database, or else a new one.

namespace kiln::config {

/// The addresses that the live northbound database has.
struct LiveAddresses {
  std::map<std::string, std::vector<Ip>> of_port = {};  ///< those that a port keeps, by its key
  std::map<std::string, std::set<Ip>> on_switch = {};   ///< those of all its ports, also of unmanaged ones
  /// The MAC addresses that rows keep. A row that has the one of its present name may be left out.
  std::map<ResourceId, std::string> macs = {};
  bool overrides_pins = false;  ///< the pins are being refreshed, so they count only for new rows
};

/// The MAC address that follows from the name in OVN of a port, or of a switch for its DHCP server.
std::string derived_mac(const std::string& cluster, const RowKind& kind, const std::string& name);

class KeptAddresses {
 public:
  /// Both must outlive the object.
  KeptAddresses(const Desired& desired, const LiveAddresses& live);

  const LiveAddresses& live() const { return live_; }
  /// The pin of a row, also under a key that it had before `moved`; or null.
  const Pin* find_pin(const RowSpec& row) const;
  /// The other row that has kept the MAC address of this row's pin, or null. The pin is then from before a
  /// rename.
  const ResourceId* keeper_of(const RowSpec& row, const Pin& pin) const;
  /// The MAC address for a row that has none in the configuration. A new row never gets one that another row
  /// has kept.
  std::string mac_for(const RowSpec& row) const;
  /// The same, and notes it in RowSpec::derives_mac and RowSpec::allocated.
  std::string assign_mac(RowSpec& row) const;

 private:
  const Pin* written_pin(const RowSpec& row) const;
  std::string choose_mac(const RowSpec& row, std::string derived) const;

  const Desired& desired_;
  const LiveAddresses& live_;
  network::FormerKeys former_keys_;
  std::set<std::string> taken_;
  std::multimap<std::string, const ResourceId*> keepers_;  ///< by MAC address
};

/// Gives a MAC address to each router port that has none in the configuration.
void assign_router_macs(Desired& desired, const LiveAddresses& live);

/// Reports a MAC address that another row keeps from the live database: a pinned one, or a written one on the
/// same switch.
void check_kept_macs(const Desired& desired, const LiveAddresses& live, Diags& diags);

/// The pins that give an expanded configuration its present addresses.
Pins make_pins(const Desired& desired);

/// Warns about the pins of rows that an expanded configuration does not have.
void check_stale_pins(const Desired& desired, Diags& diags);

}  // namespace kiln::config
