#include "checks/packets/monitors.h"

#include <fmt/format.h>

#include <chrono>
#include <deque>

#include "catalog/catalog.h"
#include "network/ports.h"
#include "ovsdb/deadline.h"

namespace kiln::checks {
namespace {

/// The switch queues at most 100 packets for ovn-controller.
constexpr std::size_t kMostAtOnce = 80;
/// Only a disabled port or its port security keeps a health check from its backend.
constexpr Duration kTimeToSend = std::chrono::seconds(3);

/// A monitor that sends one request at once, and then waits.
ovsdb::Row for_one_request(const ovsdb::Row& monitor) {
  ovsdb::Row row;
  for (const auto& [name, value] : monitor)
    if (!std::string(name).starts_with('_') && name != "status" && !value.empty()) row[name] = value;
  row["options"] = ovsdb::Value::string_map(
      {{"interval", "3600"}, {"timeout", "3600"}, {"success_count", "1"}, {"failure_count", "1"}});
  return row;
}

}  // namespace

Arrival backend_of(const ovsdb::Row& monitor, const Network& network) {
  const Via address{Ip::parse(text_in(monitor, "ip")).value_or(Ip{}),
                    static_cast<int>(ovsdb::column(monitor, "port").as_integer().value_or(0))};
  for (const Port* const port : network.users(address.ip))
    if (port->name == text_in(monitor, "logical_port")) return {port, address};
  return {nullptr, address};
}

Result<> Monitors::examine(const std::set<Arrival>& backends) {
  std::map<Arrival, ovsdb::Row> due;
  for (const ovsdb::Row& row : backends.empty() ? std::vector<ovsdb::Row>() : testbed_.monitors()) {
    const Arrival backend = backend_of(row, forwarding_.network());
    if (text_in(row, "protocol") == "udp" || backend.port == nullptr || !backends.contains(backend) ||
        !results_.try_emplace(backend).second)
      continue;
    due[backend] = for_one_request(row);
    if (due.size() == kMostAtOnce) KILN_TRY(examine_some(std::exchange(due, {})));
  }
  return due.empty() ? Result<>() : examine_some(due);
}

Result<std::map<Arrival, Frame>> Monitors::receive_requests(const std::map<Arrival, ovsdb::Row>& monitors) {
  std::map<Arrival, Frame> requests;
  const auto receive = [&](const std::string& interface, const Frame& frame) {
    const auto port = forwarding_.network().ports().find(interface);
    if (port == forwarding_.network().ports().end() || !frame.foreign_sequence) return true;
    if (const Arrival backend{&port->second, {frame.destination, frame.destination_port}};
        monitors.contains(backend))
      requests[backend] = frame;
    return true;
  };
  for (std::optional<ovsdb::Deadline> deadline;
       requests.size() < monitors.size() && (!deadline || deadline->left() > Duration{0});) {
    KILN_TRY(testbed_.synchronise());
    KILN_TRY(testbed_.wire().drain(receive));
    if (!deadline) deadline.emplace(kTimeToSend);
  }
  return requests;
}

Result<> Monitors::examine_some(const std::map<Arrival, ovsdb::Row>& monitors) {
  ovsdb::Transaction inserts;
  for (const auto& [backend, row] : monitors) {
    inserts.emplace_back(ovsdb::Insert{"Service_Monitor", row, {}, ""});
    results_[backend] =
        fmt::format("OVN takes the backend {} offline, because the health check from {} gets no answer",
                    backend.port->label, text_in(row, "src_ip"));
  }
  KILN_TRY(testbed_.southbound().transact("OVN_Southbound", inserts, kDaemonTimeout));
  KILN_TRY_ASSIGN(const auto requests, receive_requests(monitors));
  std::deque<Probe> answers;
  std::deque<Attempt> attempts;
  std::vector<Attempt*> round;
  for (const auto& [backend, request] : requests) {
    Probe& answer = answers.emplace_back(Probe{{backend.port->label, request.destination},
                                               {"", request.source},
                                               {Protocol::tcp, request.source_port}});
    answer.header = {.source_port = request.destination_port, .tcp_flags = kTcpSyn | kTcpAck};
    answer.answered_syn = request.foreign_sequence;
    for (const Course& course : forwarding_.follow(answer)) {
      round.push_back(&attempts.emplace_back(
          Attempt{{0, request.destination_port, answer.header.ttl}, &answer, course.hop}));
      if (course.drop != nullptr) results_[backend] += "; see " + forwarding_.rules().text(*course.drop);
    }
  }
  if (!round.empty()) KILN_TRY(hosts_.play(round));
  KILN_TRY(testbed_.settle());
  KILN_TRY_ASSIGN(const auto results, testbed_.southbound().transact(
                                          "OVN_Southbound",
                                          {ovsdb::Select{"Service_Monitor", {{"status", "==", "online"}}, {}},
                                           ovsdb::Delete{"Service_Monitor", {}}},
                                          kDaemonTimeout));
  for (const ovsdb::Row& row : results.front().rows) results_[backend_of(row, forwarding_.network())].clear();
  return testbed_.forget_connections();
}

/// ovn-northd creates no monitor without an enabled port. One on another port than the backend's stays
/// online.
std::string Monitors::why_offline(const Arrival& backend, const Translation& vip) const {
  const auto mapping =
      network::read_backend_mapping(vip.row->entry("ip-port-mappings", backend.destination.host()));
  const network::Row* const port =
      forwarding_.network().model().named(catalog::logical_switch_port(), mapping.port);
  if (mapping.is_remote) return "";
  if (port == nullptr || !port->flag("enabled") || !mapping.source)
    return fmt::format(
        "OVN leaves out the backend {}, because `ip-port-mappings` gives its health check no enabled port "
        "and source",
        backend.destination.text());
  if (vip.protocol == Protocol::udp || backend.port == nullptr || backend.port->uuid != port->uuid) return "";
  const auto found = results_.find(backend);
  return found == results_.end() ? "" : found->second;
}

}  // namespace kiln::checks
