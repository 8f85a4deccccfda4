#include "serve/networking/handlers.h"

#include <fmt/format.h>
#include <array>
#include <utility>

namespace kiln::serve {

const Handlers& handlers_of(Type type) {
  static const std::array kHandlers{
      network_handlers(),       subnet_handlers(),      port_handlers(),
      router_handlers(),        floating_ip_handlers(), security_group_handlers(),
      security_rule_handlers(), subnet_pool_handlers(), port_forwarding_handlers()};
  static const Handlers kRecord{.add_rows = add_record_row};
  return resource_of(type).is_collection() ? kHandlers.at(static_cast<std::size_t>(type)) : kRecord;
}

void add_record_row(Call& /*call*/, const Object* /*before*/, const Object* after, RowSet& rows) {
  if (after != nullptr) rows.add_main(*after, {});
}

void warn_of_no_effect(Call& call, const Revision& object, const char* attribute, const std::string& why) {
  constexpr std::size_t kMostWarnings = 20;
  if (object.given.contains(attribute) && object.changes(attribute) && call.warnings.size() < kMostWarnings)
    call.warnings.push_back(fmt::format("{} of {} has no effect: {}.", attribute, object.id(), why));
}

Json present(Call& call, Type type, const Object& object) {
  Json shown = object.doc;
  shown["tenant_id"] = member(object.doc, "project_id");
  if (const auto add_computed = handlers_of(type).present) add_computed(call, object, shown);
  for (const Attribute& attribute : resource_of(type).attributes)
    if (attribute.has(kNotShown) || (attribute.has(kAdminSees) && !call.caller.is_admin()))
      shown.erase(attribute.name);
  return shown;
}

Outcome<> release_and_erase(Call& call, Type type, Json doc) {
  if (const auto release = handlers_of(type).release) KILN_TRY(release(call, doc));
  call.draft.erase(type, text(doc, "id"));
  return {};
}

}  // namespace kiln::serve
