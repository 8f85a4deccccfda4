#include <algorithm>

#include "base/address.h"
#include "base/text.h"
#include "pki/certificate.h"
#include "resources/central/client_reset.h"
#include "resources/central/firewall.h"
#include "resources/context.h"
#include "resources/daemon.h"
#include "resources/daemon_status.h"
#include "resources/host/authority.h"
#include "resources/kinds.h"
#include "resources/ovs/cms_options.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/relay/remotes.h"
#include "resources/resources.h"
#include "resources/steps.h"
#include "resources/trusted.h"

// Kind `chassis/<node>`: ovn-controller, and the external_ids of Open_vSwitch by which it is told who it is,
// where the southbound database is and where its tunnels end (ovn-controller(8)).

namespace kiln::resources {
namespace {

constexpr const char* kSouthbound = "southbound";
constexpr const char* kRegisteredHostname = "southbound hostname";
constexpr const char* kSystemId = "system-id";
const std::string kKeyPrefix = "external_ids:";

Daemon controller_daemon(const Context& context, const NodeSpec& node) {
  Daemon daemon;
  daemon.unit = kControllerUnit;
  daemon.environment_path = controller_environment_path();
  daemon.cluster = context.desired.cluster.name;
  daemon.resource = chassis_id(node.name).text();
  daemon.of_network = true;
  daemon.drained = node.drained();
  daemon.add_tls("--ovn-controller-ssl-", kControllerName, kTrustPath);
  return daemon;
}

const std::string kCard = kKeyPrefix + "ovn-cms-options card-serial-number";
constexpr const char* kKernelDatapath = "system";  // the default, and never written

/// A list of one is that one.
AttributeValue compared(const std::string& text) {
  if (lists_relay(text)) return counted_remotes(text);
  std::set<std::string> elements = elements_of(text);
  if (elements.empty()) return std::string();
  if (elements.size() == 1) return *elements.begin();
  return elements;
}

class Chassis : public Resource {
 public:
  Chassis(const Context& context, const NodeSpec& node)
      : Resource(chassis_id(node.name), node.name, node.places.self),
        places_(node.places),
        daemon_(controller_daemon(context, node)),
        registered_{node.name, node.encap_ips(), node.encap.types},
        stop_(stop_chassis(context.facts, node)),
        foreign_centrals_(context) {
    const std::string before = external_id(context.facts, "ovn-remote");
    ChassisRemotes remotes = chassis_remotes(context, node, before);
    trial_ = remotes.trial;
    keys_ = {{kSystemId, node.name},
             {"ovn-remote", remotes.text},
             {"ovn-encap-type", join(node.encap.types, ",")},
             {"ovn-encap-ip", join(node.encap_ips(), ",")},
             {"ovn-remote-probe-interval", std::to_string(context.desired.central.inactivity_probe_ms)},
             {kDatapathType, node.integration_datapath()}};
    const bool one_of_several = !node.encap.ip.empty() && !node.encap.ips.empty();
    if (one_of_several || !external_id(context.facts, kEncapDefault).empty())
      keys_[kEncapDefault] = one_of_several ? node.encap.ip : "";
    const bool of_others = !foreign_centrals_.empty();
    if (of_others || !external_id(context.facts, kCentralsKey).empty())
      keys_[kCentralsKey] = of_others ? kOfOthers : "";
    if (const auto own = node.certs.find(kControllerName);
        own != node.certs.end() && !own->second.ca_cert.empty()) {
      own_ = own->second;
      if (!authority_in(context)->rotates())
        trusted_ = pki::bundle(authority_in(context)->pem, context.desired.ca.anchors);
    }
    card_ = wanted_card(context.facts);
    if (foreign_centrals_.empty() && !node.drained()) new_hostname_ = changed_hostname(context.facts);
    // Relays may all have new addresses, and still lead to the same database.
    const bool was_ours = context.is_at_a_node(before) || (foreign_centrals_.empty() && lists_relay(before));
    moves_ = !before.empty() && was_ours != foreign_centrals_.empty();
    named_like_another_ = context.desired.nodes.contains(external_id(context.facts, kSystemId));
    needs_ = context.needs_of_members(Database::southbound, "ovn-remote lists every southbound member");
    for (Need& need : needs_of_firewalls(context)) needs_.push_back(std::move(need));
    for (Need& need : remotes.needs) needs_.push_back(std::move(need));
    needs_.push_back({listener_id(Database::southbound), "the database must accept TLS connections first"});
    needs_.push_back(
        {certificate_id(node.name, kControllerName), "the certificate must exist before ovn-remote is set"});
    needs_.push_back({bridge_id(node.name, "br-int"), "ovn-controller needs the integration bridge"});
    for (const auto& [name, bridge] : node.bridges)
      if (!changes_after_drain(node, bridge))
        needs_.push_back({bridge_id(node.name, name), "the tunnel endpoint must exist first"});
    for (Need& need : needs_of_client(node.name, kControllerName, "run")) needs_.push_back(std::move(need));
    const auto* flows = context.facts.seen<FlowsSeen>(host(), FlowsLook{kIntegrationBridge});
    has_leftover_flows_ = node.drained() && !context.options.keeps_leftover_flows && flows != nullptr &&
                          flows->count > 0 && !is_active(context.facts, host(), kControllerUnit);
    if (node.drained())
      for (ResourceId& workload : unwanted_workloads(context, node.name))
        if (moves(workload, context.desired))
          needs_.push_back({std::move(workload), "workloads move away before ovn-controller stops", true});
  }

