#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <variant>

#include "base/address.h"
#include "base/diag.h"
#include "base/lower_case.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "model/row.h"

// `forwards` of a router. OVN's NAT cannot translate ports, so forwards are load balancers with one backend.

namespace kiln::config {
namespace {

/// The load balancer that holds the router's forwards of one protocol.
RowSpec* forwarding_balancer(Expansion& to, const std::string& router, const std::string& protocol,
                             std::map<std::string, RowSpec*>& made) {
  if (!made.contains(protocol))
    made[protocol] = to.add(catalog::load_balancer(), fmt::format("{}.forwards.{}", router, protocol),
                            {{"protocol", protocol}, {"router", router}});
  return made.at(protocol);
}

}  // namespace

void expand_forwards(Expansion& to) {
  for (const auto& [name, router] : to.rows(catalog::logical_router())) {
    std::map<std::string, RowSpec*> balancers;
    for (const auto& [text, target] : std::get<TextMap>(router.at("forwards"))) {
      const Span& place = router.places.at("forwards." + text);
      const std::size_t slash = text.find('/');
      const std::string vip = text.substr(0, slash);
      const std::string protocol = slash == std::string::npos ? "tcp" : lower_case(text.substr(slash + 1));
      const std::optional<Endpoint> external = Endpoint::parse(vip);
      if (!external || external->port == 0 ||
          (protocol != "tcp" && protocol != "udp" && protocol != "sctp")) {
        to.diags()
            .error("bad-address", place,
                   fmt::format("cannot forward {}; expected an IP address and a port", in_backticks(text)))
            .help = R"(write "203.0.113.2:8443", "203.0.113.2:53/udp" or "[2001:db8::2]:8443")";
        continue;
      }
      to.at(router.places.at("forwards"), "port forwards of router " + name);
      RowSpec* balancer = forwarding_balancer(to, name, protocol, balancers);
      if (!balancer) continue;
      if (const auto [other, is_new] = balancer->places.keys.emplace("vips." + vip, place); !is_new)
        to.diags()
            .error("duplicate-entry", place, fmt::format("{}/{} is forwarded twice", vip, protocol))
            .notes.push_back({.text = "first forwarded here", .span = other->second});
      std::get<TextMap>((*balancer)["vips"])[vip] = target;
    }
  }
}

}  // namespace kiln::config
