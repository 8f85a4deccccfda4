#include "doctor/checks.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "base/text.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/look.h"
#include "model/silence.h"
#include "model/spec.h"
#include "resources/bgp/bgp.h"
#include "resources/bgp/seen.h"
#include "resources/ids.h"
#include "survey/status_parts.h"

namespace kiln::doctor {
namespace {

/// The routes of one family in the answer to a VrfLook. ip-route(8) calls both default routes "default", but
/// prints a preference only for IPv6.
resources::VrfSeen routes_of_family(const std::string& answer, bool v6) {
  std::vector<std::string> lines = split(answer, '\n');
  std::erase_if(lines, [&](const std::string& line) { return line.contains(" pref ") != v6; });
  return resources::read_vrf(join(lines, "\n"));
}

/// It is only a warning, because another gateway may have a route, and a peer on the link needs none.
void warn_of_missing_routes(const Desired& desired, const Facts& facts, Examination& found) {
  for (const NodeSpec* node : resources::bgp_nodes(desired)) {
    const auto* answer = facts.seen<TextSeen>(node->name, VrfLook{node->bgp.vrf.value_or(0)});
    if (answer == nullptr || !resources::has_session(facts, node->name, node->bgp.daemon)) continue;
    for (const bool v6 : {false, true}) {
      const resources::VrfSeen routes = routes_of_family(answer->text, v6);
      if (routes.learned > 0 || routes.advertised.empty()) continue;
      found.add(Health::warn, node->name,
                {.resource = resources::bgp_daemon_id(node->name, node->bgp.daemon),
                 .host = node->name,
                 .evidence = fmt::format(
                     "{} advertises {}, but has learned no IPv{} route, so it cannot forward the replies",
                     node->name, *routes.advertised.begin(), v6 ? 6 : 4),
                 .fix = node->bgp.import.empty()
                            ? "let the peers send a default route"
                            : "let the peers send a default route, and check that `import` admits it",
                 .passing = Passing::by_hand});
    }
  }
}

}  // namespace

/// Nodes with the same figures share a phrase. `kiln status` lists each session.
void judge_bgp(const Patient& patient, Examination& found) {
  std::map<HostName, std::vector<survey::BgpStatus>> sessions;
  for (survey::BgpStatus& link : survey::bgp_of(patient.desired(), patient.facts())) {
    const NodeSpec& node = patient.desired().nodes.at(link.node);
    note_unknown(patient, link.node, VrfLook{*node.bgp.vrf}, found);
    if (node.bgp.daemon != "none") note_unknown(patient, link.node, BgpLook{node.bgp.daemon}, found);
    if (link.session.is_established() && link.vrf) sessions[node.name].push_back(std::move(link));
  }
  std::map<std::string, std::vector<HostName>> by_figures;
  for (const auto& [node, links] : sessions) {
    const resources::VrfSeen& vrf = *links.front().vrf;
    const auto with_bfd =
        std::ranges::count_if(links, [](const survey::BgpStatus& link) { return link.session.bfd == "Up"; });
    by_figures[fmt::format("{}{}, {} advertised, {} learned, {} by ECMP",
                           count_of(links.size(), "session", "sessions"),
                           with_bfd == 0 ? "" : fmt::format(", {} with BFD", with_bfd), vrf.advertised.size(),
                           vrf.learned, vrf.multipath)]
        .push_back(node);
  }
  for (const auto& [figures, nodes] : by_figures)
    found.passed += fmt::format("; BGP is up on {} ({})", hosts_in_short(nodes), figures);
  warn_of_missing_routes(patient.desired(), patient.facts(), found);
}

}  // namespace kiln::doctor
