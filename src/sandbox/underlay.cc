#include "sandbox/underlay.h"

#include <fmt/format.h>

#include <chrono>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "base/error.h"
#include "ovsdb/client.h"
#include "ovsdb/deadline.h"
#include "ovsdb/operation.h"
#include "sandbox/control.h"

namespace kiln::sandbox {
namespace {

constexpr Duration kUnderlayTimeout = std::chrono::minutes(2);

/// The options of the dummy interface that leads to each neighbour, by the neighbour's number.
using Links = std::map<int, std::map<std::string, std::string>>;

std::string underlay_mac(int number) {
  return fmt::format("02:6b:69:6c:6f:{:02x}", number);
}

ovsdb::Transaction underlay_rows(int number, const Links& links) {
  const ovsdb::Value endpoint = ovsdb::Value::string_map({{"ovn-encap-ip", tunnel_endpoint(number)}});
  const ovsdb::Row bridge{{"name", kUnderlayBridge},
                          {"datapath_type", "dummy"},
                          {"other_config", ovsdb::Value::string_map({{"hwaddr", underlay_mac(number)}})}};
  ovsdb::Transaction rows{ovsdb::Insert{"Bridge", bridge, {}, "bridge"},
                          ovsdb::Mutate{"Open_vSwitch",
                                        {},
                                        {{"bridges", "insert", ovsdb::NamedUuid{"bridge"}},
                                         {"external_ids", "delete", ovsdb::Value("ovn-encap-ip")},
                                         {"external_ids", "insert", endpoint},
                                         {"next_cfg", "+=", 1}}}};
  const auto add_port = [&](const std::string& name, const char* type, const ovsdb::Value& options) {
    const std::string port = fmt::format("row{}", rows.size());
    rows.emplace_back(
        ovsdb::Insert{"Interface", {{"name", name}, {"type", type}, {"options", options}}, {}, port + 'i'});
    rows.emplace_back(
        ovsdb::Insert{"Port", {{"name", name}, {"interfaces", ovsdb::NamedUuid{port + 'i'}}}, {}, port});
    rows.emplace_back(ovsdb::Mutate{
        "Bridge", {{"name", "==", kUnderlayBridge}}, {{"ports", "insert", ovsdb::NamedUuid{port}}}});
  };
  add_port(kUnderlayBridge, "internal", ovsdb::Value::string_map({}));
  for (const auto& [neighbour, options] : links)
    add_port(fmt::format("link{}", neighbour), "dummy", ovsdb::Value::string_map(options));
  return rows;
}

Result<> add_underlay_bridge(const Sandbox& chassis, int number, const Links& links) {
  KILN_TRY_ASSIGN(const auto local,
                  ovsdb::Client::connect(chassis.socket(Database::open_vswitch), kUnderlayTimeout));
  KILN_TRY(local->transact("Open_vSwitch", underlay_rows(number, links), kUnderlayTimeout));
  for (const ovsdb::Deadline deadline(kUnderlayTimeout);; std::this_thread::sleep_for(Duration{10})) {
    KILN_TRY(chassis.check());
    KILN_TRY_ASSIGN(
        const auto results,
        local->transact("Open_vSwitch", {ovsdb::Select{"Open_vSwitch", {}, {"cur_cfg", "next_cfg"}}},
                        kUnderlayTimeout));
    const ovsdb::Row& root = results.front().rows.at(0);
    if (ovsdb::column(root, "cur_cfg") == ovsdb::column(root, "next_cfg")) break;
    if (deadline.left() == Duration{0})
      return fail(ErrorCode::timed_out, "timed out waiting for ovs-vswitchd to create br-phys");
  }
  KILN_TRY_ASSIGN(Control vswitchd, Control::connect(chassis, "ovs-vswitchd"));
  const std::string address = tunnel_endpoint(number) + "/24";
  KILN_TRY(vswitchd.call("netdev-dummy/ip4addr", {kUnderlayBridge, address}));
  KILN_TRY(vswitchd.call("ovs/route/add", {address, kUnderlayBridge}));
  KILN_TRY(vswitchd.call("tnl/neigh/aging", {"3600"}));
  for (const auto& [neighbour, options] : links) KILN_TRY(add_neighbour(vswitchd, neighbour));
  return {};
}

}  // namespace

std::string tunnel_endpoint(int number) {
  return fmt::format("198.18.0.{}", number + 1);
}

Result<> add_underlay_bridge(const Sandbox& chassis, int number) {
  return add_underlay_bridge(chassis, number, {});
}

Result<> add_neighbour(Control& vswitchd, int number) {
  KILN_TRY(vswitchd.call("tnl/neigh/set", {kUnderlayBridge, tunnel_endpoint(number), underlay_mac(number)}));
  return {};
}

Result<> add_route_for_mark(Control& vswitchd, const std::string& mark) {
  KILN_TRY(vswitchd.call("ovs/route/add", {tunnel_endpoint(0) + "/24", kUnderlayBridge, "pkt_mark=" + mark}));
  return {};
}

Result<> connect_chassis(const Sandbox& first, const std::vector<const FurtherChassis*>& others) {
  const auto socket = [&](int number) { return fmt::format("unix:{}/link{}.sock", first.directory, number); };
  Links listeners;
  for (const FurtherChassis* const other : others)
    listeners[other->number] = {{"pstream", 'p' + socket(other->number)}};
  KILN_TRY(add_underlay_bridge(first, 0, listeners));
  for (const FurtherChassis* const other : others)
    KILN_TRY(add_underlay_bridge(other->files, other->number, {{0, {{"stream", socket(other->number)}}}}));
  return {};
}

}  // namespace kiln::sandbox
