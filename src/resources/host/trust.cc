#include <algorithm>
#include <set>

#include "base/text.h"
#include "pki/anchor.h"
#include "pki/certificate.h"
#include "resources/barrier.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/certificate.h"
#include "resources/host/tls_checks.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kinds `authority/<cluster>` (on the controller) and `trust/<node>`: what every daemon of OVN trusts.

namespace kiln::resources {
namespace {

class AuthorityResource : public Resource {
 public:
  AuthorityResource(const Desired& desired, const KnownAuthority& known)
      : Resource(authority_id(desired.cluster.name), kController, desired.ca.places.self),
        ca_(desired.ca),
        cluster_(desired.cluster.name),
        renewal_(known.renewal),
        why_tls_fails_(known.pem.empty() ? "" : why_tls_would_fail(known.pem, desired)) {}

  std::vector<Probe> probes() const override {
    return {{kController, authority_look(ca_)}, {kController, authority_key_look(ca_)}};
  }
  std::optional<State> wanted() const override {
    return State{{"certificate", std::string("of an authority")}, {"key", std::string("there")}};
  }
  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    const auto* certificate = facts.seen<FileSeen>(kController, authority_look(ca_));
    const auto* key = facts.seen<FileSeen>(kController, authority_key_look(ca_));
    if (!certificate && !key) return Absent{};
    State state;
    if (key || ca_.is_external()) state["key"] = std::string("there");
    if (!certificate) return state;
    if (renewal_)
      state[kRenewal] = std::string("due");
    else if (const std::string why = why_unfit(certificate->content, ca_, facts); !why.empty())
      return Foreign{authority_look(ca_).path + ": " + why + ": " + kSignsNothing, Reason::cannot_sign};
    if (!why_tls_fails_.empty())
      return Foreign{authority_look(ca_).path + ": " + why_tls_fails_ + ": " + kSignsNothing,
                     Reason::cannot_sign};
    state["certificate"] = std::string("of an authority");
    return state;
  }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    if (renewal_ && !change.touches("key")) {
      Step step = make_step(change, "renew",
                            renewal_->renewed.empty()
                                ? "renew the CA certificate in " + ca_.dir + ", keeping its key"
                                : "copy the renewed CA certificate from the hosts to " + ca_.dir);
      step.actions.push_back(*renewal_);
      return only(std::move(step));
    }
    if (ca_.is_external())
      return fail(ErrorCode::failed, "`[ca] mode` is external, but " + ca_.dir + " lacks ca.pem");
    if (!ca_.is_kilns())
      return fail(ErrorCode::failed, "`[ca] mode` is provided, but " + ca_.dir + " lacks ca.pem or ca.key");
    if (change.verb == Verb::update && change.touches("key"))
      return fail(ErrorCode::failed, ca_.dir +
                                         " has ca.pem but no ca.key: restore the key; a new CA would "
                                         "disconnect every daemon that trusts this one");
    Step step = make_step(change, "create", "create the CA in " + ca_.dir);
    step.actions.push_back(CreateAuthority{.name = cluster_, .lifetime_days = ca_.lifetime_days});
    return only(std::move(step));
  }
  Span span_of(const std::string&) const override { return ca_.places.at("mode"); }

 private:
  CaSpec ca_;
  std::string cluster_;
  std::optional<RenewAuthority> renewal_;
  std::string why_tls_fails_;
};

/// The authority, and in a few letters of their fingerprints those that are trusted besides.
std::string with_others(const std::string& cluster, const std::vector<pki::Certificate>& others) {
  std::set<std::string> names;
  for (const pki::Certificate& other : others) names.insert(other.fingerprint.substr(0, 16));
  return "the authority of " + cluster +
         (names.empty() ? "" : ", and " + join({names.begin(), names.end()}, ", "));
}

class Trust : public Resource {
 public:
  Trust(const Context& context, const NodeSpec& node)
      : Resource(trust_id(node.name), node.name, node.places.self),
        authority_look_{kController, authority_look(context.desired.ca)},
        authority_(authority_in(context)),
        also_(authority_in(context)->also_on(node.name) + context.desired.ca.anchors),
        cluster_(context.desired.cluster.name),
        serves_(context.placement.has(node.name, "central") ||
                context.facts.seen(node.name, FileLook{kNorthboundTrustPath})),
        handshakes_(handshakes_before_untrusting(context, node)) {}

  std::vector<Probe> probes() const override {
    return {authority_look_, {host(), FileLook{kTrustPath}}, {host(), FileLook{kNorthboundTrustPath}}};
  }

