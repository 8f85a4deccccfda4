#include "serve/networking/routes.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "base/url.h"
#include "serve/networking/collections.h"
#include "serve/networking/quotas.h"
#include "serve/networking/routers.h"
#include "serve/networking/zones.h"

namespace kiln::serve {
namespace {

constexpr auto kExtensions = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"allowed-address-pairs", "Allowed Address Pairs"},
     {"availability_zone", "Availability Zone"},
     {"binding", "Port Binding"},
     {"default-subnetpools", "Default Subnet Pools"},
     {"dns-integration", "DNS Integration"},
     {"empty-string-filtering", "Empty String Filtering"},
     {"expose-port-forwarding-in-fip", "Port Forwardings in Floating IPs"},
     {"ext-gw-mode", "Configurable External Gateway Mode"},
     {"external-net", "External Network"},
     {"extra_dhcp_opt", "Extra DHCP Options"},
     {"extraroute", "Neutron Extra Route"},
     {"extraroute-atomic", "Atomically Add and Remove Extra Routes"},
     {"filter-validation", "Filter Validation"},
     {"fip-port-details", "Floating IP Port Details"},
     {"floating-ip-port-forwarding", "Floating IP Port Forwarding"},
     {"floating-ip-port-forwarding-description", "Descriptions of Port Forwardings"},
     {"ip-substring-filtering", "IP Address Substring Filtering"},
     {"net-mtu", "Network MTU"},
     {"net-mtu-writable", "Writable Network MTU"},
     {"pagination", "Pagination"},
     {"port-security", "Port Security"},
     {"project-id", "Project ID"},
     {"provider", "Provider Network"},
     {"quota_details", "Quota Details"},
     {"quotas", "Quotas"},
     {"revision-if-match", "If-Match with Revision Numbers"},
     {"router", "Router"},
     {"router_availability_zone", "Router Availability Zone"},
     {"security-group", "Security Groups"},
     {"sorting", "Sorting"},
     {"standard-attr-description", "Descriptions"},
     {"standard-attr-revisions", "Revision Numbers"},
     {"standard-attr-tag", "Tags"},
     {"standard-attr-timestamp", "Timestamps"},
     {"subnet_allocation", "Subnet Allocation"},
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
    if (resource.is_collection() && !resource.is_nested())
      listed.push_back(
          {{"name", resource.one}, {"collection", resource.many}, {"links", Json::array({link})}});
  }
  return json_response(200, {{"resources", listed}});
}

Outcome<Response> serve_router_action(Call& call, const Request& request, const Target& target) {
  if (request.method != "PUT") return wrong_method(request, "PUT");
  const bool adds = target.at(3).starts_with("add_");
  KILN_TRY_ASSIGN(const Json body, parse_body(request.body));
  KILN_TRY_ASSIGN(const Json info,
                  target.at(3).ends_with("_extraroutes")
                      ? change_extra_routes(call, target.at(2), body, adds)
                      : (adds ? add_router_interface : remove_router_interface)(call, target.at(2), body));
  return json_response(200, info);
}

/// A change whose condition cannot be checked is refused, because ignoring it could lose an update.
Outcome<> check_conditions(Call& call, const Resource* resource, const Request& request,
                           const Target& target) {
  if (request.only_reads()) return {};
  if (request.has_other_condition)
    return bad_request("The only supported condition is one If-Match: revision_number=N.");
  if (request.if_match.empty()) return {};
  std::string current = "none";
  if (resource != nullptr && !target.at(2).empty()) {
    KILN_TRY_ASSIGN(const Object* const object, call.visible(resource->type, target.at(2)));
    current = "revision_number=" + std::to_string(number(object->doc, "revision_number"));
    for (std::string tag : split(request.if_match, ',')) {
      std::erase(tag, '"');
      if (trim(tag) == current || trim(tag) == "*") return {};
    }
  }
  return refuse(412, "RevisionNumberConstraintFailed",
                "If-Match does not hold. The current revision is: " + current + '.');
}

Outcome<Response> serve_collection(Call& call, const Resource& resource, const Request& request,
                                   const Target& target) {
  constexpr auto kRouterActions = std::to_array<std::string_view>(
      {"add_router_interface", "remove_router_interface", "add_extraroutes", "remove_extraroutes"});
  const std::size_t depth = target.path.size();
  const std::string& action = target.at(3);
  KILN_TRY(check_conditions(call, &resource, request, target));
  if (action == "tags" && depth <= 5 && resource.has_tags())
    return serve_tags(call, resource, request, target);
  if (resource.type == Type::router && depth == 4 && std::ranges::count(kRouterActions, action) > 0)
    return serve_router_action(call, request, target);
  if (depth > 3) return unknown_path(request);
  if (request.only_reads())
    return depth == 2 ? list_objects(call, resource, request, target) : show_object(call, resource, target);
  if (depth == 2 && request.method == "POST") return create_objects(call, resource, request);
  if (depth == 3 && request.method == "PUT" && resource.can_change())
    return update_object(call, resource, request, target);
  if (depth == 3 && request.method == "DELETE") return delete_object(call, resource, target);
  return wrong_method(request, depth == 2              ? "GET, HEAD, POST"
                               : resource.can_change() ? "GET, HEAD, PUT, DELETE"
                                                       : "GET, HEAD, DELETE");
}

/// floatingips/ID/port_forwardings is served like a collection of its own.
Outcome<Response> serve_port_forwardings(Call& call, const Request& request, Target target) {
  KILN_TRY_ASSIGN(const Object* const floating, call.visible(Type::floating_ip, target.at(2)));
  call.parent = floating->id();
  target.path.erase(target.path.begin() + 1, target.path.begin() + 3);
  return serve_collection(call, resource_of(Type::port_forwarding), request, target);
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
  if (name == "floatingips" && target.at(3) == "port_forwardings")
    return serve_port_forwardings(call, request, target);
  for (const Resource& resource : all_resources())
    if (resource.is_collection() && !resource.is_nested() && name == resource.path)
      return serve_collection(call, resource, request, target);
  KILN_TRY(check_conditions(call, nullptr, request, target));
  if (name == "quotas") return serve_quotas(call, request, target);
  const bool is_known = name.empty() || (name == "extensions" && target.path.size() <= 3) ||
                        ((name == "agents" || name == "availability_zones") && target.path.size() == 2);
  if (!is_known) return unknown_path(request);
  if (!request.only_reads()) return wrong_method(request);
  if (name == "availability_zones") return json_response(200, {{name, list_zones(call.settings, target)}});
  // Clients list the agents, and OVN has none.
  if (name == "agents") return json_response(200, {{"agents", Json::array()}});
  return name.empty() ? serve_index(call, request) : serve_extensions(target);
}

}  // namespace kiln::serve
