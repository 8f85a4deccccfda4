#include <algorithm>
#include <optional>
#include <set>

#include "network/gateways.h"
#include "network/host_settings.h"
#include "network/rules.h"
#include "network/translations.h"
#include "network/ways.h"

// Follows each translation, VIP, route and policy, and warns if no packet can get to it or nothing can answer
// behind it.

namespace kiln::network {
namespace {

class DeadEnds {
 public:
  explicit DeadEnds(Report& report) : report_(report), model_(report.model), ways_(model_) {}

  void check() {
    for (const RowFinding& finding : report_.findings)
      if (finding.slug == "ambiguous-vip") ambiguous_.emplace(finding.row, finding.key);
    for (const Translation& translation : model_.translations().all()) check_translation(translation);
    for (const RowKind* kind : {&catalog::static_route(), &catalog::router_policy()})
      for (const Row& rule : model_.all(*kind)) check_next_hops(rule);
    for (const Row& router : model_.all(catalog::logical_router())) check_replies(router);
  }

 private:
  /// A configuration does not show unmanaged ports, so a plan may withdraw the warning.
  RowFinding& warning(const char* slug, const Row& row, const std::string& key, const std::string& detail,
                      const std::string& message) {
    return report_.missing(slug, row, key, message, "").about(detail);
  }

  /// Why no way from any of the holders leads to the address, or "".
  std::string why_unreachable(const std::set<const Row*>& holders, const Ip& ip) {
    std::string why;
    // The switches of a router hold its load balancers too, but the router must reach the backends.
    const bool has_router = std::ranges::count(holders, &catalog::logical_router(), &Row::kind) > 0;
    for (const Row* holder : holders)
      for (const Way& way : has_router && holder->kind != &catalog::logical_router()
                                ? std::vector<Way>()
                                : ways_.from(*holder, ip))
        if (way.is_dead())
          why = why.empty() ? way.why : why;
        else
          return "";
    return why;
  }

  /// A guest sends to an address of its subnet only after an answer to ARP, and to others through a gateway.
  bool may_be_sent_to(const Row& holder, const Ip& vip) {
    if (holder.kind == &catalog::logical_router()) return true;
    if (ways_.neighbour(holder, vip).kind != Neighbour::Kind::nobody) return true;
    if (model_.links_of(holder).empty())
      return holder.spec() == nullptr || holder.spec()->places.has("gateway");
    return std::ranges::none_of(model_.links_of(holder), [&](const Link& link) {
      return ways_.table(link.router()).port_for(vip) == link.router_port;
    });
  }

  void check_translation(const Translation& translation) {
    const Row& row = *translation.row;
    const std::set<const Row*> holders = model_.translations().holders_of(row);
    if (holders.empty() || row.is_meant()) return;
    const std::string key = translation.is_nat() ? "logical-ip" : "vips." + translation.name;
    if (ambiguous_.contains({&row, key})) return;
    const std::string outer = translation.outer.text();
    if (std::ranges::none_of(holders,
                             [&](const Row* one) { return may_be_sent_to(*one, translation.outer.ip); }))
      warning("dead-end", row, key, outer,
              fmt::format("no guest can send to {}, because nothing on {} answers ARP for it or routes it",
                          outer, (*holders.begin())->subject()))
          .advise(
              "attach the load balancer to a router of that switch, or give a port of the switch that "
              "address");
    for (const ServiceAddress& inner : translation.inner)
      if (const std::string why = why_unreachable(holders, inner.ip); !why.empty())
        warning("dead-end", row, key, inner.text(),
                fmt::format("{} leads to {}, where nothing answers: {}", outer, inner.text(), why))
            .advise(model_.translations().from(inner.ip).empty()
                        ? "use the address of a port that the router reaches"
                        : "a router translates a packet only once, so name the backends themselves");
  }

  void check_next_hops(const Row& rule) {
    const RowSpec* const spec = rule.spec();
    if (rule.is_meant() || (spec != nullptr && spec->generated) || !rule.parent->flag("enabled")) return;
    const bool is_route = rule.kind == &catalog::static_route();
    if (is_route && !Prefix::parse(rule.text("ip-prefix"))) return;
    const char* const key = is_route ? "nexthop" : "nexthops";
    for (const auto& [port, hop] : ways_.next_hops(rule)) {
      const Link* const link = ways_.link_of(*port);
      if (!port->flag("enabled") || (link != nullptr && !link->is_enabled())) continue;
      const Neighbour::Kind next = ways_.beyond(*port, hop).kind;
      if (next == Neighbour::Kind::nobody)
        warning("unanswered-next-hop", rule, key, hop.text(),
                fmt::format("{} has the next hop {}, which no other enabled port has", rule.subject(),
                            hop.text()))
            .advise("change or remove it, or create that port" +
                    (model_.is_complete() ? or_meant(rule.record()) : ""));
      else if (is_route && next == Neighbour::Kind::router)
        check_destination(rule);
    }
  }

