#include "drops/summary.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/wiring.h"
#include "network/model.h"
#include "network/recipes/security_acls.h"
#include "network/translations.h"

namespace kiln::drops {
namespace {

using Names = std::set<std::string>;

std::unexpected<Error> unknown_name(const std::string& option, const std::string& name, const Names& known,
                                    const std::string& advice) {
  const std::vector<std::string> near = near_names(name, {known.begin(), known.end()});
  return fail(ErrorCode::not_found, "--" + option + ": there is no " + option + " `" + name + "`; " +
                                        (near.empty() ? advice : "did you mean `" + near.front() + "`?"));
}

/// A Filter whose names exist, and are written as in rules and flows.
struct Selection {
  Names ports;
  Names groups;
  Names rules;
  std::vector<Prefix> addresses;

  bool has_rule(const Rule& rule) const {
    const auto has_any = [](const Names& wanted, const std::vector<std::string>& names) {
      return std::ranges::any_of(names, [&](const std::string& name) { return wanted.contains(name); });
    };
    return (groups.empty() || has_any(groups, rule.groups)) &&
           (rules.empty() || rules.contains(rule.label) || rules.contains(rule.log_name) ||
            has_any(rules, rule.acls));
  }

  bool has_flow(const Flow& flow, const LoggedPacket& packet) const {
    const auto contains_an_end = [&](const Prefix& network) {
      return (packet.source.ip && network.contains(*packet.source.ip)) ||
             (packet.destination.ip && network.contains(*packet.destination.ip));
    };
    return (ports.empty() || ports.contains(flow.from.port) || ports.contains(flow.to.port)) &&
           (addresses.empty() || std::ranges::any_of(addresses, contains_an_end));
  }
};

Result<Names> select_ports(const std::vector<std::string>& wanted, const Desired& desired,
                           const network::Model& model) {
  Names selected;
  if (wanted.empty()) return selected;
  Names labels;
  for (const network::Row& port : model.all(catalog::logical_switch_port())) labels.insert(port.label());
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port())) labels.insert(key);
  for (const std::string& name : wanted)
    if (labels.contains(name))
      selected.insert(name);
    else if (const network::Row* port = model.named(catalog::logical_switch_port(), name))
      selected.insert(port->label());
    else if (desired.workloads.contains(name))
      selected.insert(desired.workloads.at(name).port);
    else
      return unknown_name("port", name, labels, "write SWITCH/PORT, as `kiln ports` lists it");
  return selected;
}

/// Groups and rules that were deleted can still be selected while the logs have them.
Result<Selection> select(const Filter& filter, const Desired& desired, const network::Model& model,
                         const RuleFinder& finder, const std::vector<NodeLog>& logs) {
  KILN_TRY_ASSIGN(Names ports, select_ports(filter.ports, desired, model));
  Selection selection{.ports = std::move(ports), .groups = {}, .rules = {}, .addresses = filter.addresses};
  // Most rules see a packet only after its address was translated.
  for (const network::Translation& one : model.translations().all())
    if (std::ranges::any_of(filter.addresses,
                            [&](const Prefix& wanted) { return wanted.contains(one.outer.ip); }))
      for (const network::ServiceAddress& inner : one.inner)
        selection.addresses.push_back(Prefix::of(inner.ip));
  if (filter.groups.empty() && filter.rules.empty()) return selection;
  Names groups;
  Names rules;
  for (const network::Row& group : model.all(catalog::port_group())) groups.insert(group.label());
  for (const auto& [name, group] : desired.rows_of(catalog::port_group())) groups.insert(name);
  for (const std::string& name : finder.names()) rules.insert(name);
  for (const NodeLog& log : logs)
    for (const LoggedFlow& flow : log.flows) {
      const std::string& name = flow.packet.name;
      rules.insert(name.empty() ? "<unnamed>" : name);
      if (const std::string holder = name.substr(0, name.find('/'));
          holder != name && desired.find(catalog::logical_switch(), holder) == nullptr)
        groups.insert(holder);
    }
  for (const std::string& text : filter.groups) {
    const std::string written = text.substr(text.starts_with('@') ? 1 : 0);
    const std::string name = groups.contains(written) ? written : config::port_group_name(written);
    if (!groups.contains(name))
      return unknown_name("group", text, groups, "name a security group or a port group");
    selection.groups.insert(name);
  }
  for (const std::string& name : filter.rules) {
    if (!rules.contains(name)) return unknown_name("rule", name, rules, "write GROUP/ACL or SWITCH/ACL");
    selection.rules.insert(name);
  }
  return selection;
}

