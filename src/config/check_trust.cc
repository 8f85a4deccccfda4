#include <fmt/format.h>

#include "config/check.h"

// The authority: can its key be encrypted, and does it outlive what it signs?

namespace kiln::config {

void check_trust(const Desired& desired, Diags& diags) {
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
