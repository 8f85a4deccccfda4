#include "survey/ovirt_settings.h"

#include <algorithm>
#include <array>
#include <boost/property_tree/ini_parser.hpp>
#include <cctype>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>

#include "base/number.h"

namespace kiln::survey {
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

std::string in_lower_case(std::string text) {
  std::ranges::transform(text, text.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return text;
}

}  // namespace

Result<> OvirtSettings::read(const std::string& name, std::string text) {
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  // Python also accepts lines that end with CR, and "KEY: VALUE".
  if (!text.contains('\n')) std::ranges::replace(text, '\r', '\n');
  for (std::size_t at = 0; at < text.size(); at = std::min(text.find('\n', at), text.size()) + 1)
    if (const std::size_t sign = text.find_first_of("[=:\n", at);
        sign != std::string::npos && text[sign] == ':')
      text[sign] = '=';
  boost::property_tree::ptree sections;
  std::istringstream stream(text);
  try {
    boost::property_tree::read_ini(stream, sections);
  } catch (const boost::property_tree::ini_parser_error& error) {
    return fail(ErrorCode::malformed, name + ':' + std::to_string(error.line()) + ": " + error.message() +
                                          "; expected [SECTION] or KEY=VALUE");
  }
  for (const auto& [section, keys] : sections)
    for (const auto& [key, value] : keys) values_[section + '/' + in_lower_case(key)] = value.data();
  return {};
}

std::string OvirtSettings::get(const std::string& key, const std::string& otherwise) const {
  const auto found = values_.find(key);
  return found == values_.end() || found->second.empty() ? otherwise : found->second;
}

bool OvirtSettings::is_on(const std::string& key) const {
  const std::string value = in_lower_case(get(key));
  return value == "true" || value == "yes" || value == "on" || value == "1";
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
  provider.defaults.port_security = is_on("NETWORK/port-security-enabled-default");
  provider.defaults.places.keys["port-security"] = {};
  if (const int mtu = number("DHCP/dhcp-mtu", kOvirtMtu); mtu != kOvirtMtu) provider.defaults.mtu = mtu;
  if (const int mtu = number("VALIDATION/validation-max-allowed-mtu", 0); mtu != 0)
    provider.limits.max_mtu = mtu;
  import_authentication(to);
  for (const auto& [key, usual] : kFixedOvirtSettings)
    if (in_lower_case(get(key, usual)) != usual)
      to.notes["provider"].push_back(std::string("Not imported: ") + key + " = " + get(key));
}

}  // namespace kiln::survey