  std::optional<State> wanted() const override {
    return State{{"trusted authority", with_others(cluster_, certificates_in(also_))}};
  }
  std::vector<Need> needs() const override {
    return {{packages_id(host()), "openssl must be installed first"},
            {authority_id(cluster_), "the CA certificate must exist first"}};
  }
  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    const auto* trusted = facts.seen<FileSeen>(host(), FileLook{kTrustPath});
    if (!trusted) return Absent{};
    if (!is_outdated(trusted->content)) {
      State state{{"trusted authority", told(trusted->content)}};
      const auto* of_northbound = facts.seen<FileSeen>(host(), FileLook{kNorthboundTrustPath});
      if (serves_ && state == wanted() &&
          (!of_northbound || pki::without_chassis(trusted->content) != of_northbound->content))
        state["trusted authority"] = "not the same in " + std::string(kNorthboundTrustPath);
      return state;
    }
    State state = *wanted();
    state[kRenewal] = std::string("due");
    return state;
  }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    if (!authority_->elsewhere.empty()) return hindered(Reason::cannot_sign, authority_->elsewhere);
    if (!authority_->silent.empty())
      return fail(
          ErrorCode::unreachable,
          authority_->silent +
              " did not report which CA it trusts, and no host trusts the CA in [ca] `dir` yet: make "
              "the node reachable, or, if it was never deployed, remove it from the configuration for now");
    Step step = make_step(change, "write",
                          authority_->also.contains(host())
                              ? "trust both the new CA of " + cluster_ + " and the CA being replaced"
                              : "trust the CA of " + cluster_);
    step.guards = handshakes_;
    // The other one tells how far a replacement has come.
    if (serves_) step.actions.push_back(WriteTrust{kNorthboundTrustPath, also_, true});
    step.actions.push_back(WriteTrust{kTrustPath, also_});
    step.risk = authority_->rotates() ? Risk::quorum : Risk::control_plane;
    return only(std::move(step));
  }

 private:
  /// It has the authority's certificate from before a renewal, of this plan or another.
  bool is_outdated(const std::string& trusted) const {
    const auto wanted = authority_->certificate();
    const auto first = pki::read_certificate(trusted);
    if (!wanted || !first || first->public_key != wanted->public_key) return false;
    return first->not_after < wanted->not_after ||
           (authority_->renewal && authority_->renewal->renewed.empty());
  }

  bool trusts_new_authority(const std::vector<pki::Certificate>& trusted) const {
    const auto authority = authority_->certificate();
    return authority &&
           std::ranges::count(trusted, authority->fingerprint, &pki::Certificate::fingerprint) > 0;
  }

  std::string told(const std::string& trusted) const {
    // Without a local CA, `pem` is the file of most hosts, which already includes the other trusted CAs.
    const bool is_included = !authority_->elsewhere.empty() && authority_->pem.ends_with(also_);
    if (!authority_->pem.empty() &&
        pki::has_same_certificates(trusted,
                                   is_included ? authority_->pem : pki::bundle(authority_->pem, also_)))
      return with_others(cluster_, certificates_in(also_));
    if (!pki::has_same_certificates(trusted, pki::normalised(trusted))) return "another authority";
    std::vector<pki::Certificate> others = certificates_in(trusted);
    if (!others.empty() &&
        std::ranges::count(certificates_in(authority_->also_on(host())), others.front().fingerprint,
                           &pki::Certificate::fingerprint) > 0 &&
        !trusts_new_authority(others))
      return kReplacedAuthority;
    for (const pki::Certificate& own : certificates_in(authority_->pem))
      if (std::erase_if(others, [&](const auto& other) { return other.fingerprint == own.fingerprint; }) == 0)
        return "another authority";
    return authority_->pem.empty() || others.empty() ? "another authority" : with_others(cluster_, others);
  }

  Probe authority_look_;
  std::shared_ptr<const KnownAuthority> authority_;
  std::string also_;
  std::string cluster_;
  bool serves_;  ///< the northbound, or has: its server may run until it has left
  std::vector<Gate> handshakes_;
};

/// Of a node that is to leave, as the last thing there. One that does not answer is put off by this.
Removal unwanted_trust(const NodeSpec& node, const Facts& facts) {
  std::vector<Need> needs;
  for (const auto& holders : {daemons_with_certificate(), clients_seen_on(facts, node.name)})
    for (const std::string& daemon : holders)
      needs.push_back(
          {certificate_id(node.name, daemon), "the trusted CA is removed after the certificates"});
  return {.id = trust_id(node.name),
          .host = node.name,
          .span = place_of_services(node),
          .probes = {{node.name, FileLook{kTrustPath}}},
          .seen = {{"trusted authority", std::string("one")}},
          .needs = std::move(needs),
          .title = "remove the trusted CA",
          .actions = {RemoveFile{kNorthboundTrustPath}, RemoveFile{kTrustPath}}};
}

}  // namespace

void make_authority(const Context& context, Resources& resources) {
  if (context.desired.connects_directly() && context.desired.nodes.empty()) return;
  // What hosts trust is never replaced; whoever would sign with it says so.
  if (!authority_in(context)->elsewhere.empty()) return;
  resources.push_back(std::make_unique<AuthorityResource>(context.desired, *authority_in(context)));
}

void make_trust(const Context& context, Resources& resources) {
  std::vector<const Resource*> all;
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (node->stays())
      all.push_back(resources.emplace_back(std::make_unique<Trust>(context, *node)).get());
    else if (!context.facts.absent(node->name, FileLook{kTrustPath}))
      resources.push_back(make_removal(unwanted_trust(*node, context.facts)));
  std::erase_if(
      all, [&](const Resource* one) { return is_left_behind(context.input, context.facts, one->host()); });
  if (authority_in(context)->is_new_to_some())
    resources.push_back(make_barrier(trust_id(kCluster), "every node trusts the authority",
                                     "wait until every node trusts the new CA", std::move(all)));
}

}  // namespace kiln::resources
