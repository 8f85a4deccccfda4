#pragma once

#include "resources/context.h"
#include "resources/daemon.h"

namespace kiln::resources {

inline constexpr const char* kOnlyTls13 = "--ssl-protocols=TLSv1.3";

/// Of the database's server: kNorthboundName or kSouthboundName.
const char* certificate_name(Database database);
/// ovsdb-server of a clustered database, as kiln runs it.
Daemon server_daemon(const Context& context, const NodeSpec& node, Database database);

/// The arguments of an ovsdb-server for `[central] tls`.
std::vector<std::string> tls_arguments(const TlsSpec& tls);
/// Why nobody is told to speak TLS as [central] tls says, or "".
std::string why_not_this_tls(const Context& context);
std::vector<Probe> probes_of_tls(const Desired& desired);

/// The TLS 1.2 ciphers of the database servers unless `[central] tls.ciphers` is set.
inline constexpr const char* kDefaultCiphers = "ECDHE+AESGCM:ECDHE+CHACHA20";

}  // namespace kiln::resources
