#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "doctor/doctor.h"
#include "engine/observation/pending.h"
#include "health/works.h"
#include "model/run_input.h"
#include "network/finding.h"
#include "resources/context.h"
#include "resources/host/mark.h"

/// examine() in parts: what the checks look at, and what each makes of the facts. All are pure.

namespace kiln::doctor {

/// What every check is made from.
struct Patient {
  const resources::Context& context;
  TimePoint now;              ///< of the controller's clock
  bool sends_packets = true;  ///< false for `kiln status`
  std::vector<Finding> troubles = health::troubles(context);
  std::set<HostName> foreign = resources::foreign_hosts(context.desired, context.facts);

  const RunInput& desired() const { return context.input; }
  const Facts& facts() const { return context.facts; }
  const resources::Placement& placement() const { return context.placement; }
};

using Judge = void (*)(const Patient& patient, Examination& found);

/// One line of the table of checks.
struct DoctorCheck {
  const char* slug;
  Judge judge;
  bool (*applies)(const Patient& patient);
  bool is_quiet = false;  ///< listed only if it has findings
};
const std::vector<DoctorCheck>& doctor_checks();

std::vector<Probe> doctor_probes(const RunInput& desired);
Checkup run_checks(const Patient& patient);
/// The same with the measurements.
Checkup judge_all(const RunInput& desired, const Facts& facts, TimePoint now);

void judge_deployment(const Patient& patient, Examination& found);
void judge_hosts(const Patient& patient, Examination& found);

void judge_quorum(const Patient& patient, Examination& found);
void judge_stranger_members(const Patient& patient, Examination& found);
void judge_joining_members(const Patient& patient, Examination& found);
void judge_member_addresses(const Patient& patient, Examination& found);
std::vector<Probe> doctor_member_probes(const Desired& desired);
void judge_ports(const Patient& patient, Examination& found);
/// At the centrals that serve, by the facts: where nobody answers a port each look takes seconds.
std::vector<Probe> doctor_port_probes(const RunInput& desired, const Facts& facts);

void judge_tls(const Patient& patient, Examination& found);
void judge_rbac(const Patient& patient, Examination& found);
/// One test connection for each certificate. `facts` must include the answers to doctor_port_probes().
std::vector<Probe> doctor_handshake_probes(const Desired& desired, const Facts& facts);

void judge_stale_chassis(const Patient& patient, Examination& found);
void judge_duplicate_chassis(const Patient& patient, Examination& found);
std::vector<Probe> doctor_chassis_probes();

void judge_units(const Patient& patient, Examination& found);
void judge_endpoints(const Patient& patient, Examination& found);
void judge_inactivity_probes(const Patient& patient, Examination& found);
void judge_versions(const Patient& patient, Examination& found);
std::vector<Probe> doctor_daemon_probes(const Desired& desired);

/// libvirt also sets an iface-id on the interfaces of other bridges, where OVN ignores it.
std::set<std::string> interfaces_of_other_bridges(const Facts& facts, const HostName& host);
void judge_iface_ids(const Patient& patient, Examination& found);
void judge_mtu(const Patient& patient, Examination& found);
std::vector<Probe> doctor_network_probes(const Desired& desired);

void judge_certificates(const Patient& patient, Examination& found);
/// `plan`, the last: what planning says of the same facts.
Examination judge_plan(const engine::Pending& pending);

void judge_relays(const Patient& patient, Examination& found);
std::vector<Probe> doctor_relay_probes(const resources::Context& context);
bool has_large_fleet(const Patient& patient);
void judge_scale(const Patient& patient, Examination& found);

void judge_remotes(const Patient& patient, Examination& found);
void judge_external_northd(const Patient& patient, Examination& found);

void judge_guests(const Patient& patient, Examination& found);
void judge_load_balancers(const Patient& patient, Examination& found);
void note_idle_floating_ips(const Patient& patient, Examination& found);
void judge_gateways(const Patient& patient, Examination& found);
std::vector<Probe> doctor_gateway_probes(const Desired& desired);
void judge_checks(const Patient& patient, Examination& found);
void judge_overrides(const Patient& patient, Examination& found);
void judge_provider_rows(const Patient& patient, Examination& found);
/// Warns of all that a rule of network/ finds in the live rows.
void warn_by_rule(void (*rule)(network::Report&), const Patient& patient, Examination& found);

/// Programs on the nodes that can undo or interrupt what kiln has set up.
void judge_other_software(const Patient& patient, Examination& found);
std::vector<Probe> other_software_probes(const Desired& desired);

/// Adds the sessions and routes to the check `works`.
void judge_bgp(const Patient& patient, Examination& found);

void judge_works(const Patient& patient, Examination& found);
void judge_disk(const Patient& patient, Examination& found);
void judge_database_files(const Patient& patient, Examination& found);
std::vector<Probe> doctor_host_probes(const Desired& desired);

inline constexpr const char* kSubject = kDeploymentKind;  ///< of a finding about no single node
inline constexpr const char* kGiveAccess = "give kiln access to that data, then run `kiln doctor` again";
/// What most findings are mended by.
inline constexpr const char* kApply = "`kiln apply`";

/// Rows of the host's own Open vSwitch, or null once it is said why they are not known: a database that does
/// not run tells nothing.
const RowsSeen* rows_on(const Patient& patient, const HostName& host, const RowsLook& look,
                        Examination& found);

/// Says that the look is not known, and why; true if so. What is known of a node is noted as seen.
bool note_unknown(const Patient& patient, const HostName& host, const Look& look, Examination& found);

}  // namespace kiln::doctor
