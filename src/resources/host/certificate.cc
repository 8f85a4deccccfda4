#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "base/address.h"
#include "base/text.h"
#include "base/time_span.h"
#include "model/silence.h"
#include "pki/anchor.h"
#include "pki/certificate.h"
#include "pki/subject.h"
#include "resources/central/central.h"
#include "resources/clients/clients.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/certificate.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/provider/provider.h"
#include "resources/relay/relay.h"
#include "resources/resources.h"
#include "resources/services.h"
#include "resources/steps.h"

// Kind `certificate/<node>/<daemon>`: one leaf for each daemon, its key made on the node.

namespace kiln::resources {
namespace {

FolderLook certificates_look() {
  return {std::string(kHostDirectory) + "/pki"};
}

/// Null of a daemon.
const ClientSpec* find_client(const Desired& desired, const std::string& holder) {
  return holder.starts_with(kClientPrefix)
             ? &desired.clients.at(holder.substr(std::string_view(kClientPrefix).size()))
             : nullptr;
}

/// OVS checks the chain and not the name, so the extended key usage is all that keeps a chassis from posing
/// as a database; database servers are clients of each other too (RAFT).
pki::CertificateShape shape_of(const Desired& desired, const NodeSpec& node, const std::string& daemon) {
  pki::CertificateShape shape;
  // ovn-controller's name must be its system-id (ovn-architecture(7), RBAC); the others have a dot, which no
  // node name has, so that none of them can be taken for a chassis.
  shape.common_name = daemon == kControllerName ? node.name : pki::fit_common_name(daemon + '.' + node.name);
  shape.organizational_unit = daemon;
  shape.dns_names = {node.name};
  const DaemonKind* holder = find_certificate_holder(daemon);
  // The northbound database rejects this name.
  if (holder && holder->client_of == std::vector{Database::southbound})
    shape.dns_names.emplace_back(pki::kChassisName);
  std::ranges::sort(shape.dns_names);
  shape.ip_addresses = {node.address};
  shape.usages = {pki::Usage::client};
  if (const std::string& host = desired.provider.host; daemon == kProviderName && !host.empty()) {
    const std::optional<IpAddress> address = IpAddress::parse(host);
    std::vector<std::string>& names = address ? shape.ip_addresses : shape.dns_names;
    if (const std::string name = address ? address->text : host; std::ranges::count(names, name) == 0)
      names.push_back(name);
    std::ranges::sort(names);
  }
  if (holder && !holder->ports.empty()) shape.usages = {pki::Usage::server, pki::Usage::client};
  shape.lifetime_days = desired.ca.leaf_lifetime_days;
  if (const ClientSpec* client = find_client(desired, daemon)) {
    shape.common_name = client->common_name.empty() ? client->name + ".client" : client->common_name;
    shape.lifetime_days = client->lifetime_days.value_or(shape.lifetime_days);
  }
  return shape;
}

std::string usage_names(const std::vector<pki::Usage>& usages) {
  std::string names;
  for (const pki::Usage usage : usages)
    names += std::string(names.empty() ? "" : " and ") + (usage == pki::Usage::server ? "server" : "client");
  return names;
}

class CertificateResource : public Resource {
 public:
  CertificateResource(const Context& context, const NodeSpec& node, const std::string& daemon,
                      std::string owner)
      : Resource(certificate_id(node.name, daemon), node.name,
                 find_client(context.desired, daemon) ? find_client(context.desired, daemon)->places.self
                                                      : node.places.at("address")),
        daemon_(daemon),
        owner_(std::move(owner)),
        cluster_(context.desired.cluster.name),
        shape_(shape_of(context.desired, node, daemon)),
        authority_look_{kController, authority_look(context.desired.ca)},
        authority_(authority_in(context)),
        reissued_(context.options.reissued),
        renew_before_(read_time_span(context.desired.ca.renew_before)) {}

  std::vector<Probe> probes() const override {
    return {authority_look_,
            {host(), HostLook{}},
            {host(), FileLook{certificate_path(daemon_)}},
            {host(), FileLook{key_path(daemon_), false}}};
  }

  std::optional<State> wanted() const override {
    State state = describe(shape_);
    state["issuer"] = "the authority of " + cluster_;
    state[kRenewal] = std::string("not due");
    state["key.pem"] = "0600 " + owner_;
    return state;
  }