  /// A route that sums up several networks works if one of them does.
  void check_destination(const Row& route) {
    const std::optional<Prefix> prefix = Prefix::parse(route.text("ip-prefix"));
    if (!prefix || prefix->length == 0 || route.text("policy") == "src-ip") return;
    const auto has_part = [&](const RoutingTable::Entry& one) { return prefix->includes(one.prefix); };
    const std::vector<Way> ways = ways_.from(*route.parent, prefix->network().address);
    const Way& way = ways.front();
    if (!std::ranges::all_of(ways, &Way::is_dead) || way.stuck_at == nullptr) return;
    for (const RoutingTable::Entry* taken : way.routes)
      if (const Neighbour next = ways_.beyond(*taken->port, taken->next_hop.value_or(Ip{}));
          next.kind == Neighbour::Kind::router && next.port->parent != route.parent &&
          std::ranges::any_of(ways_.table(*next.port->parent).entries(),
                              [&](const auto& one) { return has_part(one) && one.port != next.port; }))
        return;
    warning("dead-end", route, "nexthop", prefix->text(),
            fmt::format("nothing answers behind {} to {}: {}", route.subject(), prefix->text(), way.why))
        .advise("change the route, or give the next router a route to that network");
  }

  /// A private network that leaves through another router gets no replies if that router translates only its
  /// own networks.
  void check_replies(const Row& router) {
    if (model_.children(router, catalog::static_route()).empty() || !gateways_of(model_, router).empty())
      return;
    for (const Prefix& network : networks_behind(model_, router))
      for (const Way& way :
           network.address.is_private() ? ways_.from(router, {network.address.v6, 1}) : std::vector<Way>())
        if (way.end.kind == Neighbour::Kind::outside && way.routes.size() > 1)
          check_way_back(router, network, way);
  }

  void check_way_back(const Row& router, const Prefix& network, const Way& way) {
    const Row& edge = *way.routes.back()->port->parent;
    const auto translates = [&](const auto& named) {
      const std::optional<NatRule> nat = read_nat(*named.second);
      return nat && nat->is_outbound && nat->internal.includes(network);
    };
    const auto leads_back = [&](const RoutingTable::Entry& one) {
      return one.port != way.routes.back()->port &&
             (one.prefix.includes(network) || network.includes(one.prefix));
    };
    if (std::ranges::any_of(model_.nat_of(router), translates)) return;
    const Row& route = *way.routes.front()->row;
    if (!may_have_unmanaged_parts(model_, edge) &&
        std::ranges::none_of(ways_.table(edge).entries(), leads_back))
      warning("dead-end", route, "nexthop", network.text(),
              fmt::format("{} has no route back to {}", edge.subject(), network.text()))
          .advise("add that route");
    else if (leaves_untranslated(edge, network))
      warning("dead-end", route, "nexthop", network.text(),
              fmt::format("{} leaves by {} without SNAT, so no reply from the outside returns",
                          network.text(), edge.subject()))
          .advise(fmt::format("add a NAT rule of type `snat` for {} to that router, or list the network in "
                              "`inbound` of its uplink if the outside routes it",
                              network.text()));
  }

  bool leaves_untranslated(const Row& edge, const Prefix& network) const {
    bool translates_others = false;
    for (const auto& [external, rule] : model_.nat_of(edge))
      if (const std::optional<NatRule> nat = read_nat(*rule); nat && !nat->is_inbound) {
        if (nat->internal.includes(network) || network.includes(nat->internal)) return false;
        translates_others = translates_others || external.v6 == network.address.v6;
      }
    const RowSpec* const spec = edge.spec();
    const auto has_it = [&](const std::string& text) { return Prefix::parse(text)->includes(network); };
    return translates_others && spec != nullptr &&
           (spec->uplinks.empty() || std::ranges::none_of(spec->uplinks.front().inbound, has_it));
  }

  Report& report_;
  const Model& model_;
  Ways ways_;
  std::set<std::pair<const Row*, std::string>> ambiguous_;  ///< VIPs that are reported already
};

}  // namespace

void check_dead_ends(Report& report) {
  DeadEnds(report).check();
}

}  // namespace kiln::network
