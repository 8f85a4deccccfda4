#include <fmt/format.h>

#include <string>

#include "base/diag.h"
#include "base/number.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"

// `requested-tnl-key` must be unique among all switches and routers, and among the ports of each one.

namespace kiln::config {
namespace {

void claim_tunnel_keys(const Desired& desired, const RowKind& kind, const char* map, FirstUse& used,
                       Diags& diags) {
  const std::string option = "requested-tnl-key";
  for (const auto& [key, row] : desired.rows_of(kind)) {
    const auto number = number_in<int>(map_entry(row, map, option));
    if (!number) continue;
    const Span& place = row.places.at(map + ('.' + option));
    const auto* first = used.claim(fmt::format("{}/{}/{}", kind.on, row.parent, *number), key, place);
    if (!first) continue;
    Diag& diag = diags.warning(
        "ignored-setting", place,
        fmt::format("`{}` and `{}` both request tunnel key {}; OVN gives one of them another key", first->by,
                    key, *number));
    diag.notes.push_back({.text = "first requested here", .span = first->span});
    diag.help = "request a different key for each";
  }
}

}  // namespace

void check_tunnel_keys(const Desired& desired, Diags& diags) {
  FirstUse used;
  claim_tunnel_keys(desired, catalog::logical_switch(), "other-config", used, diags);
  for (const RowKind* kind :
       {&catalog::logical_router(), &catalog::logical_switch_port(), &catalog::logical_router_port()})
    claim_tunnel_keys(desired, *kind, "options", used, diags);
}

}  // namespace kiln::config
