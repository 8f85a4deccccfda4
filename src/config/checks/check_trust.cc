#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "config/checks/check.h"
#include "config/checks/check_clients.h"
#include "model/certified.h"

// The authority: can its key be encrypted, and does it outlive what it signs?

namespace kiln::config {

namespace {

void check_client(const ClientSpec& client, const Desired& desired, Diags& diags) {
  constexpr std::size_t kLongestName = 57;  // with "client-" before it: RFC 5280, A.1
  if (client.name.size() > kLongestName)
    diags.error("bad-name", client.places.self, "a client name can have at most 57 characters").help =
        "use a shorter name";
  if (desired.nodes.contains(client.common_name))
    diags
        .error(
            "bad-value", client.places.at("common-name"),
            '`' + client.common_name +
                "` is the name of a node, so the southbound database would treat this client as that chassis")
        .help = "remove `common-name`, or choose another name";
}

void check_own_certificate(const std::string& daemon, const OwnCertificateSpec& own, Diags& diags) {
  if (const std::vector<std::string> known = daemons_with_certificate();
      std::ranges::find(known, daemon) == known.end())
    diags.error("unknown-key", own.places.self, '`' + daemon + "` is not a daemon that uses a certificate")
        .help = "use one of " + join(known, ", ");
  for (const auto& [key, path] : {std::pair("key", own.key), std::pair("certificate", own.certificate)})
    if (!path.empty() && (!path.starts_with('/') || path.starts_with("/etc/kiln/") || path.contains("/tmp/")))
      diags
          .error("bad-value", own.places.at(key),
                 '`' + path + "` must be an absolute path outside /etc/kiln and /tmp")
          .help = "use a permanent location on the host, such as /etc/ssl/ovn.pem";
}

}  // namespace

void check_trust(const Desired& desired, Diags& diags) {
  for (const auto& [name, client] : desired.clients) check_client(client, desired, diags);
  check_client_services(desired, diags);
  for (const auto& [name, node] : desired.nodes)
    for (const auto& [daemon, own] : node.certs) check_own_certificate(daemon, own, diags);
  const CaSpec& ca = desired.ca;
  const Span& place = ca.places.self.known() ? ca.places.self : desired.cluster.places.self;
  if (ca.is_kilns() && !ca.places.has("passphrase") && !desired.nodes.empty()) {
    const bool has_table = ca.places.self.known();
    Diag& diag =
        diags.error("missing-passphrase", place,
                    std::string(has_table ? "[ca] has no `passphrase`"
                                          : "the configuration has no [ca] table with a `passphrase`") +
                        "; kiln needs one to encrypt the key of a self-signed CA");
    if (ca.places.has("mode"))
      diag.notes.push_back({.text = "the mode is set here", .span = ca.places.at("mode")});
    diag.help = std::string(has_table ? "add" : "add [ca] with") +
                " passphrase = { env = \"KILN_CA_PASSPHRASE\" }, or set mode = \"provided\" to use your own "
                "unencrypted key";
  }
  if (ca.is_external() && !ca.places.has("sign.command"))
    diags
        .error("missing-key", ca.places.at("mode"),
               "[ca] has no `sign.command`; kiln needs it to request certificates from an external CA")
        .help = "add sign = { command = [\"./sign\"] }";
  if (!ca.is_external() && !ca.sign.command.empty())
    diags
        .error("bad-value", ca.places.at("sign"),
               "[ca] has `sign`, which is used only with mode = \"external\"")
        .help = "set mode = \"external\", or remove `sign`";
  if (ca.is_kilns() && ca.leaf_lifetime_days > ca.lifetime_days) {
    const bool leaf = ca.places.has("leaf-lifetime-days");
    diags
        .error("leaf-outlives-ca", ca.places.at(leaf ? "leaf-lifetime-days" : "lifetime-days"),
               fmt::format("certificates would be valid for {} days, but their CA for only {} days",
                           ca.leaf_lifetime_days, ca.lifetime_days))
        .help = fmt::format("set leaf-lifetime-days = {} or less", ca.lifetime_days);
  }
}

}  // namespace kiln::config
