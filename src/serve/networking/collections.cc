#include "serve/networking/collections.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "base/text.h"
#include "serve/networking/handlers.h"
#include "serve/networking/quotas.h"
#include "serve/networking/security_groups.h"

namespace kiln::serve {
namespace {

constexpr std::size_t kLargestBulk = 500;

/// Accepts the spellings that only oVirt's provider takes.
void translate_ovirt_request(Call& call, const Resource& resource, Json& object) {
  if (!object.is_object()) return;
  if (member(object, "fixed_ips").is_object()) object["fixed_ips"] = Json::array({object["fixed_ips"]});
  if (member(object, "ipv6_address_mode").is_string())
    object["ipv6_address_mode"] = with_hyphens(text(object, "ipv6_address_mode"));
  if (member(object, "gateway_ip") == Json("")) object["gateway_ip"] = nullptr;
  if (member(object, "provider:segmentation_id") == 0) {
    object.erase("provider:segmentation_id");
    if (text(object, "provider:network_type") == "vlan") object["provider:network_type"] = "flat";
  }
  for (const char* key : {"tenant_id", "project_id"})
    if (call.caller.project == kDefaultProject) object.erase(key);
  if (resource.type != Type::port || !member(object, "security_groups").is_array()) return;
  for (Json& group : object["security_groups"])
    if (group == "Default") group = ensure_default_group(call, call.caller.project);
}

Outcome<Json> decode_given(Call& call, const Resource& resource, Json object, const Json* before) {
  if (call.settings.is_ovirt) translate_ovirt_request(call, resource, object);
  // Some clients repeat the id in the body.
  if (before != nullptr && member(object, "id") == before->at("id")) object.erase("id");
  KILN_TRY_ASSIGN(Json given, decode_request(resource.attributes, object,
                                             before == nullptr ? kCreate : kUpdate, call.settings.is_ovirt));
  for (const Attribute& attribute : resource.attributes)
    if (attribute.has(kAdminSets) && !call.caller.is_admin() && given.contains(attribute.name) &&
        member(given, attribute.name) !=
            (before == nullptr ? attribute.fallback : member(*before, attribute.name)))
      return forbidden(fmt::format("Only an admin can set {}.", attribute.name));
  return given;
}

Outcome<std::string> project_for(const Call& call, const Json& given) {
  const std::string& project = text(given, "project_id");
  const std::string& tenant = text(given, "tenant_id");
  if (!project.empty() && !tenant.empty() && project != tenant)
    return bad_request("'project_id' and 'tenant_id' do not match");
  const std::string& named = project.empty() ? tenant : project;
  if (named.empty()) return call.caller.project;
  if (named != call.caller.project && !call.caller.is_admin())
    return bad_request("Only an admin can create objects for another project.");
  return named;
}

Outcome<Json> create_one(Call& call, const Resource& resource, const Json& object) {
  KILN_TRY_ASSIGN(Json given, decode_given(call, resource, object, nullptr));
  KILN_TRY_ASSIGN(const std::string project, project_for(call, given));
  given.erase("tenant_id");
  given.erase("project_id");
  KILN_TRY(check_quota(call, resource.type, project));
  Revision revision{.doc = call.fresh(resource.type, project), .given = given};
  revision.doc.update(given);
  KILN_TRY(handlers_of(resource.type).check(call, revision));
  return present(call, resource.type, call.draft.put(resource.type, std::move(revision.doc)));
}

std::string wrapped(const Resource& resource, const Json& object) {
  return fmt::format(R"({{"{}":{}}})", resource.one, to_text(object));
}

Refusal missing_key(const Resource& resource) {
  return bad_request(fmt::format("Unable to find '{}' in request body", resource.one));
}

Outcome<Response> change_tags(Call& call, const Resource& resource, const Request& request,
                              const Target& target) {
  KILN_TRY_ASSIGN(const Object* const object, call.writable(resource.type, target.at(2)));
  const std::string& tag = target.at(4);
  Json doc = object->doc;
  Json::array_t tags = tag.empty() ? Json::array_t() : doc["tags"].get<Json::array_t>();
  if (std::erase(tags, Json(tag)) == 0 && !tag.empty() && request.method == "DELETE")
    return refuse(404, "TagNotFound", "Tag " + tag + " could not be found.");
  Json wanted = std::move(tags);
  if (request.method == "PUT" && !tag.empty()) wanted.push_back(Json::parse(to_text(tag)));
  if (request.method == "PUT" && tag.empty()) {
    KILN_TRY_ASSIGN(const Json body, parse_body(request.body));
    if (!member(body, "tags").is_array()) return bad_input("tags", "it is not a list");
    wanted = body.at("tags");
  }
  KILN_TRY_ASSIGN(doc["tags"], decode_value(*find_attribute(resource.attributes, "tags"), wanted));
  call.revise(resource.type, std::move(doc));
  if (request.method == "DELETE") return Response{.status = 204};
  return tag.empty() ? json_response(200, {{"tags", wanted}}) : Response{.status = 201, .body = "null"};
}

}  // namespace

Outcome<Response> show_object(Call& call, const Resource& resource, const Target& target) {
  if (const std::optional<Uuid> row = Uuid::parse(target.at(2));
      row && target.query.empty() && row->text() == target.at(2))
    if (const PortText* const port = call.visible_text(resource.type, *row)) {
      Response response{.body = R"({"port":)"};
      response.body.reserve(1024);
      port->append_to(response.body, call.caller.is_admin());
      response.body += '}';
      return response;
    }
  KILN_TRY_ASSIGN(const Object* const object, call.visible(resource.type, target.at(2)));
  Json shown = present(call, resource.type, *object);
  keep_fields(target, shown);
  return Response{.body = wrapped(resource, shown)};
}

Outcome<Response> create_objects(Call& call, const Resource& resource, const Request& request) {
  KILN_TRY_ASSIGN(const Json body, parse_body(request.body));
  if (body.contains(resource.one)) {
    KILN_TRY_ASSIGN(const Json created, create_one(call, resource, body.at(resource.one)));
    return Response{.status = 201,
                    .body = wrapped(resource, created),
                    .headers = {{"Location", call.path_of(resource) + '/' + text(created, "id")}}};
  }
  const Json& objects = member(body, resource.many);
  if (!objects.is_array()) return missing_key(resource);
  if (objects.empty() || objects.size() > kLargestBulk)
    return bad_input(resource.many, fmt::format("it must have from 1 to {} elements", kLargestBulk));
  Json all = Json::array();
  for (const Json& object : objects) {
    KILN_TRY_ASSIGN(Json created,
                    create_one(call, resource,
                               member(object, resource.one).is_object() ? object.at(resource.one) : object));
    all.push_back(std::move(created));
  }
  return json_response(201, {{resource.many, std::move(all)}});
}

Outcome<Response> update_object(Call& call, const Resource& resource, const Request& request,
                                const Target& target) {
  KILN_TRY_ASSIGN(const Json body, parse_body(request.body));
  if (!body.contains(resource.one)) return missing_key(resource);
  // As in Neutron, this comes before the search for the object.
  for (const Attribute& attribute : resource.attributes)
    if (!call.settings.is_ovirt && attribute.has(kCreate) && !attribute.has(kUpdate) &&
        body.at(resource.one).contains(attribute.name))
      return bad_request(fmt::format("Cannot update read-only attribute {}", attribute.name));
  KILN_TRY_ASSIGN(const Object* const object, call.writable(resource.type, target.at(2)));
  const Json before = object->doc;
  KILN_TRY_ASSIGN(const Json given, decode_given(call, resource, body.at(resource.one), &before));
  Revision revision{.doc = before, .given = given, .before = &before};
  revision.doc.update(given);
  KILN_TRY(handlers_of(resource.type).check(call, revision));
  return json_response(
      200,
      {{resource.one, present(call, resource.type, call.revise(resource.type, std::move(revision.doc)))}});
}

Outcome<Response> delete_object(Call& call, const Resource& resource, const Target& target) {
  KILN_TRY_ASSIGN(const Object* const object, call.writable(resource.type, target.at(2)));
  KILN_TRY(release_and_erase(call, resource.type, object->doc));
  return Response{.status = 204};
}

Outcome<Response> serve_tags(Call& call, const Resource& resource, const Request& request,
                             const Target& target) {
  if (request.method == "PUT" || request.method == "DELETE")
    return change_tags(call, resource, request, target);
  if (!request.only_reads()) return wrong_method(request, "GET, HEAD, PUT, DELETE");
  KILN_TRY_ASSIGN(const Object* const object, call.visible(resource.type, target.at(2)));
  const Json& tags = object->doc.at("tags");
  if (target.at(4).empty()) return json_response(200, {{"tags", tags}});
  if (std::ranges::count(tags, Json(target.at(4))) > 0) return Response{.status = 204};
  return refuse(404, "TagNotFound", "Tag " + target.at(4) + " could not be found.");
}

}  // namespace kiln::serve
