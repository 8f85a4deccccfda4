#include "render/picture.h"

#include <algorithm>
#include <optional>

#include "base/text.h"
#include "catalog/catalog.h"
#include "model/bgp.h"
#include "network/gateways.h"
#include "network/ports.h"
#include "resources/nb/rows.h"

namespace kiln::render {
namespace {

using Tier = Picture::Tier;

class Painter {
 public:
  explicit Painter(const Desired& desired) : desired_(desired), model_(desired) {
    picture_.cluster = desired.cluster.name;
    for (const auto& [name, node] : desired.nodes) add_node(node);
    for (const auto& [name, node] : desired.dead) box(Tier::nodes, name).lines = {node.address, "dead"};
    for (const auto& [name, router] : desired.rows_of(catalog::logical_router()))
      for (const UplinkSpec& uplink : router.uplinks) {
        for (const Tier tier : {Tier::routers, Tier::switches})
          part_of_[{tier, "uplink." + name}] = {Tier::routers, name};
        for (const std::string& node : uplink.bgp)
          part_of_[{Tier::routers, fallback_router(name, node)}] = {Tier::routers, name};
      }
    for (const auto& [name, row] : desired.rows_of(catalog::load_balancer())) {
      Picture::Box& balancer = box(Tier::load_balancers, name);
      for (const auto& [vip, backends] : std::get<TextMap>(row.at("vips"))) balancer.lines.push_back(vip);
    }
    for (const auto& [name, row] : desired.rows_of(catalog::logical_router())) add_router(row);
    for (const auto& [name, row] : desired.rows_of(catalog::logical_switch())) add_switch(row);
    add_peerings(model_);
    add_groups(model_);
    for (const auto& [name, workload] : desired.workloads)
      if (const RowSpec* port = desired.find(catalog::logical_switch_port(), workload.port))
        link({Tier::switches, port->parent}, {Tier::nodes, workload.node});
  }

  void add_found(const survey::Status& status) {
    for (const survey::NodeStatus& node : status.nodes) add_found(node);
    for (const survey::DatabaseClusterStatus& database : status.databases) {
      if (database.leader.empty()) continue;
      Picture::Box& leader = box(Tier::nodes, database.leader);
      leader.lines.push_back("leader of " + database.name);
      if (desired_.connects_directly()) leader.kind = Picture::Kind::detail;
    }
    for (const survey::ChassisStatus& chassis : status.chassis)
      for (const std::string& encap : chassis.encaps) {
        if (chassis.node.empty() || status.chassis.size() < 2) continue;
        const std::string tunnels = encap.substr(0, encap.find(' ')) + " tunnels";
        box(Tier::nodes, chassis.node).lines.push_back(encap);
        box(Tier::beyond, tunnels).lines = {"between all chassis"};
        box(Tier::beyond, tunnels).kind = Picture::Kind::detail;
        link({Tier::nodes, chassis.node}, {Tier::beyond, tunnels});
      }
    for (const survey::BgpStatus& bgp : status.bgp) {
      Picture::Box& peer = box(Tier::beyond, peer_name(bgp.node, bgp.interface));
      if (!bgp.session.peer.empty()) peer.lines.push_back(bgp.session.peer);
      peer.lines.push_back(bgp.session.state);
      if (bgp.asn != 0 && !bgp.session.is_established()) peer.is_unwell = true;
    }
    for (const Finding& finding : status.findings)
      if (finding.severity == Health::fail) add_problem(finding);
    if (status.facts) add_unmanaged(network::Model(resources::northbound_rows(*status.facts), &desired_));
  }

  /// A new port marks its own switch, and not all those that have members of its groups.
  void mark_all(const std::map<ResourceId, Verb>& verbs) {
    const auto is_new = [&](const std::string& port) {
      const auto found = verbs.find({catalog::logical_switch_port().name, port});
      return found != verbs.end() && found->second == Verb::create;
    };
    for (const auto& [id, verb] : verbs) {
      const RowSpec* group =
          id.kind == catalog::port_group().name ? desired_.find(catalog::port_group(), id.name) : nullptr;
      if (group == nullptr || verb != Verb::update || std::ranges::none_of(group->texts("ports"), is_new))
        mark(id, verb);
    }
  }

