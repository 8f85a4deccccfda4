#include "config/checks/check.h"

#include <algorithm>

#include "config/checks/check_podman.h"
#include "config/checks/check_provider.h"
#include "config/checks/logical_network.h"
#include "config/checks/remotes.h"
#include "config/checks/suspicious_values.h"
#include "config/sugar/shorthands.h"
#include "network/rules.h"

namespace kiln::config {

void check(Decoded& decoded, const SourceTexts& sources, Diags& diags) {
  const bool readable = !diags.has_errors();
  Diags found;
  check_references(decoded, found);
  warn_about_suspicious_values(decoded.desired, sources, found);
  decoded.references = std::vector<Reference>();  // the expansion can use their memory
  // The checks of rows need what shorthands stand for, and those can be expanded only from valid values.
  bool has_rows = !uses_shorthands(decoded.desired);
  if (!has_rows && readable && !found.has_errors()) {
    expand_shorthands(decoded.desired, {}, found);
    has_rows = !found.has_errors();
  }
  check_remotes(decoded.desired, found);
  check_provider(decoded.desired.provider, found);
  check_provider_nodes(decoded.desired, found);
  check_central(decoded.desired, found);
  check_relays(decoded.desired, found);
  check_trust(decoded.desired, found);
  check_packages(decoded.desired, found);
  check_logging(decoded.desired, found);
  check_nodes(decoded.desired, found);
  check_host_network(decoded.desired, found);
  check_podman(decoded.desired, found);
  check_maintenance(decoded.desired, found);
  check_underlay(decoded.desired, found);
  if (has_rows) {
    check_network(decoded.desired, found);
    check_filters(decoded.desired, found);
    check_rows(network::check_ports_and_matches, decoded.desired, sources, found);
    check_workloads(decoded.desired, found);
  }
  check_unattended(decoded.desired, found);
  check_bgp(decoded.desired, found);
  if (readable) check_bgp_links(decoded.desired, found);
  if (readable && !found.has_errors()) {
    check_rows(network::check_router_values, decoded.desired, sources, found);
    check_routers(decoded.desired, found);
  }

  // What rests on a value that was refused, or on the number of nodes while some could not be read, is no
  // finding.
  const auto refused = [&](const Span& span) { return decoded.refused.contains(span); };
  for (const Diag& diag : found.all()) {
    if (diag.severity == Severity::warning && !readable) continue;
    if (refused(diag.span) || std::ranges::any_of(diag.notes, refused, &Note::span)) continue;
    diags.add(diag);
  }
}

}  // namespace kiln::config
