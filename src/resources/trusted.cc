#include "resources/trusted.h"

#include "base/text.h"
#include "resources/host/authority.h"

namespace kiln::resources {
namespace {

ServedCertificateLook served_look(const std::string& ip) {
  return {ip, client_port(Database::southbound)};
}

}  // namespace

Result<> check_served(const Facts& facts, const HostName& host, const ServedCertificateLook& served,
                      const pki::Certificate& authority) {
  const auto* seen_host = facts.seen<HostSeen>(host, HostLook{});
  if (!seen_host) return fail(ErrorCode::unreachable, host + " did not report its time");
  const auto* seen = facts.seen<CertificateSeen>(host, served);
  if (!seen) return fail(ErrorCode::unreachable, "no TLS server responds at that address");
  KILN_TRY_ASSIGN(const auto certificate, pki::read_certificate(seen->pem));
  return pki::verify_issued_by(certificate, authority, TimePoint{Duration{seen_host->time_ms}});
}

CentralsOfOthers::CentralsOfOthers(const Context& context)
    : ips_(context.desired.cluster.central_ips),
      authority_look_(authority_look(context.desired.ca)),
      authority_(authority_in(context)),
      anchors_(context.desired.ca.anchors) {}

void CentralsOfOthers::add_probes(const HostName& host, std::vector<Probe>& probes) const {
  if (empty()) return;
  probes.insert(probes.end(), {{kController, authority_look_}, {host, HostLook{}}});
  for (const std::string& ip : ips_) probes.push_back({host, served_look(ip)});
}

Result<> CentralsOfOthers::check(const HostName& host, const Facts& facts) const {
  if (empty()) return {};
  KILN_TRY_ASSIGN(const auto authority, authority_->certificate());
  std::vector<std::string> problems;
  for (const std::string& ip : ips_) {
    const Result<> trusted = check_served(facts, host, served_look(ip), authority);
    if (trusted) return {};
    for (const pki::Certificate& anchor : certificates_in(anchors_))
      if (check_served(facts, host, served_look(ip), anchor)) return {};
    problems.push_back(ssl_address(ip, client_port(Database::southbound)) + ": " + trusted.error().text());
  }
  return fail(ErrorCode::failed,
              "no address in [cluster] central-ips is usable from " + host + ": " + join(problems, "; "));
}

}  // namespace kiln::resources