  std::vector<Need> needs() const override {
    std::vector<Need> needs{
        {packages_id(host()), "generating the key needs openssl"},
        {authority_id(cluster_), "the CA signs the certificate"},
        {trust_id(host()), "a daemon loads the trusted CA together with its certificate"}};
    if (daemon_ == kProviderName)
      needs.push_back({provider_user_id(host()), "the provider's user owns the key"});
    // Whoever it is shown to has to know its authority.
    if (authority_->is_new_to_some())
      needs.push_back({trust_id(kCluster), "every node must trust the new CA first"});
    return needs;
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = why_unknown(facts, probes())) return Unknown{*why};
    const auto* file = facts.seen<FileSeen>(host(), FileLook{certificate_path(daemon_)});
    const auto* key = facts.seen<FileSeen>(host(), FileLook{key_path(daemon_), false});
    if (!file || !key) return Absent{};
    const auto certificate = pki::read_certificate(file->content);
    if (!certificate) return State{{"issuer", "unreadable: " + certificate.error().text()}};
    State state = describe(certificate->shape);
    state["key.pem"] = fmt::format("{:04o} {}", key->mode, key->owner);
    if (const auto* wrong = facts.seen<TextSeen>(host(), WrongKeysLook{});
        wrong && std::ranges::count(split(wrong->text, '\n'), certificate_directory(daemon_)) > 0)
      state["key.pem"] = std::string("not of its certificate");
    const auto* seen_host = facts.seen<HostSeen>(host(), HostLook{});
    if (!seen_host) return Unknown{host() + " did not report its time"};
    const TimePoint now{Duration{seen_host->time_ms}};
    state[kRenewal] = renewal(*certificate, now);
    state["issuer"] =
        facts.seen(host(), origin_look(daemon_)) ? "whoever keeps its files" : issuer(*certificate, now);
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (!authority_->elsewhere.empty()) return hindered(Reason::cannot_sign, authority_->elsewhere);
    Step step = make_step(change, "issue",
                          "issue a certificate for " + daemon_ + " (" + usage_names(shape_.usages) + ")");
    step.actions.push_back(IssueCertificate{
        .directory = certificate_directory(daemon_),
        .shape = shape_,
        .owner = owner_,
        .due = change.verb == Verb::update && change.touches(kRenewal) && reissued_.empty()});
    add_proof(facts, step);
    step.risk = change.verb == Verb::create ? Risk::none : Risk::control_plane;
    return only(std::move(step));
  }

 private:
  /// A server that runs may go on with the one before (facts). Who only dials out shows it when he next does.
  void add_proof(const Facts& facts, Step& step) const {
    const std::string& address = shape_.ip_addresses.front();
    if (daemon_ == kRelayName && is_serving(relay_state(facts, host(), address)))
      step.gates.push_back(
          {host(), CertificateServed{address, kRelayPort, shape_.common_name, certificate_path(daemon_)}});
    for (const Database database : kClustered) {
      const auto* unit = facts.seen<UnitSeen>(host(), UnitLook{std::string(server_unit(database))});
      const auto* raft = facts.seen<RaftSeen>(host(), RaftLook{database});
      const CertificateServed served{shape_.ip_addresses.front(), raft_port(database), shape_.common_name,
                                     certificate_path(daemon_)};
      if (unit && raft && raft->works() && raft->address == ssl_address(served.address, served.port) &&
          std::ranges::count(unit->command_line, "--certificate=" + served.file) > 0)
        step.gates.push_back({host(), served});
    }
  }

  static State describe(const pki::CertificateShape& shape) {
    std::set<std::string> names(shape.dns_names.begin(), shape.dns_names.end());
    names.insert(shape.ip_addresses.begin(), shape.ip_addresses.end());
    return {{"common name", shape.common_name},
            {"organizational unit", shape.organizational_unit},
            {"subject alternative names", names},
            {"extended key usage", usage_names(shape.usages)}};
  }

  std::string renewal(const pki::Certificate& certificate, TimePoint now) const {
    if (reissued_.contains(certificate.fingerprint)) return "due: asked for";
    if (!pki::due_for_renewal(certificate, now, renew_before_)) return "not due";
    const auto days = std::chrono::floor<std::chrono::days>(certificate.not_after - now).count();
    return days < 0 ? "due: expired" : "due: " + std::to_string(days) + " days left";
  }

  std::string issuer(const pki::Certificate& certificate, TimePoint now) const {
    const auto has_issued = [&](const pki::Certificate& authority) {
      return pki::verify_issued_by(certificate, authority, std::min(now, certificate.not_after)).has_value();
    };
    if (const auto authority = authority_->certificate(); authority && has_issued(*authority))
      return "the authority of " + cluster_;
    return std::ranges::any_of(certificates_in(authority_->also_on(host())), has_issued)
               ? kReplacedAuthority
               : "another authority";
  }

  std::string daemon_;
  std::string owner_;
  std::string cluster_;
  pki::CertificateShape shape_;
  Probe authority_look_;
  std::shared_ptr<const KnownAuthority> authority_;
  std::set<std::string> reissued_;
  std::optional<Duration> renew_before_;
};

/// Of a daemon that the node no longer has: nothing that can be used stays behind.
class UnwantedCertificate : public Resource {
 public:
  UnwantedCertificate(const NodeSpec& node, std::string daemon)
      : Resource(certificate_id(node.name, daemon), node.name, place_of_services(node)),
        daemon_(std::move(daemon)) {}
  std::vector<Probe> probes() const override { return {{host(), FileLook{certificate_path(daemon_)}}}; }
  std::optional<State> wanted() const override { return std::nullopt; }
  std::vector<Need> needs() const override {
    const std::string reason = "a daemon is removed before its certificate";
    return {{database_id(host(), Database::northbound), reason},
            {database_id(host(), Database::southbound), reason},
            {northd_id(host()), reason},
            {chassis_id(host()), reason},
            {client_id(host()), reason},
            {incus_id(host()), reason},
            {provider_id(host()), reason},
            {relay_id(host()), reason}};
  }
  Observation observe(const Facts& facts) const override {
    if (daemon_.starts_with(kClientPrefix)) return State{{"certificate", daemon_}};  // found by its folder
    const FileLook look{certificate_path(daemon_)};
    if (auto why = facts.unknown(host(), look)) return Unknown{*why};
    if (facts.absent(host(), look)) return Absent{};
    return State{{"certificate", daemon_}};
  }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step step = make_step(change, "remove", "delete the key and certificate of " + daemon_);
    step.actions.push_back(RemoveCertificate{certificate_directory(daemon_)});
    return only(std::move(step));
  }