std::vector<Total> sorted_totals(std::map<std::string, Total> by_name) {
  std::vector<Total> totals;
  for (auto& [name, total] : by_name) {
    total.name = name;
    totals.push_back(std::move(total));
  }
  std::ranges::stable_sort(totals, std::greater(),
                           [](const Total& total) { return total.dropped + total.would_drop; });
  return totals;
}

/// Adds the lines, the ports and the sums to a summary that has its rules and flows.
void add_totals(Summary& summary) {
  std::map<std::string, Total> lines;
  std::map<std::string, Total> ports;
  for (const Flow& flow : summary.flows) {
    const Rule& rule = summary.rules[flow.rule].rule;
    const bool has_line = rule.status == RuleStatus::configured && !rule.sources.empty();
    const std::string line =
        has_line ? rule.sources.front().file.text() + ':' + std::to_string(rule.sources.front().line) : "";
    for (Total* total : {&lines[line], &ports[flow.port]}) {
      (rule.is_audit() ? total->would_drop : total->dropped) += flow.tally.packets;
      total->rules.insert(flow.rule);
    }
    (rule.is_audit() ? summary.would_drop : summary.dropped) += flow.tally.packets;
  }
  summary.lines = sorted_totals(std::move(lines));
  summary.ports = sorted_totals(std::move(ports));
}

/// Generated ACLs that enforce no policy, and that no key lets log.
bool is_housekeeping(const std::string& label) {
  return label.ends_with("/arp.others") || label.contains("/no-resolver.") ||
         network::is_against_dns_bypass(label);
}

void add_logging_state(const RuleFinder& finder, const Selection& selection, Summary& summary) {
  Names unlogged;
  for (const network::Row* acl : finder.dropping_acls()) {
    if (!selection.has_rule(
            {.label = acl->label(), .log_name = acl->name(), .action = {}, .groups = {acl->parent->label()}}))
      continue;
    if (acl->flag("log"))
      ++summary.logging_rules;
    else if (!is_housekeeping(acl->label()))
      unlogged.insert(acl->label());
  }
  summary.unlogged_rules = {unlogged.begin(), unlogged.end()};
}

/// Merges the flows of all nodes.
class Aggregator {
 public:
  Aggregator(const network::Model& model, RuleFinder& rules, const Selection& selection)
      : rule_finder_(rules), port_finder_(model), selection_(selection) {}

  void add(const std::string& node, const LoggedFlow& logged) {
    const LoggedPacket& packet = logged.packet;
    const Place& place = place_of(packet);
    if (place.rule == nullptr) return;
    const Endpoint peer = port_finder_.endpoint(packet.peer(), place.on);
    Flow flow{.port = place.port,
              .from = packet.is_ingress ? peer : place.local,
              .to = packet.is_ingress ? place.local : peer,
              .service = packet.service()};
    if (!selection_.has_flow(flow, packet)) return;
    const auto key = std::tuple(flow.port, flow.from, flow.to, flow.service);
    Flow& merged = flows_[place.rule].try_emplace(key, std::move(flow)).first->second;
    merged.tally.add(logged.tally);
    merged.nodes.insert(node);
    if (place.rule->is_audit()) audited_.push_back({&logged, place.rule, place.port, peer});
  }

