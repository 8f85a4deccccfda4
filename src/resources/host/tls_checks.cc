#include "resources/host/tls_checks.h"

#include <algorithm>
#include <set>

#include "base/text.h"
#include "model/certified.h"
#include "pki/verify.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/certificate.h"
#include "resources/paths.h"

namespace kiln::resources {
namespace {

std::vector<pki::Certificate> trusted_by(const Facts& facts, const HostName& host) {
  const auto* file = facts.seen<FileSeen>(host, FileLook{kTrustPath});
  return certificates_in(file ? file->content : "");
}

/// The host trusts the CA, and the holder has a valid certificate from it with the matching key.
bool is_ready_for_handshake(const Facts& facts, const HostName& host, const std::string& holder,
                            const pki::Certificate& authority) {
  const auto* file = facts.seen<FileSeen>(host, FileLook{certificate_path(holder)});
  const auto* seen = facts.seen<HostSeen>(host, HostLook{});
  const auto* wrong_keys = facts.seen<TextSeen>(host, WrongKeysLook{});
  if (!file || !seen || !facts.seen(host, FileLook{key_path(holder), false})) return false;
  if (wrong_keys && std::ranges::count(split(wrong_keys->text, '\n'), certificate_directory(holder)) > 0)
    return false;
  const auto leaf = pki::read_certificate(file->content);
  return leaf && pki::verify_issued_by(*leaf, authority, TimePoint{Duration{seen->time_ms}}) &&
         std::ranges::count(trusted_by(facts, host), authority.fingerprint, &pki::Certificate::fingerprint) >
             0;
}

bool accepts_clients(const Facts& facts, const HostName& host, Database database) {
  const auto* seen = facts.seen<ListenersSeen>(host, ListenersLook{});
  return seen && std::ranges::any_of(seen->sockets, [&](const ListenerSeen& socket) {
           return socket.daemon == short_name(database) && socket.port == client_port(database);
         });
}

bool stops_trusting_a_ca(const Context& context, const HostName& host) {
  const std::string kept = pki::bundle(authority_in(context)->pem, context.desired.ca.anchors);
  const std::vector<pki::Certificate> wanted =
      certificates_in(pki::bundle(kept, authority_in(context)->also_on(host)));
  return std::ranges::any_of(trusted_by(context.facts, host), [&](const pki::Certificate& trusted) {
    return std::ranges::count(wanted, trusted.public_key, &pki::Certificate::public_key) == 0;
  });
}

}  // namespace

std::string why_tls_would_fail(const std::string& chain, const Desired& desired) {
  // An external signer may choose the subject; its certificates are verified when they arrive.
  const bool names_matter = !desired.ca.is_external() && pki::has_name_constraints(chain);
  std::set<std::vector<pki::Usage>> tried;
  for (pki::CertificateShape& shape : possible_certificates(desired)) {
    if (!names_matter && !tried.insert(shape.usages).second) continue;
    if (!names_matter) {
      shape.common_name = "trial";
      shape.organizational_unit.clear();
      shape.dns_names.clear();
      shape.ip_addresses.clear();
    }
    const Result<> verified =
        pki::verify_trial(chain, shape, names_matter ? pki::TrialNames::final : pki::TrialNames::placeholder);
    if (verified) continue;
    std::string why =
        verified.error().text() + "; use a CA that may issue both serverAuth and clientAuth certificates";
    if (names_matter)
      why += ", and whose name constraints allow " + join(shape.dns_names, ", ") + " and " +
             join(shape.ip_addresses, ", ");
    return why;
  }
  return "";
}

std::vector<Gate> handshakes_before_untrusting(const Context& context, const NodeSpec& node) {
  if (!stops_trusting_a_ca(context, node.name)) return {};
  const Result<pki::Certificate> authority = authority_in(context)->certificate();
  if (!authority) return {};
  const auto is_ready = [&](const HostName& host, const std::string& holder) {
    return is_ready_for_handshake(context.facts, host, holder, *authority);
  };
  constexpr Database kSouthbound = Database::southbound;
  for (const NodeSpec* central : context.nodes_with("central")) {
    if (!accepts_clients(context.facts, central->name, kSouthbound) ||
        !is_ready(central->name, kSouthboundName))
      continue;
    const int port = client_port(kSouthbound);
    std::vector<Gate> guards{{central->name, HandshakeSucceeds{central->address, port, kSouthboundName}}};
    if (is_ready(node.name, kControllerName))
      guards.push_back({node.name, HandshakeSucceeds{central->address, port, kControllerName}});
    return guards;
  }
  return {};
}

}  // namespace kiln::resources