  void mark(const ResourceId& id, Verb verb) {
    if (verb == Verb::defer) return;
    if (const RowKind* kind = catalog::find_row_kind(id.kind)) {
      for (const Picture::Key& key : boxes_of(*kind, id)) mark_box(key, tier_of(*kind) ? verb : Verb::update);
      return;
    }
    const std::string top(id.parent().empty() ? id.own_name() : id.parent());
    const auto workload = desired_.workloads.find(id.name);
    const std::string& node =
        id.kind == kWorkloadKind && workload != desired_.workloads.end() ? workload->second.node : top;
    if (picture_.boxes.contains({Tier::nodes, node}))
      mark_box({Tier::nodes, node}, id.kind == kMarkKind ? verb : Verb::update);
  }

  Picture finish() && {
    constexpr std::size_t kMostLines = 8;
    for (auto& [key, each] : picture_.boxes)
      if (const std::size_t all = each.lines.size(); all > kMostLines) {
        each.lines.resize(kMostLines);
        each.lines.back() = "and " + std::to_string(all + 1 - kMostLines) + " more";
      }
    std::erase_if(picture_.links, [&](const auto& ends) {
      return !picture_.boxes.contains(ends.first) || !picture_.boxes.contains(ends.second);
    });
    return std::move(picture_);
  }

 private:
  static std::string peer_name(const std::string& node, const std::string& interface) {
    return "peer on " + node + ' ' + interface;
  }

  static Picture::Box make_box(Tier tier, std::string title, std::string name) {
    using enum Picture::Kind;
    constexpr Picture::Kind kKinds[] = {load_balancer, router, logical_switch, node, bgp_peer};
    return {.title = std::move(title), .kind = kKinds[static_cast<int>(tier)], .name = std::move(name)};
  }

  Picture::Box& box(Tier tier, const std::string& name) {
    constexpr const char* kCalled[] = {"load balancer ", "router ", "switch ", "", ""};
    return picture_.boxes
        .try_emplace({tier, name}, make_box(tier, kCalled[static_cast<int>(tier)] + name, name))
        .first->second;
  }

  /// Nothing if rows of this kind have no box.
  static std::optional<Tier> tier_of(const RowKind& kind) {
    if (&kind == &catalog::logical_switch()) return Tier::switches;
    if (&kind == &catalog::logical_router()) return Tier::routers;
    return &kind == &catalog::load_balancer() ? std::optional(Tier::load_balancers) : std::nullopt;
  }

  /// The box that holds a row, or else the boxes that use it, as switches use port groups and DHCP options.
  std::set<Picture::Key> boxes_of(const RowKind& kind, ResourceId id) {
    const RowKind* outer = &kind;
    for (; outer->parent; outer = &outer->parent()) id.name = std::string(id.parent());
    if (const std::optional<Tier> tier = tier_of(*outer)) return {{*tier, id.name}};
    if (!users_) index_users();
    return (*users_)[model_.find(*outer, id.name)];
  }

  void index_users() {
    users_.emplace();
    for (const network::Row& group : model_.all(catalog::port_group()))
      for (const network::Row* on : model_.switches_of(group))
        (*users_)[&group].emplace(Tier::switches, on->label());
    for (const RowKind* kind : catalog::row_kinds())
      for (const network::Row& row : model_.all(*kind)) index_references(row);
  }

  void index_references(const network::Row& row) {
    const network::Row* outer = &row;
    while (outer->parent != nullptr) outer = outer->parent;
    const std::optional<Tier> tier = tier_of(*outer->kind);
    for (const RowKey& key : row.kind->keys)
      if (tier && key.refers_to != nullptr && !key.is_map())
        for (const network::Row* used : model_.references(row, key.field.name))
          (*users_)[used].emplace(*tier, outer->label());
  }

  Picture::Key drawn_as(const Picture::Key& key) const {
    return part_of_.contains(key) ? part_of_.at(key) : key;
  }

  void add_problem(const Finding& trouble) {
    if (desired_.nodes.contains(trouble.host)) unwell(trouble.host, "has problems");
    if (const RowKind* kind = catalog::find_row_kind(trouble.resource.kind))
      for (const Picture::Key& key : boxes_of(*kind, trouble.resource))
        if (const auto found = picture_.boxes.find(drawn_as(key)); found != picture_.boxes.end())
          unwell(found->second, "has problems");
  }

  void link(Picture::Key upper, Picture::Key lower) {
    picture_.links.emplace(std::move(upper), std::move(lower));
  }

  void mark_box(const Picture::Key& key, Verb verb) {
    if (part_of_.contains(key)) return mark_box(part_of_.at(key), Verb::update);
    Verb& marked = box(key.first, key.second).verb;
    if (marked == Verb::none || verb != Verb::update) marked = verb;
  }

  void unwell(const std::string& node, std::string how) { unwell(box(Tier::nodes, node), std::move(how)); }

