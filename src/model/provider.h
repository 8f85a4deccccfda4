#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/places.h"
#include "model/secret_reference.h"

/// `[provider]`: the settings of `kiln serve`.

namespace kiln {

struct ProviderUser {
  std::string name;
  SecretReference password;
  std::string password_hash;
  std::string role = "member";
  std::string project;  ///< "" stands for the user's name
  Places places;
};

/// How the single sign-on of an oVirt engine authorises requests.
struct OvirtSsoSpec {
  std::string url;
  std::string ca_cert;
  std::string client_id;
  SecretReference client_secret;
  std::string user;
  std::string group;
  std::string group_attribute = "AAA_AUTHZ_GROUP_NAME;java.lang.String;0eebe54f-b429-44f3-aa80-4704cbb16835";
  std::string role_id;
  int timeout_s = 20;
  Places places;
};

struct ProviderDefaults {
  std::optional<int> mtu;
  bool port_security = true;
  std::vector<std::string> dns_servers;
  std::map<std::string, std::string> router_options;
  std::optional<int> gateway_mtu;
  bool announce = true;
  bool reside_on_gateway = true;
  Places places;
};

/// For each project; -1 is no limit.
struct ProviderQuotas {
  int network = -1;
  int subnet = -1;
  int port = -1;
  int router = -1;
  int floating_ip = -1;
  int security_group = -1;
  int security_group_rule = -1;
};

struct ProviderLimits {
  std::optional<int> max_mtu;
  int body_bytes = 1 << 20;
  int connections = 1000;
  int connections_per_address = 250;
  int timeout_s = 30;
  int failed_logins = 10;
};

struct AvailabilityZone {
  std::vector<std::string> nodes;
  Places places;
};

/// In `nodes`, this stands for the central nodes.
inline constexpr const char* kCentralNodes = "centrals";
/// Where the provider's files are on a node.
inline constexpr const char* kProviderDirectory = "/etc/kiln/provider";
inline constexpr const char* kProviderProgramDirectory = "/usr/local/lib/kiln-provider";

/// What `kiln apply` writes to the provider's nodes. The loader makes it if there are such nodes.
struct ProviderFiles {
  std::string settings;  ///< the keys of [provider], as TOML
  std::string networks;  ///< what the provider must know about the configuration's networks, as JSON
  std::map<std::string, SecretReference> secrets;  ///< by their path on the node
};

struct ProviderSpec {
  std::vector<std::string> nodes;
  std::string program;
  std::vector<std::string> clients = {"0.0.0.0/0", "::/0"};
  std::vector<std::string> listen = {"127.0.0.1"};
  int port = 9696;
  int identity_port = 35357;
  std::string host;
  std::string public_url;
  std::string public_identity_url;
  std::vector<std::string> trusted_proxies;
  std::string certificate;
  std::string private_key;
  std::string database_certificate;
  std::string database_private_key;
  std::string auth = "password";
  bool allow_unauthenticated = false;
  std::string token_lifetime = "8h";
  std::string region = "RegionOne";
  std::string compat = "neutron";
  std::vector<std::string> physnets;
  std::vector<std::string> gateway_nodes;
  std::map<std::string, AvailabilityZone> availability_zones;
  bool requested_chassis = true;
  bool indirect_snat = false;
  std::vector<std::string> shared_networks;
  std::vector<std::string> external_networks;
  std::map<std::string, ProviderUser> users;
  OvirtSsoSpec sso;
  ProviderDefaults defaults;
  ProviderQuotas quotas;
  ProviderLimits limits;
  ProviderFiles files;
  Places places;

  /// True if the configuration has the table, and so is responsible for the provider's rows.
  bool is_configured() const { return places.self.known() || !nodes.empty(); }
};

}  // namespace kiln