 private:
  std::string daemon_;
};

/// Daemons of the node that have a certificate, and whose the key is.
std::vector<std::pair<std::string, std::string>> daemons_of(const Desired& desired,
                                                            const Placement& placement,
                                                            const NodeSpec& node) {
  std::vector<std::pair<std::string, std::string>> owners;
  for (const std::string& client : clients_on(desired, node.name))
    owners.emplace_back(client, find_client(desired, client)->user);
  for (const DaemonKind* daemon : daemons_on(desired, placement, node.name))
    if (!daemon->certificate.empty()) owners.emplace_back(daemon->certificate, daemon->key_owner);
  if (placement.has(node.name, "central") || node.client)
    owners.emplace_back(kClientName, node.client.value_or("root"));
  return owners;
}

}  // namespace

std::vector<pki::CertificateShape> possible_certificates(const Desired& desired) {
  std::vector<pki::CertificateShape> shapes;
  const Placement placement = widest(desired);
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    if (!node->stays()) continue;
    for (const auto& [holder, owner] : daemons_of(desired, placement, *node))
      if (!node->certs.contains(holder)) shapes.push_back(shape_of(desired, *node, holder));
  }
  return shapes;
}

std::vector<std::string> clients_seen_on(const Facts& facts, const HostName& node) {
  const auto* seen = facts.seen<TextSeen>(node, certificates_look());
  std::vector<std::string> names = split(seen ? seen->text : "", '\n');
  std::erase_if(names, [](const std::string& name) {
    return !name.starts_with(kClientPrefix) || name.find_first_of("./ ") != std::string::npos;
  });
  return names;
}

std::vector<Probe> marks_of_certificates(const HostName& node) {
  std::vector<Probe> probes{{node, certificates_look()}};
  for (const std::string& daemon : daemons_with_certificate())
    probes.push_back({node, FileLook{certificate_path(daemon)}});
  return probes;
}

void make_certificates(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order()) {
    const auto holders = daemons_of(context.desired, context.placement, *node);
    const std::map<std::string, std::string> owners(holders.begin(), holders.end());
    for (const auto& [daemon, owner] : owners)
      resources.push_back(
          node->certs.contains(daemon)
              ? own_certificate(context, *node, daemon, shape_of(context.desired, *node, daemon))
              : std::make_unique<CertificateResource>(context, *node, daemon, owner));
    for (const std::string& client : clients_seen_on(context.facts, node->name))
      if (!owners.contains(client)) resources.push_back(std::make_unique<UnwantedCertificate>(*node, client));
    for (const std::string& daemon : daemons_with_certificate()) {
      // With central-ips, databases of our own that are there are left as they are.
      const bool left_alone = context.desired.has_external_databases() && daemon != kControllerName &&
                              daemon != kRelayName &&
                              (daemon != kClientName || is_client_of_own(context, node->name));
      const bool goes_on = daemon == kClientName && context.lingers(node->name);
      if (!owners.contains(daemon) && !left_alone && !goes_on &&
          context.facts.seen<FileSeen>(node->name, FileLook{certificate_path(daemon)}))
        resources.push_back(std::make_unique<UnwantedCertificate>(*node, daemon));
    }
  }
}

std::vector<std::string> warnings_of_certificates(const Context& context) {
  std::vector<std::string> warnings;
  std::vector<HostName> unnamed;
  for (const NodeSpec* node : context.nodes_with("chassis")) {
    const auto* file = context.facts.seen<FileSeen>(node->name, FileLook{certificate_path(kControllerName)});
    const std::vector<pki::Certificate> chain = certificates_in(file ? file->content : "");
    if (chain.empty()) continue;
    const pki::CertificateShape& shape = chain.front().shape;
    if (!std::ranges::binary_search(shape.dns_names, pki::kChassisName)) unnamed.push_back(node->name);
    if (shape.usages != std::vector{pki::Usage::client})
      warnings.push_back("the certificate of chassis " + node->name +
                         " is not limited to clientAuth, so its key could be used to impersonate a database");
  }
  if (!unnamed.empty())
    warnings.push_back("the northbound database accepts the chassis certificate on " +
                       hosts_in_short(unnamed) + ", because it lacks the name " + pki::kChassisName +
                       ", which limits a certificate to the southbound database; after the certificate is "
                       "reissued, run `kiln ca rotate` to invalidate any copies of the old one");
  return warnings;
}

}  // namespace kiln::resources
