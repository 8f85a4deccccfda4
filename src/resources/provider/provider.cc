#include "resources/provider/provider.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/text.h"
#include "pki/digest.h"
#include "resources/central/firewall.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/daemon_status.h"
#include "resources/kinds.h"
#include "resources/paths.h"
#include "resources/program_copy.h"
#include "resources/provider/files.h"
#include "resources/provider/gateways.h"
#include "resources/removal.h"
#include "resources/steps.h"

// Kind `provider/<node>`: `kiln serve` as a unit. The nodes are updated in turn.

namespace kiln::resources {
namespace {

constexpr const char* kProcessAttribute = "process";
constexpr const char* kOvirtProviderUnit = "ovirt-provider-ovn.service";

SecretLook secret_look(const SecretReference& secret) {
  return {.reference = secret.text(), .is_for_bgp = false};
}

bool is_provider_healthy(const Context& context, const NodeSpec& node) {
  const auto seen = provider_on(context.facts, node.name, provider_look(context.desired.provider, node));
  return seen && seen->is_healthy();
}

class ProviderResource : public Resource {
 public:
  /// `earlier` is the node whose provider restarts before this one, or "". `is_last_healthy`: no other
  /// provider answers.
  ProviderResource(const Context& context, const NodeSpec& node, const HostName& earlier,
                   bool is_last_healthy)
      : Resource(provider_id(node.name), node.name, context.desired.provider.places.at("nodes")),
        look_(provider_look(context.desired.provider, node)),
        texts_(provider_texts(context, node)),
        secrets_(context.desired.provider.files.secrets),
        leaves_upgrade_(context.options.leaves_upgrades) {
    needs_ =
        context.needs_of_members(Database::northbound, "the provider's configuration lists every member");
    for (Need& need : needs_of_firewalls(context)) needs_.push_back(std::move(need));
    for (const char* firewall : {"firewall", "firewalld"})
      needs_.push_back({{firewall, node.name}, "the firewall must admit the provider's clients", true});
    needs_.push_back({listener_id(Database::northbound), "the database must accept TLS connections first"});
    needs_.push_back({provider_user_id(node.name), "the provider runs as its own user"});
    needs_.push_back({certificate_id(node.name, kProviderName), "the provider needs its certificate"});
    needs_.push_back({provider_gateways_id(context.desired.cluster.name),
                      "a provider with the new configuration would move the gateways too early"});
    needs_.push_back({provider_rows_id(context.desired.cluster.name),
                      "a provider with the new configuration would change the rows of its objects"});
    // One that works keeps its files until the earlier one has shown that the new ones work.
    if (!earlier.empty())
      needs_.push_back({.resource = provider_id(earlier),
                        .reason = "a provider restarts only while another one answers",
                        .order_only = !is_last_healthy,
                        .step = is_provider_healthy(context, node) ? "" : "run"});
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes{
        {host(), look_}, {host(), UnitLook{kProviderUnit}}, {host(), UnitLook{kOvirtProviderUnit}}};
    if (look_.program.empty()) probes.push_back({kController, ProgramLook{}});
    for (const auto& [path, secret] : secrets_) probes.push_back({kController, secret_look(secret)});
    return probes;
  }

  std::optional<State> wanted() const override {
    State state{{kProcessAttribute, std::string("answers")}};
    add_unit_wanted(state, kProviderUnit);
    add_file_wanted(state, kProgramAttribute);
    for (const auto& [path, text] : texts_) add_file_wanted(state, path);
    for (const auto& [path, secret] : secrets_) add_file_wanted(state, path);
    return state;
  }

  Observation observe(const Facts& facts) const override {
    for (const Probe& probe : probes())
      if (auto why = facts.unknown(probe.host, probe.look);
          why && !std::holds_alternative<SecretLook>(probe.look))
        return Unknown{*why};
    if (is_active(facts, host(), kOvirtProviderUnit))
      return Foreign{"oVirt's provider runs on " + host() +
                     ": run `systemctl disable --now ovirt-provider-ovn` there, then `kiln apply`"};
    const ProviderSeen seen = seen_in(facts);
    if (!seen.digests.contains(provider_configuration_path())) return Absent{};
    State state;
    add_unit_seen(facts, host(), kProviderUnit, state);
    state[kProcessAttribute] = std::string(!seen.answers()  ? "does not answer"
                                           : seen.is_loaded ? "answers"
                                                            : "runs with older files");
    // The unit records the digests of its files when it starts. A plan therefore notices a run that was
    // killed between writing the files and restarting the unit.
    for (const auto& [path, digest] : seen.digests)
      if (texts_.contains(path) || path.starts_with(std::string(kProviderDirectory) + "/secret-"))
        state[path] = std::string(is_current(path, digest, facts) ? "current" : "differs");
    program(facts).add_seen(state);
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random& /*random*/) const override {
    Step install = make_step(change, "install", "install the network provider");
    for (const auto& [path, text] : texts_)
      if (change.touches(path)) install.actions.emplace_back(WriteFile{path, text, 0644});
    for (const auto& [path, secret] : secrets_) {
      if (!change.touches(path)) continue;
      if (auto why = facts.unknown(kController, secret_look(secret))) return hindered(Reason::unknown, *why);
      install.actions.emplace_back(WriteSecret{path, secret.text(), kProviderName});
    }
    for (const AttributeChange& attribute : change.attributes)
      if (!attribute.to && attribute.path.starts_with(kProviderDirectory))
        install.actions.emplace_back(RemoveFile{attribute.path});
    append(install.actions, program(facts).actions);
    const bool restarts =
        !install.actions.empty() || change.touches(kProviderUnit) || change.touches(kProcessAttribute);
    Step run = make_step(change, "run",
                         !restarts                     ? "enable the network provider"
                         : change.verb == Verb::create ? "start the network provider"
                                                       : "restart the network provider");
    run.actions = {DaemonReload{}, UnitAction{kProviderUnit, UnitVerb::enable}};
    if (restarts) run.actions.emplace_back(UnitAction{kProviderUnit, UnitVerb::restart});
    run.gates.push_back({host(), ProviderAnswers{look_.address, look_.port}, kAgreement});
    run.risk = restarts && change.verb != Verb::create ? Risk::control_plane : Risk::none;
    std::vector<Step> steps;
    add_step(steps, std::move(install));
    add_step(steps, std::move(run));
    return steps;
  }

