#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "config/load_for_test.h"
#include "drops/summary.h"
#include "network/model.h"
#include "network/ports.h"
#include "network/rows_for_test.h"
#include "rows/columns.h"

namespace kiln::drops {

/// A configuration, the rows that applying it gives, and a log that a test writes.
class LoggedNetwork {
 public:
  explicit LoggedNetwork(const std::string& tables) {
    configure(tables);
    rows = network::tables_of(desired, true);
    // The names that the planner writes for `log-name = "auto"`.
    for (auto& [uuid, row] : rows["ACL"])
      for (const RowKind* kind : {&catalog::acl(), &catalog::switch_acl()})
        if (const RowSpec* spec = network::Row(*kind, row, uuid, nullptr, &desired).spec())
          row["name"] = rows::label_of(*spec);
  }

  /// Changes the configuration, but not the rows.
  void configure(const std::string& tables) {
    const config::Loaded loaded = config::in_memory::load_tables(config::in_memory::kNode + tables);
    EXPECT_TRUE(loaded.desired.has_value()) << testing::PrintToString(config::in_memory::findings(loaded));
    desired = loaded.desired.value_or(Desired{});
  }

  /// `from` and `to` are ports, or IPv4 addresses behind a router. `fields` is like "tcp,tp_src=1,tp_dst=2".
  /// `rule` is the name in the log, and egress if it contains that word.
  void log(const std::string& rule, const std::string& from, const std::string& to, const std::string& fields,
           int packets = 1, const std::string& node = "n1") {
    const bool is_egress = rule.contains("egress");
    const auto [from_mac, from_ip] = addresses_of(from);
    const auto [to_mac, to_ip] = addresses_of(to);
    const bool is_routed = from.substr(0, from.find('/')) != to.substr(0, to.find('/'));
    NodeLog parsed = parse_node_log(
        node,
        fmt::format(R"(flow {} 2026-11-21T21:10:08.908Z 2026-11-21T21:15:00.000Z name="{}", verdict={}, )"
                    "severity=warning, direction={}: {},dl_src={},dl_dst={},nw_src={},nw_dst={}",
                    packets, rule, rule.contains("would") ? "allow" : "drop",
                    is_egress ? "from-lport" : "to-lport", fields,
                    is_routed && !is_egress ? kRouterMac : from_mac,
                    is_routed && is_egress ? kRouterMac : to_mac, from_ip, to_ip));
    ASSERT_EQ(parsed.flows.size(), 1U) << fields;
    if (logs.empty() || logs.back().node != node) logs.push_back({.node = node});
    logs.back().flows.push_back(std::move(parsed.flows.front()));
  }

  Result<Summary> summary(const Filter& filter = {}) const {
    return summarise(desired, network::Model(rows::Overlay(rows), &desired), logs, filter);
  }

  Desired desired;
  ovsdb::Tables rows;
  std::vector<NodeLog> logs;

 private:
  static constexpr const char* kRouterMac = "02:ff:ff:ff:ff:01";

  std::pair<std::string, std::string> addresses_of(const std::string& end) const {
    const RowSpec* port = desired.find(catalog::logical_switch_port(), end);
    if (port == nullptr) return {kRouterMac, end};
    return {network::mac_of(*port), network::ips_of(*port).front().text()};
  }
};

/// The fields of a connection's first packet.
inline std::string syn_to(int port) {
  return fmt::format("tcp,tp_src=40000,tp_dst={},tcp_flags=syn", port);
}

}  // namespace kiln::drops
