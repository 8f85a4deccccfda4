#include "resources/provider/gateways.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "network/gateways.h"
#include "network/ports.h"
#include "network/provider_gateways.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/kinds.h"
#include "resources/nb/api_sequence.h"
#include "resources/nb/rows.h"
#include "resources/ovs/chassis_options.h"
#include "resources/ovs/rows.h"
#include "resources/provider/provider.h"
#include "resources/provider/published_settings.h"
#include "resources/steps.h"
#include "rows/edit.h"
#include "rows/owner.h"

// Kind `provider-gateways/<cluster>`: the chassis of the gateways that the network provider has created. A
// provider would move them too when it restarts, but at no particular point between the changes of the nodes.

namespace kiln::resources {
namespace {

/// A gateway whose chassis are not those that it should have.
struct GatewayMove {
  Uuid group;
  std::string mark;
  std::map<std::string, Uuid> members;  ///< by chassis
  std::map<std::string, int> wanted;    ///< the priority of each chassis
};

struct GatewayMoves {
  std::optional<std::string> unknown;  ///< why the rows were not read
  network::ProviderGateways gateways;
  std::vector<GatewayMove> moves;
  std::set<std::string> joining;   ///< chassis that get a gateway
  std::set<std::string> leaving;   ///< chassis that lose a gateway, or its physical network
  std::set<std::string> stranded;  ///< physical networks that a chassis loses while it keeps their gateways
};

std::vector<Probe> gateway_probes() {
  std::vector<Probe> probes;
  for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_router_port(),
                              &catalog::logical_switch(), &catalog::logical_switch_port(),
                              &catalog::ha_chassis_group(), &catalog::ha_chassis(), &catalog::dns()})
    probes.push_back({.host = kCluster, .look = look_of(*kind)});
  return probes;
}

/// True if this run takes the physical network from the node.
bool loses_physnet(const Context& context, const HostName& name, const std::string& physnet) {
  const auto node = context.desired.nodes.find(name);
  const ovsdb::Value* const ids =
      node == context.desired.nodes.end() ? nullptr : switch_external_ids(context.facts, name);
  const auto is_of_physnet = [&](const std::string& mapping) { return mapping.starts_with(physnet + ':'); };
  if (ids == nullptr || std::ranges::none_of(managed_bridge_mappings(*ids), is_of_physnet)) return false;
  return !context.placement.has(name, "chassis") ||
         std::ranges::none_of(node->second.bridges,
                              [&](const auto& bridge) { return bridge.second.physnet == physnet; });
}

void compare_gateway(const Context& context, const network::Link& link, GatewayMoves& found) {
  const network::Model& model = live_model(context);
  const network::Row* const group = network::chassis_group_of(model, *link.router_port);
  if (group == nullptr || group->manager() != network::Manager::provider) return;
  const std::vector<const network::Row*> localnets = model.localnets_of(*link.on);
  const std::string physnet = localnets.empty() ? "" : network::physnet_of(*localnets.front());
  std::vector<std::string> zones =
      split(group->column("external_ids").at(network::kZonesKey).value_or(""), ' ');
  std::erase(zones, "");
  const std::vector<std::string> candidates = found.gateways.candidates(physnet, zones);
  const auto members = network::members_of(model, *group);
  std::map<std::string, int> current;
  for (const network::Candidate& member : members)
    current[member.chassis] = static_cast<int>(member.priority);
  GatewayMove move{.group = group->uuid,
                   .mark = *rows::mark_of(*group->columns),
                   .members = {},
                   .wanted = network::gateway_priorities(link.router().uuid.text(), candidates, current)};
  const auto loses = [&](const std::string& chassis) { return loses_physnet(context, chassis, physnet); };
  for (const network::Candidate& member : members) {
    move.members.emplace(member.chassis, member.row->uuid);
    if (loses(member.chassis) && (candidates.empty() || move.wanted.contains(member.chassis)))
      found.stranded.insert(physnet);
    if (loses(member.chassis) || (!candidates.empty() && !move.wanted.contains(member.chassis)))
      found.leaving.insert(member.chassis);
  }
  if (candidates.empty() ||
      std::ranges::equal(move.members | std::views::keys, move.wanted | std::views::keys))
    return;
  for (const std::string& chassis : candidates)
    if (!move.members.contains(chassis)) found.joining.insert(chassis);
  found.moves.push_back(std::move(move));
}

/// Any node that loses one of the provider's physical networks may have gateways.
GatewayMoves without_rows(const Context& context, const std::string& why) {
  GatewayMoves found;
  for (const auto& [name, node] : context.desired.nodes)
    for (const std::string& physnet : context.desired.provider.physnets)
      if (loses_physnet(context, name, physnet)) found.leaving.insert(name);
  if (!found.leaving.empty()) found.unknown = why;
  return found;
}

const GatewayMoves& gateway_moves(const Context& context) {
  return *context.cached<GatewayMoves>([&] {
    const Desired& desired = context.desired;
    GatewayMoves found;
    if (!desired.provider.is_configured() || desired.mode() == Mode::sandbox || context.options.destroys ||
        !manages_rows(desired, context.placement))
      return found;
    if (const auto why = why_unknown(context.facts, gateway_probes())) return without_rows(context, *why);
    found.gateways = network::ProviderGateways::of(desired.provider, network::nodes_by_physnet(desired));
    const network::Model& model = live_model(context);
    for (const network::Row& router : model.all(catalog::logical_router()))
      if (router.manager() == network::Manager::provider)
        for (const network::Link& link : model.links_of(router)) compare_gateway(context, link, found);
    return found;
  });
}

