#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "model/spec.h"
#include "network/host_settings.h"
#include "network/model.h"

/// The simulated host of a switch port has all that the rows tell a real one, or let it do.

namespace kiln::checks {

using network::addresses_in_option;
using network::HostAddress;
using network::HostRoute;
using network::link_local_of;

/// Addresses that a host may use besides its own.
struct AllowedAddresses {
  Prefix prefix;
  Mac mac = 0;
  bool operator==(const AllowedAddresses&) const = default;
};

/// A switch port that a host can be attached to.
struct Port {
  Uuid uuid;
  std::string name;   ///< in the northbound
  std::string label;  ///< "web/web1"; for an unmanaged port its alias if that is unique, or else its name
  Uuid on;            ///< its switch
  bool managed = false;
  std::vector<HostAddress> addresses = {};  ///< those that are assigned to it
  std::set<Mac> macs = {};
  std::set<std::string> groups = {};
  std::string workload = {};
  std::string node = {};                  ///< of its workload
  std::optional<Ip> unused_gateway = {};  ///< that DHCP offers, but that its classless routes override
  std::optional<Ip> link_local = {};      ///< unless port security drops it
  std::vector<AllowedAddresses> allowed = {};
  std::vector<HostAddress> derived = {};  ///< those in `allowed` that it forms from a MAC address
  std::vector<std::string> parents =
      {};  ///< of a virtual port: the labels of the ports that use its addresses
  bool is_secured = false;
  bool is_enabled = true;
  bool is_local = false;    ///< a `localport`, which every chassis has
  bool is_remote = false;   ///< it is in another OVN, whose rules kiln does not see
  bool is_gateway = false;  ///< an `l2gateway` or `vtep` port

  /// The settings with which the host would use this address. Nothing if it may not.
  std::optional<HostAddress> address(const Ip& ip) const;
  bool is_assigned(const Ip& ip) const;
  /// Workloads and DHCP can give a port its address and gateway without changing its row.
  bool has_same_host(const Port& other) const {
    return node == other.node && addresses == other.addresses && allowed == other.allowed &&
           unused_gateway == other.unused_gateway;
  }
};

/// True for the ports that the sandbox gives a simulated host.
bool has_simulated_host(const network::Row& port);
/// The ports that can claim the addresses of a virtual port. Empty for any other port.
std::vector<const network::Row*> virtual_parents(const network::Model& model, const network::Row& port);

/// Sets the addresses of `port`, and all that goes with them. `workload` may be null.
void configure_host(const network::Model& model, network::SwitchHosts& hosts, const network::Row& row,
                    const WorkloadSpec* workload, Port& port);

}  // namespace kiln::checks