  std::vector<Probe> probes() const override {
    std::vector<Probe> probes = daemon_.probes(host());
    probes.push_back({host(), UnitLook{kHostUnit}});
    probes.push_back({host(), open_vswitch_look()});
    probes.push_back({host(), CardLook{}});
    if (daemon_.drained) probes.push_back({host(), FlowsLook{kIntegrationBridge}});
    if (!own_.ca_cert.empty()) probes.push_back({host(), FileLook{own_.ca_cert}});
    foreign_centrals_.add_probes(host(), probes);
    if (foreign_centrals_.empty())
      probes.insert(probes.end(), {{kCluster, chassis_look()}, {kCluster, chassis_private_look()}});
    return probes;
  }

  std::optional<State> wanted() const override {
    State state;
    daemon_.add_wanted(state);
    add_unit_wanted(state, kHostUnit);
    for (const auto& [key, value] : keys_) state[kKeyPrefix + key] = compared(value);
    if (card_) state[kCard] = *card_;
    if (has_leftover_flows_) state[kLeftoverFlows] = std::string("none");
    if (!new_hostname_.empty()) state[kRegisteredHostname] = new_hostname_;
    if (foreign_centrals_.empty())
      state[kSouthbound] = std::string(daemon_.drained ? "not registered" : "registered");
    return state;
  }

  Observation observe(const Facts& facts) const override {
    State state;
    if (auto why = daemon_.add_observed(facts, host(), state)) return Unknown{*why};
    if (auto why = facts.unknown(host(), UnitLook{kHostUnit})) return Unknown{*why};
    if (auto why = facts.unknown(host(), open_vswitch_look())) return Unknown{*why};
    if (auto why = facts.unknown(host(), CardLook{})) return Unknown{*why};
    add_unit_seen(facts, host(), kHostUnit, state);
    if (auto why = facts.unknown(host(), FileLook{own_.ca_cert}); why && !own_.ca_cert.empty())
      return Unknown{*why};
    if (!daemon_.drained && runs_with_own_files(facts)) state[daemon_.arguments_path()] = daemon_.arguments;
    if (auto why = facts.unknown(host(), FlowsLook{kIntegrationBridge});
        why && daemon_.drained && !is_active(facts, host(), kControllerUnit))
      return Unknown{*why};
    if (has_leftover_flows_) state[kLeftoverFlows] = std::string("left from before the drain");
    bool told = false;
    if (const ovsdb::Value* external_ids = switch_external_ids(facts, host())) {
      for (const auto& [key, value] : keys_)
        if (const auto seen = external_ids->at(key)) state[kKeyPrefix + key] = compared(*seen);
      if (card_) state[kCard] = serial_number_in(external_ids->at(kCmsOptions).value_or(""));
      // Without the key it is the kernel's (ovn-controller(8)).
      state.emplace(kKeyPrefix + kDatapathType, std::string(kKernelDatapath));
      told = external_ids->at("ovn-remote").has_value();
    }
    // While nobody can say who is registered, the rest is mended all the same.
    const bool there = row_named(facts, kCluster, chassis_look(), host()) != nullptr;
    if (daemon_.drained)
      state[kSouthbound] = std::string(there ? "registered" : "not registered");
    else if (foreign_centrals_.empty() && (facts.unknown(kCluster, chassis_look()) || there))
      state[kSouthbound] = std::string("registered");
    if (!new_hostname_.empty()) state[kRegisteredHostname] = registered_hostname(facts);
    if (!told && daemon_.untouched(state)) return Absent{};
    return state;
  }