 private:
  ProviderSeen seen_in(const Facts& facts) const {
    return provider_on(facts, host(), look_).value_or(ProviderSeen{});
  }

  /// Someone who lacks a secret can still plan everything else.
  bool is_current(const std::string& path, const std::string& digest, const Facts& facts) const {
    if (texts_.contains(path)) return digest == pki::sha256(texts_.at(path));
    const auto* secret =
        secrets_.contains(path) ? facts.seen<TextSeen>(kController, secret_look(secrets_.at(path))) : nullptr;
    return !digest.empty() && (secret == nullptr || secret->text == digest);
  }

  ProgramCopy program(const Facts& facts) const {
    return {kProviderProgramDirectory, seen_in(facts).digests,
            look_.program.empty() ? facts.seen<TextSeen>(kController, ProgramLook{}) : nullptr,
            leaves_upgrade_};
  }

  ProviderLook look_;
  std::map<std::string, std::string> texts_;
  std::map<std::string, SecretReference> secrets_;
  bool leaves_upgrade_;
};

Removal unwanted_provider(const NodeSpec& node, const std::vector<const NodeSpec*>& others,
                          bool one_is_healthy) {
  std::vector<Need> needs;
  for (const NodeSpec* other : others)
    needs.push_back({provider_id(other->name), "the remaining providers must answer first", one_is_healthy});
  return {.id = provider_id(node.name),
          .host = node.name,
          .span = node.places.self,
          .probes = marks_of_provider(node.name),
          .seen = {{provider_configuration_path(), std::string("there")}},
          .needs = std::move(needs),
          .title = "stop and remove the network provider",
          .actions = {UnitAction{kProviderUnit, UnitVerb::disable}, UnitAction{kProviderUnit, UnitVerb::stop},
                      RemoveFile{unit_path(kProviderUnit)}, DaemonReload{}, RemoveProviderFiles{}},
          .risk = Risk::control_plane};
}

}  // namespace

std::vector<Probe> marks_of_provider(const HostName& node) {
  return {{node, FileLook{provider_configuration_path()}}};
}

std::set<std::string> warnings_of_provider(const Desired& desired, const Facts& facts) {
  std::set<std::string> warnings;
  for (const auto& [path, secret] : desired.provider.files.secrets) {
    const Probe probe{.host = kController, .look = secret_look(secret)};
    if (const auto why = facts.cause(probe.host, probe.look); why && facts.all().contains(probe))
      warnings.insert(path + " of the network provider is neither compared nor changed: " + *why);
  }
  return warnings;
}

void make_providers(const Context& context, Resources& resources) {
  std::vector<const NodeSpec*> nodes = context.desired.nodes_in_file_order();
  std::erase_if(nodes, [&](const NodeSpec* node) {
    return !runs_provider(context.desired, context.placement, node->name);
  });
  // One that is down goes first, so that the last one that answers is not restarted before it is back.
  const std::size_t healthy = std::ranges::stable_partition(nodes, [&](const NodeSpec* node) {
                                return !is_provider_healthy(context, *node);
                              }).size();
  for (std::size_t at = 0; at < nodes.size(); ++at)
    resources.push_back(std::make_unique<ProviderResource>(
        context, *nodes[at], at == 0 ? "" : nodes[at - 1]->name, healthy == 1 && at + 1 == nodes.size()));
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (std::ranges::count(nodes, node) == 0 &&
        context.facts.seen(node->name, FileLook{provider_configuration_path()}))
      resources.push_back(make_removal(unwanted_provider(*node, nodes, healthy > 0)));
}

}  // namespace kiln::resources
