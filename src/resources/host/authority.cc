#include "resources/host/authority.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "base/text.h"
#include "model/certified.h"
#include "model/clients.h"
#include "pki/chain.h"
#include "resources/clients/clients.h"
#include "resources/context.h"
#include "resources/host/holders.h"
#include "resources/host/tls_checks.h"
#include "resources/nb/deployment.h"
#include "resources/paths.h"

namespace kiln::resources {
namespace {

using Certificates = std::vector<pki::Certificate>;

Certificates trusted_in(const FileSeen* file) {
  return file ? certificates_in(file->content) : Certificates{};
}

/// What such a host takes for the issuing authority is that one: kiln writes it first, and what is trusted
/// besides behind it. An intermediate may be a new one of a root that the host trusts.
bool stands_for(const Certificates& trusted, const pki::Certificate& issuing) {
  return trusted.front().public_key == issuing.public_key ||
         std::ranges::any_of(trusted, [&](const pki::Certificate& certificate) {
           return issuing.is_authority && certificate.public_key != issuing.public_key &&
                  pki::verify_issued_by(issuing, certificate,
                                        std::max(issuing.not_before, certificate.not_before));
         });
}

bool knows(const Certificates& trusted, const pki::Certificate& certificate) {
  return std::ranges::find(trusted, certificate.public_key, &pki::Certificate::public_key) != trusted.end();
}

bool has_leaf_of(const pki::Certificate& authority, const HostName& host, const Desired& desired,
                 const Facts& facts) {
  return std::ranges::any_of(certified_on(desired, host), [&](const std::string& daemon) {
    const auto* file = facts.seen<FileSeen>(host, FileLook{certificate_path(daemon)});
    const auto leaf = file ? pki::read_certificate(file->content) : fail(ErrorCode::not_found, "no file");
    return leaf && pki::verify_issued_by(*leaf, authority, std::max(leaf->not_before, authority.not_before));
  });
}

/// Hosts that trust others than the authority in [ca] dir.
struct Others {
  std::vector<HostName> hosts;  ///< those that trust what most of them do
  std::string pem;
  std::string fingerprint;
};

std::optional<Others> most_of(const std::map<std::string, std::vector<HostName>>& by_pem) {
  const auto most = std::ranges::max_element(by_pem, {}, [](const auto& of) { return of.second.size(); });
  if (most == by_pem.end()) return std::nullopt;
  const auto first = pki::read_certificate(most->first);
  return Others{most->second, most->first, first ? first->fingerprint : ""};
}

FileLook kept_authority_look(const std::string& dir) {
  return {dir + "/ca.pem.kept-1", false};
}

std::string why_elsewhere(const Others& others, const std::string& dir, const FileSeen* own,
                          const Certificates& in_dir, const Facts& facts) {
  constexpr std::size_t kShown = 3;
  std::vector<std::string> names = others.hosts;
  names.resize(std::min(kShown, names.size()));
  if (others.hosts.size() > kShown) names.push_back(std::to_string(others.hosts.size() - kShown) + " more");
  const std::string made_at = authority_record(facts);
  const bool one = others.hosts.size() == 1;
  std::string text = join(names, ", ") + (one ? " trusts" : " trust") +
                     " the CA with the SHA-256 fingerprint " + others.fingerprint +
                     (made_at.empty() ? "" : ", created at " + made_at) + ", but " + dir;
  if (in_dir.empty())
    text += own ? " has a ca.pem that cannot be read" : " has no ca.pem";
  else
    text += " has a different CA, " + in_dir.front().fingerprint;
  if (facts.seen(kController, kept_authority_look(dir)))
    text += " (earlier CAs are kept there as ca.pem.kept-N and ca.key.kept-N)";
  return text + ": " + kSignsNothing + "; copy the trusted CA's ca.pem and ca.key to " + dir +
         ", or replace the CA with `kiln apply --new-authority`";
}

/// Why it cannot sign, though it is in [ca] dir; or nothing is there and kiln may make nothing.
std::string why_not_ready(const CaSpec& ca, const FileSeen* own, const Facts& facts) {
  if (!own)
    return !ca.is_kilns()
               ? "`[ca] mode` is " + ca.mode + ", but " + ca.dir + " has no ca.pem: " + kSignsNothing
               : "";
  if (ca.is_external() || !facts.absent(kController, authority_key_look(ca))) return "";
  return ca.dir + " has ca.pem but no ca.key: " + kSignsNothing +
         "; restore the key, or, if it is lost, move ca.pem away and replace the CA with `kiln apply "
         "--new-authority`";
}

/// Of what hosts trust besides the authority in [ca] dir.
class Besides {
 public:
  /// `silent`: some node has not said whom it trusts, and what its daemons have may be of any of them.
  Besides(const Desired& desired, const Facts& facts, const Certificates& in_dir, bool silent) {
    const Certificates anchors = certificates_in(desired.ca.anchors);
    for (const NodeSpec* node : desired.nodes_in_file_order()) {
      const auto* file = facts.seen<FileSeen>(node->name, FileLook{kTrustPath});
      if (file) ++hosts_;
      Certificates more = trusted_in(file);
      for (const pki::Certificate& certificate : more) ++trusting_[certificate.fingerprint];
      // The same key made anew, for a longer life, is the same authority.
      std::erase_if(more, [&](const pki::Certificate& certificate) {
        return knows(in_dir, certificate) || knows(anchors, certificate);
      });
      for (const pki::Certificate& certificate : more) {
        const auto [of, first] = used_.emplace(certificate.fingerprint, silent);
        if (first && !silent)
          of->second = std::ranges::any_of(desired.nodes, [&](const auto& other) {
            return has_leaf_of(certificate, other.first, desired, facts) ||
                   has_outdated_client(desired, facts, other.first);
          });
      }
      of_.emplace_back(node->name, std::move(more));
    }
  }

