#include <fmt/format.h>

#include <optional>
#include <string>
#include <variant>

#include "base/diag.h"
#include "base/ip.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/decoding/format.h"
#include "config/sugar/expand.h"
#include "config/sugar/range.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/field.h"
#include "model/row.h"
#include "model/traffic.h"
#include "network/recipes/uplink_rows.h"

// `floating-ips` of a router.

namespace kiln::config {
namespace {

/// The internal address for `external`, or nothing after an error.
std::optional<Ip> floating_ip_target(Expansion& to, const Ip& external, const std::string& text,
                                     const Span& place) {
  const auto refuse = [&](const std::string& why) {
    to.diags()
        .error("bad-address", place,
               fmt::format("floating IP {} cannot lead to {}: {}", external.text(), in_backticks(text), why))
        .help =
        fmt::format("name one port that has an IPv{} address, as `SWITCH/PORT`, or write that address",
                    external.v6 ? 6 : 4);
    return std::nullopt;
  };
  if (const std::optional<Ip> ip = Ip::parse(text))
    return ip->v6 == external.v6 ? ip : refuse("their IP versions differ");
  if (is_range(text) && names_in_range(text, 1).value_or(std::vector<std::string>()).size() != 1)
    return refuse("it is not a single port");
  const auto ports = ports_of(to, text, place);
  if (!ports) return std::nullopt;
  if (Selector::parse(text).kind != Selector::Kind::port) return refuse("it is not a single port");
  const std::optional<Ip> ip = first_ip(*ports->front(), external.v6);
  return ip ? ip : refuse("the port has no address of that IP version");
}

}  // namespace

void expand_floating_ips(Expansion& to) {
  RouterReach reach(to);
  for (const auto& [name, router] : to.rows(catalog::logical_router())) {
    FirstUse targets;
    for (const auto& [text, target] : std::get<TextMap>(router.at("floating-ips"))) {
      const Span& place = router.places.at("floating-ips." + text);
      if (!normal_text(Format::ip, text)) {
        to.diags()
            .error("bad-address", place,
                   fmt::format("floating IP {} is not an IP address", in_backticks(text)))
            .help = R"(write "203.0.113.11" = "web/web1", with the address in quotes)";
        continue;
      }
      const Ip external = valid_ip(text);
      const std::optional<Ip> internal = floating_ip_target(to, external, target, place);
      if (!internal) continue;
      reach.check(router, *internal, place, true);
      if (const auto* first = targets.claim(internal->text(), external.text(), place))
        report_twice(to.diags(), "duplicate-ip", place,
                     fmt::format("{} has two floating IPs, so its outgoing traffic has no definite source",
                                 in_backticks(target)),
                     *first)
            .help = "keep one, and use `forwards` for the other address";
      to.at(place, "floating IP " + external.text());
      to.add(catalog::nat(), name + "/floating-ip." + external.text(),
             network::floating_ip_rule(external, *internal));
    }
  }
}

}  // namespace kiln::config
