#pragma once

#include <string>
#include <string_view>

#include "base/error.h"

namespace kiln::ovsdb {

/// The address of a database server: an active connection method of ovsdb(7).
struct Remote {
  enum class Method { unix_socket, tcp, ssl };

  Method method = Method::unix_socket;
  std::string address;  ///< a socket path, a host name, or an IP address without brackets
  int port = 0;

  /// Reads "ssl:HOST:PORT", "tcp:HOST:PORT" or "unix:PATH". The error says what is wrong with the text.
  static Result<Remote> parse(std::string_view text);
  std::string text() const;
  /// True for a unix socket or a loopback address.
  bool is_local() const;
  bool operator==(const Remote&) const = default;
};

/// The paths of the PEM files for ssl: remotes.
struct TlsFiles {
  std::string private_key;
  std::string certificate;
  std::string ca_cert;
  bool operator==(const TlsFiles&) const = default;
};

}  // namespace kiln::ovsdb
