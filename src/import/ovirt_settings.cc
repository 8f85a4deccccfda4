#include "import/ovirt_settings.h"

#include <array>
#include <optional>
#include <set>
#include <utility>

#include "base/lower_case.h"
#include "base/number.h"

namespace kiln::importer {
namespace {

/// Settings that kiln does not have, with the values that need no comment.
constexpr auto kFixedOvirtSettings = std::to_array<std::pair<const char*, const char*>>(
    {{"PROVIDER/openstack-tenant-id", "00000000000000000000000000000001"},
     {"PROVIDER/openstack-tenant-name", "tenant"},
     {"DHCP/dhcp-server-mac", "02:00:00:00:00:00"},
     {"DHCP/dhcp-lease-time", "86400"},
     {"DHCP/dhcp-enable-mtu", "true"},
     {"DHCP/dhcp-default-ipv6-address-mode", "dhcpv6-stateful"},
     {"SSL/ssl-ciphers-string", ""},
     {"AUTH/auth-token-timeout", "360000"},
     {"OVIRT/ovirt-auth-timeout", "110"}});

}  // namespace

std::string OvirtSettings::get(const std::string& key, const std::string& otherwise) const {
  const auto found = ini_.text(key.substr(0, key.find('/')), key.substr(key.find('/') + 1));
  if (!found && first_error_) first_error_ = std::unexpected(found.error());
  const std::string value = found.value_or(std::nullopt).value_or("");
  // Python keeps them too, so oVirt's provider has not used the intended value.
  if (first_error_ &&
      (value.contains(" #") || value.contains(" ;") || value.starts_with('"') || value.starts_with('\'')))
    first_error_ = fail(ErrorCode::malformed,
                        ini_.place_of(key.substr(0, key.find('/')), key.substr(key.find('/') + 1)) +
                            ": quotes and comments would become part of this value; remove them");
  return value.empty() ? otherwise : value;
}

bool OvirtSettings::is_on(const std::string& key) const {
  const Result<bool> found = ini_.flag(key.substr(0, key.find('/')), key.substr(key.find('/') + 1));
  if (!found && first_error_) first_error_ = std::unexpected(found.error());
  return found.value_or(false);
}

void OvirtSettings::import_authentication(Imported& to) const {
  ProviderSpec& provider = to.desired.provider;
  const std::string plugin = get("AUTH/auth-plugin", "auth.plugins.static_token:MagicTokenPlugin");
  if (!plugin.starts_with("auth.plugins.ovirt:")) {
    provider.users["admin"] = {.name = "admin",
                               .password = {SecretReference::Source::environment, "KILN_PROVIDER_PASSWORD"},
                               .password_hash = "",
                               .role = "admin",
                               .project = "",
                               .places = {}};
    to.notes["provider"].push_back("oVirt's provider used " + plugin +
                                   ", which checks no password. Give the engine the user below, or set `auth "
                                   "= \"none\"` and `allow-unauthenticated = true`.");
    return;
  }
  provider.auth = "ovirt-sso";
  OvirtSsoSpec& sso = provider.sso;
  sso.url = get("OVIRT/ovirt-host", "https://localhost") + get("OVIRT/ovirt-base", "/ovirt-engine");
  sso.ca_cert = get("OVIRT/ovirt-ca-file");
  sso.client_id = get("OVIRT/ovirt-sso-client-id", "ovirt-provider-ovn");
  sso.client_secret = {SecretReference::Source::environment, "KILN_SSO_SECRET"};
  to.notes["provider"].emplace_back(
      "Set KILN_SSO_SECRET to the value of ovirt-sso-client-secret in the configuration of oVirt's "
      "provider.");
  if (plugin.ends_with("ByRole")) {
    sso.role_id = get("OVIRT/ovirt-admin-role-id", "def00005-0000-0000-0000-def000000005");
  } else if (plugin.ends_with("ByGroup")) {
    sso.group = get("OVIRT/ovirt-admin-group-attribute-value", "NetAdmin");
    sso.group_attribute = get("OVIRT/ovirt-admin-group-attribute-name", sso.group_attribute);
  } else {
    sso.user = get("OVIRT/ovirt-admin-user-name", "netadmin@internal");
  }
}

void OvirtSettings::import_to(Imported& to) const {
  constexpr int kOvirtMtu = 1442;
  ProviderSpec& provider = to.desired.provider;
  const auto number = [&](const std::string& key, int otherwise) {
    const std::optional<int> value = number_in<int>(get(key, std::to_string(otherwise)));
    if (!value)
      to.notes["provider"].push_back("Not imported, because it is not a number: " + key + " = " + get(key));
    return value.value_or(otherwise);
  };
  provider.compat = "ovirt";
  provider.port = number("PROVIDER/neutron-port", provider.port);
  provider.identity_port = number("PROVIDER/keystone-port", provider.identity_port);
  provider.region = get("PROVIDER/openstack-region", provider.region);
  provider.host = get("PROVIDER/provider-host", "localhost");
  provider.requested_chassis = is_on("PROVIDER/ovs-version-2.9");
  provider.defaults.port_security = is_on("NETWORK/port-security-enabled-default");
  provider.defaults.places.keys["port-security"] = {};
  if (const int mtu = number("DHCP/dhcp-mtu", kOvirtMtu); mtu != kOvirtMtu) provider.defaults.mtu = mtu;
  if (const int mtu = number("VALIDATION/validation-max-allowed-mtu", 0); mtu != 0)
    provider.limits.max_mtu = mtu;
  import_authentication(to);
  static const std::set<std::string> kSections{"AUTH",       "DHCP",     "NETWORK", "OVIRT",
                                               "OVN REMOTE", "PROVIDER", "SSL",     "VALIDATION"};
  for (const std::string& section : ini_.sections())
    if (!kSections.contains(section))
      to.notes["provider"].push_back("Not imported, because oVirt's provider does not read it: [" + section +
                                     ']');
  for (const auto& [key, usual] : kFixedOvirtSettings)
    if (lower_case(get(key, usual)) != usual)
      to.notes["provider"].push_back(std::string("Not imported: ") + key + " = " + get(key));
}

}  // namespace kiln::importer
