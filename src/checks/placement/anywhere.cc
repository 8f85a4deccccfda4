#include "checks/placement/anywhere.h"

#include <fnmatch.h>

#include <algorithm>
#include <string>

#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/anywhere_txt_page.h"
#include "checks/probes/columns.h"
#include "network/gateways.h"
#include "network/ports.h"

namespace kiln::checks {
namespace {

bool is_listed(const std::string& place, const std::string& name) {
  static const auto kNames = [] {
    std::map<std::string, std::vector<std::string>> names;
    for (const std::string& line : split(page::anywhere_txt, '\n'))
      if (const std::vector<std::string> words = words_of(line); !words.empty() && words[0] != "#")
        names[words[0]].assign(words.begin() + 1, words.end());
    return names;
  }();
  const auto found = kNames.find(place);
  return found != kNames.end() && std::ranges::any_of(found->second, [&](const std::string& pattern) {
           return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
         });
}

bool has_only_listed_settings(const std::string& table, const ovsdb::Row& row) {
  return std::ranges::all_of(settings_of(table, row), [&](const Setting& setting) {
    const std::size_t colon = setting.name.find(':');
    const std::string place =
        colon == std::string::npos ? table : table + '.' + setting.name.substr(0, colon);
    const std::string name = setting.name.substr(colon + 1);
    return setting.of == ColumnClass::ignored || is_listed(place, name) ||
           is_listed(place, name + '=' + setting.value.as_string().value_or(""));
  });
}

bool is_listed(const Rule& rule, const Network& network) {
  const ovsdb::Row& row = network.table(rule.table).at(rule.uuid);
  const char* const own_port = text_in(row, "direction") == "to-lport" ? "outport" : "inport";
  return has_only_listed_settings(rule.table, row) &&
         !text_in(row, "match").contains("is_chassis_resident") &&
         std::ranges::all_of(rule.leaves, [&](const match::Leaf& leaf) {
           return leaf.field == own_port || is_listed("match", leaf.field);
         });
}

/// Packets for other ports can get to one that takes unknown addresses, or that leads to another network.
bool has_only_ordinary_ports(const network::Row& on, const network::Model& model) {
  return std::ranges::all_of(model.children(on, catalog::logical_switch_port()),
                             [](const network::Row& port) {
                               return (port.text("type").empty() || port.text("type") == "router") &&
                                      std::ranges::count(address_entries(port), "unknown") == 0;
                             });
}

}  // namespace

Anywhere::Anywhere(const Forwarding& forwarding) : forwarding_(forwarding) {
  for (const auto& [uuid, row] : forwarding.network().table("NB_Global"))
    has_global_options_ = has_only_listed_settings("NB_Global", row);
  for (const auto& [uuid, rule] : forwarding.rules().all())
    if (rule.table != "NAT" && !is_listed(rule, forwarding.network()))
      for (const Uuid& datapath : rule.datapaths) other_rules_[datapath].push_back(&rule);
}

bool Anywhere::has(const network::Row& row) const {
  const auto [known, is_new] = rows_.try_emplace(row.uuid);
  if (is_new)
    known->second = has_only_listed_settings(row.kind->table, *row.columns) &&
                    (row.kind != &catalog::logical_switch() ||
                     has_only_ordinary_ports(row, forwarding_.network().model()));
  return known->second;
}

bool Anywhere::meets_other_rule(const Probe& probe, const Course& course) const {
  std::vector<Packet> packets;
  const auto may_match = [&](const Rule* rule) {
    for (const bool is_request : packets.empty() ? std::vector{true, false} : std::vector<bool>()) {
      Packet& packet = packets.emplace_back(forwarding_.leg_of(probe, {course}, is_request).packet);
      allow_any_header(packet);
      packet.inport.is_any = packet.outport.is_any = true;
    }
    if (packets.size() == 2 && !probe.from.ip.v6)  // OVN lets neighbour discovery pass all ACLs, but not ARP
      packets.push_back({match::protocols::kArp, {}, {.is_any = true}, {.is_any = true}});
    return !probe.is_unicast() || std::ranges::any_of(packets, [&](const Packet& packet) {
      return forwarding_.rules().matcher().may_match(rule->match, packet);
    });
  };
  return !other_rules_.empty() && std::ranges::any_of(course.rows, [&](const network::Row* row) {
    const auto rules = other_rules_.find(row->uuid);
    return rules != other_rules_.end() && std::ranges::any_of(rules->second, may_match);
  });
}

bool Anywhere::passes_other_row(const Course& course) const {
  const auto has_gateway = [&](const network::Row* row) {
    return row->kind == &catalog::logical_router() &&
           !gateways_of(forwarding_.network().model(), *row).empty();
  };
  return !has_global_options_ || course.is_cut_short ||
         !std::ranges::all_of(course.rows, [&](const network::Row* row) { return has(*row); }) ||
         (course.destinations.size() > 1 && std::ranges::any_of(course.rows, has_gateway));
}

}  // namespace kiln::checks