void add_move(const GatewayMove& move, ovsdb::Transaction& transaction) {
  const std::string& table = catalog::ha_chassis().table;
  std::vector<ovsdb::Mutation> mutations;
  for (const auto& [chassis, uuid] : move.members)
    if (!move.wanted.contains(chassis))
      mutations.push_back({.column = "ha_chassis", .mutator = "delete", .value = uuid});
  for (const auto& [chassis, priority] : move.wanted) {
    if (move.members.contains(chassis)) {
      transaction.emplace_back(
          ovsdb::Update{table, ovsdb::by_uuid(move.members.at(chassis)), {{"priority", priority}}});
      continue;
    }
    const Uuid uuid = row_uuid(move.mark + '#' + network::gateway_member_role(chassis));
    transaction.emplace_back(ovsdb::Insert{.table = table,
                                           .row = {{"chassis_name", chassis},
                                                   {"priority", priority},
                                                   {"external_ids", marked(move.mark, false)}},
                                           .uuid = uuid,
                                           .uuid_name = {}});
    mutations.push_back({.column = "ha_chassis", .mutator = "insert", .value = uuid});
  }
  transaction.emplace_back(ovsdb::Mutate{.table = catalog::ha_chassis_group().table,
                                         .where = ovsdb::by_uuid(move.group),
                                         .mutations = std::move(mutations)});
}

/// A server that has not read the new configuration yet would otherwise move the gateways back.
ovsdb::Transaction tell_servers(const Facts& facts, const network::ProviderGateways& gateways) {
  const RowsSeen* const records = rows_seen(facts, catalog::dns());
  ovsdb::Transaction transaction;
  const ovsdb::Row* const row = find_row(records, PublishedSettings::row_uuid());
  if (const std::optional<PublishedSettings> published = PublishedSettings::read(row))
    transaction = {
        rows::unchanged(catalog::dns().table, PublishedSettings::row_uuid(), *row, {"external_ids"}),
        published->with_gateways(gateways).write(row)};
  if (find_row(records, api_sequence::row_uuid()) != nullptr)
    transaction.emplace_back(api_sequence::replace("apply-gateways", false));
  return transaction;
}

class ProviderGatewaysResource : public Resource {
 public:
  ProviderGatewaysResource(const Context& context, GatewayMoves found)
      : Resource(provider_gateways_id(context.desired.cluster.name), kCluster,
                 context.desired.provider.places.at("gateway-nodes")),
        found_(std::move(found)) {}

  std::vector<Probe> probes() const override { return gateway_probes(); }
  std::vector<Need> needs() const override {
    std::vector<Need> needs{{.resource = listener_id(Database::northbound),
                             .reason = "the northbound database must exist first"}};
    for (const std::string& node : found_.joining)
      for (const ResourceId& id : {chassis_id(node), chassis_options_id(node)})
        needs.push_back({.resource = id, .reason = "a gateway needs the chassis and its bridge mapping"});
    return needs;
  }

  std::optional<State> wanted() const override { return state_of(&GatewayMove::wanted, 0, {}); }
  Observation observe(const Facts& /*facts*/) const override {
    if (found_.unknown) return Unknown{*found_.unknown};
    return state_of(&GatewayMove::members, found_.moves.size(), found_.stranded);
  }

  Steps steps(const Change& change, const Facts& facts, Random& /*random*/) const override {
    if (!found_.stranded.empty())
      return hindered(
          Reason::not_possible,
          "routers of the network provider would keep gateways on a node that loses physical network " +
              *found_.stranded.begin() +
              "; keep its `physnet`, or give them other nodes in `gateway-nodes`, or first remove those "
              "gateways");
    Step step = make_step(change, "move",
                          "move the gateways of " + count_of(found_.moves.size(), "router", "routers") +
                              " of the network provider");
    ovsdb::Transaction transaction = tell_servers(facts, found_.gateways);
    for (const GatewayMove& move : found_.moves) add_move(move, transaction);
    step.actions.emplace_back(
        Transact{.database = Database::northbound, .transaction = std::move(transaction)});
    step.risk = Risk::data_plane;
    return only(std::move(step));
  }

 private:
  State state_of(auto GatewayMove::* chassis, std::size_t to_move,
                 const std::set<std::string>& stranded) const {
    std::set<std::string> names;
    for (const GatewayMove& move : found_.moves)
      for (const auto& [name, value] : move.*chassis) names.insert(name);
    State state{{"chassis", std::move(names)}, {"gateways to move", std::to_string(to_move)}};
    if (!stranded.empty()) state["physical networks that a gateway node loses"] = stranded;
    return state;
  }

  GatewayMoves found_;
};

}  // namespace

std::vector<Need> needs_of_former_gateway(const Context& context, const HostName& node, const char* step) {
  const GatewayMoves& found = gateway_moves(context);
  if (!found.leaving.contains(node)) return {};
  // The move waits for a node that also gets gateways.
  const bool is_mutual = found.joining.contains(node);
  std::vector<Need> needs{{.resource = provider_gateways_id(context.desired.cluster.name),
                           .reason = "the gateways of the network provider move away first",
                           .order_only = false,
                           .step = step,
                           .until = "move",
                           .mutual = is_mutual}};
  for (const auto& [name, other] : context.desired.nodes)
    if (!is_mutual && runs_provider(context.desired, context.placement, name))
      needs.push_back({.resource = provider_id(name),
                       .reason = "a provider with the old configuration may still use this gateway node",
                       .order_only = true,
                       .step = step});
  return needs;
}

void make_provider_gateways(const Context& context, Resources& resources) {
  if (const GatewayMoves& found = gateway_moves(context);
      found.unknown || !found.moves.empty() || !found.stranded.empty())
    resources.push_back(std::make_unique<ProviderGatewaysResource>(context, found));
}

}  // namespace kiln::resources
