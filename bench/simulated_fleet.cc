#include "simulated_fleet.h"

#include <fmt/core.h>

#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "base/uuid.h"
#include "config/load.h"
#include "engine/engine.h"
#include "model/action.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "ovsdb/client.h"
#include "ovsdb/framing.h"
#include "ovsdb/json.h"
#include "ovsdb/operation.h"
#include "ovsdb/reply.h"
#include "ovsdb/value.h"
#include "support/fake_cluster.h"
#include "support/lab.h"
#include "support/seams.h"

namespace kiln::bench {
namespace {

constexpr std::size_t kCentrals = 3;
constexpr Duration kLogin{200};
constexpr Duration kScript{150};
constexpr Duration kRoundTrip{20};
constexpr std::size_t kBytesInAMillisecond = 100'000;  ///< nearly a gigabit a second

[[noreturn]] void give_up(const std::string& why) {
  fmt::print(stderr, "{}\n", why);
  std::_Exit(2);
}

class Configuration : public FileIo {
 public:
  explicit Configuration(std::string text) : text_(std::move(text)) {}
  [[nodiscard]] Result<std::string> read(const std::string& path) const override {
    if (path == "kiln.toml") return text_;
    return fail(ErrorCode::not_found, "there is no " + path);
  }
  Result<> write(const std::string& /*path*/, const std::string& /*content*/, unsigned /*mode*/) override {
    return {};
  }

 private:
  std::string text_;
};

std::string address_of(std::size_t host) {
  return fmt::format("198.18.{}.{}", host / 250, (host % 250) + 1);
}

Plan plan_fleet(test::FakeCluster& cluster, const RunInput& desired) {
  test::NoEvents events;
  engine::Seams seams{
      .transport = cluster, .clock = cluster.time(), .random = cluster.random(), .events = events};
  Result<engine::Planned> planned = engine::plan(desired, seams, {});
  if (!planned) give_up(planned.error().text());
  return std::move(planned->plan);
}

/// Performs the actions without waiting for their gates. All rows go into one transaction, because the fake
/// copies its database for each.
void perform(test::FakeCluster& cluster, const Plan& plan) {
  std::map<Database, ovsdb::Transaction> rows;
  for (const Step& step : plan.steps)
    for (const Action& action : step.actions) {
      const auto* transact = std::get_if<Transact>(&action);
      if (transact != nullptr && transact->database != Database::open_vswitch) {
        ovsdb::Transaction& all = rows[transact->database];
        all.insert(all.end(), transact->transaction.begin(), transact->transaction.end());
      } else if (const auto done = cluster.act(step.host, action, {}); !done) {
        give_up(step.id + ": " + done.error().text());
      }
    }
  for (const auto& [database, transaction] : rows) cluster.edit(database, transaction);
}

void register_chassis(test::FakeCluster& cluster, std::size_t hosts) {
  ovsdb::Transaction rows;
  const auto insert = [&](const char* table, ovsdb::Row row, const std::string& uuid_name = "") {
    rows.emplace_back(ovsdb::Insert{table, std::move(row), std::nullopt, uuid_name});
  };
  for (std::size_t host = kCentrals + 1; host <= hosts; ++host) {
    const std::string name = fmt::format("n{}", host);
    insert("Encap", {{"type", "geneve"}, {"ip", address_of(host)}, {"chassis_name", name}}, name);
    insert("Chassis", {{"name", name}, {"hostname", name}, {"encaps", ovsdb::NamedUuid{name}}});
    insert("Chassis_Private", {{"name", name}});
  }
  cluster.edit(Database::southbound, rows);
}

/// The rows that ovn-controller and a hypervisor add to the database of Open vSwitch, as JSON members.
struct SwitchRows {
  std::string ports;
  std::string interfaces;
  std::vector<ovsdb::Atom> uuids;  ///< of the ports

