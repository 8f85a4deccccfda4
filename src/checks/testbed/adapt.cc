#include "checks/testbed/adapt.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/option_flag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/paths/gateways.h"
#include "checks/paths/network.h"
#include "checks/probes/limits.h"
#include "model/id.h"
#include "network/ports.h"
#include "network/translations.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

constexpr std::int64_t kHighestPriority = 32767;

class Adaptation {
 public:
  Adaptation(const ovsdb::Tables& tables, const Chassis& chassis)
      : tables_(tables), model_(rows::Overlay(tables)), chassis_(chassis) {}

  ovsdb::Transaction make() && {
    for (const RowKind* kind : {&catalog::ha_chassis_group(), &catalog::logical_router_port()})
      for (const network::Row& holder : model_.all(*kind)) move_best_members(holder);
    for (const auto& [uuid, row] : table_in(tables_, "Logical_Router_Port"))
      adapt_map("Logical_Router_Port", uuid, row, "options");
    for (const auto& [uuid, row] : table_in(tables_, "Logical_Router")) {
      adapt_map("Logical_Router", uuid, row, "options");
      if (turns_on(option_in(row, "dynamic-routing"))) add_default_routes(uuid, row);
    }
    for (const auto& [uuid, row] : table_in(tables_, "Logical_Switch"))
      adapt_map("Logical_Switch", uuid, row, "other_config");
    for (const network::Row& port : model_.all(catalog::logical_switch_port())) adapt_port(port);
    for (const network::Row& port : model_.all(catalog::logical_router_port()))
      for (const Ip& ip : network::ips_of(port)) router_addresses_.emplace(ip, port.parent);
    for (const auto& [uuid, row] : table_in(tables_, "Load_Balancer")) adapt_balancer(uuid, row);
    for (const auto& [uuid, row] : table_in(tables_, "QoS"))
      update("QoS", uuid, {{"bandwidth", ovsdb::Value::string_map({})}});
    for (const auto& [uuid, row] : table_in(tables_, "Copp"))
      update("Copp", uuid, {{"meters", ovsdb::Value::string_map({})}});
    for (const auto& [uuid, row] : table_in(tables_, "BFD"))
      changes_.emplace_back(ovsdb::Delete{"BFD", ovsdb::by_uuid(uuid)});
    add_control_ports();
    for (const Uuid& on : anchored_switches(model_))
      for (std::size_t position = 0; position < kMostChassis; ++position)
        add_port(anchor_port(on, position), ovsdb::by_uuid(on));
    return std::move(changes_);
  }

 private:
  void update(const char* table, const Uuid& uuid, ovsdb::Row columns) {
    changes_.emplace_back(ovsdb::Update{table, ovsdb::by_uuid(uuid), std::move(columns)});
  }

  /// The sandbox's chassis replaces the best member that stays up, and the stopped chassis the best member
  /// that fails. The other members name chassis that do not exist, so OVN ignores them.
  void move_best_members(const network::Row& holder) {
    const Candidates best = candidates_of(members_of(model_, holder), chassis_);
    std::int64_t surviving = best.surviving && best.stopped ? best.surviving->priority : kHighestPriority;
    if (best.stopped) {
      std::int64_t stopped = best.stopped->priority;
      // OVN breaks a tie by name, and the names change.
      if (best.surviving && stopped == surviving) {
        stopped = best.starts_on_stopped() ? 1 : 0;
        surviving = 1 - stopped;
      }
      update(best.stopped->row->kind->table, best.stopped->row->uuid,
             {{"chassis_name", kStoppedChassis}, {"priority", stopped}});
    }
    if (best.surviving)
      update(best.surviving->row->kind->table, best.surviving->row->uuid,
             {{"chassis_name", kSandboxChassis}, {"priority", surviving}});
  }

  void adapt_map(const char* table, const Uuid& uuid, const ovsdb::Row& row, const char* name) {
    const std::map<std::string, std::string> before = ovsdb::column(row, name).as_string_map();
    std::map<std::string, std::string> after = before;
    std::erase_if(after, [](const auto& pair) {
      return pair.first.starts_with("dynamic-routing") || pair.first.starts_with("vif-plug") ||
             pair.first == "iface-id-ver" || pair.first == "activation-strategy" ||
             pair.first == "affinity_timeout" || pair.first == "ct-zone-limit";
    });
    if (const auto found = after.find("chassis"); found != after.end() && chassis_.any_is_up(found->second))
      found->second = kSandboxChassis;
    if (const auto found = after.find("requested-chassis");
        found != after.end() && chassis_.any_is_up(found->second))
      after.erase(found);
    if (const auto found = before.find("chassis"); found != before.end() && chassis_.fails(found->second))
      after["chassis"] = kStoppedChassis;
    if (after != before) update(table, uuid, {{name, ovsdb::Value::string_map(after)}});
  }