  Steps steps(const Change& change, const Facts& facts, Random&) const override {
    if (change.touches(kRemoteAttribute)) KILN_TRY(foreign_centrals_.check(host(), facts));
    std::vector<Step> steps;
    const std::string other = change.verb == Verb::replace ? external_id(facts, kSystemId) : "";
    if (!other.empty()) steps = leave_as(other, change, facts);
    if (change.touches(kRegisteredHostname)) steps.push_back(rename_step(change, facts));
    Step configure = make_step(change, "configure", "configure " + daemon_.unit);
    configure.actions = daemon_.configure(change);
    add_step(steps, std::move(configure));

    // A controller that is told of another southbound leaves its rows in the one before; one that exits takes
    // them out (ovn-controller(8), exit).
    const bool leaves = moves_ && change.touches(kRemoteAttribute);
    Step leave = make_step(change, "leave",
                           "stop ovn-controller to unregister it from its previous southbound database");
    if (leaves) leave.actions.push_back(stop_);
    leave.risk = Risk::data_plane;
    add_step(steps, std::move(leave));

    Step keys = make_step(change, "external-ids", "set the external_ids for ovn-controller");
    ovsdb::Transaction transaction = set_keys(change);
    if (change.touches(kCard))
      transaction.emplace_back(set_serial_number(external_id(facts, kCmsOptions), *card_));
    if (!transaction.empty())
      keys.actions.push_back(Transact{Database::open_vswitch, std::move(transaction)});
    keys.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    // The chassis stays registered even if it cannot reach its new servers, so its row verifies nothing here.
    const bool other_relays = changes_relays(change) && foreign_centrals_.empty();
    if (other_relays) keys.guards.push_back({host(), trial_});

    if (daemon_.drained) {
      add_step(steps, std::move(keys));
      add_drain(change, facts, steps);
      return steps;
    }
    Step run = make_step(change, "run", "start ovn-controller");
    run.actions = daemon_.run(change);
    // The package's way to stop it takes tunnels and rows along (ovn-controller(8), exit).
    if (!leaves && other.empty() &&
        run.actions == std::vector<Action>{UnitAction{kControllerUnit, UnitVerb::restart}})
      run.actions.insert(run.actions.begin(), Appctl{"ovn-controller", {"exit", "--restart"}});
    if ((leaves || !other.empty()) && run.actions.empty())
      run.actions.push_back(UnitAction{kControllerUnit, UnitVerb::start});
    const bool registers = !run.actions.empty() || !keys.actions.empty() || change.touches(kSouthbound);
    if (change.touches(at_boot(kHostUnit))) run.actions.push_back(UnitAction{kHostUnit, UnitVerb::enable});
    if (change.touches(kHostUnit)) run.actions.push_back(UnitAction{kHostUnit, UnitVerb::start});
    // One that is not registered may still wait for an earlier cluster.
    if (change.touches(kSouthbound))
      run.actions.push_back(reset_action(*find_daemon(kControllerName), Database::southbound));
    // The southbound of others is not ours to read: there the controller itself is asked.
    if (registers && foreign_centrals_.empty())
      run.gates.push_back({host(), registered_, Duration{60000}});
    else if (registers)
      run.gates.push_back({host(), ControllerConnected{}, Duration{60000}});
    if (other_relays) run.gates.push_back({host(), ControllerConnected{}, Duration{60000}});
    run.risk = change.verb == Verb::create ? Risk::none : Risk::data_plane;
    add_step(steps, std::move(keys));
    add_step(steps, std::move(run));
    return steps;
  }