  /// One of all that are trusted is trusted by more than half of the hosts that trust anybody.
  bool any_of_most() const {
    return std::ranges::any_of(trusting_, [&](const auto& of) { return 2 * of.second > hosts_; });
  }

  std::map<HostName, std::string> kept() const {
    Certificates of_all;
    for (const auto& [host, more] : of_)
      if (is_needed(more))
        for (const pki::Certificate& certificate : more)
          if (2 * trusting_.at(certificate.fingerprint) > hosts_) add(certificate, of_all);
    std::map<HostName, std::string> kept;
    for (const auto& [host, more] : of_) {
      Certificates all = is_needed(more) ? more : Certificates{};
      for (const pki::Certificate& certificate : of_all) add(certificate, all);
      for (const pki::Certificate& certificate : all) kept[host] += certificate.pem;
    }
    return kept;
  }

 private:
  static void add(const pki::Certificate& certificate, Certificates& to) {
    if (std::ranges::find(to, certificate.fingerprint, &pki::Certificate::fingerprint) == to.end())
      to.push_back(certificate);
  }
  bool is_needed(const Certificates& authorities) const {
    return std::ranges::any_of(authorities, [&](const auto& of) { return used_.at(of.fingerprint); });
  }

  std::size_t hosts_ = 0;  ///< that trust anybody
  std::vector<std::pair<HostName, Certificates>> of_;
  std::map<std::string, std::size_t> trusting_;  ///< hosts, by fingerprint
  std::map<std::string, bool> used_;  ///< by fingerprint: some daemon's certificate is of it, or may be
};

/// For which authorities the hosts stand.
struct Standing {
  std::size_t ours = 0;
  std::size_t theirs = 0;
  bool leader_is_ours =
      false;  ///< the northbound is led by a host that stands for it, and so its majority does

