#pragma once

#include <string>

namespace kiln::serve {

/// The OpenAPI 3.1 document of the Networking API, made from the descriptions that decode the requests.
const std::string& openapi_document();

}  // namespace kiln::serve
