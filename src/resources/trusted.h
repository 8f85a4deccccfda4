#pragma once

#include "base/error.h"
#include "model/fact.h"
#include "pki/certificate.h"
#include "resources/context.h"
#include "resources/host/authority.h"

namespace kiln::resources {

/// The certificate that was served to the host is one of this authority, and holds by the host's clock
/// (HostLook).
Result<> check_served(const Facts& facts, const HostName& host, const ServedCertificateLook& served,
                      const pki::Certificate& authority);

/// The centrals of others ([cluster] central-ips), as a host sees them.
class CentralsOfOthers {
 public:
  explicit CentralsOfOthers(const Context& context);

  bool empty() const { return ips_.empty(); }
  void add_probes(const HostName& host, std::vector<Probe>& probes) const;
  /// Before a host is told of them, one at least has shown it a certificate that it will accept.
  Result<> check(const HostName& host, const Facts& facts) const;

 private:
  std::vector<std::string> ips_;
  FileLook authority_look_;
  std::shared_ptr<const KnownAuthority> authority_;
  std::string anchors_;
};

}  // namespace kiln::resources
