#pragma once

#include <string>
#include <utility>
#include <vector>

/// HTTP requests and responses as values.

namespace kiln::serve {

/// Each has a TCP port of its own.
enum class Api { networking, identity };

struct Request {
  Api api = Api::networking;
  std::string method;
  std::string target;  ///< the path and the query, still percent-encoded
  std::string body = {};
  std::string token = {};          ///< X-Auth-Token
  std::string subject_token = {};  ///< X-Subject-Token
  std::string host = {};           ///< from the target or the Host header, without the port
  std::string peer = {};           ///< the client's IP address, also behind a trusted proxy
  std::string if_match = {};
  bool has_other_condition = false;  ///< If-None-Match or If-Unmodified-Since

  bool only_reads() const { return method == "GET" || method == "HEAD"; }
};

struct Response {
  int status = 200;
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string content_type = "application/json";
  std::string error = {};                  ///< for the log: why the request was refused
  std::vector<std::string> warnings = {};  ///< for the log: see Call::warnings
};

}  // namespace kiln::serve
