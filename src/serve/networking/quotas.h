#pragma once

#include <string>

#include "serve/api/query.h"
#include "serve/call.h"

namespace kiln::serve {

/// 409 if the project may have no further object of this type.
Outcome<> check_quota(Call& call, Type type, const std::string& project);

/// The routes below /v2.0/quotas.
Outcome<Response> serve_quotas(Call& call, const Request& request, const Target& target);

}  // namespace kiln::serve
