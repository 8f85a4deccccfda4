#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include "base/error.h"
#include "serve/api/message.h"

/// Why a request is refused. The types, and the messages that clients look for, are those of Neutron.

namespace kiln::serve {

struct Fault {
  int status = 400;
  std::string type;
  std::string message;
  const char* allowed = "";  ///< the methods of the route, for status 405
};

template <typename T = void>
using Outcome = std::expected<T, Fault>;
using Refusal = std::unexpected<Fault>;

inline Refusal refuse(int status, std::string type, std::string message) {
  return Refusal(Fault{.status = status, .type = std::move(type), .message = std::move(message)});
}
inline Refusal bad_request(std::string message) {
  return refuse(400, "BadRequest", std::move(message));
}
inline Refusal bad_input(std::string_view attribute, const std::string& why) {
  return refuse(400, "InvalidInput",
                "Invalid input for " + std::string(attribute) + ". Reason: " + why + '.');
}
inline Refusal unauthorized(std::string message) {
  return refuse(401, "Unauthorized", std::move(message));
}
inline Refusal forbidden(std::string message) {
  return refuse(403, "PolicyNotAuthorized", std::move(message));
}
inline Refusal conflict(std::string type, std::string message) {
  return refuse(409, std::move(type), std::move(message));
}
inline Refusal unknown_path(const Request& request) {
  return refuse(404, "HTTPNotFound", "Incorrect path: " + request.target);
}
inline Refusal wrong_method(const Request& request, const char* allowed = "GET, HEAD") {
  return Refusal(Fault{.status = 405,
                       .type = "HTTPMethodNotAllowed",
                       .message = "Method not allowed: " + request.method,
                       .allowed = allowed});
}

/// The Identity API and oVirt's provider have the same envelope; Neutron has another.
Response response_for(const Fault& fault, bool is_neutron);

}  // namespace kiln::serve
