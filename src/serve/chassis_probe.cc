#include "serve/chassis_probe.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <thread>

#include "model/database.h"
#include "model/sequence.h"
#include "ovsdb/leader.h"
#include "resources/ovs/shared_list.h"
#include "transport/remote_transport.h"

namespace kiln::serve {
namespace {

constexpr Duration kReadTimeout{3000};
constexpr Duration kFollowTimeout{10000};
constexpr Duration kInterval{100};

using Connection = Result<std::unique_ptr<ovsdb::Client>>;

Connection connect_to(const RemoteSpec& spec, Database database) {
  if (spec.remotes.empty()) return fail(ErrorCode::precondition, "there is no [southbound]");
  return ovsdb::LeaderFinder(transport::parsed_remotes(spec), transport::tls_files_of(spec),
                             std::string(schema_name(database)))
      .connect(kReadTimeout);
}

Result<ovsdb::Table> read_table(const Connection& client, Database database, const std::string& table,
                                const std::vector<std::string>& columns) {
  if (!client) return std::unexpected(client.error());
  KILN_TRY_ASSIGN(ovsdb::Snapshot read,
                  (*client)->read(std::string(schema_name(database)), {{table, columns}}, kReadTimeout));
  return std::move(read.tables[table]);
}

std::int64_t number_of(const ovsdb::Row& row, const char* name) {
  return ovsdb::column(row, name).as_integer().value_or(0);
}

/// Zero if it cannot be read.
std::int64_t global_number(const Connection& northbound, const char* name) {
  const Result<ovsdb::Table> rows = read_table(northbound, Database::northbound, "NB_Global", {name});
  return !rows || rows->empty() ? 0 : number_of(rows->begin()->second, name);
}

decltype(ChassisSeen::mappings) read_mappings(const Connection& southbound) {
  KILN_TRY_ASSIGN(const ovsdb::Table rows,
                  read_table(southbound, Database::southbound, "Chassis", {"name", "other_config"}));
  decltype(ChassisSeen::mappings)::value_type mappings;
  for (const auto& [uuid, row] : rows)
    mappings[text_in(row, "name")] =
        resources::list_elements(ovsdb::column(row, "other_config").at(resources::kBridgeMappings));
  return mappings;
}

}  // namespace

ChassisSeen probe_chassis(const Databases& databases, const std::set<std::string>& names,
                          const std::stop_token& stop) {
  const Connection northbound = connect_to(databases.northbound, Database::northbound);
  const Connection southbound = connect_to(databases.southbound, Database::southbound);
  ChassisSeen seen{.mappings = read_mappings(southbound), .following = {}};
  const bool is_raised = northbound && (*northbound)
                                           ->transact(std::string(schema_name(Database::northbound)),
                                                      next_sequence().transaction, kReadTimeout);
  const std::int64_t asked = is_raised ? global_number(northbound, "nb_cfg") : 0;
  const auto is_behind = [&](const std::string& name) {
    return seen.may_exist(name) && !seen.following.contains(name);
  };
  const auto end = std::chrono::steady_clock::now() + kFollowTimeout;
  while (asked > 0 && !stop.stop_requested() && std::ranges::any_of(names, is_behind) &&
         std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(kInterval);
    const ovsdb::Table reports =
        read_table(southbound, Database::southbound, "Chassis_Private", {"name", "nb_cfg"})
            .value_or(ovsdb::Table());
    const std::int64_t slowest = seen.mappings ? 0 : global_number(northbound, "hv_cfg");
    // A higher number is from an earlier northbound database.
    const std::int64_t latest = global_number(northbound, "nb_cfg");
    const auto is_answer = [&](std::int64_t number) { return asked <= number && number <= latest; };
    if (is_answer(slowest)) seen.following = names;
    for (const auto& [uuid, row] : reports)
      if (is_answer(number_of(row, "nb_cfg"))) seen.following.insert(text_in(row, "name"));
  }
  return seen;
}

}  // namespace kiln::serve
