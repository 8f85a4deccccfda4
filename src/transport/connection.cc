#include "transport/connection.h"

#include <algorithm>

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
  return columns;
}

}  // namespace

Result<Facts> Connection::read(const HostName& host, const std::vector<RowsLook>& looks, Duration timeout) {
  const ovsdb::TableColumns columns = columns_of(looks);
  Known& known = known_[columns];
  // To go through thousands of changes takes a server longer than to send what came of them.
  constexpr std::uint64_t kMuch = 1 << 20;
  const std::uint64_t written = client_->counters().bytes_written;
  if (written - known.written > kMuch) known = {};
  known.written = written;
  ovsdb::Earlier earlier{known.transaction_id, {}};
  for (const auto& [name, seen] : known.tables) earlier.tables[name] = &seen.rows();
  KILN_TRY_ASSIGN(ovsdb::Snapshot now,
                  client_->read(std::string(schema_name(looks.front().database)), columns, timeout, earlier));
  known.transaction_id = now.last_transaction_id;
  for (const auto& [name, asked] : columns)
    if (!now.unchanged.contains(name))
      known.tables[name] = RowsSeen(std::move(now.tables[name]), std::move(now.lacking[name]));
  Facts facts;
  for (const RowsLook& look : looks) facts.set({host, look}, Seen(known.tables.at(look.table)));
  // A standalone server sends all rows every time, and a fleet has many such servers.
  if (looks.front().database == Database::open_vswitch) known_.erase(columns);
  return facts;
}

}  // namespace kiln::transport