  /// True if the packet is a drop of a rule that the filter includes.
  bool selects_rule_of(const LoggedPacket& packet) { return place_of(packet).rule != nullptr; }

  const std::vector<AuditedFlow>& audited() const { return audited_; }

  void move_into(Summary& summary) {
    for (const Rule& rule : rules_) {
      RuleDrops drops{.rule = rule};
      for (const auto& [key, flow] : flows_[&rule]) {
        drops.tally.add(flow.tally);
        drops.nodes.insert(flow.nodes.begin(), flow.nodes.end());
      }
      if (drops.tally.packets > 0) summary.rules.push_back(std::move(drops));
    }
    std::ranges::stable_sort(summary.rules, std::greater(),
                             [](const RuleDrops& drops) { return drops.tally.packets; });
    for (std::size_t index = 0; index < summary.rules.size(); ++index)
      for (auto& [key, flow] : flows_[&*rules_.find(summary.rules[index].rule)]) {
        flow.rule = index;
        summary.flows.push_back(std::move(flow));
      }
    std::ranges::stable_sort(summary.flows, std::greater(),
                             [](const Flow& flow) { return flow.tally.packets; });
  }

 private:
  /// Where a packet was logged.
  struct Place {
    const Rule* rule = nullptr;  ///< null if the packet is no drop, or the filter excludes its rule
    const network::Row* on = nullptr;
    std::string port = {};
    Endpoint local = {};
  };

  const Place& place_of(const LoggedPacket& packet) {
    const auto [found, is_new] =
        places_.try_emplace({packet.name, packet.verdict, packet.severity, packet.is_ingress,
                             packet.local().mac, packet.local().ip});
    if (!is_new) return found->second;
    std::optional<Origin> origin = rule_finder_.find(packet, port_finder_.ports_with_mac(packet.local()));
    if (origin && selection_.has_rule(origin->rule))
      found->second = {.rule = &*rules_.insert(std::move(origin->rule)).first,
                       .on = origin->on,
                       .port = origin->port == nullptr ? "" : origin->port->label(),
                       .local = port_finder_.endpoint(packet.local(), origin->on)};
    return found->second;
  }

  RuleFinder& rule_finder_;
  PortFinder port_finder_;
  const Selection& selection_;
  std::set<Rule> rules_;
  std::map<std::tuple<std::string, std::string, std::string, bool, std::optional<Mac>, std::optional<Ip>>,
           Place>
      places_;
  std::map<const Rule*, std::map<std::tuple<std::string, Endpoint, Endpoint, std::string>, Flow>> flows_;
  std::vector<AuditedFlow> audited_;
};

}  // namespace

Result<Summary> summarise(const Desired& desired, const network::Model& model,
                          const std::vector<NodeLog>& logs, const Filter& filter) {
  RuleFinder finder(model);
  KILN_TRY_ASSIGN(const Selection selection, select(filter, desired, model, finder, logs));
  Summary summary{.is_filtered = !filter.empty()};
  Aggregator aggregator(model, finder, selection);
  for (const NodeLog& log : logs) {
    summary.nodes.push_back(log.node);
    if (!log.problems.empty()) summary.problems[log.node] = log.problems;
    std::uint64_t unlisted = 0;
    for (const LoggedFlow& flow : log.flows) {
      aggregator.add(log.node, flow);
      if (flow.packet.is_unlisted() && aggregator.selects_rule_of(flow.packet))
        unlisted += flow.tally.packets;
    }
    if (unlisted > 0)
      summary.problems[log.node].push_back("the log has too many different flows, so " +
                                           count_of(unlisted, "packet is", "packets are") +
                                           " counted only by rule; use a later --since");
  }
  summary.suggestions = suggest_rules(desired, aggregator.audited());
  aggregator.move_into(summary);
  add_totals(summary);
  add_logging_state(finder, selection, summary);
  return summary;
}

}  // namespace kiln::drops
