#include "serve/identity/identity.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "base/time_span.h"
#include "serve/networking/routes.h"

namespace kiln::serve {
namespace {

Json default_domain() {
  return {{"id", "default"}, {"name", "Default"}};
}

const char* role_name(Role role) {
  return role == Role::admin ? "admin" : role == Role::member ? "member" : "reader";
}

Json catalog_of(const Settings& settings, const Request& request, bool is_v3) {
  const std::string& region = settings.provider.region;
  const std::string networking = base_url(settings, request, Api::networking) + '/';
  std::vector<std::tuple<const char*, const char*, std::string>> services{
      {"network", "neutron", networking},
      {"identity", "keystone", base_url(settings, request, Api::identity) + '/'}};
  // ManageIQ looks for it before it chooses a tenant, but sends it no request.
  if (settings.is_ovirt) services.emplace_back("compute", "nova", networking + "v2.1/");
  Json catalog = Json::array();
  for (const auto& [type, name, url] : services) {
    Json endpoints = Json::array();
    if (!is_v3)
      endpoints.push_back(
          {{"id", type}, {"region", region}, {"publicURL", url}, {"internalURL", url}, {"adminURL", url}});
    for (const char* interface : {"public", "internal", "admin"})
      if (is_v3)
        endpoints.push_back({{"id", std::string(type) + '-' + interface},
                             {"interface", interface},
                             {"region", region},
                             {"region_id", region},
                             {"url", url}});
    catalog.push_back({{"type", type}, {"name", name}, {"endpoints", std::move(endpoints)}});
    catalog.back().update(is_v3 ? Json{{"id", type}} : Json{{"endpoints_links", Json::array()}});
  }
  return catalog;
}

Json token_v3(const Settings& settings, const Request& request, const Grant& grant) {
  const char* const role = role_name(grant.caller.role);
  return {{"token",
           {{"methods", {"password"}},
            {"user",
             {{"id", id_of_name("user", grant.caller.user)},
              {"name", grant.caller.user},
              {"domain", default_domain()}}},
            {"project",
             {{"id", grant.caller.project}, {"name", grant.project_name}, {"domain", default_domain()}}},
            {"roles", Json::array({{{"id", role}, {"name", role}}})},
            {"catalog", catalog_of(settings, request, true)},
            {"issued_at", format_utc(grant.issued)},
            {"expires_at", format_utc(grant.expires)}}}};
}

Json token_v2(const Settings& settings, const Request& request, const Grant& grant) {
  const Json tenant{{"id", grant.caller.project}, {"name", grant.project_name}, {"enabled", true}};
  const Json user{{"id", id_of_name("user", grant.caller.user)},
                  {"name", grant.caller.user},
                  {"username", grant.caller.user},
                  {"roles", Json::array({{{"name", role_name(grant.caller.role)}}})},
                  {"roles_links", Json::array()}};
  return {{"access",
           {{"token",
             {{"id", grant.token},
              {"issued_at", format_utc(grant.issued)},
              {"expires", format_utc(grant.expires)},
              {"tenant", tenant}}},
            {"user", user},
            {"serviceCatalog", catalog_of(settings, request, false)}}}};
}

Grant grant_of(const Token& token, std::string signed_token) {
  return {.token = std::move(signed_token),
          .caller = token.account->caller,
          .project_name = token.account->project_name,
          .issued = token.issued,
          .expires = token.expires};
}

Outcome<Login> decode_login(const Request& request, bool is_v3) {
  KILN_TRY_ASSIGN(const Json body, parse_body(request.body));
  const Json& auth = member(body, "auth");
  const Json& identity = is_v3 ? member(auth, "identity") : auth;
  const Json& user =
      is_v3 ? member(member(identity, "password"), "user") : member(auth, "passwordCredentials");
  const auto either = [](const Json& object, const char* one, const char* other) {
    return text(object, object.contains(one) ? one : other);
  };
  Login login{.user = is_v3 ? either(user, "name", "id") : text(user, "username"),
              .password = text(user, "password"),
              .token = text(member(identity, "token"), "id"),
              .project = is_v3 ? either(member(member(auth, "scope"), "project"), "id", "name")
                               : either(auth, "tenantId", "tenantName")};
  if (login.token.empty() && (login.user.empty() || !member(user, "password").is_string()))
    return bad_input("auth", "it needs a user with a 'password', or a token");
  return login;
}

/// The projects that the caller may know, by id.
std::map<std::string, Json> known_projects(Call& call, const Accounts& accounts, bool only_own) {
  std::map<std::string, Json> projects;
  const auto add = [&](const std::string& id, const std::string& name, const std::string& description) {
    if (id == call.caller.project || (call.caller.is_admin() && !only_own))
      projects[id] = {{"id", id},        {"name", name},           {"description", description},
                      {"enabled", true}, {"domain_id", "default"}, {"links", Json::object()}};
  };
  if (call.caller.project == kDefaultProject) add(kDefaultProject, "tenant", "tenant");
  for (const auto& [id, account] : accounts.all()) add(account.caller.project, account.project_name, "");
  for (const Object* project : call.draft.find(Type::project))
    add(project->id(), text(project->doc, "name"), text(project->doc, "description"));
  return projects;
}

Response list_named(const char* key, const std::map<std::string, Json>& objects, const Target& target) {
  const std::vector<std::string>& names = target.values("name");
  Json listed = Json::array();
  for (const auto& [id, object] : objects)
    if (names.empty() || std::ranges::count(names, text(object, "name")) > 0) listed.push_back(object);
  return json_response(200, {{key, listed}, {"links", {{"next", nullptr}, {"previous", nullptr}}}});
}

/// A project gets the id that it would have in the configuration, so that users can be added to it there.
Outcome<Response> create_project(Call& call, const Accounts& accounts, const Request& request) {
  KILN_TRY_ASSIGN(const Json body, parse_body(request.body));
  KILN_TRY_ASSIGN(Json project, decode_request(resource_of(Type::project).attributes, member(body, "project"),
                                               kCreate, true));
  if (text(project, "name").empty()) return bad_input("name", "it is empty");
  const std::string id = id_of_name("project", text(project, "name"));
  if (known_projects(call, accounts, false).contains(id))
    return conflict("ProjectExists", "A project with this name exists.");
  project["id"] = id;
  call.draft.put(Type::project, std::move(project));
  return json_response(201, {{"project", known_projects(call, accounts, false).at(id)}});
}

Outcome<Response> serve_projects(Call& call, const Accounts& accounts, const Request& request,
                                 const Target& target) {
  const std::string& id = target.at(2);
  if (!request.only_reads() && request.method != (id.empty() ? "POST" : "DELETE"))
    return wrong_method(request, id.empty() ? "GET, HEAD, POST" : "GET, HEAD, DELETE");
  if (!request.only_reads() && !call.caller.is_admin())
    return forbidden("Only an admin can change projects.");
  if (request.method == "POST") return create_project(call, accounts, request);
  const std::map<std::string, Json> projects = known_projects(call, accounts, false);
  if (id.empty()) return list_named("projects", projects, target);
  if (!projects.contains(id)) return not_found(Type::project, id);
  if (request.only_reads()) return json_response(200, {{"project", projects.at(id)}});
  if (call.draft.get(Type::project, id) == nullptr)
    return conflict("ManagedElsewhere", "Project " + id + " comes from the configuration.");
  call.draft.erase(Type::project, id);
  return Response{.status = 204};
}

Outcome<Response> list_projects_of_user(Call& call, const Accounts& accounts, const Request& request,
                                        const Target& target) {
  if (!request.only_reads()) return wrong_method(request);
  const std::string& user = target.at(2);
  if (user == id_of_name("user", call.caller.user))
    return list_named("projects", known_projects(call, accounts, true), target);
  if (!call.caller.is_admin()) return forbidden("Only an admin can list the projects of another user.");
  const auto account = accounts.all().find(user);
  if (account == accounts.all().end())
    return refuse(404, "UserNotFound", "User " + user + " could not be found.");
  const std::string& project = account->second.caller.project;
  return list_named("projects", {{project, known_projects(call, accounts, false).at(project)}}, target);
}

Outcome<Response> serve_token(Call& call, const Accounts& accounts, const Request& request,
                              const Target& target) {
  if (!request.only_reads() && request.method != "DELETE")
    return wrong_method(request, target.at(0) == "v3" ? "GET, HEAD, POST, DELETE" : "GET, HEAD, DELETE");
  const std::string& subject = target.at(0) == "v3" ? request.subject_token : target.at(2);
  const std::optional<Token> token = accounts.verify(call.draft.store(), subject, call.now);
  if (!token) return refuse(404, "TokenNotFound", "The token is not valid.");
  if (!call.caller.is_admin() && token->account->caller.user != call.caller.user)
    return forbidden("The token belongs to another user.");
  if (request.method == "DELETE") {
    Accounts::revoke(call, *token);
    return Response{.status = 204};
  }
  Response response = grant_response(call.settings, request, target, grant_of(*token, subject));
  response.status = 200;
  return response;
}

bool is_token_path(const Target& target) {
  return target.path == std::vector<std::string>{"v3", "auth", "tokens"};
}

}  // namespace

std::optional<Outcome<Login>> read_login(const Request& request, const Target& target) {
  const bool is_v2 = target.path == std::vector<std::string>{"v2.0", "tokens"};
  if (request.api != Api::identity || request.method != "POST" || (!is_v2 && !is_token_path(target)))
    return std::nullopt;
  return decode_login(request, !is_v2);
}

Response grant_response(const Settings& settings, const Request& request, const Target& target,
                        const Grant& grant) {
  if (target.at(0) != "v3") return json_response(200, token_v2(settings, request, grant));
  return {.status = 201,
          .body = to_text(token_v3(settings, request, grant)),
          .headers = {{"X-Subject-Token", grant.token}}};
}

Outcome<Grant> grant_token(Call& call, const Accounts& accounts, const Account* account, const Login& login) {
  std::optional<Token> token;
  if (account != nullptr)
    token = Token{
        .account = account,
        .id = new_token_id(*account, call.random),
        .issued = call.now,
        .expires = call.now + read_time_span(call.settings.provider.token_lifetime).value_or(Duration{0})};
  else
    token = accounts.verify(call.draft.store(), login.token, call.now);
  if (!token) return unauthorized("The user name, password or token is not valid.");
  // oVirt's provider has one project, whatever it is called.
  const bool is_own =
      login.project == token->account->project_name || login.project == token->account->caller.project;
  if (!login.project.empty() && !is_own && !call.settings.is_ovirt)
    return unauthorized("The user has no role in this project.");
  return grant_of(*token, Accounts::sign(call, *token));
}

std::optional<Response> serve_identity_versions(const Settings& settings, const Request& request,
                                                const Target& target) {
  if (!request.only_reads() || target.path.size() > 1) return std::nullopt;
  Json all = Json::array();
  for (const auto& [path, id] : {std::pair("v3", "v3.14"), std::pair("v2.0", "v2.0")}) {
    const Json link{{"rel", "self"}, {"href", base_url(settings, request, Api::identity) + '/' + path + '/'}};
    all.push_back({{"id", id}, {"status", "stable"}, {"links", Json::array({link})}});
    if (target.at(0) == path) return json_response(200, {{"version", all.back()}});
  }
  if (!target.path.empty()) return std::nullopt;
  return json_response(200, {{"versions", {{"values", all}}}});
}

Outcome<Response> serve_identity(Call& call, const Accounts& accounts, const Request& request,
                                 const Target& target) {
  const std::string path = target.at(0) + '/' + target.at(1);
  if (is_token_path(target) || (path == "v2.0/tokens" && target.path.size() == 3))
    return serve_token(call, accounts, request, target);
  if (path == "v3/projects" && target.path.size() <= 3)
    return serve_projects(call, accounts, request, target);
  if (path == "v3/users" && target.path.size() == 4 && target.at(3) == "projects")
    return list_projects_of_user(call, accounts, request, target);
  const bool lists_own = (path == "v3/auth" && target.at(2) == "projects") || path == "v2.0/tenants";
  if (!lists_own && path != "v3/domains") return unknown_path(request);
  if (!request.only_reads()) return wrong_method(request);
  if (lists_own)
    return list_named(path == "v3/auth" ? "projects" : "tenants", known_projects(call, accounts, true),
                      target);
  Json domain = default_domain();
  domain["enabled"] = true;
  if (target.at(2).empty()) return list_named("domains", {{"default", domain}}, target);
  if (target.at(2) == "default") return json_response(200, {{"domain", domain}});
  return unknown_path(request);
}

}  // namespace kiln::serve
