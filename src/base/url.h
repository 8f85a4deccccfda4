#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// URLs (RFC 3986), read and written by Boost.URL.

namespace kiln {

/// The start of the URLs of an HTTP service.
struct BaseUrl {
  bool is_https = false;
  std::string host;       ///< an IPv6 address has no brackets
  int port = 0;           ///< 0 for the default of the scheme
  std::string path = {};  ///< percent-encoded, without a final slash

  /// Nothing unless it is an HTTP or HTTPS URL with a host, and without a user, a query or a fragment.
  static std::optional<BaseUrl> parse(std::string_view text);
  std::string text() const;
};

/// The host in the value of a Host header, or nothing if the value is not valid.
std::optional<std::string> host_of_authority(std::string_view authority);

/// The target of an HTTP request, decoded.
struct RequestTarget {
  std::string authority;  ///< only in the absolute form (RFC 9112, 3.2.2)
  std::vector<std::string> segments;
  std::vector<std::pair<std::string, std::string>> query;

  /// Bytes that a client should have percent-encoded stand for themselves.
  static std::optional<RequestTarget> parse(std::string_view text);
};

/// Encodes all but the unreserved characters.
std::string percent_encoded(std::string_view text);

}  // namespace kiln
