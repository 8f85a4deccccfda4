#include "transport/connection.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace kiln::transport {
namespace {

ovsdb::TableColumns columns_of(const std::vector<RowsLook>& looks) {
  ovsdb::TableColumns columns;
  for (const RowsLook& look : looks) {
    auto& wanted = columns[look.table];
    wanted.insert(wanted.end(), look.columns.begin(), look.columns.end());
    std::ranges::sort(wanted);
    const auto twice = std::ranges::unique(wanted);
    wanted.erase(twice.begin(), twice.end());
  }
  for (const RowsLook& look : looks)
    if (look.columns.empty()) columns[look.table].clear();  // all of them
  return columns;
}

}  // namespace

Result<> Connection::refresh(const std::string& database, const ovsdb::TableColumns& columns, Known& known,
                             Duration timeout) {
  ovsdb::Earlier earlier{known.transaction_id, {}};
  for (const auto& [name, seen] : known.tables) earlier.tables[name] = &seen.rows();
  KILN_TRY_ASSIGN(ovsdb::Snapshot now, client_->read(database, columns, timeout, earlier));
  known.transaction_id = now.last_transaction_id;
  for (const auto& [name, asked] : columns) {
    if (const auto changes = now.changes.find(name); changes != now.changes.end())
      known.tables[name].change(std::move(changes->second));
    else
      known.tables[name] = RowsSeen(std::move(now.tables[name]), std::move(now.lacking[name]));
  }
  return {};
}

Result<bool> Connection::refresh_with(NewPorts new_ports, const std::string& database,
                                      ovsdb::TableColumns columns, Known& known, Duration timeout) {
  const RowsSeen& before = known.tables.at(NewPorts::kTable);
  std::vector<std::string>& of_ports = columns.at(NewPorts::kTable);
  const ovsdb::Where written = NewPorts::written_by_daemons(of_ports);
  const auto switches = columns.find(NewPorts::kSwitches);
  if (written.empty() || new_ports.empty() || !before.rows().empty() || switches == columns.end() ||
      std::ranges::count(switches->second, "ports") == 0)
    return false;
  of_ports.clear();
  for (const ovsdb::Condition& condition : written) of_ports.push_back(condition.column);
  KILN_TRY_ASSIGN(ovsdb::Snapshot now,
                  client_->read_matching(database, columns, NewPorts::kTable, written, timeout));
  std::optional<ovsdb::Table> ports =
      std::move(new_ports).ports_of(now.tables[NewPorts::kSwitches], std::move(now.tables[NewPorts::kTable]));
  if (!ports) return false;
  now.tables[NewPorts::kTable] = std::move(*ports);
  now.lacking[NewPorts::kTable] = before.lacking();
  for (const auto& [name, asked] : columns)
    known.tables[name] = RowsSeen(std::move(now.tables[name]), std::move(now.lacking[name]));
  return true;
}

Result<Facts> Connection::read(const HostName& host, const std::vector<RowsLook>& looks, Duration timeout) {
  const std::string database(schema_name(looks.front().database));
  const ovsdb::TableColumns columns = columns_of(looks);
  Known& known = known_[columns];
  // To go through thousands of changes takes a server longer than to send what came of them.
  constexpr std::uint64_t kMuch = 1 << 20;
  const std::uint64_t written = client_->counters().bytes_written;
  const bool wrote_much = written - std::exchange(known.written, written) > kMuch;
  NewPorts new_ports = columns.contains(NewPorts::kTable) ? std::exchange(new_ports_, {}) : NewPorts();
  // This also makes the read after refresh_with() a complete one.
  if (wrote_much) known.transaction_id.clear();
  bool is_fresh = false;
  if (wrote_much && known.tables.contains(NewPorts::kTable)) {
    KILN_TRY_ASSIGN(is_fresh, refresh_with(std::move(new_ports), database, columns, known, timeout));
  }
  if (!is_fresh) {
    if (known.transaction_id.empty()) known.tables.clear();
    KILN_TRY(refresh(database, columns, known, timeout));
  }
  Facts facts;
  for (const RowsLook& look : looks) facts.set({host, look}, Seen(known.tables.at(look.table)));
  // A standalone server sends all rows every time, and a fleet has many such servers.
  if (looks.front().database == Database::open_vswitch) known_.erase(columns);
  return facts;
}

}  // namespace kiln::transport
