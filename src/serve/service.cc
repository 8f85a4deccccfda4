#include "serve/service.h"

#include <fmt/format.h>

#include <utility>

#include "base/time_span.h"
#include "base/visible_text.h"
#include "serve/api/openapi.h"
#include "serve/identity/identity.h"
#include "serve/networking/owner_rows.h"
#include "serve/networking/routes.h"

namespace kiln::serve {
namespace {

/// A token can be newer than the replica only if it is the very first.
constexpr const char* kUnknownSalt = "TokenNotKnownYet";

Refusal too_many_logins() {
  return refuse(429, "TooManyRequests", "Too many logins have failed. Try again in a minute.");
}

Caller anonymous_admin() {
  return {.user = "anonymous", .role = Role::admin};
}

Outcome<Answer> with_transaction(Call& call, Outcome<Response> response) {
  if (!response) return Refusal(std::move(response).error());
  KILN_TRY_ASSIGN(ovsdb::Transaction transaction, transaction_of(call));
  response->warnings = std::move(call.warnings);
  return Answer{.response = std::move(*response), .transaction = std::move(transaction)};
}

}  // namespace

Outcome<Answer> answer(Call& call, const Accounts& accounts, const Request& request, const Target& target) {
  Outcome<Answer> answered =
      with_transaction(call, request.api == Api::identity ? serve_identity(call, accounts, request, target)
                                                          : serve_networking(call, request, target));
  // A list shows only stored objects, and that of security groups creates the default group.
  if (answered && request.only_reads()) answered->is_preparation = true;
  return answered;
}

Service::Service(const Settings& settings, Northbound& northbound, const Accounts& accounts,
                 std::unique_ptr<OvirtSso> sso, Log audit)
    : settings_(settings),
      northbound_(northbound),
      accounts_(accounts),
      sso_(std::move(sso)),
      audit_(std::move(audit)),
      login_limit_(settings.provider.limits.failed_logins) {}

std::string Service::metrics() const {
  std::string lines =
      "# HELP kiln_provider_responses_total HTTP responses by status code.\n# TYPE "
      "kiln_provider_responses_total counter\n";
  for (std::size_t status = 0; status < responses_.size(); ++status)
    if (const std::uint64_t count = responses_[status]; count > 0)
      lines += fmt::format("kiln_provider_responses_total{{code=\"{}\"}} {}\n", status, count);
  return lines + fmt::format(
                     "# HELP kiln_provider_database_connected 1 if the replica of the northbound database is "
                     "current.\n"
                     "# TYPE kiln_provider_database_connected gauge\nkiln_provider_database_connected {:d}\n"
                     "# HELP kiln_provider_retries_total Transactions that were repeated because another "
                     "writer came first.\n"
                     "# TYPE kiln_provider_retries_total counter\nkiln_provider_retries_total {}\n"
                     "# HELP kiln_provider_refused_connections_total Connections that were refused, because "
                     "the limit was reached and none was idle.\n"
                     "# TYPE kiln_provider_refused_connections_total "
                     "counter\nkiln_provider_refused_connections_total {}\n",
                     northbound_.is_connected(), northbound_.lost_races(), refused_connections_.load());
}

std::optional<Outcome<Response>> Service::serve_public(const Request& request, const Target& target) const {
  const std::string name = target.path.size() == 1 ? target.at(0) : "";
  if (!request.only_reads() &&
      (target.path.empty() || name == "healthz" || name == "metrics" || name == "openapi.json"))
    return wrong_method(request);
  if (name == "healthz")
    return northbound_.is_connected() ? Response{.body = R"({"status":"ok"})"}
                                      : Response{.status = 503, .body = R"({"status":"no database"})"};
  if (name == "metrics") return Response{.body = metrics(), .content_type = "text/plain; version=0.0.4"};
  if (name == "openapi.json") return Response{.body = openapi_document()};
  return (request.api == Api::identity ? serve_identity_versions : serve_versions)(settings_, request,
                                                                                   target);
}

Outcome<Caller> Service::identify(const Store& store, const Request& request,
                                  const std::optional<Caller>& known) const {
  if (settings_.provider.auth == "none") return anonymous_admin();
  if (sso_ && known) return *known;
  if (const std::optional<Token> token =
          sso_ ? std::nullopt : accounts_.verify(store, request.token, clock_.now()))
    return token->account->caller;
  if (!sso_ && request.token.starts_with("kiln1.") && store.count(Type::signing_key, "") == 0)
    return refuse(401, kUnknownSalt, "The request needs a valid token in X-Auth-Token.");
  // oVirt's engine logs in again after a 401, so that stays the status for a token that has expired.
  if (settings_.is_ovirt && !request.token.starts_with("kiln1."))
    return forbidden("The request has no valid token.");
  return unauthorized("The request needs a valid token in X-Auth-Token.");
}

Work Service::work_for(const Request& request, const Target& target, std::optional<Caller>& caller) {
  return guarded([&](Draft draft) -> Outcome<Answer> {
    KILN_TRY_ASSIGN(caller, identify(draft.store(), request, caller));
    const Settings& settings = draft.store().settings();
    Call call{.draft = std::move(draft),
              .settings = settings,
              .caller = *caller,
              .now = clock_.now(),
              .random = random_};
    Outcome<Answer> answered = answer(call, accounts_, request, target);
    if (answered) answered->new_port = std::move(call.draft).only_new_port();
    return answered;
  });
}

Outcome<Response> Service::read_or_write(const Work& work) {
  KILN_TRY_ASSIGN(Answer read, northbound_.read(work));
  return read.transaction.empty() ? std::move(read.response) : northbound_.write(work);
}

Outcome<Response> Service::log_in(const Request& request, const Target& target, const Login& login) {
  const TimePoint now = clock_.now();
  if (settings_.provider.auth != "password") {
    Grant grant{.token = kDefaultProject,
                .caller = anonymous_admin(),
                .project_name = "tenant",
                .issued = now,
                .expires = now + read_time_span(settings_.provider.token_lifetime).value_or(Duration{0})};
    if (sso_) {
      KILN_TRY_ASSIGN(grant.token,
                      login.token.empty() ? sso_->log_in(login.user, login.password) : login.token);
      KILN_TRY_ASSIGN(grant.caller, sso_->authorise(grant.token, now));
      login_limit_.forgive(request.peer, grant.token, true);
    }
    return grant_response(settings_, request, target, grant);
  }
  const Account* const account = login.token.empty() ? accounts_.log_in(login.user, login.password) : nullptr;
  if (login.token.empty() && account == nullptr)
    return refuse(settings_.is_ovirt && target.at(0) != "v3" ? 403 : 401, "Unauthorized",
                  "The user name or password is not valid.");
  return read_or_write(guarded([&](Draft draft) -> Outcome<Answer> {
    Call call{.draft = std::move(draft), .settings = settings_, .caller = {}, .now = now, .random = random_};
    KILN_TRY_ASSIGN(const Grant grant, grant_token(call, accounts_, account, login));
    return with_transaction(call, grant_response(settings_, request, target, grant));
  }));
}

Outcome<Caller> Service::ask_sso(const Request& request) {
  if (std::optional<Outcome<Caller>> known = sso_->remembered(request.token, clock_.now()))
    return std::move(*known);
  if (!login_limit_.admit(request.peer, request.token, clock_.monotonic())) return too_many_logins();
  Outcome<Caller> caller = sso_->authorise(request.token, clock_.now());
  if (caller || caller.error().status >= 500)
    login_limit_.forgive(request.peer, request.token, caller.has_value());
  return caller;
}

Outcome<Response> Service::run(const Request& request, const Target& target, std::optional<Caller>& caller) {
  if (const std::optional<Outcome<Login>> login = read_login(request, target)) {
    if (!*login) return Refusal(login->error());
    caller = Caller{.user = (*login)->user};
    const std::string& name = (*login)->token.empty() ? (*login)->user : (*login)->token;
    if (!login_limit_.admit(request.peer, name, clock_.monotonic())) return too_many_logins();
    Outcome<Response> granted = log_in(request, target, **login);
    if (granted || granted.error().status >= 500)
      login_limit_.forgive(request.peer, name, granted.has_value());
    return granted;
  }
  if (sso_ && !request.token.empty()) {
    KILN_TRY_ASSIGN(caller, ask_sso(request));
  }
  // A client without a token must not keep the database busy.
  const auto identified = northbound_.read_possibly_stale([&](const Draft& draft) -> Outcome<Answer> {
    KILN_TRY(identify(draft.store(), request, caller));
    return Answer{};
  });
  if (identified && !*identified && identified->error().type != kUnknownSalt)
    return Refusal(identified->error());
  const Work work = work_for(request, target, caller);
  return request.only_reads() ? read_or_write(work) : northbound_.write(work);
}

Response Service::finish(const Request& request, Outcome<Response> outcome) {
  if (!outcome) {
    Response response = reject(request.api, outcome.error());
    if (response.status == 401)
      response.headers.emplace_back("WWW-Authenticate",
                                    "Keystone uri=\"" + base_url(settings_, request, Api::identity) + '"');
    return response;
  }
  ++responses_.at(static_cast<std::size_t>(outcome->status));
  return std::move(*outcome);
}

Response Service::reject(Api api, const Fault& fault) {
  ++responses_.at(static_cast<std::size_t>(fault.status));
  return response_for(fault, api == Api::networking && !settings_.is_ovirt);
}

void Service::record(const Request& request, const Target& target, const std::string& user,
                     const Response& response) const {
  // The path of a request for a token of version 2.0 holds that token.
  const std::string path =
      target.at(1) == "tokens"
          ? "/v2.0/tokens"
          : request.target.substr(0, std::min<std::size_t>(request.target.find('?'), 300));
  std::string more;
  for (const auto& [name, value] : response.headers)
    if (name == "Location") more = R"("created":)" + to_text(value) + ',';
  if (!response.warnings.empty()) more += R"("warnings":)" + to_text(response.warnings) + ',';
  // A message may quote the path.
  if (!response.error.empty() && !request.target.contains("/tokens/"))
    more += R"("error":)" + to_text(response.error.substr(0, 500)) + ',';
  audit_(escape_layout_controls(fmt::format(
      R"({{{}"event":"provider-request","method":{},"path":{},"peer":"{}","status":{},"time":"{}","user":{}}})",
      more, to_text(request.method), to_text(path), request.peer, response.status, format_utc(clock_.now()),
      to_text(user.substr(0, 255)))));
}

std::optional<Response> Service::try_respond(const Request& request) {
  if (!request.only_reads()) return std::nullopt;
  const Target target = Target::parse(request.target);
  if (std::optional<Outcome<Response>> response = serve_public(request, target))
    return finish(request, std::move(*response));
  if (request.api != Api::networking || target.path.size() != 3) return std::nullopt;
  if (target.at(1) == resource_of(Type::security_group).path)
    return std::nullopt;  // it may have very many rules
  std::optional<Caller> caller;
  if (const auto known = sso_ ? sso_->remembered(request.token, clock_.now()) : std::nullopt; known && *known)
    caller = **known;
  std::optional<Outcome<Answer>> read = northbound_.try_read(work_for(request, target, caller));
  if (!read || !*read) return std::nullopt;
  return finish(request, std::move((*read)->response));
}

bool Service::is_known_write(const Request& request) const {
  if (request.api != Api::networking || request.only_reads() || sso_ || !request.target.starts_with("/v2.0/"))
    return false;
  return settings_.provider.auth == "none" || accounts_.was_valid(request.token, clock_.now());
}

void Service::start_write(Request request, Completion reply) {
  struct Exchange {
    Target target;
    Request request;
    std::optional<Caller> caller;
  };
  auto exchange = std::make_unique<Exchange>(
      Exchange{.target = Target::parse(request.target), .request = std::move(request), .caller = {}});
  Work work = work_for(exchange->request, exchange->target, exchange->caller);
  northbound_.start_write(std::move(work), [this, exchange = std::move(exchange),
                                            reply = std::move(reply)](Outcome<Response> outcome) mutable {
    Response response = finish(exchange->request, std::move(outcome));
    record(exchange->request, exchange->target, exchange->caller ? exchange->caller->user : "", response);
    reply(std::move(response));
  });
}

bool Service::authenticates_slowly(const Request& request) {
  return request.api == Api::identity || (sso_ && !sso_->remembered(request.token, clock_.now()));
}

Response Service::respond(const Request& request) {
  const Target target = Target::parse(request.target);
  if (std::optional<Outcome<Response>> response = serve_public(request, target))
    return finish(request, std::move(*response));
  std::optional<Caller> caller;
  Response response = finish(request, run(request, target, caller));
  if (!request.only_reads() || response.status == 401 || response.status == 403)
    record(request, target, caller ? caller->user : "", response);
  return response;
}

}  // namespace kiln::serve