  void adapt_balancer(const Uuid& uuid, const ovsdb::Row& row) {
    adapt_map("Load_Balancer", uuid, row, "options");
    if (ovsdb::column(row, "health_check").empty()) return;
    ovsdb::Row copy;
    for (const char* const name : {"vips", "protocol", "ip_port_mappings", "health_check"})
      if (!ovsdb::column(row, name).empty()) copy[name] = ovsdb::column(row, name);
    const std::string name = fmt::format("monitored{}", changes_.size());
    const std::vector<Uuid> routers = routers_that_monitor(uuid);
    if (!routers.empty()) use_unreachable_vips(copy);
    changes_.emplace_back(ovsdb::Insert{"Load_Balancer", std::move(copy), {}, name});
    for (const Uuid& router : routers)
      changes_.emplace_back(ovsdb::Mutate{
          "Logical_Router", ovsdb::by_uuid(router), {{"load_balancer", "insert", ovsdb::NamedUuid{name}}}});
    update("Load_Balancer", uuid, {{"health_check", {}}});
  }

  /// A health check can use the address of a router only if its load balancer is on that router.
  std::vector<Uuid> routers_that_monitor(const Uuid& uuid) const {
    const network::Row* const balancer = model_.find(catalog::load_balancer(), uuid);
    std::set<Ip> sources;
    for (const auto& [backend, text] : balancer->map("ip-port-mappings"))
      if (const std::optional<Ip> source = network::read_backend_mapping(text).source)
        sources.insert(*source);
    std::vector<Uuid> routers;
    for (const Ip& source : sources)
      for (auto [at, end] = router_addresses_.equal_range(source); at != end; ++at)
        if (std::ranges::count(model_.load_balancers_of(*at->second), balancer) > 0)
          routers.push_back(at->second->uuid);
    return routers;
  }

  /// Gives each health check of the copy a VIP in 0.0.0.0/8 or ::/96, where no packet goes.
  void use_unreachable_vips(ovsdb::Row& copy) {
    const TextMap backends = ovsdb::column(copy, "vips").as_string_map();
    TextMap vips;
    std::vector<ovsdb::Atom> checks;
    for (const Uuid& check : ovsdb::column(copy, "health_check").as_uuids()) {
      const auto vip =
          backends.find(text_in(table_in(tables_, "Load_Balancer_Health_Check").at(check), "vip"));
      if (vip == backends.end()) continue;
      const std::string unused =
          network::ServiceAddress{{vip->first.starts_with('['), changes_.size()}, 1}.text();
      const std::string name = fmt::format("check{}", changes_.size());
      vips[unused] = vip->second;
      checks.emplace_back(ovsdb::NamedUuid{name});
      changes_.emplace_back(ovsdb::Insert{"Load_Balancer_Health_Check", {{"vip", unused}}, {}, name});
    }
    copy["vips"] = ovsdb::Value::string_map(vips);
    copy["health_check"] = ovsdb::Value::set(std::move(checks));
  }

  void adapt_port(const network::Row& port) {
    const char* const table = "Logical_Switch_Port";
    const std::string& type = port.text("type");
    if (is_host_port(port) || !has_simulated_host(port))
      adapt_map(table, port.uuid, *port.columns, "options");
    else
      update(table, port.uuid, {{"options", ovsdb::Value::string_map({})}});
    if (has_simulated_host(port) && type != "localport" && (!type.empty() || port.is_set("parent-name")))
      update(table, port.uuid,
             {{"type", ""}, {"parent_name", {}}, {"tag", {}}, {"tag_request", {}}, {"ha_chassis_group", {}}});
    if (virtual_parents(model_, port).empty()) return;
    changes_.emplace_back(
        ovsdb::Mutate{"Logical_Switch", ovsdb::by_uuid(port.parent->uuid), {{"ports", "delete", port.uuid}}});
    changes_.emplace_back(ovsdb::Insert{"Logical_Switch", {{"ports", port.uuid}}, {}, ""});
  }

