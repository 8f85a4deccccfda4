#include <chrono>

#include "pki/certificate.h"
#include "resources/host/authority.h"
#include "resources/host/certificate.h"
#include "resources/paths.h"
#include "survey/status_parts.h"

// Certificates on the nodes, and the authority's own on the controller.

namespace kiln::survey {
namespace {

void tell(const pki::Certificate& certificate, TimePoint now, CertificateStatus& status) {
  status.subject = "CN=" + certificate.shape.common_name;
  if (!certificate.shape.organizational_unit.empty())
    status.subject += ",OU=" + certificate.shape.organizational_unit;
  status.days_left = std::chrono::floor<std::chrono::days>(certificate.not_after - now).count();
  status.not_after = certificate.not_after;
  status.issuer = certificate.issuer_name;
  status.serial = certificate.serial;
  status.fingerprint = certificate.fingerprint;
}

CertificateStatus read(const HostName& host, const std::string& name, const FileLook& look,
                       const Facts& facts, TimePoint now) {
  CertificateStatus status;
  status.node = host;
  status.name = name;
  const auto* file = facts.seen<FileSeen>(host, look);
  if (!file) {
    const auto* unknown = std::get_if<Unknown>(&facts.at({host, look}));
    status.problem = unknown ? "could not be read: " + unknown->why : look.path + " does not exist";
    return status;
  }
  const auto certificate = pki::read_certificate(file->content);
  if (!certificate) {
    status.problem = look.path + ": " + certificate.error().text();
    return status;
  }
  tell(*certificate, now, status);
  return status;
}

/// Where [ca] dir lacks it, what the hosts trust tells as much.
CertificateStatus authority_of(const resources::Context& context, TimePoint now) {
  const std::string name = "authority";
  const resources::KnownAuthority& known = *authority_in(context);
  const auto certificate = known.certificate();
  if (known.elsewhere.empty() || !certificate)
    return read(kController, name, resources::authority_look(context.desired.ca), context.facts, now);
  CertificateStatus status;
  status.node = kController;
  status.name = name;
  tell(*certificate, now, status);
  return status;
}

}  // namespace

FileLook certificate_look(const std::string& daemon) {
  return {resources::certificate_path(daemon), true};
}

std::vector<std::string> certified_daemons(const Desired& desired, const resources::Placement& placement,
                                           const Facts& facts, const HostName& node) {
  std::vector<std::string> daemons;
  for (std::string& name : daemons_with_certificate()) {
    const DaemonKind* holder = find_certificate_holder(name);
    // Where a client has been set up its certificate is one more to watch.
    if (holder ? resources::runs_service(desired, placement, node, holder->service)
               : facts.seen<FileSeen>(node, certificate_look(name)) != nullptr)
      daemons.push_back(std::move(name));
  }
  for (std::string& client : resources::clients_on(desired, node)) daemons.push_back(std::move(client));
  return daemons;
}

std::vector<Probe> served_certificate_probes(const Desired& desired) {
  std::vector<Probe> probes;
  const resources::Placement placement = resources::widest(desired);
  for (const auto& [name, node] : desired.nodes)
    for (const DaemonKind* daemon : resources::daemons_on(desired, placement, name))
      if (!daemon->ports.empty())
        probes.push_back({name, resources::served_certificate_look(desired, node, *daemon)});
  return probes;
}

std::vector<Probe> certificate_probes(const Desired& desired) {
  std::vector<Probe> probes{{kController, resources::authority_look(desired.ca)}};
  for (const std::string& path : {desired.northbound.certificate, desired.southbound.certificate})
    if (!path.empty()) probes.push_back({kController, FileLook{path, true}});
  for (const auto& [name, node] : desired.nodes)
    for (const std::string& daemon : resources::certified_on(desired, name))
      probes.push_back({name, certificate_look(daemon)});
  return probes;
}

std::vector<CertificateStatus> client_certificates(const Desired& desired, const Facts& facts,
                                                   TimePoint now) {
  std::vector<CertificateStatus> certificates;
  const std::string& northbound = desired.northbound.certificate;
  const std::string& southbound = desired.southbound.certificate;
  if (!northbound.empty())
    certificates.push_back(read(kController, "northbound-client", {northbound, true}, facts, now));
  if (!southbound.empty() && southbound != northbound)
    certificates.push_back(read(kController, "southbound-client", {southbound, true}, facts, now));
  return certificates;
}

std::vector<CertificateStatus> certificates_of(const resources::Context& context, TimePoint now) {
  const Facts& facts = context.facts;
  std::vector<CertificateStatus> certificates = client_certificates(context.desired, facts, now);
  if (context.desired.connects_directly() && context.desired.nodes.empty()) return certificates;
  certificates.push_back(authority_of(context, now));
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    for (const std::string& daemon : certified_daemons(context.desired, context.placement, facts, node->name))
      certificates.push_back(read(node->name, daemon, certificate_look(daemon), facts, now));
  }
  return certificates;
}

}  // namespace kiln::survey
