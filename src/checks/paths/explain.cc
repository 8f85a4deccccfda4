#include "checks/paths/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/number.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/packets/flow_edits.h"
#include "checks/paths/first_hop.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"
#include "checks/testbed/adapt.h"
#include "network/filters.h"
#include "network/frame.h"
#include "network/ports.h"
#include "ovsdb/operation.h"

namespace kiln::checks {
namespace {

constexpr Duration kQueryTimeout = std::chrono::minutes(2);
constexpr std::string_view kSetsOutport = "outport = \"";

std::uint32_t uuid_prefix(const Uuid& uuid) {
  return static_cast<std::uint32_t>(uuid.bytes[0]) << 24 | static_cast<std::uint32_t>(uuid.bytes[1]) << 16 |
         static_cast<std::uint32_t>(uuid.bytes[2]) << 8 | uuid.bytes[3];
}

/// The hexadecimal numbers that follow each occurrence of `mark`.
std::vector<std::uint64_t> numbers_after(std::string_view text, std::string_view mark) {
  std::vector<std::uint64_t> numbers;
  for (std::size_t at = text.find(mark); at != std::string_view::npos; at = text.find(mark)) {
    text.remove_prefix(at + mark.size());
    if (const auto number =
            number_in<std::uint64_t>(text.substr(0, text.find_first_not_of("0123456789abcdef")), 16))
      numbers.push_back(*number);
  }
  return numbers;
}

/// The packet fields of a datapath flow. Open vSwitch prints two of them under names that it cannot read.
std::string key_of_flow(const std::string& flow) {
  std::string key = flow.substr(0, flow.find(", packets:"));
  for (const auto& [printed, read] :
       {std::pair(",src_port=", ",tp_src="), std::pair(",dst_port=", ",tp_dst=")})
    if (const std::size_t at = key.find(printed); at != std::string::npos)
      key.replace(at, std::string_view(printed).size(), read);
  return key;
}

/// The arguments of `ofproto/trace`. Each use of connection tracking in the flow takes one of the states.
std::vector<std::string> trace_arguments(const std::string& flow) {
  constexpr int kStates = 16;
  std::vector<std::string> arguments{key_of_flow(flow)};
  for (int count = 0; count < kStates; ++count)
    arguments.insert(arguments.end(), {"--ct-next", kImpossibleState});
  return arguments;
}

bool is_neighbour_flow(const std::string& flow) {
  return flow.contains("eth_type(0x0806)") || flow.contains("icmpv6(type=135") ||
         flow.contains("icmpv6(type=136");
}

/// "vid=3,pcp=7" for the flow of a packet that enters from the loop interface, and otherwise "".
std::string loop_tag_of(const std::string& flow) {
  const std::string priority = fmt::format(",pcp={}", kLoopPriority);
  const std::size_t start = flow.find(",vlan(vid=");
  const std::size_t end = flow.find(priority, start);
  if (start > flow.rfind("actions:") || end > flow.find(')', start) || !flow.contains("recirc_id(0),"))
    return "";
  return flow.substr(start + 6, end - start - 6) + priority;
}

/// The flows with which a packet continues after this one: behind connection tracking, or the loop interface.
std::vector<const std::string*> next_flows(const std::string& flow, const std::vector<std::string>& flows) {
  const std::string actions = flow.substr(flow.rfind("actions:"));
  std::vector<const std::string*> next;
  for (const std::string& other : flows) {
    const auto is_resumed = [&](std::uint64_t id) {
      return other.contains(fmt::format("recirc_id({:#x}),", id));
    };
    const std::string tag = loop_tag_of(other);
    if (std::ranges::any_of(numbers_after(actions, "recirc(0x"), is_resumed) ||
        (!tag.empty() && actions.contains(tag)))
      next.push_back(&other);
  }
  return next;
}

/// True for a flow in which this packet enters a switch: from its sender, a physical router or another
/// chassis.
bool is_of_packet(const std::string& key, bool has_crossed, const Frame& sent, bool is_unresolved) {
  if (is_neighbour_flow(key) != is_unresolved) return false;
  const std::string source = sent.source.text() + ',';
  if (key.contains("(src=" + source) || key.contains("(sip=" + source)) return true;
  // A chassis also announces its ports to the others.
  if (has_crossed)
    return is_unresolved ? key.contains(sent.source.text())
                         : key.contains(sent.source.v6 ? ",ipv6(" : ",ipv4(");
  return !is_unresolved && key.contains("eth(src=" + mac_text(kOutsideMac));
}

/// What a row does, and whether that ends the packet.
std::pair<std::string, bool> effect_of(const std::string& table, const ovsdb::Row& row) {
  const std::string action = text_in(row, "action");
  const std::string priority = std::to_string(ovsdb::column(row, "priority").as_integer().value_or(0));
  if (table == "ACL")
    return {fmt::format("{}, {}, priority {}: {}", action, text_in(row, "direction"), priority,
                        text_in(row, "match")),
            network::is_drop(action)};
  if (table == "Logical_Router_Policy")
    return {fmt::format("{}, priority {}: {}", action, priority, text_in(row, "match")), action == "drop"};
  if (table == "Logical_Router_Static_Route")
    return {text_in(row, "ip_prefix") + " via " + text_in(row, "nexthop"),
            text_in(row, "nexthop") == "discard"};
  if (table == "NAT")
    return {fmt::format("{}, external {}, logical {}", text_in(row, "type"), text_in(row, "external_ip"),
                        text_in(row, "logical_ip")),
            false};
  if (table == "Logical_Router_Port") {
    std::vector<std::string> networks;
    for (const Prefix& own : network::networks_of({catalog::logical_router_port(), row}))
      networks.push_back(cidr_text(own));
    return {"connected route to " + join(networks, ", "), false};
  }
  return {"selects a backend", false};
}

/// False for the flows of a row that only prepare the stage in which it acts.
bool acts_in(const std::string& table, const std::string& stage) {
  if (table == "ACL") return stage.contains("_acl") && !stage.contains("pre_acl");
  if (table == "Logical_Router_Port") return stage == "lr_in_ip_routing";
  if (table == "Load_Balancer") return stage == "ls_in_lb" || stage == "lr_in_dnat";
  if (table == "NAT") return stage.ends_with("nat");
  return true;
}

std::string why_dropped_in(const std::string& stage) {
  if (stage.starts_with("lr_in_ip_routing")) return "has no route to the destination";
  if (stage == "lr_in_ip_input")
    return "does not accept this packet for its own address, or from this source";
  if (stage == "lr_in_admission")
    return "does not accept the packet on this port; its gateway chassis may be down";
  if (stage == "ls_in_l2_unknown" || stage == "ls_in_l2_lkup")
    return "has no enabled port with the destination MAC address";
  if (stage.contains("_acl"))
    return "drops the packet by default, or because it belongs to no valid connection";
  return "drops the packet in the stage " + stage;
}

/// True for the line of a trace in which OVN drops a frame because its output port is its input port.
bool is_loopback_drop(const std::string& line) {
  const std::vector<std::uint64_t> inport = numbers_after(line, "reg10=0/0x1,reg14=0x");
  return !inport.empty() && inport == numbers_after(line, ",reg15=0x");
}

/// The port by which a packet leaves a switch. Its MAC address selects the port, which may be a host that
/// forwards it. The IP address counts too, because a trace does not show the MAC address of a hairpin.
PortChoice outport_of(const AclHit& hit, bool v6, const Network& network) {
  PortChoice choice;
  for (const Number mac : hit.packet.values.at("eth.dst"))
    for (const auto& [label, port] : network.ports())
      if (port.on == hit.on && port.macs.contains(static_cast<Mac>(mac))) choice.hosts.push_back(&port);
  choice.link = choice.hosts.empty();
  for (const Number address : hit.packet.values.at(v6 ? "ip6.dst" : "ip4.dst"))
    for (const Port* const port : network.owners({v6, address}))
      if (port->on == hit.on) choice.hosts.push_back(port);
  return choice;
}

/// The port by which a request or its reply enters OVN. For an outside end, it can be a host that forwards.
PortChoice inport_of(const Probe& probe, const Outcome& outcome, bool is_request, const Network& network) {
  const auto sender = network.ports().find(
      is_request ? first_hops(probe, network).at(outcome.first_hop).interface : outcome.receiver);
  return sender == network.ports().end() ? PortChoice{{}, true} : PortChoice{{&sender->second}};
}

bool is_lost_on_way_back(Reached reached) {
  return (reached >= Reached::target && reached <= Reached::wrong_address) || reached == Reached::data_back;
}

std::optional<Hop> deciding_hop(const Path& path, Reached reached) {
  const auto last = [](const std::vector<Hop>& hops, auto is_wanted) {
    const auto found = std::find_if(hops.rbegin(), hops.rend(), is_wanted);
    return found == hops.rend() ? std::nullopt : std::optional(*found);
  };
  const auto is = [](std::string_view kind) {
    return [kind](const Hop& hop) { return hop.kind.ends_with(kind); };
  };
  const auto translates = [&](const Hop& hop) { return is("NAT rule")(hop) || is("load balancer")(hop); };
  const auto any = [](const Hop& /*hop*/) { return true; };
  std::optional<Hop> found;
  // An SNAT rule also translates the packets of a load balancer, but it did not choose their target.
  if (reached == Reached::wrong_address) found = last(path.request, is("load balancer"));
  if (reached == Reached::wrong_address && !found) found = last(path.reply, translates);
  if (reached == Reached::wrong_address && !found) found = last(path.request, translates);
  if (reached == Reached::source_again) {
    found = last(path.request, is("ACL"));
    if (!found) found = last(path.request, is("load balancer"));
    if (!found) found = last(path.request, translates);
    if (!found)
      found = last(path.request, [&](const Hop& hop) { return is("route")(hop) || is("policy")(hop); });
    if (!found) found = last(path.request, is("router port"));
  }
  const std::vector<Hop>& failed =
      !is_lost_on_way_back(reached) || path.reply.empty() ? path.request : path.reply;
  if (const auto drop = std::ranges::find_if(failed, &Hop::drops); !found && drop != failed.end())
    found = *drop;
  if (!found) found = last(failed, any);
  if (found && !found->drops && reached == Reached::network && is("route")(*found))
    found->detail += "; the next hop did not answer, or the gateway has no chassis that is up";
  if (found && found->detail.empty() && reached == Reached::source_again)
    found->detail = "no ACL matches, so the packet passes";
  return found;
}

}  // namespace

Result<> Explainer::prepare() {
  KILN_TRY_ASSIGN(
      const auto results,
      testbed_.southbound().transact("OVN_Southbound",
                                     {ovsdb::Select{"Logical_Flow", {}, {"_uuid"}},
                                      ovsdb::Select{"Datapath_Binding", {}, {"tunnel_key", "external_ids"}}},
                                     kQueryTimeout));
  for (const ovsdb::Row& row : results[0].rows) flow_uuids_.push_back(*ovsdb::column(row, "_uuid").as_uuid());
  std::ranges::sort(flow_uuids_);
  for (const ovsdb::Row& row : results[1].rows)
    for (const auto& [key, table] :
         {std::pair("logical-switch", "Logical_Switch"), std::pair("logical-router", "Logical_Router")})
      if (const auto uuid = Uuid::parse(ovsdb::column(row, "external_ids").at(key).value_or("")))
        datapaths_[static_cast<std::uint64_t>(*ovsdb::column(row, "tunnel_key").as_integer())] = {table,
                                                                                                  *uuid};
  for (const char* const table : {"ACL", "Logical_Router_Policy", "Logical_Router_Static_Route", "NAT",
                                  "Load_Balancer", "Logical_Router_Port"})
    for (const auto& [uuid, row] : testbed_.network().table(table)) rows_[uuid_prefix(uuid)] = {table, uuid};
  prepared_ = true;
  return {};
}

Result<const Explainer::LogicalFlow*> Explainer::logical_flow(std::uint32_t cookie) {
  if (const auto known = flows_.find(cookie); known != flows_.end()) return &known->second;
  const auto uuid = std::ranges::lower_bound(flow_uuids_, cookie, {}, uuid_prefix);
  if (uuid == flow_uuids_.end() || uuid_prefix(*uuid) != cookie) return nullptr;  // a rule of a port or group
  KILN_TRY_ASSIGN(const auto results,
                  testbed_.southbound().transact(
                      "OVN_Southbound",
                      {ovsdb::Select{"Logical_Flow", ovsdb::by_uuid(*uuid), {"actions", "external_ids"}}},
                      kQueryTimeout));
  if (results[0].rows.empty()) return nullptr;
  const ovsdb::Value& ids = ovsdb::column(results[0].rows[0], "external_ids");
  return &(flows_[cookie] = {ids.at("stage-name").value_or(""),
                             number_in<std::uint32_t>(ids.at("stage-hint").value_or(""), 16).value_or(0),
                             text_in(results[0].rows[0], "actions")});
}

/// NAT rules with a common address share the flow that reverses them, and its hint names only one. Packets
/// that no rule has translated pass that flow too.
std::optional<Uuid> Explainer::acting_nat(const LogicalFlow& flow, const Uuid& router, const Uuid& hinted) {
  if (!flow.stage.contains("_un") || !flow.actions.contains("ct_")) {
    translations_.emplace_back(router, hinted);
    return hinted;
  }
  const ovsdb::Table& rules = testbed_.network().table("NAT");
  const char* const address = flow.stage.ends_with("snat") ? "external_ip" : "logical_ip";
  for (const auto& [on, rule] : translations_)
    if (on == router && text_in(rules.at(rule), address) == text_in(rules.at(hinted), address)) return rule;
  return std::nullopt;
}

Hop Explainer::drop_at(const RowId& row, std::string reason) const {
  Hop hop = testbed_.network().name_of(row.first, row.second);
  hop.detail = std::move(reason);
  hop.drops = true;
  return hop;
}

void Explainer::add_hop(const LogicalFlow& flow, const RowId& datapath, const End& sender,
                        const End& receiver, std::vector<Hop>& hops) {
  const Network& network = testbed_.network();
  const auto row = rows_.find(flow.hint);
  Hop hop;
  if (row != rows_.end() && acts_in(row->second.first, flow.stage)) {
    const auto& [table, hinted] = row->second;
    const std::optional<Uuid> uuid = table == "NAT" ? acting_nat(flow, datapath.second, hinted) : hinted;
    if (!uuid) return;
    hop = network.name_of(table, *uuid);
    std::tie(hop.detail, hop.drops) = effect_of(table, network.table(table).at(*uuid));
  } else if ((flow.actions.contains("drop;") || flow.actions.contains("/* drop */")) &&
             (hops.empty() || !hops.back().drops)) {
    const std::string& port = (flow.stage.starts_with("ls_in") ? sender : receiver).port;
    const bool by_port = flow.stage.contains("port_sec") && !port.empty();
    hop = by_port ? drop_at({"Logical_Switch_Port", network.ports().at(port).uuid},
                            "is disabled, or its port security drops the packet")
                  : drop_at(datapath, why_dropped_in(flow.stage));
  } else if (flow.stage == "lr_in_arp_request" &&
             (flow.actions.contains("arp {") || flow.actions.contains("nd_ns {"))) {
    hop = drop_at(datapath, "gets no answer from the next hop");
    lacks_next_hop_ = true;
  } else {
    return;
  }
  if (hops.empty() || hops.back() != hop) hops.push_back(std::move(hop));
}

/// The router port that the actions of a route choose, or any if its name needs escapes.
PortChoice Explainer::port_of_route(std::string_view actions) {
  actions.remove_prefix(actions.find(kSetsOutport) + kSetsOutport.size());
  const std::string name(actions.substr(0, actions.find('"')));
  return name.contains('\\') ? PortChoice{{}, true} : router_port(name);
}

/// The port by which a flow admits packets to a router. Some flows name a NAT rule instead.
PortChoice Explainer::port_of_admission(const LogicalFlow& flow) {
  const auto row = rows_.find(flow.hint);
  if (row == rows_.end() || row->second.first != "Logical_Router_Port") return {{}, true};
  return router_port(text_in(testbed_.network().table(row->second.first).at(row->second.second), "name"));
}

PortChoice Explainer::router_port(const std::string& name) {
  const Port port{.uuid = {}, .name = name, .label = {}, .on = {}};
  return {{&router_ports_.try_emplace(name, port).first->second}};
}

Result<> Explainer::note_entries(std::size_t chassis, bool has_crossed) {
  KILN_TRY_ASSIGN(const std::vector<std::string> flows, dump_flows(chassis));
  for (const std::string& flow : flows) {
    const auto is_same = [&](const Entry& entry) {
      return entry.chassis == chassis && entry.key == key_of_flow(flow);
    };
    if (flow.contains("recirc_id(0),") && loop_tag_of(flow).empty() && !flow.contains("actions:tnl_pop") &&
        std::ranges::none_of(entries_, is_same))
      entries_.push_back({chassis, key_of_flow(flow), has_crossed});
  }
  return {};
}

Result<> Explainer::follow(const Entry& entry, const End& sender, const End& receiver, Position& position,
                           std::vector<Hop>& hops, std::vector<AclHit>& hits) {
  KILN_TRY_ASSIGN(const std::vector<std::string> flows, dump_flows(entry.chassis));
  std::vector<const std::string*> chain;
  for (const std::string& flow : flows)
    if (key_of_flow(flow) == entry.key) chain.push_back(&flow);
  sandbox::Control& vswitchd = testbed_.running_chassis()[entry.chassis]->vswitchd();
  auto& [seen, datapath] = position;
  PortChoice routed_to{{}, true};
  bool has_one_outport = false;  // a flood also tries the input port
  for (std::size_t at = 0; at < chain.size(); ++at) {
    const std::string& flow = *chain[at];
    for (const std::string* const next : next_flows(flow, flows))
      if (std::ranges::find(chain, next) == chain.end()) chain.push_back(next);
    KILN_TRY_ASSIGN(const std::string trace, vswitchd.call("ofproto/trace", trace_arguments(flow)));
    // The next flow of the chain has the real result of connection tracking.
    for (const std::string& line :
         split(std::string_view(trace).substr(0, trace.find("\nFinal flow:")), '\n')) {
      read_trace_line(line, seen.packet);
      if (has_one_outport && is_loopback_drop(line))
        hops.push_back(
            drop_at(*datapath, "finds the destination MAC address only on the port that sent the frame"));
      const std::vector<std::uint64_t> cookies = numbers_after(line, ", cookie 0x");
      const std::vector<std::uint64_t> keys = numbers_after(line, "metadata=0x");
      if (cookies.empty()) continue;
      KILN_TRY_ASSIGN(const LogicalFlow* const logical,
                      logical_flow(static_cast<std::uint32_t>(cookies.front())));
      const auto entered = keys.empty() ? datapaths_.end() : datapaths_.find(keys.front());
      if (logical == nullptr || entered == datapaths_.end()) continue;
      if (datapath != nullptr && datapath != &entered->second) seen.packet.inport = {{}, true};
      if (datapath != &entered->second)
        hops.push_back(testbed_.network().name_of(entered->second.first, entered->second.second));
      datapath = &entered->second;
      add_hop(*logical, *datapath, sender, receiver, hops);
      has_one_outport = logical->stage.starts_with("ls_in_l2") && !logical->actions.contains("_MC_");
      if (logical->stage == "lr_in_admission") seen.packet.inport = port_of_admission(*logical);
      read_echo_reply(logical->actions, seen);
      if (logical->stage.starts_with("lr_in_ip_routing") && logical->actions.contains(kSetsOutport))
        routed_to = port_of_route(logical->actions);
      const auto row = rows_.find(logical->hint);
      const bool has_row = row != rows_.end();
      if (logical->stage != "lr_in_policy" &&
          !(has_row && row->second.first == "ACL" && acts_in("ACL", logical->stage)))
        continue;
      seen.acl = has_row ? row->second.second : Uuid();
      seen.on = datapath->second;
      seen.packet.outport = logical->stage == "lr_in_policy" ? routed_to : PortChoice{};
      if (logical->stage.starts_with("ls_out"))
        seen.packet.outport = outport_of(seen, sender.ip.v6, testbed_.network());
      hits.push_back(seen);
    }
  }
  return {};
}

Result<std::vector<std::string>> Explainer::dump_flows(std::size_t chassis) {
  KILN_TRY_ASSIGN(const std::string dump,
                  testbed_.running_chassis()[chassis]->vswitchd().call("dpctl/dump-flows"));
  std::vector<std::string> flows = split(dump, '\n');
  std::erase_if(flows, [](const std::string& flow) {
    return !flow.contains("actions:") || flow.contains(mac_text(kControlMac));
  });
  return flows;
}

Result<> Explainer::explain(const Probe& probe, Outcome& outcome) {
  KILN_TRY(applied_acls(probe, outcome));
  return {};
}

Result<std::vector<AclHit>> Explainer::applied_acls(const Probe& probe, Outcome& outcome) {
  Path& path = outcome.path.emplace();
  std::vector<AclHit> hits;
  if (outcome.reached == Reached::nothing) return hits;
  if (!prepared_) KILN_TRY(prepare());
  KILN_TRY(testbed_.shorten_traces());
  const auto trace_packet = [&](const Frame& sent) -> Result<> {
    const std::vector<Entry> entries = std::exchange(entries_, {});
    const bool is_request = sent.is_from_client();
    if (sent.kind == Frame::Kind::request) {
      path = {};
      hits.clear();
      translations_.clear();
      lacks_next_hop_ = false;
    }
    // The later segments of a connection are shown only where they are what failed. So is address resolution.
    const bool is_later = sent.kind != Frame::Kind::request && sent.kind != Frame::Kind::reply;
    const bool is_shown =
        !is_later || (outcome.reached >= Reached::data && outcome.reached != Reached::source_again);
    if (!is_shown && !forwarding_.rules().tells_segments_apart()) return testbed_.purge_flows_of_round();
    const bool is_unresolved = outcome.reached == (is_request ? Reached::source : Reached::target);
    AclHit seen{{},
                {},
                is_request,
                (is_request ? forwarding_.request_of(probe) : forwarding_.reply_of(probe)).packet};
    seen.packet.inport = inport_of(probe, outcome, is_request, testbed_.network());
    if (is_later)
      seen.packet.values["tcp.flags"] = {
          sent.kind == Frame::Kind::acknowledgement ? Number{kTcpAck} : Number{kTcpAck | kTcpPush}};
    std::vector<Hop> hops;
    std::vector<AclHit> ignored;
    Position position{seen};
    for (const Entry& entry : entries) {
      if (!is_of_packet(entry.key, entry.has_crossed, sent, is_unresolved) ||
          (is_unresolved && outcome.lacks_neighbour) || std::ranges::any_of(hops, &Hop::drops))
        continue;
      if (!entry.has_crossed) position = {seen};
      KILN_TRY(follow(entry, is_request ? probe.from : probe.to, is_request ? probe.to : probe.from, position,
                      hops, is_unresolved ? ignored : hits));
    }
    if (is_shown) (is_request ? path.request : path.reply) = std::move(hops);
    return testbed_.purge_flows_of_round();
  };
  const auto shows_drop = [&] {
    return !lacks_next_hop_ && deciding_hop(path, outcome.reached).value_or(Hop{}).drops;
  };
  entries_.clear();
  testbed_.wire().watch(
      [this](std::size_t chassis, bool has_crossed) { return note_entries(chassis, has_crossed); });
  const Result<Reached> replayed = prober_.replay(probe, outcome, trace_packet, shows_drop);
  testbed_.wire().watch({});
  KILN_TRY_ASSIGN(const Reached again, replayed);
  // An undecided probe keeps its reason, which may be why the results differ: NAT picks ports at random.
  if (outcome.verdict != Verdict::unknown &&
      (again == Reached::source_again) != (outcome.reached == Reached::source_again))
    outcome.leave_undecided("the same packets gave different results");
  if (!outcome.lacks_neighbour) path.decided_by = deciding_hop(path, again);
  return hits;
}

}  // namespace kiln::checks
