#include "checks/compare/uncompared.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/paths/dns_responder.h"
#include "checks/probes/columns.h"
#include "network/ports.h"

namespace kiln::checks {
namespace {

constexpr const char* kOtherProtocols = "traffic other than TCP, UDP and ICMP echo, which depends on ";
constexpr const char* kOtherPackets =
    "packets that are no unicast connection, such as multicast or DHCP, which depend on ";

std::string content_of(const Rule& rule, const Network& network) {
  const ovsdb::Row& row = network.table(rule.table).at(rule.uuid);
  return fmt::format("{} {} {} {} {} {}", rule.pipeline, rule.jumps_to, rule.rank.tier, rule.rank.priority,
                     text_in(row, "action"), text_in(row, "match"));
}

bool tests_other_packets(const Rule& rule) {
  return std::ranges::any_of(rule.leaves, [](const match::Leaf& leaf) {
    return leaf.field.contains("cast") || leaf.field.contains("arp") || leaf.field.starts_with("nd") ||
           leaf.field.starts_with("mld") || leaf.field.starts_with("vlan") || leaf.field == "ct.rel";
  });
}

bool is_filter(const Rule& rule) {
  return !rule.pipeline.empty() && !rule.datapaths.empty();
}

bool is_written_rule(const Rule& rule, const Network& network) {
  return network.name_of(rule.table, rule.uuid).origin.empty();
}

/// Rules of one version.
struct RuleSelection {
  const Network* network;
  std::multimap<std::string, const Rule*> rules = {};  ///< by what must be equal in the other version
  std::set<const Rule*> on_sender =
      {};  ///< those that the user wrote and that test a field that the sender chooses
};

RuleSelection all_rules(const Analysis& analysis) {
  RuleSelection all{&analysis.network};
  for (const auto& [uuid, rule] : analysis.rules.all())
    if (is_filter(rule)) all.rules.emplace(content_of(rule, analysis.network), &rule);
  return all;
}

/// Equal for two rules that act alike on the packet. Another branch of the same match may hold.
std::string content_for(const Packet& packet, const Rule& rule, const Rules& rules) {
  std::string content = content_of(rule, rules.network());
  for (const match::Leaf& leaf : rule.leaves)
    content += fmt::format(" {:d}{:d}", rules.matcher().may_hold(leaf, packet, false),
                           rules.matcher().must_hold(leaf, packet, false));
  return content;
}

std::string name_of_datapath(const Uuid& datapath, const Network& network) {
  return network
      .name_of(network.switches().contains(datapath) ? "Logical_Switch" : "Logical_Router", datapath)
      .name;
}

RuleSelection rules_that_may_apply(const Analysis& analysis, const Probe& probe) {
  RuleSelection met{&analysis.network};
  for (const bool is_request : {true, false}) {
    const Leg leg = is_request ? analysis.forwarding.request_of(probe) : analysis.forwarding.reply_of(probe);
    for (const Uuid& datapath : leg.datapaths) {
      const std::string place =
          fmt::format("{} {} ", is_request, name_of_datapath(datapath, analysis.network));
      for (const Rule* const rule : analysis.rules.on(datapath)) {
        const bool tests_sender = tests_chosen_field(*rule, is_request);
        if ((!is_filter(*rule) && !tests_sender) || !analysis.rules.may_apply(*rule, leg)) continue;
        met.rules.emplace(place + content_for(leg.packet, *rule, analysis.rules), rule);
        if (tests_sender && is_written_rule(*rule, analysis.network)) met.on_sender.insert(rule);
      }
    }
  }
  return met;
}

/// The rules that the other version lacks. The probes show the whole effect of a generated rule, unless a
/// written one can take some senders' packets away from it.
std::set<const Rule*> rules_only_in(const RuleSelection& one, const RuleSelection& other) {
  std::set<const Rule*> found;
  for (const auto& [key, rule] : one.rules)
    if (!other.rules.contains(key) && (!one.on_sender.empty() || is_written_rule(*rule, *one.network)))
      found.insert(rule);
  return found;
}

/// A reference stands for the content of its row. Each sandbox derives the DHCP server's MAC address anew.
std::string text_of_setting(const ovsdb::Value& value, const Network& network) {
  std::multiset<std::string> parts;
  for (const auto& [key, text] : value.as_string_map())
    if (key != "server_mac" && (key != "server_id" || !parse_mac(text))) parts.insert(key + '=' + text);
  for (const std::string& text : value.as_strings()) parts.insert(text);
  if (const auto number = value.as_integer()) parts.insert(std::to_string(*number));
  if (const auto truth = value.as_bool()) parts.insert(*truth ? "true" : "");
  for (const auto& [key, number] : value.pairs())
    if (const auto* const integer = std::get_if<std::int64_t>(&number))
      parts.insert(std::to_string(*integer));
  for (const Uuid& uuid : value.as_uuids())
    for (const auto& [table, rows] : network.tables()) {
      if (!rows.contains(uuid)) continue;
      std::string row;
      for (const Setting& setting : settings_of(table, rows.at(uuid)))
        if (setting.of != ColumnClass::ignored)
          row += setting.name + '{' + text_of_setting(setting.value, network) + '}';
      parts.insert(std::move(row));
    }
  return join({parts.begin(), parts.end()}, ",");
}

std::vector<Uuid> dns_rows_of(const Uuid& on, const Network& network) {
  return ovsdb::column(network.table("Logical_Switch").at(on), "dns_records").as_uuids();
}

/// The names that hosts on a switch can resolve, except those of the given addresses.
TextMap names_on(const Uuid& on, const Network& network, const std::set<Ip>& left_out) {
  const network::Model& model = network.model();
  TextMap names;
  for (const network::Row* dns : model.references(*model.find(catalog::logical_switch(), on), "dns-records"))
    for (const auto& [name, text] : dns->map("records")) {
      const std::vector<Prefix> addresses = addresses_in_option(text);
      if (!addresses.empty() &&
          std::ranges::none_of(addresses, [&](const Prefix& one) { return left_out.contains(one.address); }))
        names[name] = text + dns->option("ovn-owned");
    }
  return names;
}

std::vector<Ip> assigned_to(const Port* port) {
  std::vector<Ip> ips;
  for (const HostAddress& address : port == nullptr ? std::vector<HostAddress>() : port->addresses)
    ips.push_back(address.ip);
  return ips;
}

/// The addresses of the routers on the host's switch or, for an outside host, those on physical networks.
std::set<Ip> router_addresses_near(const End& host, const Network& network) {
  std::set<Ip> ips;
  for (const auto& [uuid, each] : network.switches()) {
    if (host.is_outside ? each.localnets.empty() : uuid != network.ports().at(host.port).on) continue;
    for (const RouterLink& link : each.routers)
      for (const network::Row& port :
           network.model().children(*link.row->parent, catalog::logical_router_port()))
        for (const Ip& ip : !host.is_outside || &port == link.row ? network::ips_of(port) : std::vector<Ip>())
          if (ip.v6 == host.ip.v6 && !ip.is_link_local()) ips.insert(ip);
  }
  return ips;
}

/// Equal for two echoes to routers if their requests and replies pass the same datapaths and rules. Empty if
/// none arrives.
std::string rules_of_echo(const Probe& echo, const Forwarding& forwarding) {
  const std::vector<Course> courses = forwarding.follow(echo);
  if (std::ranges::all_of(courses, &Course::is_closed)) return "";
  const Rules& rules = forwarding.rules();
  std::multiset<std::string> lines;
  for (const bool is_request : {true, false}) {
    const Leg leg = forwarding.leg_of(echo, courses, is_request);
    for (const Uuid& datapath : leg.datapaths)
      for (const Rule* const rule : rules.on(datapath))
        if (rules.matcher().may_match(rule->match, leg.packet))
          lines.insert(fmt::format("{} {} {}", is_request,
                                   rules.matcher().must_match(rule->match, leg.packet),
                                   content_of(*rule, rules.network())));
  }
  for (const Course& course : courses)
    for (const Uuid& datapath : course.datapaths) lines.insert(datapath.text());
  return join({lines.begin(), lines.end()}, "\n");
}

/// A deployment keeps the MAC address that kiln has derived, also through a rename.
bool has_other_mac(const Port& before, const Port& after, const Network& network) {
  const RowSpec* const spec = network.desired().find(catalog::logical_switch_port(), after.label);
  return before.macs != after.macs && spec != nullptr && !spec->derives_mac &&
         !network::mac_of(*spec).empty();
}

/// The rows whose effect no probe shows in full, with their titles by their content. Generated routes and NAT
/// rules follow from networks, whose traffic is compared.
TextMap rows_beyond_probes(const Network& network) {
  TextMap titles;
  const network::Model& model = network.model();
  const auto add = [&](const network::Row& row, const std::string& content) {
    titles[content] = network.name_of(row.kind->table, row.uuid).title();
  };
  const auto is_written = [](const network::Row& row) {
    return row.spec() == nullptr || !row.spec()->generated;
  };
  for (const network::Row& row : model.all(catalog::load_balancer()))
    if (row.text("protocol") == "sctp") add(row, "sctp " + text_of_setting(row.column("vips"), network));
  for (const network::Row& row : model.all(catalog::static_route()))
    if (const auto hop = Ip::parse(row.text("nexthop"));
        hop && is_written(row) && network.users(*hop).empty() && !network.own_addresses().contains(*hop))
      add(row, "route " + row.text("ip-prefix") + ' ' + row.text("nexthop"));
  for (const network::Row& row : model.all(catalog::router_policy()))
    if (row.text("action") == "reroute" && is_written(row))
      add(row, "policy " + row.text("match") + ' ' + text_of_setting(row.column("nexthops"), network));
  for (const network::Row& row : model.all(catalog::nat()))
    if (row.text("type") == "snat" && is_written(row))
      add(row, "snat " + row.text("logical-ip") + ' ' + row.text("external-ip"));
  return titles;
}

std::string list_of_rows(const std::set<std::string>& rows) {
  constexpr std::size_t kShownRows = 8;
  std::vector<std::string> shown(rows.begin(), rows.end());
  shown.resize(std::min(shown.size(), kShownRows));
  return join(shown, ", ") +
         (rows.size() > shown.size() ? fmt::format(" and {} more", rows.size() - shown.size()) : "");
}

}  // namespace

Uncompared::Uncompared(Versions<const Analysis*> analyses)
    : analyses_(analyses), networks_{&analyses.before->network, &analyses.after->network} {
  const RuleSelection before = all_rules(*analyses.before);
  const RuleSelection after = all_rules(*analyses.after);
  unmet_ = {rules_only_in(before, after), rules_only_in(after, before)};
  for (const auto& [rules, unmet] : {std::pair(&before, &unmet_.before), std::pair(&after, &unmet_.after)})
    for (const Rule* const rule : *unmet)
      if (tests_other_packets(*rule))
        differences_[kOtherPackets].insert(rules->network->name_of(rule->table, rule->uuid).title());
}

void Uncompared::add_rows(const std::string& table, const Versions<Uuid>& row) {
  const auto unprobed = [&](const Network& network, const Uuid& uuid) {
    std::set<std::pair<std::string, std::string>> settings;
    for (const Setting& setting : settings_of(table, network.table(table).at(uuid)))
      if (setting.of != ColumnClass::probed && setting.of != ColumnClass::ignored)
        settings.emplace(setting.name, text_of_setting(setting.value, network));
    return settings;
  };
  std::vector<std::pair<std::string, std::string>> differing;
  std::ranges::set_symmetric_difference(unprobed(*networks_.before, row.before),
                                        unprobed(*networks_.after, row.after), std::back_inserter(differing));
  for (const auto& [name, text] : differing) {
    const Hop named = networks_.after->name_of(table, row.after);
    differences_['`' + name + "` of "].insert(table == "NB_Global" ? table : named.kind + ' ' + named.name);
  }
}

/// The records of ports that were added, removed or renamed are no news.
void Uncompared::add_names(const std::vector<PortVersions>& ports) {
  Versions<std::set<Ip>> changed;
  std::set<Versions<Uuid>> switches;
  for (const auto& [before, after] : ports) {
    const bool is_in_both = before != nullptr && after != nullptr;
    if (is_in_both) switches.insert({before->on, after->on});
    if (is_in_both && before->label == after->label && assigned_to(before) == assigned_to(after)) continue;
    std::ranges::copy(assigned_to(before), std::inserter(changed.before, changed.before.end()));
    std::ranges::copy(assigned_to(after), std::inserter(changed.after, changed.after.end()));
    // Each sandbox allocates addresses anew, whereas a deployment keeps them.
    const RowSpec* const spec =
        is_in_both ? networks_.after->desired().find(catalog::logical_switch_port(), after->label) : nullptr;
    if (is_in_both && assigned_to(before) != assigned_to(after) &&
        (spec == nullptr || network::allocation_of(*spec).ips.empty()))
      differences_["connections to the earlier addresses of "].insert("port " + after->label);
  }
  std::map<Versions<std::vector<Uuid>>, bool> differs;  // many switches have the same DNS rows
  for (const auto& [before, after] : switches) {
    const Versions<std::vector<Uuid>> rows{dns_rows_of(before, *networks_.before),
                                           dns_rows_of(after, *networks_.after)};
    const auto [known, is_new] = differs.try_emplace(rows);
    if (is_new)
      known->second = names_on(before, *networks_.before, changed.before) !=
                      names_on(after, *networks_.after, changed.after);
    if (known->second)
      differences_["the DNS records of "].insert("switch " + networks_.after->switches().at(after).label);
  }
}

void Uncompared::add_settings(const std::vector<PortVersions>& ports) {
  std::set<Uuid> hosts;
  for (const auto& [before, after] : ports)
    if (before != nullptr && after != nullptr) {
      add_rows("Logical_Switch_Port", {before->uuid, after->uuid});
      hosts.insert(after->uuid);
      if (before->is_secured != after->is_secured)
        differences_["packets with forged sources from "].insert("port " + after->label);
      if (has_other_mac(*before, *after, *networks_.after))
        differences_["the MAC address of "].insert("port " + after->label);
    }
  add_names(ports);
  const Versions<TextMap> beyond{rows_beyond_probes(*networks_.before), rows_beyond_probes(*networks_.after)};
  for (const auto& [one, other] :
       {std::pair(&beyond.before, &beyond.after), std::pair(&beyond.after, &beyond.before)})
    for (const auto& [content, title] : *one)
      if (!other->contains(content))
        differences_[content.starts_with("sctp") ? kOtherProtocols
                                                 : "the paths and source addresses that depend on "]
            .insert(title);
  for (const std::string table :
       {"NB_Global", "Logical_Switch", "Logical_Switch_Port", "ACL", "Load_Balancer", "Logical_Router",
        "Logical_Router_Port", "Logical_Router_Static_Route", "Logical_Router_Policy", "NAT", "Meter",
        "Chassis_Template_Var"}) {
    const auto identity = [&](const Network& network, const Uuid& uuid) {
      return table == "NB_Global" ? table : network.name_of(table, uuid).resource;
    };
    std::map<std::string, Uuid> earlier;
    for (const auto& [uuid, row] : networks_.before->table(table))
      earlier[identity(*networks_.before, uuid)] = uuid;
    for (const auto& [uuid, row] : networks_.after->table(table)) {
      if (hosts.contains(uuid)) continue;
      if (networks_.before->table(table).contains(uuid))
        add_rows(table, {uuid, uuid});
      else if (const auto same = earlier.find(identity(*networks_.after, uuid)); same != earlier.end())
        add_rows(table, {same->second, uuid});
    }
  }
}

void Uncompared::add_dns_exemptions(const std::vector<PortVersions>& ports) {
  for (const auto& [before, after] : ports)
    if (before != nullptr && after != nullptr && !has_dns_records(before->on, *networks_.before) &&
        has_dns_records(after->on, *networks_.after) &&
        analyses_.after->rules.pipelines_of(after->on).contains("to-lport"))
      differences_["UDP from port 53, which now passes the ingress rules (CVE-2025-0650) of "].insert(
          "switch " + networks_.after->switches().at(after->on).label);
}

void Uncompared::add_services_of_ovn(const EndVersions& host, bool has_changed_echo) {
  if (!host.before || !host.after || host.after->ip.is_link_local()) return;
  if (!host.after->is_outside && !host.after->ip.v6) {
    const auto is_dropped = [](const Analysis& analysis, const End& from) {
      const Probe discover{
          from, {"", {false, 0xffffffff}}, {Protocol::udp, 67}, {}, {.source_port = 68}, 0, Exchange::dhcp};
      return analysis.forwarding.follow(discover).front().drop != nullptr;
    };
    if (is_dropped(*analyses_.before, *host.before) != is_dropped(*analyses_.after, *host.after))
      differences_["the DHCP requests of "].insert(host.after->port);
  }
  if (has_changed_echo) return;
  for (const Ip& ip : router_addresses_near(*host.after, *networks_.after))
    add_echo_to_router({*host.before, *host.after}, ip);
}

void Uncompared::add_routers_on_way(const Versions<const Probe*>& echo, const ChangedPaths& changed) {
  const Versions<End> host{echo.before->from, echo.after->from};
  if (host.after.is_outside) return;
  const Network& network = *networks_.after;
  const network::Model& model = network.model();
  std::set<Ip> addresses;
  for (Course& course : analyses_.after->forwarding.follow(*echo.after)) {
    // A change on the target's own switch lies behind all routers.
    for (const Port* const port : course.hosts)
      if (port->on != course.hop.on) course.datapaths.erase(port->on);
    if (!changed.touches(course)) continue;
    if (course.leaves && pinged_.emplace(host.after, Uuid()).second)
      addresses.merge(router_addresses_near(End::outside(host.after.ip), network));
    for (const Uuid& datapath : course.datapaths) {
      const network::Row* const router = model.find(catalog::logical_router(), datapath);
      if (router == nullptr || !pinged_.emplace(host.after, datapath).second) continue;
      for (const network::Row& port : model.children(*router, catalog::logical_router_port()))
        std::ranges::copy(network::ips_of(port), std::inserter(addresses, addresses.end()));
    }
  }
  for (const Ip& ip : addresses) add_echo_to_router(host, ip);
}

void Uncompared::add_echo_to_router(const Versions<End>& host, const Ip& ip) {
  if (ip.v6 != host.after.ip.v6 || ip.is_link_local() || !networks_.before->own_addresses().contains(ip))
    return;
  const Versions<Probe> echo{{host.before, {"", ip}, {}}, {host.after, {"", ip}, {}}};
  Versions<std::string> rules{rules_of_echo(echo.before, analyses_.before->forwarding),
                              rules_of_echo(echo.after, analyses_.after->forwarding)};
  if (rules.before == rules.after || !hosts_by_rules_[std::move(rules)].insert(host.after).second) return;
  echoes_.before.push_back(echo.before);
  echoes_.after.push_back(echo.after);
}

void Uncompared::add_changed_echo(const End& host) {
  differences_["echo requests to the addresses of routers from "].insert(host.is_outside ? "outside"
                                                                                         : host.port);
}

std::string Uncompared::unprobed_rules_of(const Versions<const Probe*>& probe, bool has_same_variants) const {
  const RuleSelection before = rules_that_may_apply(*analyses_.before, *probe.before);
  const RuleSelection after = rules_that_may_apply(*analyses_.after, *probe.after);
  std::set<std::string> titles;
  for (const auto& [one, other] : {std::pair(&before, &after), std::pair(&after, &before)}) {
    std::set<const Rule*> rules = rules_only_in(*one, *other);
    if (!has_same_variants) rules.insert(one->on_sender.begin(), one->on_sender.end());
    for (const Rule* const rule : rules)
      titles.insert(one->network->name_of(rule->table, rule->uuid).title());
  }
  return list_of_rows(titles);
}

void Uncompared::cover(const Versions<const Probe*>& probe) {
  const auto erase_met = [](const Analysis& analysis, const Probe* sent, std::set<const Rule*>& unmet) {
    if (sent == nullptr || unmet.empty()) return;
    const Forwarding& forwarding = analysis.forwarding;
    // Only a variant could be DHCP, and none is.
    Probe ordinary = *sent;
    if (dhcp_ports(ordinary.service) != 0) ordinary.header.source_port = kEphemeralPorts.first;
    for (const Leg& leg : {forwarding.request_of(ordinary), forwarding.reply_of(ordinary)})
      std::erase_if(unmet, [&](const Rule* rule) { return forwarding.rules().may_apply(*rule, leg); });
  };
  erase_met(*analyses_.before, probe.before, unmet_.before);
  erase_met(*analyses_.after, probe.after, unmet_.after);
}

void Uncompared::add_other_protocols(const Versions<const Probe*>& echo, bool opened, bool closed) {
  struct Treatment {
    std::map<std::string, std::string> rules;  ///< their titles by their content
    bool is_open = false;
    std::string drop;
  };
  const auto treatment_in = [](const Analysis& analysis, const Probe* probe, std::set<const Rule*>& unmet) {
    Treatment treatment;
    if (probe == nullptr) return treatment;
    const Network& network = analysis.network;
    const auto title = [&](const Rule& rule) { return network.name_of(rule.table, rule.uuid).title(); };
    const std::vector<Course> courses = analysis.forwarding.follow(*probe, Packets::of_other_protocol);
    for (const Course& course : courses) {
      treatment.is_open = treatment.is_open || !course.open.empty();
      if (course.drop != nullptr) treatment.drop = title(*course.drop);
    }
    for (const Rule* const rule : analysis.variants.on_other_traffic(*probe)) {
      treatment.rules[content_of(*rule, network)] = title(*rule);
      unmet.erase(rule);
    }
    return treatment;
  };
  const Treatment before = treatment_in(*analyses_.before, echo.before, unmet_.before);
  const Treatment after = treatment_in(*analyses_.after, echo.after, unmet_.after);
  for (const auto& [one, other] : {std::pair(&before, &after), std::pair(&after, &before)})
    for (const auto& [content, title] : one->rules)
      if (!other->rules.contains(content)) differences_[kOtherProtocols].insert(title);
  const std::string& drop = after.is_open ? before.drop : after.drop;
  if (before.is_open != after.is_open && !(after.is_open ? opened : closed) && !drop.empty())
    differences_[kOtherProtocols].insert(drop);
}

std::vector<std::string> Uncompared::lines() const {
  std::map<std::string, std::set<std::string>> differences = differences_;
  for (const auto& [network, unmet] :
       {std::pair(networks_.before, &unmet_.before), std::pair(networks_.after, &unmet_.after)})
    for (const Rule* const rule : *unmet)
      differences[kOtherPackets].insert(network->name_of(rule->table, rule->uuid).title());
  std::vector<std::string> lines;
  lines.reserve(differences.size());
  for (const auto& [kind, rows] : differences) lines.push_back(kind + list_of_rows(rows));
  return lines;
}

}  // namespace kiln::checks
