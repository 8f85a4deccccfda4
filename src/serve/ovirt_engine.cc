#include "serve/ovirt_engine.h"

#include <chrono>
#include <vector>

#include "base/text.h"
#include "base/url.h"
#include "base/utf8.h"
#include "config/decoding/format.h"
#include "serve/api/json.h"
#include "serve/curl.h"
#include "transport/process.h"

namespace kiln::serve {
namespace {

Result<Json> ask_engine(const OvirtEngine& engine, const std::string& method, const std::string& path,
                        const Json& body) {
  std::string options = curl_option("url", engine.url + "/api/openstacknetworkproviders" + path) +
                        curl_option("request", method) +
                        curl_option("user", engine.user + ':' + engine.password.reveal());
  for (const char* header : {"Version: 4", "Content-Type: application/json"})
    options += curl_option("header", header);
  if (!engine.ca_cert.empty()) options += curl_option("cacert", engine.ca_cert);
  if (!body.is_null()) options += curl_option("data-raw", to_text(body));
  KILN_TRY_ASSIGN(const transport::Ended ended, run_curl(options, 60));
  if (ended.exit_code != 0 || ended.output.size() < 3)
    return fail(ErrorCode::unreachable,
                "cannot reach the engine: " + ended.errors.substr(0, ended.errors.find('\n')));
  const std::string status = ended.output.substr(ended.output.size() - 3);
  Json answer = Json::parse(ended.output.substr(0, ended.output.size() - 3), nullptr, false);
  if (status == "401")
    return fail(ErrorCode::denied, "the engine rejects the user " + engine.user + " or its password");
  if (status.starts_with('2') && answer.is_object()) return answer;
  const std::string& detail = text(answer, "detail");
  return fail(ErrorCode::failed,
              "the engine answered with status " + status + ": " +
                  (detail.empty() ? "check that the URL ends with /ovirt-engine" : detail));
}

/// The engine accepts only a URL that states its port.
std::string engine_url(BaseUrl url) {
  if (url.port == 0) url.port = url.is_https ? 443 : 80;
  return url.text();
}

/// The engine would refuse these with a message that names no setting of kiln.
Result<> check_registration(const ProviderRegistration& provider) {
  constexpr std::size_t kLongestPassword = 200;
  if (!config::is_alphanumeric(provider.name, "_-"))
    return fail(ErrorCode::precondition, "the engine allows only letters, digits, `_` and `-` in --name");
  if (!provider.user.empty() && !provider.identity_url.path.empty())
    return fail(ErrorCode::precondition,
                "the engine allows no path in `public-identity-url` of [provider]: give the Identity API its "
                "own port or host name");
  if (code_points(provider.password.reveal()) > kLongestPassword)
    return fail(
        ErrorCode::precondition,
        "the engine stores passwords of at most 200 characters: choose a shorter one for " + provider.user);
  return {};
}

}  // namespace

Result<bool> register_provider(const OvirtEngine& engine, const ProviderRegistration& provider) {
  KILN_TRY(check_registration(provider));
  // With a tenant, the engine would log in without its trust store for external providers.
  Json body{{"name", provider.name},
            {"url", engine_url(provider.url)},
            {"tenant_name", ""},
            {"type", "external"},
            {"external_plugin_type", "OVIRT_PROVIDER_OVN"},
            {"requires_authentication", !provider.user.empty()}};
  if (!provider.user.empty())
    body.update({{"authentication_url", engine_url(provider.identity_url) + "/v2.0/"},
                 {"username", provider.user},
                 {"password", provider.password.reveal()}});
  KILN_TRY_ASSIGN(const Json listed, ask_engine(engine, "GET", "", {}));
  for (const Json& known : member(listed, "openstack_network_provider"))
    if (text(known, "name") == provider.name) {
      KILN_TRY(ask_engine(engine, "PUT", '/' + percent_encoded(text(known, "id")), body));
      return false;
    }
  body.update({{"auto_sync", true}, {"read_only", false}});
  KILN_TRY(ask_engine(engine, "POST", "", body));
  return true;
}

}  // namespace kiln::serve