  /// The routes lead to a peer on the first port that a routing daemon uses.
  void add_default_routes(const Uuid& router, const ovsdb::Row& row) {
    std::set<std::string> links;
    for (const Uuid& uuid : ovsdb::column(row, "ports").as_uuids())
      if (const ovsdb::Row& port = table_in(tables_, "Logical_Router_Port").at(uuid);
          !option_in(port, "routing-protocol-redirect").empty())
        links.insert(text_in(port, "name"));
    if (links.empty()) return;
    std::set<std::string> prefixes{"0.0.0.0/0", "::/0"};
    for (const Uuid& uuid : ovsdb::column(row, "static_routes").as_uuids())
      if (const ovsdb::Row& route = table_in(tables_, "Logical_Router_Static_Route").at(uuid);
          text_in(route, "policy") != "src-ip")
        prefixes.erase(text_in(route, "ip_prefix"));
    for (const std::string& prefix : prefixes) {
      const std::string name = "route" + std::to_string(changes_.size());
      const ovsdb::Row route{{"ip_prefix", prefix}, {"nexthop", "fe80::1"}, {"output_port", *links.begin()}};
      changes_.emplace_back(ovsdb::Insert{"Logical_Router_Static_Route", route, {}, name});
      changes_.emplace_back(ovsdb::Mutate{
          "Logical_Router", ovsdb::by_uuid(router), {{"static_routes", "insert", ovsdb::NamedUuid{name}}}});
    }
  }

  void add_control_ports() {
    const ovsdb::Row acl{
        {"direction", "from-lport"}, {"priority", 1}, {"match", "ip4"}, {"action", "reject"}};
    changes_.emplace_back(ovsdb::Insert{"ACL", acl, {}, "acl"});
    changes_.emplace_back(ovsdb::Insert{
        "Logical_Switch", {{"name", kControlInterface}, {"acls", ovsdb::NamedUuid{"acl"}}}, {}, ""});
    for (std::size_t position = 0; position < kMostChassis; ++position)
      add_port(control_port(position), {{"name", "==", kControlInterface}});
  }

  void add_port(const std::string& name, const ovsdb::Where& of_switch) {
    const std::string id = "port" + std::to_string(changes_.size());
    changes_.emplace_back(ovsdb::Insert{"Logical_Switch_Port", {{"name", name}}, {}, id});
    changes_.emplace_back(
        ovsdb::Mutate{"Logical_Switch", of_switch, {{"ports", "insert", ovsdb::NamedUuid{id}}}});
  }

  const ovsdb::Tables& tables_;
  network::Model model_;
  const Chassis& chassis_;
  ovsdb::Transaction changes_;
  std::multimap<Ip, const network::Row*> router_addresses_;
};

}  // namespace

std::set<std::string> chassis_named_in(const ovsdb::Tables& tables) {
  std::set<std::string> names;
  for (const auto& [name, table] : tables)
    for (const auto& [uuid, row] : table)
      for (const std::string& list :
           {text_in(row, "chassis_name"), option_in(row, "chassis"), option_in(row, "requested-chassis")})
        for (const std::string& one : split(list, ',')) names.insert(one);
  return names;
}

std::set<Uuid> anchored_switches(const network::Model& model) {
  std::set<Uuid> switches;
  for (const network::Row& router : model.all(catalog::logical_router()))
    for (const network::Link& link : model.links_of(router))
      if (!model.localnets_of(*link.on).empty() && is_distributed(model, *link.router_port)) {
        switches.insert(link.on->uuid);
        break;
      }
  return switches;
}

ovsdb::Transaction adapt_to_sandbox(const ovsdb::Tables& tables, const Chassis& chassis) {
  return Adaptation(tables, chassis).make();
}

std::string unknown_gateway_chassis(const network::Model& model, const Chassis& chassis) {
  for (const network::Row& router : model.all(catalog::logical_router()))
    for (const network::Gateway& gateway : gateways_of(model, router))
      for (const std::string& name : gateway.chassis())
        if (chassis.is_unknown(name) && !chassis.any_is_up(join(gateway.chassis(), ","))) return name;
  return "";
}

}  // namespace kiln::checks
