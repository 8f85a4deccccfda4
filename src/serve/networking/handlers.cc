#include "serve/networking/handlers.h"

#include <array>
#include <utility>

namespace kiln::serve {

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

}  // namespace kiln::serve
