#include "doctor/trials/namespaces.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/option_flag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "network/address_owners.h"
#include "network/filters.h"
#include "network/ports.h"
#include "network/translations.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/workload_unit.h"

namespace kiln::doctor {
namespace {

Probe namespace_probe(const GuestNamespace& inside) {
  return {inside.guest->node->name, TrialLook{"namespace", {inside.name, inside.link}}};
}

/// Each search reads all ports of a switch, and its guests ask for the same few addresses.
class MacCache {
 public:
  explicit MacCache(const network::Model& model) : model_(model) {}

  std::optional<Mac> at(const network::Row& on, const Ip& ip) {
    const auto [entry, is_new] = macs_.try_emplace({&on, ip});
    if (is_new) entry->second = network::mac_for(model_, on, ip);
    return entry->second;
  }

 private:
  const network::Model& model_;
  std::map<std::pair<const network::Row*, Ip>, std::optional<Mac>> macs_;
};

std::vector<GuestNamespace> find_namespaces(const TrialInput& input, const std::vector<Guest>& guests,
                                            Examination& found) {
  std::vector<GuestNamespace> namespaces;
  std::map<HostName, std::map<std::string, const Guest*>> others;  // by interface
  for (const Guest& guest : guests) {
    if (guest.is_namespace())
      namespaces.push_back({&guest, guest.workload->name, resources::inner_link(*guest.workload)});
    else
      others[guest.node->name][guest.interface] = &guest;
  }
  std::vector<Probe> probes;
  for (const auto& [host, interfaces] : others) probes.push_back({host, TrialLook{"veth_peers"}});
  const Facts facts = input.observe(probes);
  for (const Probe& probe : probes)
    for (const std::string& line : answer_lines(facts, probe, found).value_or(std::vector<std::string>()))
      if (const auto words = split(line, ' '); words.size() == 3 && others[probe.host].contains(words[0]))
        namespaces.push_back({others[probe.host][words[0]], words[1], words[2]});
  return namespaces;
}

void judge_default_routes(const GuestNamespace& inside, Examination& found) {
  const Guest& guest = *inside.guest;
  const WorkloadSpec& workload = *guest.workload;
  std::vector<std::string> gateways = workload.other_gateways;
  gateways.insert(gateways.begin(), workload.gateway);
  const std::vector<std::string> ips = workload.ips();
  for (const bool v6 : {false, true}) {
    const auto gateway = std::ranges::find_if(
        gateways, [&](const std::string& ip) { return !ip.empty() && ip.contains(':') == v6; });
    const auto at = static_cast<std::size_t>(gateway - gateways.begin());
    const auto address =
        gateway == gateways.end() || at >= ips.size() ? std::nullopt : Prefix::parse(ips[at]);
    if (!address || !inside.has_address(address->address)) continue;
    // A router advertisement names the router by its link-local address.
    if (std::ranges::none_of(inside.lines, [&](const std::string& line) {
          return line == "gateway " + *gateway || (v6 && line.starts_with("gateway fe80:"));
        }))
      found.fail(guest.subject(),
                 fmt::format("workload {} has no default route through {}", workload.name, *gateway),
                 fmt::format("run `ip -n {} route replace default via {}` on {}", workload.name, *gateway,
                             workload.node));
  }
}

/// A guest may do without a default route, unless NAT makes it reachable from outside.
void judge_unmanaged_routes(const network::Model& model, const GuestNamespace& inside, Examination& found) {
  const std::vector<network::Link>& links = model.links_of(*inside.guest->port->parent);
  if (links.empty() || join(inside.lines, "\n").contains("gateway ")) return;
  for (const network::Link& link : links)
    for (const auto& [outside, nat] : model.nat_of(link.router()))
      if (const auto rule = read_nat(*nat);
          rule && rule->is_inbound && inside.has_address(rule->internal.address))
        return found.warn(inside.guest->subject(),
                          inside.text() + " has no default route, so it cannot answer at " + outside.text(),
                          "give the guest a default route through its router");
  found.notes.push_back(inside.text() + " has no default route");
}

/// A route or a netmask that keeps the packets for another subnet of its router from that router.
void judge_route(const network::Model& model, MacCache& macs, const GuestNamespace& inside,
                 const std::vector<std::string>& words, Examination& found) {
  const auto route = Prefix::parse(words[1]);
  const auto via = Ip::parse(words[2]);
  const network::Row& on = *inside.guest->port->parent;
  if (!route || words[3] != inside.link || (via && macs.at(on, *via))) return;
  const auto warn = [&](const std::string& text) {
    found.warn(inside.guest->subject(), inside.text() + text,
               fmt::format("correct its netmask or route; `ip -n {} route` on {} shows it", inside.name,
                           inside.guest->node->name));
  };
  const auto may_answer = [&](const network::Row& port) {
    return !port.option("arp_proxy").empty() ||
           (via && (port.text("type") == "virtual" ||
                    std::ranges::count(network::address_entries(port), "unknown") > 0 ||
                    join(port.texts("port-security"), " ").contains(words[2])));
  };
  for (const network::Link& own : model.links_of(on))
    for (const Prefix& subnet : network::networks_of(*own.router_port))
      if (!via && subnet.includes(*route)) return;
  if (model.links_of(on).empty() ||
      std::ranges::any_of(model.children(on, catalog::logical_switch_port()), may_answer))
    return;
  if (via)
    return warn(" has a route to " + words[1] + " through " + words[2] + ", which is the address of no port");
  for (const network::Link& own : model.links_of(on))
    for (const network::Link& other : model.links_of(own.router()))
      for (const Prefix& subnet : network::networks_of(*other.router_port))
        if (other.is_enabled() && other.on != &on && (route->includes(subnet) || subnet.includes(*route)))
          return warn(" takes " + words[1] + " for its own link, but " + subnet.network().text() +
                      " is behind its router");
}

/// A link that does not lead to OVN, such as a bridge for containers, has the subnet of an overlay switch.
void judge_other_link(const network::Model& model, const GuestNamespace& inside,
                      const std::vector<std::string>& words, Examination& found) {
  const auto route = Prefix::parse(words[1]);
  if (!route || words[2] != "link" || inside.plugged_links.contains(words[3])) return;
  for (const network::Link& own : model.links_of(*inside.guest->port->parent))
    for (const network::Link& other : model.links_of(own.router()))
      for (const Prefix& subnet : network::networks_of(*other.router_port))
        if (other.is_enabled() && model.localnets_of(*other.on).empty() &&
            (subnet.includes(*route) || (other.on != own.on && route->includes(subnet))))
          return found.warn(inside.guest->subject(),
                            fmt::format("{} sends {} to its link {}, but {} is a network of its router",
                                        inside.text(), words[1], words[3], subnet.network().text()),
                            "give that link another network");
}

/// The ports whose groups admit TCP to some ports.
std::set<const network::Row*> tcp_servers(const network::Model& model) {
  std::set<const network::Row*> servers;
  const auto admits_tcp = [](const network::Row& acl) {
    return acl.text("direction") == "to-lport" && allows(acl) && acl.text("match").contains("tcp.dst");
  };
  for (const network::Row& group : model.all(catalog::port_group()))
    if (std::ranges::any_of(model.children(group, catalog::acl()), admits_tcp))
      for (const network::Row* port : model.references(group, "ports")) servers.insert(port);
  return servers;
}

void judge_namespace_line(const resources::Context& context, MacCache& macs, const GuestNamespace& inside,
                          const std::string& line, Examination& found) {
  const Guest& guest = *inside.guest;
  const std::vector<std::string> words = split(line, ' ');
  const auto run = [&](const std::string& command) {
    return fmt::format("run `ip netns exec {} {}` on {}", inside.name, command, guest.node->name);
  };
  const ovsdb::Value* settings = resources::switch_other_config(context.facts, guest.node->name);
  const bool has_tso = settings != nullptr && turns_on(settings->at("userspace-tso-enable").value_or(""));
  if (line == "offload" && !has_tso && guest.node->integration_datapath() == "netdev" &&
      text_in(*guest.row, "type") != "internal")
    found.fail(guest.subject(),
               inside.text() + " has checksum offload on, so TCP and UDP fail on the userspace datapath",
               run("ethtool -K " + inside.link + " tx off"));
  if (line.starts_with("blocked ") && !guest.is_namespace())
    found.notes.push_back(inside.text() + " has" + line.substr(line.find(' ')));
  else if (line.starts_with("blocked "))
    found.warn(guest.subject(), inside.text() + " has" + line.substr(line.find(' ')),
               "remove it, unless it is intended");
  if (line.starts_with("filter "))
    found.notes.push_back(inside.text() + " has its own nftables rule `" + line.substr(line.find(' ') + 1) +
                          '`');
  if (words.size() == 4 && words[0] == "route" && words[2] == "link" && words[3] == inside.link &&
      inside.is_bridged())
    found.warn(guest.subject(),
               fmt::format("{} has {} on {}, which is a port of a bridge, so its replies are lost",
                           inside.text(), words[1], inside.link),
               "move the address to that bridge");
  if (words.size() == 4 && words[0] == "route") {
    judge_route(resources::live_model(context), macs, inside, words, found);
    judge_other_link(resources::live_model(context), inside, words, found);
  }
  if (words.size() != 3 || words[0] != "neighbour") return;
  if (const auto ip = Ip::parse(words[1]))
    if (const auto mac = macs.at(*guest.port->parent, *ip); mac && mac != parse_mac(words[2]))
      found.fail(guest.subject(),
                 fmt::format("{} has the permanent neighbour entry {} for {}, whose MAC address is {}",
                             inside.text(), words[2], words[1], mac_text(*mac)),
                 run("ip neighbour delete " + words[1] + " dev " + inside.link));
}

}  // namespace

bool GuestNamespace::has_address(const Ip& address) const {
  return std::ranges::count(lines, "address " + address.text()) > 0;
}

bool GuestNamespace::is_bridged() const {
  return std::ranges::count(lines, "bridged") > 0;
}

std::string GuestNamespace::text() const {
  return guest->is_namespace() ? "workload " + name : "the guest at " + guest->place();
}

GuestNamespaces read_namespaces(const TrialInput& input, const std::vector<Guest>& guests,
                                Examination& found) {
  std::vector<GuestNamespace> all = find_namespaces(input, guests, found);
  std::vector<Probe> probes;
  std::map<std::pair<const NodeSpec*, std::string>, std::set<std::string>> links;
  for (const GuestNamespace& inside : all) {
    probes.push_back(namespace_probe(inside));
    links[{inside.guest->node, inside.name}].insert(inside.link);
  }
  const Facts facts = input.observe(probes);
  GuestNamespaces namespaces;
  for (GuestNamespace& inside : all)
    if (auto lines = answer_lines(facts, namespace_probe(inside), found)) {
      inside.lines = std::move(*lines);
      for (const std::string& line : inside.lines)
        if (line.starts_with("upper "))
          links[{inside.guest->node, inside.name}].insert(line.substr(line.find(' ') + 1));
      namespaces.emplace(inside.guest, inside);
    }
  for (auto& [guest, inside] : namespaces) inside.plugged_links = links[{guest->node, inside.name}];
  return namespaces;
}

void judge_namespaces(const resources::Context& context, const GuestNamespaces& namespaces,
                      Examination& found) {
  const network::Model& model = resources::live_model(context);
  MacCache macs(model);
  const std::set<const network::Row*> servers =
      namespaces.empty() ? std::set<const network::Row*>() : tcp_servers(model);
  std::vector<std::string> without_server;
  for (const auto& [guest, inside] : namespaces) {
    if (servers.contains(guest->port) && !join(inside.lines, "\n").contains("listens "))
      without_server.push_back(guest->place());
    if (guest->is_namespace())
      judge_default_routes(inside, found);
    else
      judge_unmanaged_routes(model, inside, found);
    for (const std::string& line : inside.lines) judge_namespace_line(context, macs, inside, line, found);
  }
  if (!without_server.empty())
    found.notes.push_back("guests whose groups admit TCP, but in which no server listens: " +
                          names_in_short(without_server));
}

}  // namespace kiln::doctor
