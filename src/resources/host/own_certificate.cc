#include <algorithm>

#include "base/text.h"
#include "pki/anchor.h"
#include "pki/verify.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/certificate.h"
#include "resources/ids.h"
#include "resources/paths.h"
#include "resources/steps.h"

// Kind `certificate/<node>/<daemon>` where [nodes.NAME.certs] names files: checked, and never renewed.

namespace kiln::resources {
namespace {

class OwnCertificate : public Resource {
 public:
  OwnCertificate(const Context& context, const NodeSpec& node, const std::string& daemon,
                 pki::CertificateShape shape)
      : Resource(certificate_id(node.name, daemon), node.name, node.certs.at(daemon).places.self),
        daemon_(daemon),
        own_(node.certs.at(daemon)),
        shape_(std::move(shape)),
        trusted_(pki::bundle(authority_in(context)->pem, context.desired.ca.anchors)),
        authority_look_(authority_look(context.desired.ca)) {
    needs_.push_back({trust_id(host()), "a daemon loads the trusted CA together with its certificate"});
    for (const HostName& central : context.placement.centrals)
      needs_.push_back({trust_id(central), "the central nodes must trust the certificate's CA first", true});
  }

  std::vector<Probe> probes() const override {
    return {{host(), FileLook{own_.certificate}},
            {host(), FileLook{own_.key, false}},
            {host(), FileLook{certificate_path(daemon_)}},
            {host(), origin_look(daemon_)},
            {host(), HostLook{}},
            {kController, authority_look_}};
  }
  std::optional<State> wanted() const override {
    return State{{"key", own_.key}, {"certificate", own_.certificate}};
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    if (const Result<> fit = check(facts); !fit)
      return Foreign{own_.certificate + " on " + host() + ": " + fit.error().text() +
                         "; replace it yourself, because kiln does not issue this certificate",
                     Reason::cannot_sign};
    const auto* in_use = facts.seen<FileSeen>(host(), FileLook{certificate_path(daemon_)});
    if (!in_use) return Absent{};
    const auto* origin = facts.seen<FileSeen>(host(), origin_look(daemon_));
    const std::vector<std::string> paths = split(origin ? origin->content : "", '\n');
    if (paths.size() < 2 || *in_use != *facts.seen<FileSeen>(host(), FileLook{own_.certificate}))
      return State{};
    return State{{"key", paths[0]}, {"certificate", paths[1]}};
  }

  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step step = make_step(change, "link", "use the certificate " + own_.certificate + " for " + daemon_);
    step.actions.push_back(LinkCertificate{certificate_directory(daemon_), own_.key, own_.certificate});
    step.risk = Risk::control_plane;
    return only(std::move(step));
  }

 private:
  /// That its peers will take it, for what it is.
  Result<> check(const Facts& facts) const {
    const auto* file = facts.seen<FileSeen>(host(), FileLook{own_.certificate});
    const auto* there = facts.seen<HostSeen>(host(), HostLook{});
    if (!file || !there) return fail(ErrorCode::not_found, "the file does not exist");
    const auto* key = facts.seen<FileSeen>(host(), FileLook{own_.key, false});
    if (!key || (key->mode & 07U) != 0)
      return fail(ErrorCode::denied, own_.key + (key ? " is accessible to all users" : " does not exist"));
    KILN_TRY_ASSIGN(const pki::Certificate leaf, pki::read_certificate(file->content));
    const TimePoint now{Duration{there->time_ms}};
    KILN_TRY(pki::valid_at(leaf, now));
    if (std::ranges::none_of(certificates_in(trusted_), [&](const auto& one) {
          return pki::verify_issued_by(leaf, one, now).has_value();
        }))
      return fail(ErrorCode::denied, "it was issued by " + leaf.issuer_name +
                                         ", which is neither the deployment's CA nor listed in [ca] `trust`");
    if (!leaf.shape.usages.empty() && !std::ranges::includes(leaf.shape.usages, shape_.usages))
      return fail(ErrorCode::denied, "its extended key usage is too narrow for " + daemon_);
    for (const pki::Usage usage : shape_.usages)
      if (const Result<> accepted = pki::verify_for_tls(file->content, trusted_, usage, now); !accepted)
        return fail(ErrorCode::denied, "TLS would reject it: " + accepted.error().text());
    if (daemon_ == kControllerName && leaf.shape.common_name != shape_.common_name)
      return fail(ErrorCode::denied, "its common name must be the chassis name, " + shape_.common_name);
    if (daemon_ != kControllerName && std::ranges::binary_search(leaf.shape.dns_names, pki::kChassisName))
      return fail(ErrorCode::denied, "it is a chassis certificate, which only ovn-controller may use");
    return {};
  }

  std::string daemon_;
  OwnCertificateSpec own_;
  pki::CertificateShape shape_;
  std::string trusted_;
  FileLook authority_look_;
};

}  // namespace

std::unique_ptr<const Resource> own_certificate(const Context& context, const NodeSpec& node,
                                                const std::string& daemon, pki::CertificateShape shape) {
  return std::make_unique<OwnCertificate>(context, node, daemon, std::move(shape));
}

}  // namespace kiln::resources