  /// A chassis is its name: one that is registered under another leaves first, with its rows.
  bool replaces(const AttributeChange& attribute) const override {
    return attribute.path == kKeyPrefix + kSystemId && attribute.from;
  }

  Span span_of(const std::string& attribute) const override {
    if (daemon_.drained && (attribute == kControllerUnit || attribute == kSouthbound))
      return places_.at("state");
    if (attribute == kKeyPrefix + "ovn-encap-ip")
      for (const char* key : {"encap.ips", "encap.ip"})
        if (places_.has(key)) return places_.at(key);
    if (attribute.starts_with(kKeyPrefix + "ovn-encap-ip")) return places_.at("encap");
    if (attribute == kKeyPrefix + "ovn-encap-type") return places_.at("encap.types");
    return places_.self;
  }

 private:
  std::string registered_hostname(const Facts& facts) const {
    const ovsdb::Row* row = row_named(facts, kCluster, chassis_look(), host());
    return row == nullptr ? "" : text_in(*row, "hostname");
  }

  /// The host name that ovn-controller tries to register, if its row has another; otherwise "". RBAC forbids
  /// that update, and so rejects every transaction of the chassis.
  std::string changed_hostname(const Facts& facts) const {
    const auto* seen = facts.seen<HostSeen>(host(), HostLook{});
    const std::string registered = registered_hostname(facts);
    if (seen == nullptr || registered.empty() || external_id(facts, kSystemId) != host()) return "";
    for (const std::string& name :
         {external_id(facts, "hostname-" + host()), external_id(facts, "hostname"), seen->hostname})
      if (!name.empty()) return name == registered ? "" : name;
    return "";
  }

  Step rename_step(const Change& change, const Facts& facts) const {
    Step step =
        make_step(change, "hostname", "update the host name of chassis " + host() + " in OVN_Southbound");
    step.host = kCluster;
    const Uuid& row = facts.seen<RowsSeen>(kCluster, chassis_look())->names().find(host())->second;
    step.actions.push_back(Transact{
        Database::southbound,
        {ovsdb::Update{"Chassis", ovsdb::by_uuid(row), {{"hostname", ovsdb::Value(new_hostname_)}}}}});
    return step;
  }

  /// The files that it runs with have the same content as those that it gets at its next start.
  bool runs_with_own_files(const Facts& facts) const {
    const auto* unit = facts.seen<UnitSeen>(host(), UnitLook{kControllerUnit});
    const auto* ca = own_.ca_cert.empty() ? nullptr : facts.seen<FileSeen>(host(), FileLook{own_.ca_cert});
    const auto has = [&](const std::string& argument) {
      return std::ranges::count(unit->command_line, argument) > 0;
    };
    return unit && ca && !trusted_.empty() && has("--private-key=" + own_.key) &&
           has("--certificate=" + own_.certificate) && has("--ca-cert=" + own_.ca_cert) &&
           pki::has_same_certificates(pki::normalised(ca->content), trusted_);
  }

