#pragma once

#include <string>

#include "cli/arguments.h"
#include "cli/options.h"
#include "config/paths.h"

/// The options of commands that read a northbound database without a configuration.

namespace kiln::cli {

std::string take_northbound(Arguments& arguments, const std::string& value);

template <std::string RemoteSpec::* File>
std::string take_tls_file(Arguments& arguments, const std::string& value) {
  arguments.northbound.*File = config::absolute_path(value, "");
  return value.empty() ? "the path is empty" : "";
}

inline constexpr OptionSpec kPrivateKey{"--private-key", "FILE",
                                        "the client's private key, for an ssl: remote", nullptr,
                                        take_tls_file<&RemoteSpec::private_key>};
inline constexpr OptionSpec kCertificate{"--certificate", "FILE",
                                         "the client's certificate, for an ssl: remote", nullptr,
                                         take_tls_file<&RemoteSpec::certificate>};
inline constexpr OptionSpec kCaCert{"--ca-cert", "FILE",
                                    "the certificate of the servers' CA, for an ssl: remote", nullptr,
                                    take_tls_file<&RemoteSpec::ca_cert>};

/// Returns "" unless there is an ssl: remote without all three files.
std::string why_tls_files_are_missing(const RemoteSpec& remote);

}  // namespace kiln::cli
