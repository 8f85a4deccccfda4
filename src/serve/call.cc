#include "serve/call.h"

#include <fmt/format.h>

#include <climits>
#include <utility>

namespace kiln::serve {

bool Call::can_see(Type type, const Object& object) {
  // An object that the API does not manage has no project, so only the configuration can share it.
  const bool has_project = object.is_writable();
  if (type == Type::port_forwarding && text(object.doc, "floatingip_id") != parent) return false;
  if (caller.is_admin() || (has_project && caller.owns(object))) return true;
  if (type == Type::network) return flag(object.doc, "shared") || flag(object.doc, "router:external");
  if (type == Type::subnet_pool) return flag(object.doc, "shared");
  const Object* network =
      type == Type::subnet ? draft.get(Type::network, text(object.doc, "network_id")) : nullptr;
  return network != nullptr &&
         (flag(network->doc, "shared") || flag(network->doc, "router:external") || caller.owns(*network));
}

const PortText* Call::visible_text(Type type, const Uuid& row) const {
  const PortText* const port = type == Type::port ? draft.store().port_text(row) : nullptr;
  return port != nullptr && (caller.is_admin() || port->project() == caller.project) ? port : nullptr;
}

Outcome<const Object*> Call::visible(Type type, const std::string& id) {
  const Object* object = draft.get(type, id);
  if (object == nullptr || !can_see(type, *object)) return not_found(type, id);
  return object;
}

Outcome<const Object*> Call::owned(Type type, const std::string& id) {
  KILN_TRY_ASSIGN(const Object* const object, visible(type, id));
  if (!caller.owns(*object))
    return forbidden(fmt::format("{} {} belongs to another project.", resource_of(type).title, id));
  return object;
}

Outcome<const Object*> Call::writable(Type type, const std::string& id) {
  KILN_TRY_ASSIGN(const Object* const object, owned(type, id));
  if (object->is_writable()) return object;
  if (type == Type::port && text(object->doc, "device_owner") == kFloatingIpOwner)
    return conflict("ServicePortInUse", "Port " + id + " belongs to the floating IP with the same id.");
  return conflict("ManagedElsewhere",
                  fmt::format("{} {} {}, so the API cannot change it.", resource_of(type).title, id,
                              object->origin == Origin::declared ? "comes from a kiln configuration"
                                                                 : "was created by another program"));
}

Json Call::fresh(Type type, const std::string& project) {
  const std::string time = format_utc(now);
  Json doc{{"id", random.uuid().text()}, {"project_id", project}, {"created_at", time}, {"updated_at", time}};
  add_fallbacks(resource_of(type).attributes, doc);
  return doc;
}

const Object& Call::revise(Type type, Json doc) {
  doc["updated_at"] = format_utc(now);
  doc["revision_number"] = (number(doc, "revision_number") % INT_MAX) + 1;
  return draft.put(type, std::move(doc));
}

void Call::touch(Type type, const std::string& id) {
  if (const Object* const object = draft.get(type, id); object != nullptr && object->is_writable())
    revise(type, object->doc);
}

std::string Call::path_of(const Resource& resource) const {
  return (resource.is_nested() ? "/v2.0/floatingips/" + parent + '/' : "/v2.0/") + resource.path;
}

Refusal Call::in_use(std::string type, std::string message) const {
  return refuse(settings.is_ovirt ? 400 : 409, std::move(type), std::move(message));
}

Response json_response(int status, const Json& body) {
  return {.status = status, .body = to_text(body)};
}

}  // namespace kiln::serve
