#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "config/check.h"
#include "model/certified.h"

// The authority: can its key be encrypted, and does it outlive what it signs?

namespace kiln::config {

namespace {

void check_client(const ClientSpec& client, const Desired& desired, Diags& diags) {
  constexpr std::size_t kLongestName = 57;  // with "client-" before it: RFC 5280, A.1
  if (client.name.size() > kLongestName)
    diags.error("bad-name", client.places.self, "the name of a client has at most 57 characters").help =
        "shorten it";
  if (desired.nodes.contains(client.common_name))
    diags
        .error("bad-value", client.places.at("common-name"),
               '`' + client.common_name + "` is a node: the southbound would take the client for its chassis")
        .help = "leave `common-name` out";
}

void check_own_certificate(const std::string& daemon, const OwnCertificateSpec& own, Diags& diags) {
  if (const std::vector<std::string> known = daemons_with_certificate();
      std::ranges::find(known, daemon) == known.end())
    diags.error("unknown-key", own.places.self, "no daemon `" + daemon + "` has a certificate").help =
        "write one of " + join(known, ", ");
  for (const auto& [key, path] : {std::pair("key", own.key), std::pair("certificate", own.certificate)})
    if (!path.empty() && (!path.starts_with('/') || path.starts_with("/etc/kiln/") || path.contains("/tmp/")))
      diags
          .error("bad-value", own.places.at(key),
                 '`' + path + "` is no absolute path outside /etc/kiln and /tmp")
          .help = "name where it stays on the node, such as /etc/ssl/ovn.pem";
}

}  // namespace

void check_trust(const Desired& desired, Diags& diags) {
  for (const auto& [name, client] : desired.clients) check_client(client, desired, diags);
  for (const auto& [name, node] : desired.nodes)
    for (const auto& [daemon, own] : node.certs) check_own_certificate(daemon, own, diags);
  const CaSpec& ca = desired.ca;
  const Span& place = ca.places.self.known() ? ca.places.self : desired.cluster.places.self;
  if (ca.is_kilns() && !ca.places.has("passphrase")) {
    const bool has_table = ca.places.self.known();
    Diag& diag = diags.error(
        "missing-passphrase", place,
        std::string(has_table ? "[ca] has no `passphrase`" : "the file has no [ca] with a `passphrase`") +
            "; a self-signed authority's key is encrypted with one");
    if (ca.places.has("mode")) diag.notes.push_back({.text = "its mode", .span = ca.places.at("mode")});
    diag.help =
        std::string(has_table ? "add" : "add [ca] with") +
        " passphrase = { env = \"KILN_CA_PASSPHRASE\" }; or mode = \"provided\" for a key of your own "
        "that is not encrypted";
  }
  if (ca.is_external() && !ca.places.has("sign.command"))
    diags
        .error("missing-key", ca.places.at("mode"),
               "[ca] has no `sign`; an external authority is asked by a command")
        .help = "add sign = { command = [\"./sign\"] }";
  if (!ca.is_external() && !ca.sign.command.empty())
    diags.error("bad-value", ca.places.at("sign"), "[ca] has `sign`, and kiln signs by itself in its mode")
        .help = "write mode = \"external\"";
  if (ca.is_kilns() && ca.leaf_lifetime_days > ca.lifetime_days) {
    const bool leaf = ca.places.has("leaf-lifetime-days");
    diags
        .error("leaf-outlives-ca", ca.places.at(leaf ? "leaf-lifetime-days" : "lifetime-days"),
               fmt::format(
                   "certificates are valid for {} days, their authority for {} days; the authority has to "
                   "be valid for longer",
                   ca.leaf_lifetime_days, ca.lifetime_days))
        .help = fmt::format("add leaf-lifetime-days = {}", ca.lifetime_days);
  }
}

}  // namespace kiln::config
