#include "resources/central/listen_target.h"

#include <algorithm>
#include <vector>

#include "resources/central/central.h"
#include "resources/context.h"

namespace kiln::resources {
namespace {

bool has_ipv6_address(const NodeSpec* node) {
  return node->address.contains(':');
}

std::string ipv4_target(Database database, ListenerRole role) {
  return "pssl:" + std::to_string(client_port(database)) + (role == ListenerRole::chassis ? "" : ":0.0.0.0");
}

bool listens_on_ipv4_now(const Context& context, Database database) {
  const auto* rows = context.facts.seen<RowsSeen>(kCluster, connections_look(database));
  if (!rows) return false;
  return std::ranges::any_of(rows->owned(context.mark(listener_id(database))), [&](const Uuid& uuid) {
    const std::string target = column(rows->rows().at(uuid), "target").as_string().value_or("");
    return target == ipv4_target(database, ListenerRole::none) ||
           target == ipv4_target(database, ListenerRole::chassis);
  });
}

bool needs_ipv4_socket(const Context& context, Database database) {
  const std::vector<const NodeSpec*>& centrals = context.nodes_with("central");
  if (std::ranges::any_of(centrals, has_ipv6_address)) return false;
  return std::ranges::any_of(centrals, [&](const NodeSpec* node) {
    const auto* host = context.facts.seen<HostSeen>(node->name, HostLook{});
    // An unreachable node may be the one that needs it.
    return host ? !host->dual_stack : listens_on_ipv4_now(context, database);
  });
}

}  // namespace

std::string listen_target(const Context& context, Database database, ListenerRole role) {
  if (needs_ipv4_socket(context, database)) return ipv4_target(database, role);
  return "pssl:" + std::to_string(client_port(database)) +
         (role == ListenerRole::chassis ? ":[::0]" : ":[::]");
}

void check_listen_address(const Context& context, Diags& diags) {
  const std::vector<const NodeSpec*>& centrals = context.nodes_with("central");
  const auto with_ipv6 = std::ranges::find_if(centrals, has_ipv6_address);
  if (with_ipv6 == centrals.end()) return;
  for (const NodeSpec* node : centrals) {
    const auto* host = context.facts.seen<HostSeen>(node->name, HostLook{});
    if (!host || host->dual_stack || has_ipv6_address(node)) continue;
    Diag& diag =
        diags.error("bad-value", node->places.at("address"),
                    "the databases listen on [::] because " + (*with_ipv6)->name +
                        " has an IPv6 address, but " + node->name + " does not accept IPv4 on such a socket");
    diag.severity = context.desired.safety.severity_of_doubts();
    diag.help = "enable IPv6 and set net.ipv6.bindv6only=0 on " + node->name +
                ", or use one address family for all central nodes";
  }
}

}  // namespace kiln::resources
