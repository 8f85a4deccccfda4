#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "base/seams.h"
#include "ovsdb/client.h"

/// ovn-northd 26.03.0 and 26.03.1 abort if one incremental run finds both a deleted and a new switch, or a
/// deleted and a new router. One run may cover many transactions, of any writers. A full recompute is safe.

namespace kiln::ovsdb {

/// `version` is `options:northd_internal_version` of NB_Global.
inline bool northd_aborts_on_replacement(const std::string& version) {
  return version.starts_with("26.03.0-") || version.starts_with("26.03.1-");
}

/// The operation to append to a transaction, so that such an ovn-northd recomputes when it sees the result.
/// Returns nothing for other versions. It sends no query unless the transaction deletes a switch or a router,
/// or disables a router.
inline Result<std::optional<Operation>> recompute_for(const Transaction& transaction, Client& client,
                                                      Duration timeout) {
  const auto deletes_datapath = [](const Operation& operation) {
    // A disabled router has no datapath.
    if (const auto* const update = std::get_if<Update>(&operation))
      return update->table == "Logical_Router" && column(update->row, "enabled").as_bool() == false;
    const auto* const deletion = std::get_if<Delete>(&operation);
    return deletion != nullptr &&
           (deletion->table == "Logical_Switch" || deletion->table == "Logical_Router");
  };
  if (std::ranges::none_of(transaction, deletes_datapath)) return std::nullopt;
  KILN_TRY_ASSIGN(const auto read,
                  client.transact("OVN_Northbound", {Select{"NB_Global", {}, {"options"}}}, timeout));
  const std::string key = "northd_internal_version";
  const std::vector<Row>& rows = read.front().rows;
  const std::string version = rows.empty() ? "" : column(rows.front(), "options").at(key).value_or("");
  if (!northd_aborts_on_replacement(version)) return std::nullopt;
  // ovn-northd recomputes if this key changes, and then restores it. The suffix is new each time, so that it
  // cannot restore the key over a change that it has not seen.
  const std::string marked = version.substr(0, version.find('+')) + '+' + SystemRandom().uuid().text();
  return Mutate{"NB_Global",
                {},
                {{"options", "delete", key}, {"options", "insert", Value::string_map({{key, marked}})}}};
}

}  // namespace kiln::ovsdb
