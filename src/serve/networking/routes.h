#pragma once

#include <optional>
#include <string>

#include "serve/api/query.h"
#include "serve/call.h"

namespace kiln::serve {

/// "https://host:port" of one of the APIs, as this client can reach it.
std::string base_url(const Settings& settings, const Request& request, Api api);

/// The version document, which needs no token.
std::optional<Response> serve_versions(const Settings& settings, const Request& request,
                                       const Target& target);

/// Answers a request to the Networking API, and leaves its changes in the draft.
Outcome<Response> serve_networking(Call& call, const Request& request, const Target& target);

}  // namespace kiln::serve
