#include "resources/nb/api_sequence.h"

#include <utility>

#include "model/id.h"
#include "resources/ids.h"

namespace kiln::resources::api_sequence {
namespace {

std::string owner() {
  return owner_mark(kApiOwner, {"sequence", "1"});
}

}  // namespace

Uuid row_uuid() {
  static const Uuid kRow = resources::row_uuid(owner());
  return kRow;
}

ovsdb::Insert create(const std::string& mark) {
  return {kTable,
          {{"external_ids", ovsdb::Value::string_map({{kOwnerKey, owner()}, {kMarkKey, mark}})}},
          row_uuid(),
          {}};
}

ovsdb::Wait require(const std::string& mark) {
  ovsdb::Where where = ovsdb::by_uuid(row_uuid());
  if (!mark.empty())
    where.push_back({"external_ids", "includes", ovsdb::Value::string_map({{kMarkKey, mark}})});
  return {kTable, std::move(where), {"_uuid"}, false, {}};
}

ovsdb::Mutate replace(const std::string& mark, bool ends_turn) {
  ovsdb::Set replaced{kMarkKey};
  if (ends_turn) replaced.emplace_back(kWaitingKey);
  return {kTable,
          ovsdb::by_uuid(row_uuid()),
          {{"external_ids", "delete", ovsdb::Value::set(std::move(replaced))},
           {"external_ids", "insert", ovsdb::Value::string_map({{kMarkKey, mark}})}}};
}

ovsdb::Mutate ask_for_turn(const std::string& writer, Duration needed) {
  const std::string wish = writer + ' ' + std::to_string(needed.count());
  return {kTable,
          ovsdb::by_uuid(row_uuid()),
          {{"external_ids", "insert", ovsdb::Value::string_map({{kWaitingKey, wish}})}}};
}

}  // namespace kiln::resources::api_sequence
