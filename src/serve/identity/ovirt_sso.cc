#include "serve/identity/ovirt_sso.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/number.h"
#include "base/text.h"
#include "base/url.h"
#include "serve/curl.h"
#include "serve/identity/secrets.h"

namespace kiln::serve {
namespace {

constexpr std::chrono::seconds kRememberedFor{10};
/// A token never becomes active again. It then counts only once among the failed logins of a minute.
constexpr std::chrono::seconds kInactiveFor{60};

std::string form_field(const char* name, const std::string& value) {
  return curl_option("data", std::string(name) + '=' + percent_encoded(value));
}

bool is_token_text(const std::string& token) {
  return !token.empty() && std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; });
}

/// The engine writes a Java collection as its class name, followed by its content.
const Json& java_content(const Json& value) {
  return element(value, 1);
}

bool is_in_group(const OvirtSsoSpec& spec, const Json& info) {
  return std::ranges::any_of(
      java_content(member(java_content(member(info, "ovirt")), "group_ids")),
      [&](const Json& group) { return text(java_content(group), spec.group_attribute) == spec.group; });
}

std::string upper_hexadecimal(const std::string& bytes) {
  std::string digits = hexadecimal(bytes);
  for (char& digit : digits) digit = static_cast<char>(std::toupper(digit));
  return digits;
}

}  // namespace

Outcome<Json> OvirtSso::fetch(const std::string& path, const std::string& options) const {
  constexpr int kCurlTimedOut = 28;
  std::string request = curl_option("url", spec_.url + path) + curl_option("max-filesize", "4M") + options;
  if (!spec_.ca_cert.empty()) request += curl_option("cacert", spec_.ca_cert);
  const auto ended = run_curl(request, spec_.timeout_s);
  if (!ended || ended->exit_code != 0 || ended->output.size() < 3)
    return refuse(ended && ended->exit_code == kCurlTimedOut ? 504 : 502, "SsoUnavailable",
                  "Cannot reach the oVirt engine: " +
                      (ended ? std::string(trim(ended->errors)) : ended.error().text()));
  const std::size_t length = ended->output.size() - 3;
  const std::string status = ended->output.substr(length);
  Outcome<Json> body = parse_body(ended->output.substr(0, length));
  if (body && body->contains("error"))
    return unauthorized(fmt::format("Error during SSO authentication {}: {}", text(*body, "error"),
                                    text(*body, "error_description")));
  if (status == "401" || status == "403") return forbidden("The oVirt engine denies the request.");
  if (!body || !status.starts_with('2'))
    return refuse(502, "SsoUnavailable",
                  "The oVirt engine gave an unexpected response with status " + status + '.');
  return body;
}

Outcome<Json> OvirtSso::token_info(const std::string& token, const std::string& more) const {
  return fetch("/sso/oauth/token-info", curl_option("user", spec_.client_id + ':' + client_secret_.reveal()) +
                                            form_field("token", token) + more);
}

Outcome<std::string> OvirtSso::log_in(const std::string& user, const std::string& password) const {
  KILN_TRY_ASSIGN(
      const Json granted,
      fetch("/sso/oauth/token", form_field("grant_type", "password") +
                                    form_field("scope", "ovirt-app-api ovirt-ext=token-info:validate") +
                                    form_field("username", user) + form_field("password", password)));
  if (!is_token_text(text(granted, "access_token")))
    return refuse(502, "SsoUnavailable", "The oVirt engine gave no token.");
  return text(granted, "access_token");
}

Outcome<bool> OvirtSso::has_role(const std::string& token, const Json& info) const {
  // With Keycloak, the name is USER@REALM@PROFILE.
  const std::string& name = text(info, "user_id");
  const std::string profile = name.substr(name.rfind('@') + 1);
  KILN_TRY_ASSIGN(const Json profiles,
                  token_info(token, form_field("query_type", "profile-list") +
                                        form_field("scope", "ovirt-ext=token-info:public-authz-search")));
  std::string authz = profile;
  for (const Json& entry : java_content(member(profiles, "result")))
    for (const Json& one : entry)
      if (text(one, "authn_name") == profile) authz = text(one, "authz_name");
  const std::string bearer = curl_option("header", "Authorization: Bearer " + token);
  KILN_TRY_ASSIGN(const Json users,
                  fetch("/api/users?search=" +
                            percent_encoded("usrname=" + name.substr(0, name.rfind('@')) + '@' + authz),
                        bearer));
  const std::string principal = upper_hexadecimal(text(java_content(member(info, "ovirt")), "principal_id"));
  for (const Json& user : member(users, "user")) {
    if (principal.empty() || text(user, "domain_entry_id") != principal) continue;
    KILN_TRY_ASSIGN(const Json roles,
                    fetch("/api/users/" + percent_encoded(text(user, "id")) + "/roles", bearer));
    return std::ranges::any_of(member(roles, "role"),
                               [&](const Json& role) { return text(role, "id") == spec_.role_id; });
  }
  return false;
}

std::optional<Outcome<Caller>> OvirtSso::remembered(const std::string& token, TimePoint now) {
  const std::string digest = keyed_digest("token", token);
  const std::lock_guard lock(mutex_);
  const auto found = results_.find(digest);
  if (found == results_.end() || now >= found->second.second) return std::nullopt;
  return found->second.first;
}

Outcome<Caller> OvirtSso::ask_engine(const std::string& token, TimePoint& until) const {
  if (!is_token_text(token)) return unauthorized("Token is not active.");
  KILN_TRY_ASSIGN(const Json info, token_info(token));
  if (!flag(info, "active")) return unauthorized("Token is not active.");
  bool is_admitted = spec_.group.empty() ? text(info, "user_id") == spec_.user : is_in_group(spec_, info);
  if (!spec_.role_id.empty()) {
    KILN_TRY_ASSIGN(is_admitted, has_role(token, info));
  }
  if (!is_admitted) return forbidden("The user may not manage networks.");
  // The engine gives the expiry in milliseconds.
  const Json& expiry = member(info, "exp");
  const auto latest = std::chrono::floor<Duration>(until).time_since_epoch().count();
  until = TimePoint(Duration{std::clamp<std::int64_t>(
      number_in<std::int64_t>(expiry.is_string() ? text(expiry) : to_text(expiry)).value_or(latest), 0,
      latest)});
  return Caller{.user = text(info, "user_id"), .role = Role::admin};
}

Outcome<Caller> OvirtSso::authorise(const std::string& token, TimePoint now) {
  if (std::optional<Outcome<Caller>> known = remembered(token, now)) return std::move(*known);
  TimePoint until = now + kRememberedFor;
  Outcome<Caller> caller = ask_engine(token, until);
  if (!caller && caller.error().status >= 500) return caller;
  if (!caller && caller.error().status == 401) until = now + kInactiveFor;
  const std::lock_guard lock(mutex_);
  std::erase_if(results_, [&](const auto& entry) { return entry.second.second <= now; });
  results_.insert_or_assign(keyed_digest("token", token), std::pair(caller, until));
  return caller;
}

}  // namespace kiln::serve
