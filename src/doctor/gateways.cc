#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "doctor/checks.h"
#include "health/chassis_doubts.h"
#include "health/gateway_state.h"
#include "health/live_network.h"
#include "network/routing_table.h"
#include "resources/nb/rows.h"

// The check `gateways`: routers that have no way to the outside although their rows are right, and their BFD
// sessions.

namespace kiln::doctor {
namespace {

bool are_all_drained(const Patient& patient, const std::vector<std::string>& chassis) {
  return !chassis.empty() && std::ranges::all_of(chassis, [&](const std::string& name) {
    return patient.desired().nodes.contains(name) && patient.context.node(name).drained();
  });
}

class BfdJudge {
 public:
  BfdJudge(const Patient& patient, Examination& found)
      : patient_(patient), found_(found), model_(resources::live_model(patient.context)) {
    for (const Database database : kClustered)
      if (const auto* rows = patient.facts().seen<RowsSeen>(kCluster, health::bfd_status_look(database)))
        for (const auto& [uuid, row] : rows->rows()) {
          Session& session = sessions_[{text_in(row, "logical_port"), text_in(row, "dst_ip")}];
          if (database == Database::northbound) session.status = text_in(row, "status");
          session.southbound = database == Database::southbound ? uuid.text() : "";
        }
  }

  void judge() {
    std::set<const network::Row*> routers;
    for (const network::Row& row : model_.all(catalog::bfd())) {
      const network::Row* port = model_.named(catalog::logical_router_port(), row.text("logical-port"));
      if (port == nullptr || port->parent->manager() == network::Manager::other) continue;
      if (note_unknown(patient_, kCluster, health::bfd_status_look(Database::northbound), found_)) return;
      judge_session(row, *port);
      routers.insert(port->parent);
    }
    for (const network::Row* router : routers) judge_routes(*router);
  }

 private:
  struct Session {
    std::string status;
    std::string southbound;  ///< the UUID of its row there
  };
  const Session& session_of(const network::Row& row) {
    return sessions_[{row.text("logical-port"), row.text("dst-ip")}];
  }

  void judge_session(const network::Row& row, const network::Row& port) {
    const Session& session = session_of(row);
    const std::string subject = "router/" + port.parent->label();
    const std::string name = fmt::format("the BFD session of {} with {}", port.name(), row.text("dst-ip"));
    const auto gateway =
        std::ranges::find_if(health::live_gateways(patient_.context), [&](const health::LiveGateway& one) {
          return one.port.empty() ? one.router == port.parent->name() : one.port == port.name();
        });
    const bool is_gateway = gateway != health::live_gateways(patient_.context).end();
    if (session.status == "down" && is_gateway && are_all_drained(patient_, gateway->candidates))
      found_.notes.push_back(name + " is down during the maintenance of " +
                             join(gateway->candidates, " and "));
    else if (session.status == "down" || session.status == "init")
      found_.warn(subject, name + " is " + (session.status == "down" ? "down" : "not up yet"),
                  "check that the next hop is reachable and runs BFD");
    if (session.status != "up" || !is_gateway || !gateway->active) return;
    const std::string doubt =
        gateway->active->empty()
            ? "no chassis runs it"
            : health::doubt_about_chassis(patient_.context, *gateway->active, patient_.now);
    if (!doubt.empty())
      found_.fail(
          subject, fmt::format("{} is still up and its routes are in use, although {}", name, doubt),
          fmt::format(
              "repair the chassis; to withdraw the routes until then, run `ovn-sbctl set BFD {} status=down`",
              session.southbound.empty() ? "UUID" : session.southbound));
  }

  /// ovn-northd leaves out a route whose session is down.
  void judge_routes(const network::Row& router) {
    const network::RoutingTable table(model_, router);
    const auto is_down = [&](const network::RoutingTable::Entry& route) {
      const network::Row* session = route.row == nullptr ? nullptr : model_.reference(*route.row, "bfd");
      return session != nullptr && session_of(*session).status == "down";
    };
    std::set<std::string> dead;
    for (const network::RoutingTable::Entry& route : table.entries()) {
      const auto takes_over = [&](const network::RoutingTable::Entry& other) {
        return other.port != nullptr && !is_down(other) &&
               (other.table == route.table || other.table.empty()) &&
               (other.is_by_source == route.is_by_source ? other.prefix.length <= route.prefix.length &&
                                                               other.prefix.contains(route.prefix.address)
                                                         : !other.is_by_source && other.prefix.length == 0);
      };
      if (is_down(route) && std::ranges::none_of(table.entries(), takes_over))
        dead.insert(cidr_text(route.prefix));
    }
    if (!dead.empty())
      found_.fail("router/" + router.label(),
                  fmt::format("no next hop for {} has a BFD session that is up, so those packets are dropped",
                              names_in_short({dead.begin(), dead.end()})),
                  "repair a next hop or its BFD daemon");
  }

  const Patient& patient_;
  Examination& found_;
  const network::Model& model_;
  std::map<std::pair<std::string, std::string>, Session> sessions_;  ///< by port and peer
};

}  // namespace

std::vector<Probe> doctor_gateway_probes(const Desired& desired) {
  if (desired.mode() == Mode::chassis || desired.rows_of(catalog::bfd()).empty()) return {};
  std::vector<Probe> probes = health::chassis_doubt_probes();
  for (const Database database : kClustered) probes.push_back({kCluster, health::bfd_status_look(database)});
  return probes;
}

void judge_gateways(const Patient& patient, Examination& found) {
  std::map<std::string, std::vector<const health::LiveGateway*>> routers;
  for (const health::LiveGateway& gateway : health::live_gateways(patient.context))
    if (gateway.spec != nullptr || gateway.of_provider != nullptr)
      routers[gateway.router].push_back(&gateway);
  for (const auto& [name, gateways] : routers) {
    const network::Row& router =
        *resources::live_model(patient.context).named(catalog::logical_router(), name);
    if (!is_for_bgp(router) && std::ranges::all_of(gateways, [&](const health::LiveGateway* one) {
          return one->active == "" && are_all_drained(patient, one->candidates);
        }))
      found.warn("router/" + name,
                 "it does not reach the outside, because all its gateway nodes are in maintenance",
                 "end the maintenance of " + join(gateways.front()->candidates, " or "));
  }
  note_idle_floating_ips(patient, found);
  found.passed = "every router has a gateway node in service";
  if (patient.desired().rows_of(catalog::bfd()).empty()) return;
  BfdJudge(patient, found).judge();
  found.passed += "; their BFD sessions are up";
}

}  // namespace kiln::doctor
