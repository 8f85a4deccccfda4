#pragma once

#include <optional>
#include <string>

#include "serve/api/query.h"
#include "serve/call.h"
#include "serve/identity/accounts.h"

/// The Identity API, in the versions 2.0 and 3.

namespace kiln::serve {

/// What a client sends to get a token: a password, or another token.
struct Login {
  std::string user;
  std::string password;
  std::string token;
  std::string project;  ///< the name or id that it asks for, or ""
};

/// Nothing unless the request asks for a token.
std::optional<Outcome<Login>> read_login(const Request& request, const Target& target);

/// A token as its holder sees it.
struct Grant {
  std::string token;
  Caller caller;
  std::string project_name;
  TimePoint issued;
  TimePoint expires;
};
Response grant_response(const Settings& settings, const Request& request, const Target& target,
                        const Grant& grant);

/// Logs in with a token, or as `account` if that is not null.
Outcome<Grant> grant_token(Call& call, const Accounts& accounts, const Account* account, const Login& login);

/// The version documents, which need no token.
std::optional<Response> serve_identity_versions(const Settings& settings, const Request& request,
                                                const Target& target);

/// The requests that need a token: those for projects and domains, and to check and revoke tokens.
Outcome<Response> serve_identity(Call& call, const Accounts& accounts, const Request& request,
                                 const Target& target);

}  // namespace kiln::serve
