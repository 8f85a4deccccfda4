#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "serve/api/query.h"
#include "serve/identity/accounts.h"
#include "serve/identity/login_limit.h"
#include "serve/identity/ovirt_sso.h"
#include "serve/northbound.h"

namespace kiln::serve {

struct Login;

/// The pure core: the response to a request of a known caller, and the transaction that it needs.
Outcome<Answer> answer(Call& call, const Accounts& accounts, const Request& request, const Target& target);

/// Authenticates requests and runs them against the database. It knows no sockets. Thread-safe.
class Service {
 public:
  /// `sso` is null unless the settings ask for it. `audit` gets a JSON object for each change and each login.
  Service(const Settings& settings, Northbound& northbound, const Accounts& accounts,
          std::unique_ptr<OvirtSso> sso, Log audit);

  /// The response, if it takes neither waiting nor much work.
  std::optional<Response> try_respond(const Request& request);
  /// It may wait for the database, or for the oVirt engine.
  Response respond(const Request& request);
  /// True for a change in the Networking API whose token is known. start_write() can take such a request.
  bool is_known_write(const Request& request) const;
  /// Does not wait. `reply` may be called on another thread.
  void start_write(Request request, Completion reply);
  /// Returns when the requests of start_write() have their replies. None may follow.
  void stop_writing() { northbound_.stop_writing(); }
  /// True if respond() may spend long on authentication, which must not hold up other requests.
  bool authenticates_slowly(const Request& request);
  /// For a request that HTTP itself refuses.
  Response reject(Api api, const Fault& fault);
  void count_refused_connection() { ++refused_connections_; }

 private:
  std::optional<Outcome<Response>> serve_public(const Request& request, const Target& target) const;
  Outcome<Caller> identify(const Store& store, const Request& request,
                           const std::optional<Caller>& known) const;
  Work work_for(const Request& request, const Target& target, std::optional<Caller>& caller);
  Outcome<Caller> ask_sso(const Request& request);
  Outcome<Response> run(const Request& request, const Target& target, std::optional<Caller>& caller);
  Outcome<Response> log_in(const Request& request, const Target& target, const Login& login);
  Outcome<Response> read_or_write(const Work& work);
  Response finish(const Request& request, Outcome<Response> outcome);
  void record(const Request& request, const Target& target, const std::string& user,
              const Response& response) const;
  std::string metrics() const;

  const Settings& settings_;
  Northbound& northbound_;
  const Accounts& accounts_;
  const std::unique_ptr<OvirtSso> sso_;
  const Log audit_;
  LoginLimit login_limit_;
  SystemClock clock_;
  SystemRandom random_;
  std::array<std::atomic<std::uint64_t>, 600> responses_{};  ///< by status
  std::atomic<std::uint64_t> refused_connections_ = 0;
};

}  // namespace kiln::serve
