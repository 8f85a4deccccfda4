#include "resources/central/admitted.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"
#include "resources/central/rbac.h"
#include "resources/context.h"
#include "resources/host/certificate.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/provider/files.h"
#include "resources/provider/provider.h"
#include "resources/relay/relay.h"

namespace kiln::resources {
namespace {

constexpr int kGenevePort = 6081;  ///< RFC 8926
constexpr int kVxlanPort = 4789;   ///< RFC 7348

struct TunnelEnd {
  std::string chassis;
  std::string ip;
  int port;
};

int tunnel_port(const std::string& type) {
  return type == "vxlan" ? kVxlanPort : kGenevePort;
}

std::vector<TunnelEnd> registered_ends(const Facts& facts) {
  std::vector<TunnelEnd> ends;
  if (const auto* encaps = facts.seen<RowsSeen>(kCluster, encaps_look()))
    for (const auto& [uuid, row] : encaps->rows())
      if (const auto ip = IpAddress::parse(column(row, "ip").as_string().value_or("")))
        ends.push_back({column(row, "chassis_name").as_string().value_or(""), ip->text,
                        tunnel_port(column(row, "type").as_string().value_or(""))});
  return ends;
}

/// Nobody here knows the chassis of other people's centrals, unless the file names them.
void admit_tunnels(const Context& context, Admitted& all) {
  const std::vector<std::string>& others = context.desired.firewall.chassis;
  if (context.desired.has_external_databases() && others.empty()) return;
  for (const NodeSpec* node : context.nodes_with("chassis"))
    for (const std::string& type : node->encap.types)
      for (const auto& peers : {node->encap_ips(), others})
        all[tunnel_port(type)].insert(peers.begin(), peers.end());
}

/// What somebody may reach; each has what those before it have.
enum class Rank { chassis, client, member };

void admit(Admitted& to, const std::string& address, Rank rank) {
  to[client_port(Database::southbound)].insert(address);
  if (rank >= Rank::client)
    for (const int port : {client_port(Database::northbound), kUnrestrictedPort}) to[port].insert(address);
  if (rank == Rank::member)
    for (const Database database : kClustered) to[raft_port(database)].insert(address);
}

/// Any other port in the rules is one of the network provider.
bool is_ovn_port(int port) {
  return port == kGenevePort || port == kVxlanPort || port == kUnrestrictedPort || port == kRelayPort ||
         std::ranges::any_of(kClustered, [&](Database database) {
           return port == client_port(database) || port == raft_port(database);
         });
}

bool has_provider_files(const Context& context, const HostName& node) {
  return context.facts.seen(node, FileLook{provider_configuration_path()});
}

/// A provider that is to go keeps its rules until it has stopped.
void admit_leaving_providers(const Context& context, Admitted& all) {
  for (const auto& [name, node] : context.desired.nodes) {
    if (!has_provider_files(context, name) || runs_provider(context.desired, context.placement, name))
      continue;
    admit(all, node.address, Rank::client);
    for (const auto& [port, peers] : admitted_on(context.facts, name))
      if (!is_ovn_port(port)) all.emplace(port, peers);
  }
}

/// A relay that is to go keeps its rules until it has stopped, unless its whole node or the database goes.
bool keeps_relay_rules(const Context& context, const HostName& node) {
  return has_unwanted_relay(context, node) && context.node(node).stays() &&
         !context.placement.centrals.empty();
}

void admit_relay(Admitted& all, const NodeSpec& relay) {
  for (const int port : {client_port(Database::southbound), kUnrestrictedPort})
    all[port].insert(relay.address);
}

Admitted admitted_by_file(const Context& context) {
  Admitted all;
  admit_tunnels(context, all);
  for (const std::string& network : context.desired.firewall.chassis) admit(all, network, Rank::chassis);
  for (const std::string& network : context.desired.firewall.clients) admit(all, network, Rank::client);
  for (const auto& [name, node] : context.desired.nodes) {
    if (context.placement.has(name, "chassis")) admit(all, node.address, Rank::chassis);
    if (node.stays() && (node.client || !clients_on(context.desired, name).empty()))
      admit(all, node.address, Rank::client);
    if (context.placement.has(name, "central")) admit(all, node.address, Rank::member);
    if (!runs_provider(context.desired, context.placement, name)) continue;
    admit(all, node.address, Rank::client);
    const ProviderSpec& provider = context.desired.provider;
    for (const int port : {provider.port, provider.identity_port})
      all[port].insert(provider.clients.begin(), provider.clients.end());
  }
  for (const NodeSpec* relay : relay_nodes(context)) admit_relay(all, *relay);
  return all;
}

bool is_among(const IpAddress& peer, const std::set<std::string>& listed) {
  return listed.contains(peer.text) || std::ranges::any_of(listed, [&](const std::string& text) {
           const auto network = IpInterface::parse(text);
           return network && network->contains(peer);
         });
}

}  // namespace

const char* protocol_of(int port) {
  return port == kGenevePort || port == kVxlanPort ? "udp" : "tcp";
}

Admitted admitted(const Context& context) {
  Admitted all = admitted_by_file(context);
  admit_leaving_providers(context, all);
  for (const TunnelEnd& end : registered_ends(context.facts)) {
    if (!context.desired.nodes.contains(end.chassis) ||
        is_among({end.ip, end.ip.contains(':')}, all[end.port]))
      continue;
    // A chassis writes these rows: that keeps an address in, and gets none in.
    const auto lacks = [&](const NodeSpec* node) {
      const Admitted now = admitted_on(context.facts, node->name);
      return now.contains(end.port) && !now.at(end.port).contains(end.ip);
    };
    if (std::ranges::none_of(context.nodes_with("chassis"), lacks)) all[end.port].insert(end.ip);
  }
  // Any node may say that it is a member: that keeps it in, and gets nobody in.
  std::set<std::string> inside;
  for (const HostName& central : context.placement.centrals)
    inside.merge(admitted_on(context.facts, central)[raft_port(Database::northbound)]);
  const auto keep = [&](const std::string& server) {
    for (const std::string& address : addresses_in(server))
      if (inside.empty() || inside.contains(address)) admit(all, address, Rank::member);
  };
  for (const auto& [database, members] : context.memberships) {
    for (const auto& [server, id] : members.servers) keep(server);
    for (const auto& [node, server] : members.addresses) keep(server);
  }
  for (const auto& [name, node] : context.desired.nodes)
    if (context.facts.seen(name, FileLook{controller_environment_path()}))
      admit(all, node.address, Rank::chassis);
  for (const auto& [name, node] : context.desired.nodes)
    if (has_unwanted_relay(context, name)) admit_relay(all, node);
  return all;
}

bool admits_for_now(const Context& context) {
  return !context.placement.centrals.empty() && context.desired.firewall.manage != "none" &&
         (admitted(context) != admitted_by_file(context) ||
          std::ranges::any_of(context.desired.nodes,
                              [&](const auto& named) { return keeps_relay_rules(context, named.first); }));
}

Admitted admitted_to(const Context& context, const HostName& node, Admitted all) {
  // A relay admits the same peers as the southbound database.
  const bool is_relay =
      runs_relay(context.desired, context.placement, node) || keeps_relay_rules(context, node);
  if (const auto peers = all.find(client_port(Database::southbound)); is_relay && peers != all.end())
    all[kRelayPort] = peers->second;
  std::erase_if(all, [&](const auto& of) {
    if (context.desired.firewall.manage != "none" && of.first == kRelayPort) return false;
    if (context.desired.firewall.manage != "none" && !is_ovn_port(of.first))
      return !runs_provider(context.desired, context.placement, node) && !has_provider_files(context, node);
    return context.desired.firewall.manage == "none" ||
           !context.placement.has(node,
                                  protocol_of(of.first) == std::string_view("udp") ? "chassis" : "central");
  });
  return all;
}

std::string why_somebody_is_shut_out(const Context& context, const Admitted& all) {
  const auto is_out = [&](int port, const std::string& address) {
    const auto peer = IpAddress::parse(address);
    return all.contains(port) && peer && !is_among(*peer, all.at(port)) &&
           !is_among(*peer, {"127.0.0.0/8", "::1"});
  };
  // Who has a session with one central may come to another after the next election.
  for (const HostName& central : context.placement.centrals)
    for (const std::string& session : firewall_says(context.facts, central, "session"))
      if (const auto words = split(session, ' ');
          words.size() == 2 && is_out(number_in<int>(words[0]).value_or(0), words[1]))
        return fmt::format(
            "{} is connected to port {} of {} and would be blocked: close the connection, or add the address "
            "to `clients` or `chassis` in [firewall]",
            words[1], words[0], central);
  if (!context.placement.centrals.empty() && context.facts.unknown(kCluster, encaps_look()))
    return "cannot read the tunnel endpoints from the southbound database";
  for (const TunnelEnd& end : registered_ends(context.facts))
    if (is_out(end.port, end.ip) && !context.desired.dead.contains(end.chassis))
      return fmt::format(
          "the tunnels of chassis {} come from {} and would be blocked: add the address to `chassis` in "
          "[firewall]",
          end.chassis, end.ip);
  return "";
}

std::vector<Probe> probes_of_sessions(const HostName& node, bool own_centrals) {
  std::vector<Probe> probes{{node, FirewallLook{}}};
  if (own_centrals) probes.push_back({kCluster, encaps_look()});
  return probes;
}

std::vector<std::string> firewall_says(const Facts& facts, const HostName& node, const std::string& first) {
  std::vector<std::string> lines;
  const auto* seen = facts.seen<TextSeen>(node, FirewallLook{});
  for (const std::string& line : split(seen ? seen->text : "", '\n'))
    if (line.starts_with(first + ' ')) lines.push_back(line.substr(first.size() + 1));
  return lines;
}

Admitted admitted_in(const std::string& rules) {
  Admitted all;
  for (const std::string& line : split(rules, '\n')) {
    const std::vector<std::string> words = split(trim(line), ' ');
    // tcp dport PORT ip saddr { A, B } accept
    for (std::size_t at = 6; at + 2 < words.size() && words[1] == "dport"; ++at)
      all[number_in<int>(words[2]).value_or(0)].insert(words[at].substr(0, words[at].find(',')));
  }
  return all;
}

Admitted admitted_in_policy(const std::string& policy) {
  Admitted all;
  for (const std::string& line : split(policy, '\n'))
    if (const auto parts = split(line, '"'); parts.size() == 9)
      all[number_in<int>(parts[5]).value_or(0)].insert(parts[3]);
  return all;
}

Admitted admitted_on(const Facts& facts, const HostName& node) {
  if (const auto* rules = facts.seen<FileSeen>(node, FileLook{kRulesPath}))
    return admitted_in(rules->content);
  const auto* policy = facts.seen<FileSeen>(node, FileLook{kPolicyPath});
  return policy ? admitted_in_policy(policy->content) : Admitted{};
}

}  // namespace kiln::resources
