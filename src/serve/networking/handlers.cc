#include "serve/networking/handlers.h"

#include <fmt/format.h>

#include <array>
#include <optional>
#include <utility>

namespace kiln::serve {
namespace {

/// What is stored must be readable again, also after a handler has added to its lists.
Outcome<> check_list_lengths(const Resource& resource, const Object& object) {
  for (const Attribute& attribute : resource.attributes)
    if (attribute.kind == Kind::list && member(object.doc, attribute.name).size() > attribute.longest())
      return bad_input(attribute.name, fmt::format("{} {} would have more than {} of them", resource.one,
                                                   object.id(), attribute.longest()));
  return {};
}

}  // namespace

const Handlers& handlers_of(Type type) {
  static const std::array kHandlers{
      network_handlers(),     subnet_handlers(),         port_handlers(),         router_handlers(),
      floating_ip_handlers(), security_group_handlers(), security_rule_handlers()};
  static const Handlers kRecord{.add_rows = [](Call&, const Object*, const Object* after, RowSet& rows) {
    if (after != nullptr) rows.add_main(*after, {});
  }};
  return resource_of(type).is_collection() ? kHandlers.at(static_cast<std::size_t>(type)) : kRecord;
}

Json present(Call& call, Type type, const Object& object) {
  Json shown = object.doc;
  shown["tenant_id"] = member(object.doc, "project_id");
  if (const auto add_computed = handlers_of(type).present) add_computed(call, object, shown);
  if (!call.caller.is_admin())
    for (const Attribute& attribute : resource_of(type).attributes)
      if (attribute.has(kAdminSees)) shown.erase(attribute.name);
  return shown;
}

Outcome<> release_and_erase(Call& call, Type type, Json doc) {
  if (const auto release = handlers_of(type).release) KILN_TRY(release(call, doc));
  call.draft.erase(type, text(doc, "id"));
  return {};
}

Outcome<ovsdb::Transaction> transaction_of(Call& call) {
  if (call.draft.changed().empty()) return ovsdb::Transaction();
  RowSet rows(call.draft.store());
  for (const auto& [type, id] : call.draft.changed()) {
    const std::optional<Object> before = call.draft.store().load(type, id);
    const Object* const after = call.draft.get(type, id);
    if (after != nullptr) KILN_TRY(check_list_lengths(resource_of(type), *after));
    rows.begin(type, id);
    if (before) rows.adopt(resource_of(type).kind, before->row);
    handlers_of(type).add_rows(call, before ? &*before : nullptr, after, rows);
  }
  return std::move(rows).transaction();
}

}  // namespace kiln::serve
