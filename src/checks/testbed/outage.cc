#include "checks/testbed/outage.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <thread>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "base/text.h"
#include "model/id.h"
#include "ovsdb/deadline.h"
#include "ovsdb/operation.h"
#include "sandbox/underlay.h"

namespace kiln::checks {
namespace {

/// BFD needs some seconds, but a chassis computes the flows of a large network before it claims a gateway.
constexpr Duration kOutageTimeout = std::chrono::minutes(5);
constexpr Duration kOutagePoll{50};
/// The sockets of a daemon can close before the daemon is seen as dead.
constexpr Duration kTimeToDie = std::chrono::seconds(2);
constexpr const char* kWitnessChassis = "kiln-witness";
constexpr int kStoppedNumber = 1;
constexpr int kWitnessNumber = 2;

bool has_survivor(const AffectedGateway& gateway) {
  return gateway.candidates.surviving.has_value();
}

std::string why_lost(const AffectedGateway& gateway) {
  const auto& [surviving, stopped, names] = gateway.candidates;
  const std::string down = stopped.value_or(Candidate{}).chassis + " is down";
  if (gateway.port.empty()) return "its chassis " + down;
  if (!surviving && names.size() > 1)
    return "all its chassis are down (" + join({names.begin(), names.end()}, ", ") + ')';
  if (!surviving) return down + ", and it has no other chassis that is up";
  return down + ", and " + surviving->chassis + " needs a BFD session with another chassis to be active";
}

}  // namespace

// The chassis of the stopped nodes keeps their priorities, and reaches the sandbox's chassis by a tunnel over
// dummy bridges. No further chassis starts unless a stopped node is a candidate for a gateway.
Outage::Outage(const sandbox::Sandbox& sandbox, ovsdb::Client& southbound, ovsdb::Client& local,
               std::vector<AffectedGateway> gateways)
    : sandbox_(sandbox), southbound_(southbound), local_(local), gateways_(std::move(gateways)) {}

Result<> Outage::start_chassis(const sandbox::Installation& ovn, const Chassis& chassis) {
  Result<> started = start_and_connect(ovn, chassis);
  if (!started) KILN_TRY(check_further_chassis(kTimeToDie));
  return started;
}

Result<Failover> Outage::run(const Network& network, const std::function<Result<>()>& settle) {
  Result<Failover> failover = fail_over(network, settle);
  if (!failover) KILN_TRY(check_further_chassis(kTimeToDie));
  return failover;
}

/// Fails if a daemon of a further chassis is dead, or dies within `patience`.
Result<> Outage::check_further_chassis(Duration patience) const {
  for (const ovsdb::Deadline deadline(patience);; std::this_thread::sleep_for(kOutagePoll)) {
    if (stopped_) KILN_TRY(stopped_->files.check());
    if (witness_) KILN_TRY(witness_->files.check());
    if ((!stopped_ && !witness_) || deadline.left() == Duration{0}) return {};
  }
}

Result<> Outage::start_and_connect(const sandbox::Installation& ovn, const Chassis& chassis) {
  KILN_TRY_ASSIGN(auto stopped, sandbox::start_further_chassis(sandbox_, ovn, kStoppedChassis, kStoppedNumber,
                                                               chassis.encap()));
  std::vector<const sandbox::FurtherChassis*> others{&stopped_.emplace(std::move(stopped))};
  if (chassis.several_may_be_up() && std::ranges::any_of(gateways_, has_survivor)) {
    KILN_TRY_ASSIGN(auto witness, sandbox::start_further_chassis(sandbox_, ovn, kWitnessChassis,
                                                                 kWitnessNumber, chassis.encap()));
    others.push_back(&witness_.emplace(std::move(witness)));
  }
  return sandbox::connect_chassis(sandbox_, others);
}

Result<Failover> Outage::fail_over(const Network& network, const std::function<Result<>()>& settle) {
  KILN_TRY(read_state());
  drop_gateways_without_bindings();
  KILN_TRY(await_preferred_chassis());

  const SystemClock clock;
  const Duration killed_at = clock.monotonic();
  stopped_.reset();
  KILN_TRY(wait_until("OVN to move the gateways of the stopped chassis", [&]() -> Result<bool> {
    return !has_bfd_with_[sandbox::tunnel_endpoint(kStoppedNumber)] &&
           (!witness_ || survivors_have_gateways());
  }));
  const Duration took = clock.monotonic() - killed_at;
  if (witness_) KILN_TRY(release_from_bfd());
  KILN_TRY(settle());
  KILN_TRY(wait_until("the surviving chassis to keep its gateways",
                      [&]() -> Result<bool> { return !witness_ || survivors_have_gateways(); }));
  witness_.reset();

  Failover failover{changes(network)};
  if (std::ranges::any_of(failover.gateways, [](const GatewayChange& one) { return !one.to.empty(); }))
    failover.took = took;
  return failover;
}

Result<> Outage::read_state() {
  const auto bindings_of = [](const char* type) {
    return ovsdb::Select{
        "Port_Binding", {{"type", "==", type}}, {"logical_port", "chassis", "ha_chassis_group"}};
  };
  KILN_TRY_ASSIGN(const auto south,
                  southbound_.transact("OVN_Southbound",
                                       {ovsdb::Select{"Chassis", {}, {"_uuid", "name"}},
                                        bindings_of("chassisredirect"), bindings_of("l3gateway")},
                                       kOutageTimeout));
  std::map<Uuid, std::string> names;
  for (const ovsdb::Row& row : south[0].rows)
    for (const Uuid& uuid : ovsdb::column(row, "_uuid").as_uuids())
      chassis_[names[uuid] = text_in(row, "name")] = uuid;
  bindings_.clear();
  for (const auto* const rows : {&south[1].rows, &south[2].rows})
    for (const ovsdb::Row& row : *rows) {
      const std::optional<Uuid> owner = ovsdb::column(row, "chassis").as_uuid();
      bindings_[text_in(row, "logical_port")] = {owner ? names[*owner] : "",
                                                 ovsdb::column(row, "ha_chassis_group").as_uuid()};
    }
  KILN_TRY_ASSIGN(const auto tunnels,
                  local_.transact("Open_vSwitch", {ovsdb::Select{"Interface", {}, {"options", "bfd_status"}}},
                                  kOutageTimeout));
  has_bfd_with_.clear();
  for (const ovsdb::Row& row : tunnels[0].rows)
    has_bfd_with_[option_in(row, "remote_ip")] = ovsdb::column(row, "bfd_status").at("state") == "up";
  return {};
}

/// ovn-northd creates no bindings for a disabled router, for example.
void Outage::drop_gateways_without_bindings() {
  for (AffectedGateway& gateway : gateways_)
    std::erase_if(gateway.bindings, [&](const std::string& name) { return !bindings_.contains(name); });
  std::erase_if(gateways_, [](const AffectedGateway& gateway) { return gateway.bindings.empty(); });
}

bool Outage::is_on(const AffectedGateway& gateway, const char* chassis) const {
  return std::ranges::all_of(gateway.bindings, [&](const std::string& name) {
    return bindings_.contains(name) && bindings_.at(name).chassis == chassis;
  });
}

bool Outage::survivors_have_gateways() const {
  return std::ranges::all_of(gateways_, [&](const AffectedGateway& gateway) {
    return !has_survivor(gateway) || is_on(gateway, kSandboxChassis);
  });
}

/// Changes the southbound groups of the gateways that have a survivor.
Result<> Outage::change_groups(const ovsdb::Mutation& mutation) {
  std::set<Uuid> groups;
  for (const AffectedGateway& gateway : gateways_)
    if (const std::optional<Uuid> group = bindings_[gateway.bindings.front()].group;
        group && has_survivor(gateway))
      groups.insert(*group);
  ovsdb::Transaction changes;
  for (const Uuid& group : groups)
    changes.emplace_back(ovsdb::Mutate{"HA_Chassis_Group", ovsdb::by_uuid(group), {mutation}});
  if (!changes.empty()) KILN_TRY(southbound_.transact("OVN_Southbound", changes, kOutageTimeout));
  return {};
}

Result<> Outage::await_preferred_chassis() {
  const bool needs_bfd = std::ranges::any_of(gateways_, has_survivor);
  return wait_until("the gateways to be claimed and BFD to come up", [&]() -> Result<bool> {
    if (needs_bfd && witness_ && !has_bfd_with_[sandbox::tunnel_endpoint(kWitnessNumber)]) {
      // ovn-northd does the same for a chassis with a VM behind the gateway. It is repeated because the last
      // transaction of ovn-northd may arrive late and undo it.
      KILN_TRY(change_groups({"ref_chassis", "insert", chassis_[kWitnessChassis]}));
      return false;
    }
    return (!needs_bfd || has_bfd_with_[sandbox::tunnel_endpoint(kStoppedNumber)]) &&
           std::ranges::all_of(gateways_, [&](const AffectedGateway& gateway) {
             return is_on(gateway,
                          gateway.candidates.starts_on_stopped() ? kStoppedChassis : kSandboxChassis);
           });
  });
}

/// On a loaded machine, a BFD session can time out during the probes, and ovn-controller would then release
/// the gateways. It ignores BFD for a group in which it is the only member.
Result<> Outage::release_from_bfd() {
  KILN_TRY(southbound_.transact(
      "OVN_Southbound",
      {ovsdb::Update{"HA_Chassis", {{"chassis", "==", chassis_[kStoppedChassis]}}, {{"chassis", {}}}}},
      kOutageTimeout));
  return {};
}

Result<> Outage::wait_until(const std::string& what, const std::function<Result<bool>()>& is_ready) {
  for (const ovsdb::Deadline deadline(kOutageTimeout);; std::this_thread::sleep_for(kOutagePoll)) {
    KILN_TRY(sandbox_.check());
    KILN_TRY(check_further_chassis());
    KILN_TRY(read_state());
    KILN_TRY_ASSIGN(const bool ready, is_ready());
    if (ready) return {};
    if (deadline.left() == Duration{0})
      return fail(ErrorCode::timed_out, "--down: timed out waiting for " + what);
  }
}

std::vector<GatewayChange> Outage::changes(const Network& network) const {
  std::vector<GatewayChange> changes;
  for (const AffectedGateway& gateway : gateways_) {
    const std::string survivor = gateway.candidates.surviving.value_or(Candidate{}).chassis;
    const std::string from = gateway.candidates.starts_on_stopped()
                                 ? gateway.candidates.stopped.value_or(Candidate{}).chassis
                                 : survivor;
    const bool works = is_on(gateway, kSandboxChassis);
    if (works && from == survivor) continue;
    changes.push_back({gateway.router, text_in(network.table("Logical_Router").at(gateway.router), "name"),
                       gateway.port, from, works ? survivor : "", works ? "" : why_lost(gateway)});
  }
  std::ranges::sort(changes, {}, [](const GatewayChange& one) { return std::tie(one.router, one.port); });
  return changes;
}

}  // namespace kiln::checks
