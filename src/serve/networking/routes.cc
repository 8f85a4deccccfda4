#include "serve/networking/routes.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/url.h"
#include "serve/networking/collections.h"
#include "serve/networking/quotas.h"
#include "serve/networking/routers.h"

namespace kiln::serve {
namespace {

constexpr auto kExtensions = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"allowed-address-pairs", "Allowed Address Pairs"},
     {"binding", "Port Binding"},
     {"empty-string-filtering", "Empty String Filtering"},
     {"ext-gw-mode", "Configurable External Gateway Mode"},
     {"external-net", "External Network"},
     {"extra_dhcp_opt", "Extra DHCP Options"},
     {"extraroute", "Neutron Extra Route"},
     {"filter-validation", "Filter Validation"},
     {"ip-substring-filtering", "IP Address Substring Filtering"},
     {"net-mtu", "Network MTU"},
     {"net-mtu-writable", "Writable Network MTU"},
     {"pagination", "Pagination"},
     {"port-security", "Port Security"},
     {"project-id", "Project ID"},
     {"provider", "Provider Network"},
     {"quota_details", "Quota Details"},
     {"quotas", "Quotas"},
     {"router", "Router"},
     {"security-group", "Security Groups"},
     {"sorting", "Sorting"},
     {"standard-attr-description", "Descriptions"},
     {"standard-attr-revisions", "Revision Numbers"},
     {"standard-attr-tag", "Tags"},
     {"standard-attr-timestamp", "Timestamps"},
     {"tag", "Tags"}});

Outcome<Response> serve_extensions(const Target& target) {
  Json all = Json::array();
  for (const auto& [alias, name] : kExtensions) {
    all.push_back({{"alias", alias},
                   {"name", name},
                   {"description", name},
                   {"updated", "2022-02-28T00:00:00-00:00"},
                   {"links", Json::array()}});
    if (alias == target.at(2)) return json_response(200, {{"extension", all.back()}});
  }
  if (target.at(2).empty()) return json_response(200, {{"extensions", all}});
  return refuse(404, "ExtensionNotFound", "Cannot find extension with alias \"" + target.at(2) + '"');
}

Json versions_of(const std::string& url) {
  const Json link{{"rel", "self"}, {"href", url + "/v2.0/"}};
  return Json::array({{{"id", "v2.0"}, {"status", "CURRENT"}, {"links", Json::array({link})}}});
}

Response serve_index(const Call& call, const Request& request) {
  const std::string url = base_url(call.settings, request, Api::networking);
  if (call.settings.is_ovirt) return json_response(200, {{"versions", versions_of(url)}});
  Json listed = Json::array();
  for (const Resource& resource : all_resources()) {
    const Json link{{"rel", "self"}, {"href", url + "/v2.0/" + resource.path}};
    if (resource.is_collection())
      listed.push_back(
          {{"name", resource.one}, {"collection", resource.many}, {"links", Json::array({link})}});
  }
  return json_response(200, {{"resources", listed}});
}

Outcome<Response> serve_router_action(Call& call, const Request& request, const Target& target) {
  if (request.method != "PUT") return wrong_method(request, "PUT");
  KILN_TRY_ASSIGN(const Json body, parse_body(request.body));
  KILN_TRY_ASSIGN(const Json info,
                  (target.at(3) == "add_router_interface" ? add_router_interface : remove_router_interface)(
                      call, target.at(2), body));
  return json_response(200, info);
}

Outcome<Response> serve_collection(Call& call, const Resource& resource, const Request& request,
                                   const Target& target) {
  const std::size_t depth = target.path.size();
  const std::string& action = target.at(3);
  if (action == "tags" && depth <= 5 && resource.has_tags())
    return serve_tags(call, resource, request, target);
  if (resource.type == Type::router && depth == 4 &&
      (action == "add_router_interface" || action == "remove_router_interface"))
    return serve_router_action(call, request, target);
  if (depth > 3) return unknown_path(request);
  if (request.only_reads())
    return depth == 2 ? list_objects(call, resource, request, target) : show_object(call, resource, target);
  if (depth == 2 && request.method == "POST") return create_objects(call, resource, request);
  if (depth == 3 && request.method == "PUT" && resource.has_tags())
    return update_object(call, resource, request, target);
  if (depth == 3 && request.method == "DELETE") return delete_object(call, resource, target);
  return wrong_method(request, depth == 2            ? "GET, HEAD, POST"
                               : resource.has_tags() ? "GET, HEAD, PUT, DELETE"
                                                     : "GET, HEAD, DELETE");
}

}  // namespace

std::string base_url(const Settings& settings, const Request& request, Api api) {
  const ProviderSpec& provider = settings.provider;
  const bool is_networking = api == Api::networking;
  const BaseUrl own{.is_https = !provider.certificate.empty(),
                    .host = !provider.host.empty()  ? provider.host
                            : !request.host.empty() ? request.host
                                                    : "localhost",
                    .port = is_networking ? provider.port : provider.identity_port};
  return BaseUrl::parse(is_networking ? provider.public_url : provider.public_identity_url)
      .value_or(own)
      .text();
}

std::optional<Response> serve_versions(const Settings& settings, const Request& request,
                                       const Target& target) {
  if (!target.path.empty() || !request.only_reads()) return std::nullopt;
  return json_response(200, {{"versions", versions_of(base_url(settings, request, Api::networking))}});
}

Outcome<Response> serve_networking(Call& call, const Request& request, const Target& target) {
  if (target.at(0) != "v2.0") return unknown_path(request);
  if (call.caller.role == Role::reader && !request.only_reads())
    return forbidden("A reader cannot change anything.");
  const std::string& name = target.at(1);
  for (const Resource& resource : all_resources())
    if (resource.is_collection() && name == resource.path)
      return serve_collection(call, resource, request, target);
  if (name == "quotas") return serve_quotas(call, request, target);
  const bool is_known = name.empty() || (name == "extensions" && target.path.size() <= 3) ||
                        (name == "agents" && target.path.size() == 2);
  if (!is_known) return unknown_path(request);
  if (!request.only_reads()) return wrong_method(request);
  // Clients list the agents, and OVN has none.
  if (name == "agents") return json_response(200, {{"agents", Json::array()}});
  return name.empty() ? serve_index(call, request) : serve_extensions(target);
}

}  // namespace kiln::serve
