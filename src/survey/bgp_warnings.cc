#include "survey/bgp_warnings.h"

#include <fmt/core.h>

#include <string>
#include <vector>

#include "base/text.h"
#include "model/fact.h"
#include "model/look.h"
#include "model/spec.h"
#include "model/trouble.h"
#include "resources/bgp/bgp.h"
#include "resources/bgp/seen.h"
#include "resources/ids.h"

namespace kiln::survey {
namespace {

/// The routes of one family in the answer to a VrfLook. ip-route(8) calls both default routes "default", but
/// prints a preference only for IPv6.
resources::VrfSeen routes_of_family(const std::string& answer, bool v6) {
  std::vector<std::string> lines = split(answer, '\n');
  std::erase_if(lines, [&](const std::string& line) { return line.contains(" pref ") != v6; });
  return resources::read_vrf(join(lines, "\n"));
}

}  // namespace

std::vector<Trouble> bgp_warnings(const Desired& desired, const Facts& facts) {
  std::vector<Trouble> warnings;
  for (const NodeSpec* node : resources::bgp_nodes(desired)) {
    const auto* answer = facts.seen<TextSeen>(node->name, VrfLook{node->bgp.vrf.value_or(0)});
    if (answer == nullptr || !resources::has_session(facts, node->name, node->bgp.daemon)) continue;
    for (const bool v6 : {false, true}) {
      const resources::VrfSeen routes = routes_of_family(answer->text, v6);
      if (routes.learned > 0 || routes.advertised.empty()) continue;
      warnings.push_back(
          {.resource = resources::bgp_daemon_id(node->name, node->bgp.daemon),
           .host = node->name,
           .seen = fmt::format(
               "{} advertises {}, but has learned no IPv{} route, so it cannot forward the replies",
               node->name, *routes.advertised.begin(), v6 ? 6 : 4),
           .mend = node->bgp.import.empty()
                       ? "let the peers send a default route"
                       : "let the peers send a default route, and check that `import` admits it",
           .passing = Passing::by_hand});
    }
  }
  return warnings;
}

}  // namespace kiln::survey