  static void unwell(Picture::Box& of, std::string how) {
    if (!std::exchange(of.is_unwell, true)) of.lines.insert(of.lines.begin(), std::move(how));
  }

  void add_found(const survey::NodeStatus& node) {
    std::vector<std::string> services;
    if (!node.reachable) unwell(node.name, "unreachable");
    for (const survey::ServiceStatus& service : node.services) {
      if (!service.wanted) continue;
      services.push_back(service.name);
      if (service.state != "running" && service.state != "maintenance")
        unwell(node.name, service.name + ' ' + service.state);
    }
    std::ranges::replace(box(Tier::nodes, node.name).lines, std::string("services: auto"),
                         join(services, ", "));
  }

  void add_node(const NodeSpec& node) {
    std::vector<std::string>& lines = box(Tier::nodes, node.name).lines;
    lines = {node.address, node.auto_services ? "services: auto" : join(node.services, ", ")};
    if (node.state != "present") lines.push_back(node.state);
    if (!node.zone.empty()) lines.push_back("zone " + node.zone);
    for (const BgpLink& each : bgp_links(desired_.cluster.name, node)) {
      part_of_[{Tier::routers, bgp_router(node.name)}] =
          part_of_[{Tier::switches, each.logical_switch}] = {Tier::nodes, node.name};
      box(Tier::beyond, peer_name(node.name, each.interface)).lines = {"BGP"};
      link({Tier::nodes, node.name}, {Tier::beyond, peer_name(node.name, each.interface)});
    }
  }

  void add_router(const RowSpec& router) {
    const Picture::Key key{Tier::routers, router.name};
    if (part_of_.contains(key)) return;
    std::vector<std::string>& lines = box(key.first, key.second).lines;
    for (const UplinkSpec& uplink : router.uplinks) {
      const std::vector<std::string>& nodes = uplink.uses_bgp() ? uplink.bgp : uplink.nodes;
      if (!uplink.uses_bgp())
        lines.push_back(uplink.vlan ? uplink.physnet + ", VLAN " + std::to_string(*uplink.vlan)
                                    : "physnet " + uplink.physnet);
      lines.push_back((uplink.uses_bgp() ? "uplink via " : "gateways ") + join(nodes, ", "));
      if (!uplink.uses_bgp()) lines.insert(lines.end(), uplink.addresses.begin(), uplink.addresses.end());
      for (const std::string& node : nodes) link(key, {Tier::nodes, node});
      Picture::Uplink& shared =
          picture_.uplinks[uplink.uses_bgp() ? "BGP uplink" : "physnet " + uplink.physnet];
      shared.routers.insert(key);
      shared.gateways.insert(nodes.begin(), nodes.end());
    }
    if (router.uplinks.empty()) add_gateways(model_, model_.at(router), key);
    for (const std::string& peer : router.texts("peers")) lines.push_back("peers with " + peer);
    for (const RowSpec* rule : desired_.rows_in(router, catalog::nat()))
      if (std::string line = (rule->text("type") == "snat" ? "SNAT " : "NAT ") + rule->text("external-ip");
          lines.empty() || lines.back() != line)
        lines.push_back(std::move(line));
    for (const std::string& name : router.texts("load-balancers")) link({Tier::load_balancers, name}, key);
  }

  /// The gateways of a router that has plain tables instead of an uplink.
  void add_gateways(const network::Model& model, const network::Row& router, const Picture::Key& key) {
    std::vector<std::string> nodes;
    for (const network::Gateway& gateway : gateways_of(model, router))
      std::ranges::copy(gateway.chassis(), std::back_inserter(nodes));
    for (const std::string& node : nodes) link(key, {Tier::nodes, node});
    if (!nodes.empty()) picture_.boxes.at(key).lines.push_back("gateways " + join(nodes, ", "));
  }

  static bool is_unmanaged(const network::Row& row) {
    return row.manager() != network::Manager::configuration;
  }

  /// Names of other managers need not be unique, so the UUID is the key.
  Picture::Key live_box(const network::Row& row) {
    const Tier tier = tier_of(*row.kind).value();
    if (!is_unmanaged(row)) return {tier, row.label()};
    const Picture::Key key{tier, row.label() + ' ' + row.uuid.text()};
    const auto [found, is_new] =
        picture_.boxes.try_emplace(key, make_box(tier, row.kind->one + (' ' + row.label()), row.label()));
    if (is_new) found->second.lines = {"unmanaged"};
    return key;
  }

