#include "serve/api/openapi.h"

#include <string>
#include <utility>
#include <vector>

#include "serve/api/attribute.h"
#include "serve/api/json.h"
#include "serve/api/resources.h"

namespace kiln::serve {
namespace {

Json schema_of(const Attribute& attribute);

/// With `verb`, only the attributes that such a request may have.
Json object_schema(const std::vector<Attribute>& attributes, unsigned verb = 0) {
  Json schema{{"type", "object"}, {"properties", Json::object()}};
  for (const Attribute& attribute : attributes) {
    if (verb == 0 ? attribute.has(kNotShown) : (attribute.use & verb) == 0) continue;
    schema["properties"][std::string(attribute.name)] = schema_of(attribute);
    if (verb != kUpdate && attribute.has(kRequired)) schema["required"].push_back(attribute.name);
  }
  if (verb != 0) schema["additionalProperties"] = false;
  return schema;
}

Json plain_schema(const Attribute& attribute) {
  switch (attribute.kind) {
    case Kind::text:
      return {{"type", "string"}, {"maxLength", attribute.longest()}};
    case Kind::flag:
      return {{"type", "boolean"}};
    case Kind::integer:
      return {{"type", "integer"}, {"minimum", attribute.minimum}, {"maximum", attribute.maximum}};
    case Kind::id:
      return {{"type", "string"}, {"format", "uuid"}};
    case Kind::list:
      return {{"type", "array"}, {"items", schema_of(attribute.members.front())}};
    case Kind::object:
    case Kind::text_map:
      return object_schema(attribute.members);
    default:
      return {{"type", "string"}};
  }
}

Json schema_of(const Attribute& attribute) {
  Json schema = plain_schema(attribute);
  if (!attribute.choices.empty()) schema["enum"] = attribute.choices;
  if (attribute.has(kNullable)) schema["type"] = Json::array({schema["type"], "null"});
  if (attribute.has(kNullable) && !attribute.choices.empty()) schema["enum"].push_back(nullptr);
  if (attribute.has(kAdminSets)) schema["description"] = "Only an admin can set it.";
  return schema;
}

Json json_content(const char* key, Json schema) {
  const Json wrapped{{"type", "object"}, {"required", {key}}, {"properties", {{key, std::move(schema)}}}};
  return {{"application/json", {{"schema", wrapped}}}};
}

Json operation(const std::string& summary, const char* status, Json response = {}, Json request = {}) {
  Json described{
      {"summary", summary},
      {"responses", {{status, {{"description", "Success"}}}, {"default", {{"description", "An error"}}}}}};
  if (!response.is_null()) described["responses"][status]["content"] = std::move(response);
  if (!request.is_null()) described["requestBody"] = {{"required", true}, {"content", std::move(request)}};
  return described;
}

Json parameter(std::string_view name, const char* place, Json schema = {{"type", "string"}}) {
  return {{"name", name},
          {"in", place},
          {"required", std::string_view(place) == "path"},
          {"schema", std::move(schema)}};
}

void add_tag_paths(const std::string& item, Json& paths) {
  const Json tags = json_content("tags", {{"type", "array"}, {"items", {{"type", "string"}}}});
  paths[item + "/tags"] = {{"parameters", {parameter("id", "path")}},
                           {"get", operation("List the tags", "200", tags)},
                           {"put", operation("Replace the tags", "200", tags, tags)},
                           {"delete", operation("Delete all tags", "204")}};
  paths[item + "/tags/{tag}"] = {{"parameters", {parameter("id", "path"), parameter("tag", "path")}},
                                 {"get", operation("Check for a tag", "204")},
                                 {"put", operation("Add a tag", "201")},
                                 {"delete", operation("Delete a tag", "204")}};
}

void add_collection_paths(const Resource& resource, Json& paths) {
  const std::string path =
      std::string(resource.is_nested() ? "/v2.0/floatingips/{floatingip_id}/" : "/v2.0/") + resource.path;
  const Json reference{{"$ref", std::string("#/components/schemas/") + resource.one}};
  const Json one = json_content(resource.one, reference);
  Json list =
      operation("List", "200", json_content(resource.many, {{"type", "array"}, {"items", reference}}));
  for (const char* name : {"fields", "sort_key", "sort_dir", "limit", "marker", "page_reverse"})
    list["parameters"].push_back(parameter(name, "query"));
  for (const Attribute& attribute : resource.attributes)
    if (attribute.kind < Kind::list)
      list["parameters"].push_back(parameter(attribute.name, "query", plain_schema(attribute)));
  paths[path] = {
      {"get", std::move(list)},
      {"post", operation(std::string("Create one, or a list with the key ") + resource.many, "201", one,
                         json_content(resource.one, object_schema(resource.attributes, kCreate)))}};
  Json& item = paths[path + "/{id}"] = {{"parameters", {parameter("id", "path")}},
                                        {"get", operation("Show", "200", one)},
                                        {"delete", operation("Delete", "204")}};
  if (resource.is_nested())
    for (Json* described : {&paths[path], &item})
      (*described)["parameters"].push_back(parameter("floatingip_id", "path"));
  if (!resource.can_change()) return;
  item["put"] = operation("Update", "200", one,
                          json_content(resource.one, object_schema(resource.attributes, kUpdate)));
  if (resource.has_tags()) add_tag_paths(path + "/{id}", paths);
}

Json make_openapi() {
  Json paths;
  Json schemas;
  for (const Resource& resource : all_resources()) {
    if (!resource.is_collection()) continue;
    schemas[resource.one] = object_schema(resource.attributes);
    add_collection_paths(resource, paths);
  }
  const Json interface{
      {"application/json", {{"schema", object_schema({{"subnet_id", Kind::id}, {"port_id", Kind::id}})}}}};
  for (const std::string action : {"add", "remove"})
    paths["/v2.0/routers/{id}/" + action + "_router_interface"] = {
        {"parameters", {parameter("id", "path")}},
        {"put", operation(action + " an interface", "200", interface, interface)}};
  const Json routes = json_content(
      "router", object_schema({*find_attribute(resource_of(Type::router).attributes, "routes")}));
  for (const std::string action : {"add", "remove"})
    paths["/v2.0/routers/{id}/" + action + "_extraroutes"] = {
        {"parameters", {parameter("id", "path")}},
        {"put", operation(action + " routes", "200",
                          json_content("router", {{"$ref", "#/components/schemas/router"}}), routes)}};
  const Json zones{{"type", "array"}, {"items", object_schema({{"name"}, {"resource"}, {"state"}})}};
  paths["/v2.0/availability_zones"] = {
      {"get", operation("List", "200", json_content("availability_zones", zones))}};
  const Json quota = json_content("quota", object_schema(resource_of(Type::quota).attributes, kUpdate));
  paths["/v2.0/quotas/{project_id}"] = {{"parameters", {parameter("project_id", "path")}},
                                        {"get", operation("Show the quotas", "200", quota)},
                                        {"put", operation("Change quotas", "200", quota, quota)},
                                        {"delete", operation("Return to the default quotas", "204")}};
  const Json token{{"type", "apiKey"}, {"in", "header"}, {"name", "X-Auth-Token"}};
  return {{"openapi", "3.1.0"},
          {"info", {{"title", "kiln network provider"}, {"version", "2.0"}}},
          {"paths", std::move(paths)},
          {"components", {{"schemas", std::move(schemas)}, {"securitySchemes", {{"token", token}}}}},
          {"security", Json::array({{{"token", Json::array()}}})}};
}

}  // namespace

const std::string& openapi_document() {
  static const std::string kDocument = to_text(make_openapi());
  return kDocument;
}

}  // namespace kiln::serve
