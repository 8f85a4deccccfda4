#include "engine/observation/global_keys.h"

#include "resources/nb/roster.h"

namespace kiln::engine {

std::string global_key_in(const Facts& facts, const Desired& desired, const std::string& key) {
  const ovsdb::Value* ids = resources::global_ids(facts);
  return ids == nullptr ? "" : ids->at(desired.key_scope().stored(key)).value_or("");
}

Result<TextMap> GlobalKeys::read() {
  const RowsLook look = resources::roster_look();
  const Facts facts = cluster_.look(Database::northbound, {look});
  if (auto why = facts.unknown(kCluster, look)) return fail(ErrorCode::unreachable, std::move(*why));
  const ovsdb::Value* ids = resources::global_ids(facts);
  if (!ids) return fail(ErrorCode::not_found, "this deployment does not manage a northbound database");
  return scope_.own_keys(ids->as_string_map());
}

Result<> GlobalKeys::swap(const std::string& key, const std::string& expected, const std::string& wanted) {
  std::optional<HostName> member = cluster_.leader(Database::northbound);
  if (!member) {
    const Members members = cluster_.find(Database::northbound);
    if (members.usable.empty()) return fail(ErrorCode::unreachable, members.why);
    member = members.usable.front();
  }
  // RFC 7047, 5.1: "insert" leaves a key that is there as it is.
  ovsdb::Mutate mutate{
      "NB_Global",
      {},
      {{"external_ids", "delete", ovsdb::Value::string_map({{scope_.stored(key), expected}})},
       {"external_ids", "insert", ovsdb::Value::string_map({{scope_.stored(key), wanted}})}}};
  if (wanted.empty()) mutate.mutations.pop_back();
  KILN_TRY(transport_.act(*member, Transact{Database::northbound, {mutate}}, timeout_));
  return {};
}

}  // namespace kiln::engine