  void add(const std::string& name, const std::string& port_columns, const std::string& interface_columns) {
    const std::size_t number = uuids.size() + 1;
    // A server sends rows in no order.
    const auto uuid = [&](int table) {
      return fmt::format("{:08x}-0000-4000-8000-{:012x}", (number * 2654435761U) & 0xffffffffU, table);
    };
    const std::optional<Uuid> port = Uuid::parse(uuid(1));
    if (!port) give_up("invalid UUID " + uuid(1));
    uuids.emplace_back(*port);
    ports += fmt::format(R"("{}":{{"initial":{{"name":"{}","interfaces":["uuid","{}"]{}}}}},)", uuid(1), name,
                         uuid(2), port_columns);
    interfaces += fmt::format(R"("{}":{{"initial":{{"name":"{}","ofport":{},{}}}}},)", uuid(2), name, number,
                              interface_columns);
  }
};

SwitchRows switch_rows(std::size_t host, std::size_t hosts, Tunnels tunnels) {
  SwitchRows rows;
  for (std::size_t peer = 1; tunnels == Tunnels::mesh && peer <= hosts; ++peer) {
    if (peer == host || (peer <= kCentrals && host <= kCentrals)) continue;  // the fake has made these
    rows.add(
        fmt::format("ovn-n{}-0", peer),
        fmt::format(R"(,"external_ids":["map",[["ovn-chassis-id","n{}@{}%{}"]]])", peer, address_of(peer),
                    address_of(host)),
        fmt::format(
            R"("type":"geneve","options":["map",[["csum","true"],["key","flow"],["local_ip","{}"],["remote_ip","{}"]]])",
            address_of(host), address_of(peer)));
  }
  for (std::size_t port = (host - 1) * kPortsOfAHost; port < host * kPortsOfAHost; ++port)
    rows.add(fmt::format("tap{}", port), "",
             fmt::format(R"("external_ids":["map",[["iface-id","ls{}-p{}"],["ovn-installed","true"]]])",
                         host - 1, port));
  return rows;
}

/// The rows as JSON members, each followed by a comma.
std::string members_of(const ovsdb::Table& rows) {
  std::string text;
  for (const auto& [uuid, row] : rows) {
    ovsdb::Row sent;  // a server leaves out default values
    for (const auto& [column, value] : row)
      if (!value.empty() && value.as_bool() != false) sent.emplace(column, value);
    text += fmt::format(R"("{}":{{"initial":{}}},)", uuid.text(), ovsdb::to_json(sent).dump());
  }
  return text;
}

void add_switch_rows(ovsdb::Tables& tables, const SwitchRows& added, Tunnels tunnels) {
  for (auto& [uuid, bridge] : tables["Bridge"]) {
    if (column(bridge, "name").as_string() != "br-int") continue;
    std::vector<ovsdb::Atom> ports = column(bridge, "ports").atoms();
    ports.insert(ports.end(), added.uuids.begin(), added.uuids.end());
    bridge["ports"] = ovsdb::Value::set(std::move(ports));
  }
  if (tunnels != Tunnels::flow_based) return;
  for (auto& [uuid, row] : tables["Open_vSwitch"]) {
    auto keys = column(row, "external_ids").as_string_map();
    keys["ovn-enable-flow-based-tunnels"] = "true";
    row["external_ids"] = ovsdb::Value::string_map(keys);
  }
}

std::string reply_of(const ovsdb::Tables& tables, const SwitchRows& added) {
  std::string updates;
  for (const auto& [name, rows] : tables) {
    std::string members = members_of(rows);
    if (name == "Port") members += added.ports;
    if (name == "Interface") members += added.interfaces;
    if (members.empty()) continue;
    members.pop_back();
    updates += fmt::format(R"({}"{}":{{{}}})", updates.empty() ? "" : ",", name, members);
  }
  return R"({"id":1,"error":null,"result":[false,"",{)" + updates + "}]}";
}

std::map<std::string, RowsSeen> parse_reply(std::string_view bytes) {
  const auto text = ovsdb::Framing().take(bytes);
  if (!text || !text->has_value()) give_up("a recorded reply is incomplete");
  auto message = ovsdb::Message::parse(**text);
  if (!message) give_up(message.error().text());
  Result<ovsdb::Snapshot> snapshot = std::move(*message).read_since();
  if (!snapshot) give_up(snapshot.error().text());
  std::map<std::string, RowsSeen> seen;
  for (auto& [name, rows] : snapshot->tables) seen.emplace(name, std::move(rows));
  return seen;
}

}  // namespace

std::string fleet_configuration(std::size_t hosts, std::size_t ports) {
  std::string text =
      "[cluster]\nname = \"fleet\"\n[ca]\ndir = \"/pki\"\npassphrase = { env = \"KILN_CA_PASSPHRASE\" }\n";
  for (std::size_t host = 1; host <= hosts; ++host)
    text += fmt::format("[nodes.n{}]\naddress = \"{}\"\n", host, address_of(host));
  for (std::size_t i = 0; i < ports; ++i)
    text += fmt::format(
        "[switches.ls{0}.ports.p{1}]\naddresses = [\"02:00:00:{2:02x}:{3:02x}:{4:02x} 10.{2}.{3}.{4}\"]\n",
        i / kPortsOfAHost, i, i >> 16U, (i >> 8U) & 255U, i & 255U);
  return text;
}

RunInput load_fleet(const std::string& text) {
  config::Loaded loaded = config::load("kiln.toml", Configuration(text));
  if (!loaded.desired) give_up(loaded.diags.all().front().message);
  return RunInput(std::move(*loaded.desired));
}

void deploy_fleet(test::FakeCluster& cluster, std::size_t hosts) {
  cluster.network().freeze_chassis = true;
  const RunInput nodes = load_fleet(fleet_configuration(hosts, 0));
  perform(cluster, plan_fleet(cluster, nodes));
  register_chassis(cluster, hosts);
  cluster.settle();
  perform(cluster, plan_fleet(cluster, load_fleet(fleet_configuration(hosts, hosts * kPortsOfAHost))));
}

Recording::Answer Recording::record(const HostName& host, const std::vector<Look>& looks,
                                    Duration timeout) const {
  Answer answer;
  std::map<Database, ovsdb::Tables> databases;
  const Facts facts = cluster_.look(host, looks, timeout);
  for (const Look& look : looks) {
    const auto* query = std::get_if<RowsLook>(&look);
    const auto* seen = facts.seen<RowsSeen>(host, look);
    if (query == nullptr || seen == nullptr) {
      answer.facts.set({.host = host, .look = look}, facts.at({.host = host, .look = look}));
      continue;
    }
    for (const auto& [uuid, row] : seen->rows())
      databases[query->database][query->table][uuid].insert(row.begin(), row.end());
    databases[query->database].try_emplace(query->table);
  }
  for (auto& [database, tables] : databases) {
    SwitchRows added;
    if (database == Database::open_vswitch) {
      added = switch_rows(std::stoul(host.substr(1)), hosts_, tunnels_);
      add_switch_rows(tables, added, tunnels_);
    }
    answer.rows[database] = reply_of(tables, added);
  }
  return answer;
}

Facts Recording::look(const HostName& host, const std::vector<Look>& looks, Duration timeout) {
  std::unique_lock lock(mutex_);
  auto found = answers_.find({host, looks});
  if (found == answers_.end()) {
    if (replaying_) give_up("a query of " + host + " was not recorded");
    found = answers_.emplace(std::pair(host, looks), record(host, looks, timeout)).first;
  }
  const bool logs_in = replaying_ && !std::exchange(logged_in_[host], true);
  lock.unlock();

  const Answer& answer = found->second;
  Facts facts = answer.facts;
  Duration delay = (logs_in ? kLogin : Duration{}) + (facts.all().empty() ? Duration{} : kScript);
  for (const auto& [database, reply] : answer.rows) {
    if (replaying_) bytes_ += reply.size();
    delay += 3 * kRoundTrip + Duration(reply.size() / kBytesInAMillisecond);  // connect, schema, rows
    std::map<std::string, RowsSeen> tables = parse_reply(reply);
    for (const Look& look : looks)
      if (const auto* query = std::get_if<RowsLook>(&look); query != nullptr && query->database == database)
        facts.set({.host = host, .look = look}, Seen(tables[query->table]));
  }
  if (with_delays_ && host != kController) std::this_thread::sleep_for(delay);
  return facts;
}

}  // namespace kiln::bench