  std::map<std::string, std::vector<HostName>> others;  ///< by what they trust, as PEM
  HostName silent;                                      ///< the first that has not said, or ""
  bool differs = false;                                 ///< some host's file is not ca.pem's own text
  bool unknown_to_some = false;                         ///< KnownAuthority has it, too
};

/// `in_dir` is asked for only where a host's file is another one.
Standing standing_of(const RunInput& desired, const Facts& facts, const FileSeen* own,
                     const std::function<const Certificates&()>& in_dir) {
  Standing standing;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    const FileLook look{kTrustPath};
    const auto* file = facts.seen<FileSeen>(node->name, look);
    if (standing.silent.empty() && facts.unknown(node->name, look) &&
        !is_left_behind(desired, facts, node->name))
      standing.silent = node->name;
    if (file && own &&
        pki::has_same_certificates(file->content, pki::bundle(own->content, desired.ca.anchors))) {
      ++standing.ours;
      const auto* raft = facts.seen<RaftSeen>(node->name, RaftLook{Database::northbound});
      if (raft && raft->role == "leader") standing.leader_is_ours = true;
      continue;
    }
    const Certificates trusted = trusted_in(file);
    if (trusted.empty()) continue;
    standing.differs = true;
    const pki::Certificate* issuing = in_dir().empty() ? nullptr : &in_dir().front();
    const bool known = issuing && knows(trusted, *issuing);
    if (issuing && !known) standing.unknown_to_some = true;
    // One that trusts both, the other first, is being moved to the other.
    if (issuing &&
        (stands_for(trusted, *issuing) || (!known && has_leaf_of(*issuing, node->name, desired, facts)))) {
      ++standing.ours;
    } else {
      standing.others[pki::normalised(file->content)].push_back(node->name);
      ++standing.theirs;
    }
  }
  return standing;
}

/// Those who go on would be cut off from the majority, or "".
std::string why_not_without(const RunInput& desired, const Facts& facts) {
  if (desired.options.rotate_without.empty()) return "";
  std::size_t answering = 0;
  std::size_t members = 0;
  for (const auto& [name, node] : desired.nodes)
    if (const auto* raft = facts.seen<RaftSeen>(name, RaftLook{Database::northbound})) {
      ++answering;
      members = std::max(members, raft->servers.size());
    }
  if (2 * answering > members || desired.has_external_databases()) return "";
  return "the reachable central nodes have no quorum: " + std::string(kSignsNothing);
}

/// Why the one that hosts trust is not replaced now, though somebody wants it, or "".
std::string why_not_replaced(const RunInput& desired, const Facts& facts, const FileSeen* own,
                             const HostName& silent, const Besides& besides, const Others& most) {
  if (const Certificates ours = trusted_in(own);
      desired.ca.is_kilns() && !ours.empty() &&
      ours.front().not_before < certificates_in(most.pem).front().not_before)
    return "the CA in " + desired.ca.dir +
           " is older than the CA that the hosts trust, and may have been replaced on purpose: " +
           kSignsNothing +
           "; run `git pull` to get the newer CA, or move the older ca.pem away to create a new CA";
  if (const std::string why = why_not_without(desired, facts); !why.empty()) return why;
  if (!silent.empty())
    return silent + " did not report which CA it trusts, and would be cut off: " + kSignsNothing +
           "; make it reachable before you replace the CA";
  if (std::string unready = why_not_ready(desired.ca, own, facts); !unready.empty()) return unready;
  if (const std::string unfit = own ? why_unfit(own->content, desired, facts) : ""; !unfit.empty())
    return authority_look(desired.ca).path + ": " + unfit + ": " + kSignsNothing;
  if (besides.any_of_most()) return "";
  return "no CA is trusted by more than half of the hosts: " + std::string(kSignsNothing) + "; restore " +
         kTrustPath + " on the hosts where it was changed";
}

/// At a third of its life, or before it would cut a leaf short. Whoever comes with a ca.pem from before a
/// renewal takes the one that the hosts have: nobody but who has the key can have made it.
std::optional<RenewAuthority> renewal_of(const Desired& desired, const Facts& facts,
                                         const Certificates& in_dir) {
  const auto* here = facts.seen<HostSeen>(kController, HostLook{});
  if (!here || !desired.ca.is_kilns() || in_dir.size() != 1) return std::nullopt;
  const pki::Certificate& own = in_dir.front();
  const TimePoint now{Duration{here->time_ms}};
  const auto is_due = [&](const pki::Certificate& one) {
    return pki::due_for_renewal(one, now) ||
           pki::due_for_renewal(one, now, std::chrono::days(desired.ca.leaf_lifetime_days));
  };
  if (!is_due(own) || !pki::verify_signed_by(own, own)) return std::nullopt;
  // Where this machine's clock is ahead the new one would not be valid yet on the hosts.
  for (const auto& [name, node] : desired.nodes)
    if (const auto* host = facts.seen<HostSeen>(name, HostLook{});
        host && Duration{here->time_ms - host->time_ms} > std::chrono::minutes(4))
      return std::nullopt;
  RenewAuthority renewal{own.fingerprint, desired.ca.lifetime_days, ""};
  for (const auto& [name, node] : desired.nodes)
    for (const pki::Certificate& other : trusted_in(facts.seen<FileSeen>(name, FileLook{kTrustPath})))
      if (other.public_key == own.public_key && other.is_authority && !is_due(other) &&
          pki::verify_signed_by(other, own))
        renewal.renewed = other.pem;
  return renewal;
}

}  // namespace

Result<pki::Certificate> KnownAuthority::certificate() const {
  if (pem.empty()) return fail(ErrorCode::not_found, "there is no CA in [ca] dir yet");
  return pki::read_certificate(pem);
}

std::string KnownAuthority::also_on(const HostName& host) const {
  const auto found = also.find(host);
  return found == also.end() ? "" : found->second;
}

