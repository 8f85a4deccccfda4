#include "serve/api/fault.h"

#include <map>

#include "serve/api/json.h"

namespace kiln::serve {

Response response_for(const Fault& fault, bool is_neutron) {
  static const std::map<int, const char*> kTitles{{400, "Bad Request"},
                                                  {401, "Unauthorized"},
                                                  {403, "Forbidden"},
                                                  {404, "Not Found"},
                                                  {405, "Method Not Allowed"},
                                                  {409, "Conflict"},
                                                  {412, "Precondition Failed"},
                                                  {413, "Content Too Large"},
                                                  {429, "Too Many Requests"},
                                                  {431, "Request Header Fields Too Large"},
                                                  {500, "Internal Server Error"},
                                                  {501, "Not Implemented"},
                                                  {502, "Bad Gateway"},
                                                  {503, "Service Unavailable"},
                                                  {504, "Gateway Timeout"}};
  const char* const title = kTitles.contains(fault.status) ? kTitles.at(fault.status) : "Error";
  const Json body =
      is_neutron ? Json{{"NeutronError", {{"type", fault.type}, {"message", fault.message}, {"detail", ""}}}}
                 : Json{{"error", {{"message", fault.message}, {"code", fault.status}, {"title", title}}}};
  Response response{.status = fault.status, .body = to_text(body), .error = fault.message};
  if (fault.status == 405) response.headers.emplace_back("Allow", fault.allowed);
  if (fault.status == 429 || fault.status == 503)
    response.headers.emplace_back("Retry-After", fault.status == 429 ? "60" : "1");
  return response;
}

}  // namespace kiln::serve