  /// Of a database, only those with an unmanaged router.
  void add_peerings(const network::Model& model) {
    for (const network::Row& port : model.all(catalog::logical_router_port())) {
      const network::Row* peer = model.named(catalog::logical_router_port(), peer_of(port));
      if (peer_of(port).empty() || peer == nullptr) continue;
      if (model.is_complete() && !is_unmanaged(*port.parent) && !is_unmanaged(*peer->parent)) continue;
      const Picture::Key one = drawn_as(live_box(*port.parent));
      const Picture::Key other = drawn_as(live_box(*peer->parent));
      if (one != other) link(std::min(one, other), std::max(one, other));
    }
  }

  void add_unmanaged(const network::Model& live) {
    for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_switch()})
      for (const network::Row& row : live.all(*kind)) {
        for (const network::Link& each : live.links_of(row))
          if (is_unmanaged(each.router()) || is_unmanaged(*each.on))
            link(live_box(each.router()), live_box(*each.on));
        for (const network::Row* balancer : live.load_balancers_of(row))
          if (is_unmanaged(*balancer) || is_unmanaged(row)) link(live_box(*balancer), live_box(row));
        if (!is_unmanaged(row)) continue;
        if (kind == &catalog::logical_router())
          add_gateways(live, row, live_box(row));
        else
          add_segment(live, row, live_box(row), {});
      }
    for (const network::Row& row : live.all(catalog::load_balancer()))
      for (const auto& [vip, backends] : is_unmanaged(row) ? row.map("vips") : TextMap())
        picture_.boxes.at(live_box(row)).lines.push_back(vip);
    add_peerings(live);
    add_groups(live);
  }

  /// Of a database, only the unmanaged groups.
  void add_groups(const network::Model& model) {
    for (const network::Row& group : model.all(catalog::port_group())) {
      std::map<const network::Row*, std::size_t> members;  // by switch
      if (is_unmanaged(group) == model.is_complete())
        for (const network::Row* port : model.references(group, "ports")) ++members[port->parent];
      for (const auto& [on, count] : members)
        if (const auto found = picture_.boxes.find(live_box(*on)); found != picture_.boxes.end())
          found->second.lines.push_back('@' + group.label() + ": " + count_of(count, "port", "ports"));
    }
  }

  void add_switch(const RowSpec& row) {
    const Picture::Key key{Tier::switches, row.name};
    if (part_of_.contains(key)) return;
    box(key.first, key.second);
    add_segment(model_, model_.at(row), key, row.texts("subnet"));
    for (const std::string& name : row.texts("load-balancers")) link({Tier::load_balancers, name}, key);
  }

  void add_segment(const network::Model& model, const network::Row& on, const Picture::Key& key,
                   const std::vector<std::string>& subnets) {
    std::vector<std::string>& lines = picture_.boxes.at(key).lines;
    lines.push_back(count_of(model.children(on, catalog::logical_switch_port()).size(), "port", "ports"));
    std::ranges::copy(subnets, std::back_inserter(lines));
    if (!model.localnets_of(on).empty()) picture_.boxes.at(key).kind = Picture::Kind::uplink;
    for (const network::Row* port : model.localnets_of(on))
      lines.push_back("physnet " + physnet_of(*port) +
                      (vlan_of(*port) == 0 ? "" : ", VLAN " + std::to_string(vlan_of(*port))));
    for (const network::Link& each : model.links_of(on)) {
      if (part_of_.contains({Tier::routers, each.router().label()})) continue;
      link(live_box(each.router()), key);
      for (const Prefix& own : networks_of(*each.router_port))
        lines.push_back("gateway " + (subnets.empty() ? cidr_text(own) : own.address.text()));
    }
  }

  const Desired& desired_;
  network::Model model_;
  Picture picture_;
  std::optional<std::map<const network::Row*, std::set<Picture::Key>>> users_;  ///< built on first use
  std::map<Picture::Key, Picture::Key> part_of_;  ///< rows that `bgp` and `uplink` stand for are not drawn
};

}  // namespace

std::string Picture::Box::marked_title() const {
  const char* mark = verb == Verb::none     ? ""
                     : verb == Verb::create ? "+ "
                     : verb == Verb::remove ? "− "
                                            : "~ ";
  return mark + std::string(is_unwell ? "! " : "") + title;
}

Picture make_picture(const Desired& desired, const survey::Status* status, const Plan* plan) {
  Painter painter(desired);
  if (status) painter.add_found(*status);
  std::map<ResourceId, Verb> planned;
  if (plan)
    for (const Change& change : plan->changes) planned.emplace(change.id, change.verb);
  painter.mark_all(!plan && status ? status->pending.verbs : planned);
  return std::move(painter).finish();
}

}  // namespace kiln::render