FileLook authority_look(const CaSpec& ca) {
  return FileLook{ca.dir + "/ca.pem"};
}

FileLook authority_key_look(const CaSpec& ca) {
  return FileLook{ca.dir + "/ca.key", false};
}

std::vector<Probe> probes_of_trust(const Desired& desired) {
  std::vector<Probe> probes{{kController, authority_key_look(desired.ca)},
                            {kController, kept_authority_look(desired.ca.dir)}};
  for (const auto& [name, node] : desired.nodes) {
    probes.insert(probes.end(), {{name, FileLook{kTrustPath}}, {name, WrongKeysLook{}}});
    for (const std::string& daemon : certified_on(desired, name))
      probes.insert(probes.end(), {{name, FileLook{certificate_path(daemon)}}, {name, origin_look(daemon)}});
    for (const auto& [client, spec] : desired.clients)
      if (runs_on(spec, node)) probes.push_back({name, loaded_look(client)});
  }
  return probes;
}

bool is_left_behind(const RunInput& desired, const Facts& facts, const HostName& node) {
  return desired.options.rotate_without.contains(node) && facts.unknown(node, FileLook{kTrustPath});
}

KnownAuthority known_authority(const RunInput& desired, const Facts& facts) {
  KnownAuthority known;
  const FileLook look = authority_look(desired.ca);
  if (facts.unknown(kController, look)) return known;
  const auto* own = facts.seen<FileSeen>(kController, look);
  if (own) known.pem = own->content;
  std::optional<Certificates> read;
  const auto in_dir = [&]() -> const Certificates& {
    if (!read) read = trusted_in(own);
    return *read;
  };
  const Standing standing = standing_of(desired, facts, own, in_dir);
  known.unknown_to_some = standing.unknown_to_some;
  if (standing.ours == 0) known.silent = standing.silent;
  const auto most = most_of(standing.others);
  const bool lacking =
      most && standing.ours + (standing.leader_is_ours && standing.ours > 1 ? 1 : 0) <= standing.theirs;
  if (!lacking && (standing.ours > 0 || most)) known.elsewhere = why_not_ready(desired.ca, own, facts);
  if (!lacking) known.renewal = renewal_of(desired, facts, in_dir());
  if (known.renewal && !known.renewal->renewed.empty()) known.pem = known.renewal->renewed;
  if (!known.elsewhere.empty()) known.renewal.reset();
  if (!standing.differs) return known;
  const Besides besides(desired, facts, in_dir(), !standing.silent.empty());
  if (lacking)
    known.elsewhere = desired.options.new_authority
                          ? why_not_replaced(desired, facts, own, standing.silent, besides, *most)
                          : why_elsewhere(*most, desired.ca.dir, own, in_dir(), facts);
  known.replaces = lacking && known.elsewhere.empty();
  if (lacking && !known.replaces)
    known.pem = most->pem;
  else
    known.also = besides.kept();
  return known;
}

std::vector<pki::Certificate> certificates_in(const std::string& pem) {
  auto read = pki::read_certificates(pem);
  return read ? std::move(*read) : Certificates{};
}

std::string why_unfit(const std::string& pem, const Desired& desired, const Facts& facts) {
  const std::string why = why_unfit(pem, desired.ca, facts);
  return why.empty() ? why_tls_would_fail(pem, desired) : why;
}

std::string why_unfit(const std::string& pem, const CaSpec& ca, const Facts& facts) {
  const auto certificates = pki::read_certificates(pem);
  if (!certificates) return certificates.error().text();
  const auto* here = facts.seen<HostSeen>(kController, HostLook{});
  for (const pki::Certificate& certificate : *certificates) {
    if (!certificate.is_authority) return '`' + certificate.shape.common_name + "` is not a CA certificate";
    if (!here) continue;
    if (const Result<> valid = pki::valid_at(certificate, TimePoint{Duration{here->time_ms}}); !valid)
      return valid.error().text();
  }
  const Result<std::size_t> above = pki::check_chain(pem);
  if (!above) return above.error().text();
  if (*above == 0 || ca.shared_root) return "";
  return '`' + certificates->front().shape.common_name +
         "` is an intermediate CA, and Open vSwitch verifies only the chain, so any certificate under the "
         "same root could connect, even from another intermediate (set `shared-root = true` in [ca] to "
         "accept this)";
}

std::shared_ptr<const KnownAuthority> authority_in(const Context& context) {
  return context.cached<KnownAuthority>([&] { return known_authority(context.input, context.facts); });
}

}  // namespace kiln::resources
