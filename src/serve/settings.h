#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/ip.h"
#include "model/provider.h"
#include "serve/api/json.h"

namespace kiln::serve {

/// The project of the objects that name none. It is the tenant id of oVirt's provider.
inline constexpr const char* kDefaultProject = "00000000000000000000000000000001";

/// What only the configuration knows about one of its switches.
struct DeclaredNetwork {
  bool shared = false;
  bool external = false;
  int mtu = 0;
  std::vector<Json> subnets;
  std::map<std::string, std::string> dhcp_marks;  ///< of the DHCP option sets, by CIDR
  std::set<Ip> reserved;                          ///< addresses that are in use, but not by a port
};

/// The configuration, as the provider needs it. It has no secrets.
struct Settings {
  ProviderSpec provider;
  bool is_ovirt = false;
  std::map<std::string, DeclaredNetwork> declared;  ///< by the ownership mark of the switch
  std::map<std::string, std::vector<std::string>> physnet_chassis;

  /// `networks` is the text of config::provider_networks().
  static Result<Settings> from(const ProviderSpec& provider, const std::string& networks);
  /// The chassis that may be the gateway to a physical network, or to an overlay if `physnet` is "".
  std::vector<std::string> gateways_for(const std::string& physnet) const;
  int default_mtu(bool is_physical) const;
  int max_mtu() const { return provider.limits.max_mtu.value_or(is_ovirt ? 65535 : 9000); }
};

}  // namespace kiln::serve
