#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "import/import.h"
#include "model/certified.h"
#include "pki/certificate.h"
#include "pki/chain.h"
#include "pki/digest.h"
#include "pki/subject.h"
#include "resources/clients/clients.h"
#include "resources/host/authority.h"
#include "resources/host/certificate.h"
#include "resources/paths.h"

// The part of `kiln import` that reads [ca], [clients] and [nodes.NAME.certs] from /etc/kiln/pki.

namespace kiln::importer {
namespace {

std::vector<std::string> holders_on(const Facts& facts, const HostName& host) {
  std::vector<std::string> holders = daemons_with_certificate();
  for (std::string& client : resources::clients_seen_on(facts, host)) holders.push_back(std::move(client));
  return holders;
}

/// The trust file that most hosts have: a CA that was added to one host by hand must not spread to the
/// others.
std::string most_common_trust(const ImportSource& source) {
  std::map<std::string, int> hosts;
  for (const auto& [host, name] : source.names)
    if (const std::string pem = content_of(source.facts, host, FileLook{resources::kTrustPath}); !pem.empty())
      ++hosts[pki::normalised(pem)];
  const auto most = std::ranges::max_element(hosts, {}, [](const auto& each) { return each.second; });
  return most == hosts.end() ? "" : most->first;
}

void import_client(const ImportSource& source, const HostName& host, const std::string& holder,
                   const pki::Certificate& leaf, Desired& to) {
  const std::string name = holder.substr(std::string_view(kClientPrefix).size());
  ClientSpec& client = to.clients[name];
  client.name = name;
  if (client.node.empty() && client.nodes.empty()) {
    client.node = source.names.at(host);
  } else {
    if (client.nodes.empty()) client.nodes.push_back(std::exchange(client.node, ""));
    client.nodes.push_back(source.names.at(host));
  }
  if (auto loaded = resources::loaded_by_client(source.facts, host, name); !loaded.empty()) {
    if (loaded["type"] == "incus") client.type = "incus";
    client.restart = split(loaded["units"], ',');
    if (client.is_incus()) std::erase(client.restart, resources::kIncusUnit);
  }
  if (source.facts.seen(host, FileLook{resources::kIncusMarkPath}) &&
      resources::incus_on(source.facts, host).links["/etc/ovn/key_host"] == resources::key_path(holder))
    client.type = "incus";
  if (const auto* key = source.facts.seen<FileSeen>(host, FileLook{resources::key_path(holder), false}))
    client.user = key->owner;
  if (leaf.shape.common_name != name + ".client") client.common_name = leaf.shape.common_name;
  client.lifetime_days = leaf.shape.lifetime_days;
}

/// Returns the certificates that kiln has issued to daemons.
std::vector<pki::Certificate> import_holders(const ImportSource& source, Desired& to) {
  std::vector<pki::Certificate> issued;
  for (const auto& [host, node] : source.names)
    for (const std::string& holder : holders_on(source.facts, host)) {
      const std::vector<std::string> origin =
          split(content_of(source.facts, host, resources::origin_look(holder)), '\n');
      const auto leaf = pki::read_certificate(
          content_of(source.facts, host, FileLook{resources::certificate_path(holder)}));
      if (origin.size() >= 2)
        to.nodes.at(node).certs[holder] = {.key = origin[0], .certificate = origin[1], .places = {}};
      else if (leaf && holder.starts_with(kClientPrefix))
        import_client(source, host, holder, *leaf, to);
      else if (leaf)
        issued.push_back(*leaf);
    }
  return issued;
}

void import_lifetimes(const pki::Certificate& authority, const std::vector<pki::Certificate>& issued,
                      Desired& to) {
  if (to.ca.is_kilns()) to.ca.lifetime_days = authority.shape.lifetime_days;
  // A certificate that ends with its CA was cut short, and does not show the configured lifetime.
  const auto whole = std::ranges::find_if(
      issued, [&](const pki::Certificate& leaf) { return leaf.not_after < authority.not_after; });
  if (whole != issued.end()) to.ca.leaf_lifetime_days = std::max(1, whole->shape.lifetime_days);
  for (auto& [name, client] : to.clients)
    if (client.lifetime_days == to.ca.leaf_lifetime_days) client.lifetime_days.reset();
}

}  // namespace

std::vector<Probe> import_certificate_probes(const ImportSource& source) {
  std::vector<Probe> probes;
  for (const auto& [host, name] : source.names) {
    probes.push_back({host, FileLook{resources::kTrustPath}});
    for (const std::string& holder : holders_on(source.facts, host))
      probes.insert(probes.end(), {{host, FileLook{resources::certificate_path(holder)}},
                                   {host, FileLook{resources::key_path(holder), false}},
                                   {host, resources::origin_look(holder)}});
    for (const std::string& holder : resources::clients_seen_on(source.facts, host))
      probes.insert(probes.end(),
                    {{host, resources::loaded_look(holder.substr(std::string_view(kClientPrefix).size()))},
                     {host, FileLook{resources::kIncusMarkPath}},
                     {host, IncusLook{}}});
  }
  return probes;
}

void import_certificates(const ImportSource& source, Imported& to) {
  const std::vector<pki::Certificate> issued = import_holders(source, to.desired);
  const std::string pem = most_common_trust(source);
  const std::vector<pki::Certificate> trusted = resources::certificates_in(pem);
  if (trusted.empty()) return;
  // kiln writes the issuing CA with its chain first, and the CAs of `trust` after it.
  const std::size_t above = pki::check_chain(pem).value_or(0);
  CaSpec& ca = to.desired.ca;
  ca.shared_root = above > 0;
  if (above > 0 ||
      trusted.front().shape.common_name != pki::fit_common_name("kiln " + to.desired.cluster.name + " CA")) {
    ca.mode = "provided";
    to.notes["ca"].emplace_back(
        "kiln did not create this CA. If you do not have its key, set mode = \"external\" and set `sign` to "
        "a command that signs certificates.");
  }
  import_lifetimes(trusted.front(), issued, to.desired);
  for (std::size_t at = above + 1; at < trusted.size(); ++at) {
    const bool is_being_replaced = std::ranges::any_of(issued, [&](const pki::Certificate& leaf) {
      return pki::verify_signed_by(leaf, trusted[at]).has_value();
    });
    if (!is_being_replaced) ca.anchors += trusted[at].pem;
  }
  if (ca.anchors.empty()) return;
  ca.trust = {ca.dir + "/trusted-" + pki::sha256(ca.anchors).substr(0, 12) + ".pem"};
  to.notes["ca"].emplace_back(
      "The key `trust` below names a file with further CAs that the hosts trust. Remove unwanted ones from "
      "that file.");
}

}  // namespace kiln::importer