  /// Its exit takes its rows out of the southbound (ovn-controller(8), exit), by which its peers and the
  /// other chassis of its gateways know. What it was told stays.
  void add_drain(const Change& change, const Facts& facts, std::vector<Step>& steps) const {
    Step drain = make_step(change, "drain", "stop and mask ovn-controller");
    if (change.touches(kControllerUnit) || change.touches(kLeftoverFlows)) drain.actions.push_back(stop_);
    if (change.touches(kControllerUnit))
      drain.actions.push_back(UnitAction{kControllerUnit, UnitVerb::mask});
    else if (change.touches(kLeftoverFlows))
      drain.title = "delete the flows that are left in br-int";
    if (change.touches(at_boot(kHostUnit))) drain.actions.push_back(UnitAction{kHostUnit, UnitVerb::enable});
    if (change.touches(kHostUnit)) drain.actions.push_back(UnitAction{kHostUnit, UnitVerb::start});
    drain.risk = Risk::data_plane;
    add_step(steps, std::move(drain));
    if (!foreign_centrals_.empty()) return;
    Step forget = forget_step(change, facts, host());
    forget.gates.push_back({kCluster, ChassisGone{host()}, kAgreement});
    add_after_stop(steps, std::move(forget), facts, host());
  }

  /// ovn-controller takes its rows with it when it exits, under the name that it still has; what is left of
  /// them is deleted, unless they are of the node of that name.
  std::vector<Step> leave_as(const std::string& name, const Change& change, const Facts& facts) const {
    Step exit = make_step(change, "exit", "stop ovn-controller, which is registered as " + name);
    exit.actions.push_back(stop_);
    exit.risk = Risk::data_plane;
    std::vector<Step> steps{std::move(exit)};
    if (foreign_centrals_.empty() && !named_like_another_) add_step(steps, forget_step(change, facts, name));
    return steps;
  }

  /// The serial number of the card that the host is (a DPU), so that a CMS finds the chassis of the machine
  /// which the card is in. "" where the key holds one and the host is none; nothing where neither is.
  std::optional<std::string> wanted_card(const Facts& facts) const {
    if (const auto* card = facts.seen<CardSeen>(host(), CardLook{})) return card->serial_number;
    return serial_number_in(external_id(facts, kCmsOptions)).empty() ? std::nullopt
                                                                     : std::optional<std::string>("");
  }

  std::string external_id(const Facts& facts, const std::string& key) const {
    return switch_external_id(facts, host(), key).value_or("");
  }

  /// Key by key: other writers' keys of the same map survive. What is not to be there has no value.
  ovsdb::Transaction set_keys(const Change& change) const {
    std::vector<ovsdb::Atom> replaced;
    std::map<std::string, std::string> pairs;
    for (const auto& [key, value] : keys_) {
      if (!change.touches(kKeyPrefix + key)) continue;
      replaced.emplace_back(key);
      const bool without = value.empty() || (key == kDatapathType && value == kKernelDatapath);
      if (!without) pairs[key] = value;
    }
    if (replaced.empty()) return {};
    return {ovsdb::Mutate{"Open_vSwitch",
                          {},
                          {{"external_ids", "delete", ovsdb::Value::set(replaced)},
                           {"external_ids", "insert", ovsdb::Value::strings(pairs)}}}};
  }

  Places places_;
  Daemon daemon_;
  OwnCertificateSpec own_;
  std::string trusted_;  ///< with `own_`, the CAs that it must trust; "" during a rotation
  ChassisRegistered registered_;
  StopChassis stop_;
  bool has_leftover_flows_ = false;
  std::string new_hostname_;
  HandshakeSucceeds trial_;
  CentralsOfOthers foreign_centrals_;
  bool moves_ = false;               ///< from the centrals of others to ours, or the other way
  bool named_like_another_ = false;  ///< its system-id is the name of a node
  std::map<std::string, std::string> keys_;
  std::optional<std::string> card_;  ///< the wanted serial number, "" for none; unset: nothing to say
};

}  // namespace

std::set<std::string> elements_of(const std::string& text) {
  std::set<std::string> elements;
  for (const std::string& element : split(text, ',')) elements.insert(normal_words(element));
  return elements;
}

void make_chassis(const Context& context, Resources& resources) {
  make_unwanted_chassis(context, resources);
  if (context.nodes_with("central").empty() && !context.desired.has_external_databases()) return;
  for (const NodeSpec* node : context.nodes_with("chassis"))
    resources.push_back(std::make_unique<Chassis>(context, *node));
}

}  // namespace kiln::resources
