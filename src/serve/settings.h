#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/ip.h"
#include "model/defaults.h"
#include "model/provider.h"
#include "network/provider_gateways.h"
#include "serve/api/json.h"

namespace kiln::serve {

/// The project of the objects that name none. It is the tenant id of oVirt's provider.
inline constexpr const char* kDefaultProject = "00000000000000000000000000000001";

/// What only the configuration knows about one of its switches.
struct DeclaredNetwork {
  std::string id;  ///< of the switch; only an apply states it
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
  network::ProviderGateways gateways;
  std::string shared;  ///< the part that rows depend on, as JSON
  /// When `kiln apply` wrote the configuration to this node, in seconds since the epoch, or else 0.
  std::int64_t written = 0;
  /// The version of the rows. A change to the rows of an existing object needs a new one.
  int defaults = kCurrentDefaults;

  /// `networks` is the text of config::provider_networks().
  static Result<Settings> from(const ProviderSpec& provider, const std::string& networks);
  /// These settings with the `shared` part of others. Nothing if that is from a newer kiln.
  std::optional<Settings> with_shared(const std::string& other) const;
  /// The first release wrote the same rows in both modes.
  bool writes_like_ovirt() const { return is_ovirt && defaults > kFirstDefaults; }
  int default_mtu(bool is_physical) const;
  int max_mtu() const { return provider.limits.max_mtu.value_or(is_ovirt ? 65535 : 9000); }
};

}  // namespace kiln::serve
