#include "doctor/doctor.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "base/text.h"
#include "base/visible_text.h"
#include "doctor/checks.h"
#include "doctor/trials/trials.h"
#include "engine/checking/check_record.h"
#include "engine/observation/addresses.h"
#include "engine/observation/defaults.h"
#include "engine/observation/settle.h"
#include "health/host_checks.h"
#include "health/live_network.h"
#include "health/live_vips.h"
#include "health/networks.h"
#include "health/works.h"
#include "model/silence.h"
#include "network/rules.h"
#include "ovsdb/northd_recompute.h"
#include "planner/planner.h"
#include "planner/provider_objects.h"
#include "resources/central/trace.h"
#include "resources/host/mark.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/relay/relay.h"
#include "resources/resources.h"
#include "survey/status_parts.h"

namespace kiln::doctor {
namespace {

constexpr const char* kHosts = "hosts";  ///< the check that tells who does not answer

/// The file no longer has the nodes with the members, as far as hosts and file tell. What else is seen is
/// judged by a file that is not the deployment's. False if it has them.
bool has_lost_centrals(const Patient& patient, Examination& found) {
  const auto centrals = patient.context.nodes_with("central");
  if (centrals.empty()) return false;
  std::vector<std::string> lost;
  std::string first;
  for (const Database database : kClustered) {
    const bool is_held = std::ranges::any_of(centrals, [&](const NodeSpec* node) {
      return !patient.facts().absent(node->name, DatabaseFileLook{database});
    });
    const std::string trace = is_held ? "" : resources::trace_of(patient.context, database);
    if (trace.empty()) continue;
    if (lost.empty()) first = trace;
    lost.emplace_back(schema_name(database));
  }
  if (lost.empty()) return false;
  found.fail(kSubject,
             "no node in the configuration holds " + join(lost, " or ") +
                 ", but this deployment had databases before: " + first,
             resources::kPutBack);
  return true;
}

/// No apply begins while the file does not fit the hosts: whoever is sent to one is sent to that first.
void put_plan_first(std::vector<Examination>& checks) {
  for (Examination& check : checks)
    for (Finding& finding : check.findings) {
      const std::string fix = finding.fix.starts_with(kApply) ? "run " + finding.fix : finding.fix;
      if (fix.starts_with(std::string("run ") + kApply))
        finding.fix = "first fix the findings of the `plan` check, then " + fix;
    }
}

/// "; provider/n1 differs in …" for the first updates of the plan.
std::string differing_attributes(const RunInput& desired, const Facts& facts, Random& random) {
  constexpr int kMostResources = 6;
  const Result<Plan> plan = planner::make_plan_without_id(desired, facts, random);
  if (!plan) return "";
  std::string text;
  int count = 0;
  for (const Change& change : plan->changes) {
    if ((change.verb != Verb::update && change.verb != Verb::replace) || change.attributes.empty() ||
        ++count > kMostResources)
      continue;
    std::vector<std::string> paths;
    for (const AttributeChange& attribute : change.attributes) paths.push_back(attribute.path);
    text += "; " + change.id.text() + " differs in " + names_in_short(paths);
  }
  return visible_text(text);
}

void list_only_hosts(Checkup& checkup) {
  for (Examination& check : std::exchange(checkup.checks, {}))
    (check.check == kHosts ? checkup.checks : checkup.unlisted).push_back(std::move(check));
  checkup.unlisted.push_back(judge_plan({}));
  for (Examination& check : checkup.unlisted) {
    check.findings.clear();
    check.unknown(kSubject, "no node is reachable");
  }
}

}  // namespace

void Examination::add(Health severity, std::string subject, Finding finding) {
  finding.severity = severity;
  finding.subject = std::move(subject);
  finding.slug = check;
  // Several looks at a host that does not answer are one finding.
  if (severity != Health::unknown || std::ranges::count(findings, finding) == 0)
    findings.push_back(std::move(finding));
}
void Examination::add(Health severity, std::string subject, std::string evidence, std::string fix) {
  add(severity, std::move(subject), {.evidence = std::move(evidence), .fix = std::move(fix)});
}
void Examination::fail(std::string subject, std::string evidence, std::string fix) {
  add(Health::fail, std::move(subject), std::move(evidence), std::move(fix));
}
void Examination::warn(std::string subject, std::string evidence, std::string fix) {
  add(Health::warn, std::move(subject), std::move(evidence), std::move(fix));
}
void Examination::unknown(std::string subject, std::string why) {
  add(Health::unknown, std::move(subject), std::move(why),
      "make sure that it responds, then run `kiln doctor` again");
}

void Examination::set_aside(const std::set<HostName>& silent) {
  if (!saw_a_host) return;
  std::set<HostName> hosts(unseen.begin(), unseen.end());
  std::erase_if(findings, [&](const Finding& finding) {
    const bool of_silent = finding.severity == Health::unknown && silent.contains(finding.subject);
    if (of_silent) hosts.insert(finding.subject);
    return of_silent;
  });
  unseen.assign(hosts.begin(), hosts.end());
}

Health Examination::verdict() const {
  Health worst = Health::pass;
  for (const Finding& finding : findings) worst = std::max(worst, finding.severity);
  return worst;
}

Health Checkup::verdict() const {
  Health worst = Health::pass;
  for (const Examination& check : checks) worst = std::max(worst, check.verdict());
  return worst;
}

const std::vector<DoctorCheck>& doctor_checks() {
  using P = const Patient&;
  constexpr auto kAlways = [](P) { return true; };
  constexpr auto kWithHosts = [](P p) {
    return !p.desired().connects_directly() || !p.desired().nodes.empty();
  };
  constexpr auto kOwnDatabases = [](P p) { return !p.desired().has_external_databases(); };
  constexpr auto kRemotes = [](P p) { return p.desired().connects_directly(); };
  static const std::vector<DoctorCheck> kChecks = {
      {"deployment", judge_deployment, kWithHosts},
      {kHosts, judge_hosts, kWithHosts},
      {"quorum", judge_quorum, kOwnDatabases},
      {"stranger-members", judge_stranger_members, kOwnDatabases},
      {"joining-members", judge_joining_members, kOwnDatabases},
      {"member-addresses", judge_member_addresses, kOwnDatabases},
      {"ports", judge_ports, [](P p) { return p.sends_packets && !p.desired().has_external_databases(); }},
      {"stale-chassis", judge_stale_chassis, kOwnDatabases},
      {"duplicate-chassis", judge_duplicate_chassis, kOwnDatabases},
      {"units", judge_units, kWithHosts},
      {"endpoints", judge_endpoints, kWithHosts},
      {"inactivity-probes", judge_inactivity_probes, kWithHosts},
      {"versions", judge_versions, kWithHosts},
      {"iface-ids", judge_iface_ids, kWithHosts},
      {"mtu", judge_mtu, kWithHosts},
      {"certificates", judge_certificates, kWithHosts},
      {"tls", judge_tls, kWithHosts},
      {"rbac", judge_rbac, kOwnDatabases},
      {"disk", judge_disk, kOwnDatabases},
      {"database-files", judge_database_files, kOwnDatabases},
      {"relays", judge_relays,
       [](P p) {
         return !p.desired().has_external_databases() && !resources::relay_nodes(p.context).empty();
       }},
      {"scale", judge_scale, has_large_fleet},
      {"remotes", judge_remotes, kRemotes},
      {"northd", judge_external_northd, kRemotes},
      {"works", judge_works, kAlways},
      {"guests", judge_guests,
       [](P p) {
         return !std::ranges::all_of(p.desired().workloads | std::views::values,
                                     &WorkloadSpec::has_namespace);
       }},
      {"load-balancers", judge_load_balancers,
       [](P p) { return !health::live_vips(p.context, p.now).empty(); }},
      {"gateways", judge_gateways,
       [](P p) { return !health::live_gateways(p.context).empty() && p.desired().mode() != Mode::sandbox; }},
      {"checks", judge_checks,
       [](P p) { return !engine::CheckRecord::in(p.facts(), p.desired()).checks.empty(); }},
      {"other-software", judge_other_software, [](P p) { return !p.desired().nodes.empty(); }, true},
      {"overrides", judge_overrides, [](P p) { return p.desired().mode() != Mode::chassis; }, true},
      {"provider-rows", judge_provider_rows, [](P p) { return planner::has_provider_rows(p.facts()); }}};
  return kChecks;
}

std::vector<Probe> doctor_probes(const RunInput& desired) {
  // What planning looks at tells who is central, what is wanted and what runs.
  std::vector<Probe> probes = engine::plan_probes(desired);
  for (std::vector<Probe> more :
       {survey::node_probes(desired), doctor_daemon_probes(desired), doctor_network_probes(desired),
        doctor_host_probes(desired), doctor_member_probes(desired), doctor_chassis_probes(),
        survey::external_probes(desired), health::live_vip_probes(desired), doctor_gateway_probes(desired),
        other_software_probes(desired)})
    probes.insert(probes.end(), more.begin(), more.end());
  probes.push_back({kCluster, ipsec_flag_look()});
  if (!desired.has_external_databases()) return probes;
  std::erase_if(probes, [&](const Probe& probe) {
    const auto* rows = std::get_if<RowsLook>(&probe.look);
    return probe.host == kCluster &&
           (!desired.connects_directly() || (rows && rows->database != Database::northbound));
  });
  for (std::vector<Probe> more : {health::network_probes(desired, resources::widest(desired)),
                                  health::live_vip_probes(desired), doctor_gateway_probes(desired)})
    probes.insert(probes.end(), more.begin(), more.end());
  return probes;
}

Checkup run_checks(const Patient& patient) {
  const std::set<HostName> silent = engine::silent_hosts(patient.desired(), patient.facts());
  Checkup checkup{patient.desired().cluster.name, {}};
  for (const DoctorCheck& check : doctor_checks()) {
    if (!check.applies(patient)) continue;
    Examination found{check.slug, {}, {}};
    check.judge(patient, found);
    // What is amiss with a host of somebody else's is his affair: that it is his is the fault.
    if (check.judge != judge_deployment)
      std::erase_if(found.findings,
                    [&](const Finding& finding) { return patient.foreign.contains(finding.subject); });
    if (check.judge != judge_hosts) found.set_aside(silent);
    const bool ends = check.judge == judge_deployment && has_lost_centrals(patient, found);
    const bool is_listed = !check.is_quiet || !found.findings.empty();
    if (!is_listed && check.judge == judge_other_software) found.unseen.assign(silent.begin(), silent.end());
    if (!is_listed && check.judge == judge_overrides &&
        !patient.facts().seen(kCluster, health::northbound_sequence_look()))
      found.unknown("OVN_Northbound", "the database cannot be read");
    (is_listed ? checkup.checks : checkup.unlisted).push_back(std::move(found));
    if (ends) break;
  }
  return checkup;
}

Checkup judge_all(const RunInput& desired, const Facts& facts, TimePoint now) {
  std::vector<std::string> unplaced;  // every check says what it could not look at
  const resources::Placement placement = resources::place(desired, facts, unplaced);
  const resources::Context context(desired, placement, facts);
  Checkup checkup = run_checks({context, now});
  checkup.measurements = take_measurements(context, now);
  return checkup;
}

Checkup examine(const RunInput& desired, engine::Seams& seams, const engine::Limits& limits) {
  Facts facts = observe(desired, doctor_probes(desired), seams, limits);
  settle(desired, facts, seams, limits);
  facts.merge(observe(desired, doctor_port_probes(desired, facts), seams, limits));
  facts.merge(observe(desired, doctor_handshake_probes(desired, facts), seams, limits));
  // Everything that is judged is seen, absent or unknown.
  RunInput with_history = desired;
  with_history.history = engine::read_history(seams.history, desired, facts);
  Diags of_addresses;
  engine::keep_addresses(with_history, facts, of_addresses);
  engine::fit_defaults(with_history, facts, of_addresses);
  Checkup checkup = judge_all(with_history, facts, seams.clock.now());
  if (engine::nobody_answers(desired, facts)) {  // all else is unknown for the same reasons
    list_only_hosts(checkup);
    return checkup;
  }
  const bool ended = checkup.checks.size() == 1;  // the file is not the deployment's
  if (!ended) run_trials(with_history, facts, true, seams, limits, checkup);
  engine::Pending rest =
      ended ? engine::Pending{}
            : engine::pending(with_history, facts, seams.random, seams.history.way_to_former, of_addresses);
  checkup.confirmed = rest.confirmed;
  const auto told = [&](const std::string& error) {
    return std::ranges::any_of(checkup.checks.front().findings,
                               [&](const Finding& finding) { return finding.evidence.starts_with(error); });
  };
  if (ended || std::erase_if(rest.errors, told) > 0)
    rest.unknown.emplace_back("kiln cannot plan until the findings of the `deployment` check are fixed");
  if (!rest.errors.empty()) put_plan_first(checkup.checks);
  checkup.checks.push_back(judge_plan(rest));
  for (Finding& finding : checkup.checks.back().findings)
    if (finding.severity == Health::warn)
      finding.evidence += differing_attributes(with_history, facts, seams.random);
  if (desired.nodes.empty() && rest.waiting.empty())
    checkup.checks.back().passed = "the northbound database matches the configuration";
  return checkup;
}

Examination judge_plan(const engine::Pending& pending) {
  Examination found{"plan", "the hosts match the configuration", {}};
  for (const std::string& error : pending.errors)
    found.fail(kSubject, error, "run `kiln plan` to see where the error is");
  if (!pending.changes.empty())
    found.warn(kSubject, changes_in_short(pending),
               "run `kiln plan` to see the changes and `kiln apply` to apply them");
  if (!pending.outdated.empty()) found.notes.push_back(pending.outdated);
  if (!pending.waiting.empty()) {
    found.passed = "no change can be applied yet";
    found.notes.push_back("waiting: " + waiting_in_short(pending) +
                          "; `kiln plan` lists every waiting change");
  }
  if (!pending.unknown.empty())
    found.add(Health::unknown, kSubject, unknown_in_short(pending),
              "run `kiln plan` to see why each change is deferred");
  found.unseen = pending.unseen;
  return found;
}

/// An address that leads to a host of another deployment: everything else that is seen there follows from it.
void judge_deployment(const Patient& patient, Examination& found) {
  static const std::set<std::string> kOfWhom = {"host-of-another-deployment", "two-deployments"};
  Diags diags;
  health::check_against_hosts(patient.desired(), patient.facts(), diags);
  for (const Diag& diag : diags.all()) {
    if (!kOfWhom.contains(diag.slug)) continue;
    std::string evidence = diag.message;
    for (const Note& note : diag.notes) evidence += "; " + note.text;
    found.fail(kSubject, std::move(evidence), diag.help);
  }
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    note_unknown(patient, node->name, FileLook{resources::kMarkPath}, found);
  found.passed = "every host belongs to `" + patient.desired().cluster.name + "` or to no deployment";
}

void judge_hosts(const Patient& patient, Examination& found) {
  for (const auto& [host, why] : silent_nodes(patient.desired(), patient.facts())) found.unknown(host, why);
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    for (const auto& [name, bridge] : node->bridges)
      if (resources::exposes_host(patient.context, node->name, bridge))
        found.notes.push_back(fmt::format(
            "{0} can be reached through {1}, although that bridge has no `address`; to end that, run `sysctl "
            "net/ipv6/conf/{1}/disable_ipv6=1; rm {2}` on {0}, and then `kiln apply`",
            node->name, name, resources::unit_path(resources::bridge_unit(name))));
  found.passed = count_of(patient.desired().nodes.size(), "host is reachable", "hosts are reachable");
}

void judge_works(const Patient& patient, Examination& found) {
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    note_unknown(patient, node->name, HostLook{}, found);
  for (const Finding& trouble : patient.troubles)
    if (!health::is_of_member(trouble) && !health::is_of_disk(trouble) &&  // `quorum` and `disk` do
        !(patient.desired().connects_directly() && trouble.resource.kind == kNorthdKind))
      found.add(Health::fail, trouble.host == kCluster ? trouble.resource.text() : trouble.host, trouble);
  for (std::string& unchecked : health::unchecked_networks(patient.context))
    found.add(Health::unknown, kSubject, std::move(unchecked), kGiveAccess);
  found.passed =
      "bridge ports and network interfaces exist, ovn-controller is connected, one ovn-northd is active";
  if (patient.desired().connects_directly() && patient.desired().nodes.empty()) {
    found.passed = "no row or key of another manager interferes with the configured networks";
    if (patient.facts().unknown(kCluster, resources::global_options_look()))
      found.unknown("OVN_Northbound", "the database cannot be read");
  }
  if (ovsdb::northd_aborts_on_replacement(
          resources::live_model(patient.context).global_option("northd_internal_version")))
    found.notes.emplace_back(
        "this ovn-northd can abort if another program deletes a switch or a router while one is "
        "being created; OVN 26.03.2 fixes that");
  judge_bgp(patient, found);
  warn_by_rule(network::check_dead_ends, patient, found);
}

bool note_unknown(const Patient& patient, const HostName& host, const Look& look, Examination& found) {
  const auto* unknown = std::get_if<Unknown>(&patient.facts().at({host, look}));
  if (!unknown) {
    found.saw_a_host = found.saw_a_host || (host != kCluster && host != kController);
    return false;
  }
  const auto* rows = std::get_if<RowsLook>(&look);
  const auto* silent = std::get_if<Unknown>(&patient.facts().at({host, HostLook{}}));
  if (host == kCluster && rows)
    found.unknown(std::string(schema_name(rows->database)), unknown->why);
  else if (silent && host != kController)
    found.unknown(host, silent->why);  // that it does not answer at all is said once
  else
    found.unknown(host, describe(look) + ": " + unknown->why);
  return true;
}

const RowsSeen* rows_on(const Patient& patient, const HostName& host, const RowsLook& look,
                        Examination& found) {
  if (note_unknown(patient, host, look, found)) return nullptr;
  const auto* rows = patient.facts().seen<RowsSeen>(host, look);
  if (!rows) found.unknown(host, "its Open vSwitch database is not running");
  return rows;
}

}  // namespace kiln::doctor
