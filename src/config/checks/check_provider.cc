#include "config/checks/check_provider.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/ip.h"
#include "base/url.h"
#include "config/decoding/format.h"

namespace kiln::config {
namespace {

void check_provider_pair(const Places& places, const char* one, const char* other, Diags& diags) {
  if (places.has(one) == places.has(other)) return;
  diags
      .error("missing-key", places.at(places.has(one) ? one : other),
             fmt::format("[provider] needs both `{}` and `{}`, or neither", one, other))
      .help = fmt::format("add `{}`", places.has(one) ? other : one);
}

void check_provider_user(const ProviderUser& user, Diags& diags) {
  if (!user.places.self.known()) return;  // it could not be decoded, which is an error of its own
  if (user.places.has("password") == user.places.has("password-hash")) {
    diags
        .error("missing-key", user.places.self,
               fmt::format("user `{}` needs exactly one of `password` and `password-hash`", user.name))
        .help = R"(add password = { env = "KILN_PROVIDER_PASSWORD" })";
    return;
  }
  const std::string& hash = user.password_hash;
  const auto is_method = [&](const char* prefix, std::size_t last_field) {
    return hash.starts_with(prefix) && hash.size() - hash.rfind('$') - 1 == last_field;
  };
  if (user.places.has("password-hash") && !is_method("$y$", 43) && !is_method("$6$", 86) &&
      !is_method("$2b$", 53))
    diags
        .error("bad-value", user.places.at("password-hash"),
               fmt::format("`password-hash` of user `{}` is not a complete yescrypt, SHA-512 or bcrypt hash",
                           user.name))
        .help = "create one with `openssl passwd -6`";
}

void check_provider_sso(const ProviderSpec& provider, Diags& diags) {
  const OvirtSsoSpec& sso = provider.sso;
  if (!sso.places.self.known()) {
    if (provider.auth == "ovirt-sso")
      diags
          .error("missing-key", provider.places.at("auth"),
                 "`auth` is `ovirt-sso`, but there is no [provider.sso]")
          .help = "add [provider.sso] with the engine's `url`";
    return;
  }
  if (sso.places.has("url") && !sso.url.starts_with("https://"))
    diags
        .error("bad-value", sso.places.at("url"),
               "`url` must start with `https://`, because passwords are sent to it")
        .help = R"(write "https://engine.example.net/ovirt-engine")";
  if (int{sso.places.has("user")} + int{sso.places.has("group")} + int{sso.places.has("role-id")} != 1)
    diags
        .error("missing-key", sso.places.self,
               "[provider.sso] needs exactly one of `user`, `group` and `role-id`")
        .help = R"(add user = "admin@ovirt@internalsso")";
}

}  // namespace

bool listens_locally(const ProviderSpec& provider) {
  return std::ranges::all_of(provider.listen, [](const std::string& text) {
    const std::optional<Ip> ip = Ip::parse(text);
    return ip && (ip->v6 ? ip->value == 1 : ip->value >> 24U == 127);
  });
}

void check_provider(const ProviderSpec& provider, Diags& diags) {
  const Places& places = provider.places;
  for (const std::string& text : provider.listen)
    if (!Ip::parse(text))
      diags
          .error("bad-address", places.at("listen"),
                 fmt::format("`{}` in `listen` is not an IP address", text))
          .help = "write an address such as `0.0.0.0`, and the ports as `port` and `identity-port`";
  if (provider.host.contains(':') && !Ip::parse(provider.host))
    diags.error("bad-value", places.at("host"), "`host` must not have a port").help =
        "write the ports as `port` and `identity-port`";
  if (provider.port == provider.identity_port)
    diags.error("bad-value", places.at("port"), "`port` and `identity-port` are the same").help =
        "change one of them";
  for (const auto& [key, url] : {std::pair("public-url", provider.public_url),
                                 std::pair("public-identity-url", provider.public_identity_url)})
    if (const std::optional<BaseUrl> base = BaseUrl::parse(url);
        places.has(key) && (!base || base->path.ends_with("/v2.0") || base->path.ends_with("/v3")))
      diags
          .error("bad-value", places.at(key),
                 fmt::format(
                     "`{}` must be an HTTP or HTTPS URL, without a user, a query or the version of the API",
                     key))
          .help = R"(write "https://network.example.net:9696")";
  check_provider_pair(places, "public-url", "public-identity-url", diags);
  check_provider_pair(places, "certificate", "private-key", diags);
  check_provider_pair(places, "database-certificate", "database-private-key", diags);
  for (const auto& [name, user] : provider.users) check_provider_user(user, diags);
  check_provider_sso(provider, diags);
  if (provider.auth == "none" && !provider.allow_unauthenticated &&
      (!listens_locally(provider) || (!provider.nodes.empty() && !places.has("listen"))))
    diags
        .error("conflicting-settings", places.at("auth"),
               "without authentication, everyone who reaches the provider could change all its networks")
        .help = "listen only on a loopback address, or set allow-unauthenticated = true in [provider]";
}

void check_provider_nodes(const Desired& desired, Diags& diags) {
  const ProviderSpec& provider = desired.provider;
  if (provider.nodes.empty()) return;
  const Span& place = provider.places.at("nodes");
  for (const std::string& name : provider.nodes)
    if (name != kCentralNodes && !desired.nodes.contains(name))
      diags.error("unknown-reference", place, fmt::format("there is no node `{}`", name)).help =
          R"(list nodes of the configuration, or write nodes = "centrals")";
  if (desired.has_external_databases())
    diags
        .error("conflicting-settings", place,
               "kiln deploys the provider only beside databases that it runs itself")
        .help = "remove `nodes`, and run `kiln serve` yourself";
  else if (desired.nodes.empty())
    diags.error("no-nodes", place, "the configuration has no nodes for the provider").help =
        "add [nodes.NAME], or remove `nodes` and run `kiln serve` yourself";
  if (provider.auth == "password" && provider.users.empty())
    diags.error("missing-key", place, "the provider has no users, so nobody could log in").help =
        R"(add [provider.users.admin] with role = "admin" and a `password`)";
  for (const auto& [name, user] : provider.users)
    if (user.places.has("password-hash"))
      diags
          .error("conflicting-settings", user.places.at("password-hash"),
                 "with `nodes`, a `password-hash` would appear in plans")
          .help = R"(use password = { env = "NAME" } instead)";
  for (const auto& [key, path] :
       {std::pair("certificate", provider.certificate), std::pair("private-key", provider.private_key)})
    if (path.starts_with("/etc/kiln/provider/"))
      diags
          .error("bad-value", provider.places.at(key),
                 "kiln deletes /etc/kiln/provider when it removes the provider")
          .help = "keep the file in another directory of the nodes, such as /etc/ssl";
  if (!provider.program.empty() &&
      (!provider.program.starts_with('/') || !is_alphanumeric(provider.program, "/._+-")))
    diags
        .error("bad-value", provider.places.at("program"),
               "`program` must be an absolute path of letters, digits and `/._+-`")
        .help = R"(write "/usr/bin/kiln")";
}

}  // namespace kiln::config
