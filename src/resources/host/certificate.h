#pragma once

#include <memory>
#include <string>
#include <vector>

#include "model/spec.h"
#include "resources/host/holders.h"
#include "resources/resource.h"

namespace kiln::resources {

struct Context;

/// Clients that have one there, whatever the file says (marks_of_certificates).
std::vector<std::string> clients_seen_on(const Facts& facts, const HostName& node);

/// `shape`: that of kiln's own for this daemon.
std::unique_ptr<const Resource> own_certificate(const Context& context, const NodeSpec& node,
                                                const std::string& daemon, pki::CertificateShape shape);

/// Of chassis whose certificate opens more than it should.
std::vector<std::string> warnings_of_certificates(const Context& context);

/// Every certificate that the CA may have to issue, wherever the databases are placed.
std::vector<pki::CertificateShape> possible_certificates(const Desired& desired);

}  // namespace kiln::resources
