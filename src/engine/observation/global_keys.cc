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
  // RFC 7047, 5.1: "insert" leaves a key that is there as it is.
  return mutate({mutation("delete", key, expected), mutation("insert", key, wanted)});
}

Result<> GlobalKeys::erase(const std::string& key, const std::string& expected) {
  return mutate({mutation("delete", key, expected)});
}

ovsdb::Mutation GlobalKeys::mutation(const char* mutator, const std::string& key,
                                     const std::string& value) const {
  return {"external_ids", mutator, ovsdb::Value::string_map({{scope_.stored(key), value}})};
}

Result<> GlobalKeys::mutate(std::vector<ovsdb::Mutation> mutations) {
  std::optional<HostName> member = cluster_.leader(Database::northbound);
  if (!member) {
    const Members members = cluster_.find(Database::northbound);
    if (members.usable.empty()) return fail(ErrorCode::unreachable, members.why);
    member = members.usable.front();
  }
  const ovsdb::Mutate change{"NB_Global", {}, std::move(mutations)};
  KILN_TRY(transport_.act(*member, Transact{Database::northbound, {change}}, timeout_));
  return {};
}

}  // namespace kiln::engine
