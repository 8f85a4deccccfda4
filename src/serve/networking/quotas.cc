#include "serve/networking/quotas.h"

#include <fmt/format.h>

#include <array>
#include <utility>

namespace kiln::serve {
namespace {

std::string quota_id(const std::string& project) {
  return derived_uuid("quota of " + project).text();
}

bool has_quota(const Resource& resource) {
  return resource.is_collection() && !resource.is_nested();
}

/// `own` is the project's quota object, or null.
int limit_of(const Call& call, Type type, const Object* own) {
  const ProviderQuotas& quotas = call.settings.provider.quotas;
  const std::array defaults{quotas.network,
                            quotas.subnet,
                            quotas.port,
                            quotas.router,
                            quotas.floating_ip,
                            quotas.security_group,
                            quotas.security_group_rule};
  const auto position = static_cast<std::size_t>(type);
  const int usual = position < defaults.size() ? defaults.at(position) : -1;
  return own == nullptr ? usual : number(own->doc, resource_of(type).one, usual);
}

/// The limits of a project, by the names of the types. "" is no project, and has the defaults.
Json limits_of(Call& call, const std::string& project) {
  const Object* own = call.draft.get(Type::quota, quota_id(project));
  Json limits;
  for (const Resource& resource : all_resources())
    if (has_quota(resource)) limits[resource.one] = limit_of(call, resource.type, own);
  return limits;
}

Json usage_of(Call& call, const std::string& project) {
  Json details = limits_of(call, project);
  for (const Resource& resource : all_resources())
    if (has_quota(resource))
      details[resource.one] = {{"limit", details[resource.one]},
                               {"used", call.draft.count(resource.type, project)},
                               {"reserved", 0}};
  return details;
}

Json changed_quotas(Call& call) {
  Json all = Json::array();
  for (const Object* quota : call.draft.find(Type::quota)) {
    const std::string& project = text(quota->doc, "project_id");
    all.push_back(limits_of(call, project));
    all.back().update({{"project_id", project}, {"tenant_id", project}});
  }
  return all;
}

Outcome<> update_quota(Call& call, const std::string& project, const Request& request) {
  KILN_TRY(decode_value({.name = "project_id"}, project));
  KILN_TRY_ASSIGN(Json body, parse_body(request.body));
  // It asks to accept a limit below the current use, which kiln always does.
  if (body["quota"].is_object()) body["quota"].erase("force");
  KILN_TRY_ASSIGN(const Json given,
                  decode_request(resource_of(Type::quota).attributes, body["quota"], kUpdate, false));
  const Object* old = call.draft.get(Type::quota, quota_id(project));
  Json doc = old == nullptr ? Json{{"id", quota_id(project)}, {"project_id", project}} : old->doc;
  doc.update(given);
  call.draft.put(Type::quota, std::move(doc));
  return {};
}

}  // namespace

Outcome<> check_quota(Call& call, Type type, const std::string& project) {
  const char* const name = resource_of(type).one;
  const int limit = limit_of(call, type, call.draft.get(Type::quota, quota_id(project)));
  if (limit < 0 || std::cmp_less(call.draft.count(type, project), limit)) return {};
  return conflict("OverQuota", fmt::format("Quota exceeded for resources: ['{}'].", name));
}

Outcome<Response> serve_quotas(Call& call, const Request& request, const Target& target) {
  const std::string& project = target.at(2);
  const std::string& view = target.at(3);
  if (target.path.size() > 4 || (!view.empty() && view != "default" && view != "details"))
    return unknown_path(request);
  const bool may_change =
      !project.empty() && view.empty() && (request.method == "PUT" || request.method == "DELETE");
  if (!request.only_reads() && !may_change)
    return wrong_method(request, project.empty() || !view.empty() ? "GET, HEAD" : "GET, HEAD, PUT, DELETE");
  if (!call.caller.is_admin() && (may_change || project != call.caller.project))
    return forbidden("Only an admin can change quotas, or read those of another project.");
  if (project.empty()) return json_response(200, {{"quotas", changed_quotas(call)}});
  if (request.method == "DELETE") {
    call.draft.erase(Type::quota, quota_id(project));
    return Response{.status = 204};
  }
  if (request.method == "PUT") KILN_TRY(update_quota(call, project, request));
  return json_response(200, {{"quota", view == "details" ? usage_of(call, project)
                                                         : limits_of(call, view.empty() ? project : "")}});
}

}  // namespace kiln::serve
