#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "catalog/catalog.h"
#include "doctor/trials/trials.h"
#include "model/certified.h"
#include "resources/central/central.h"
#include "resources/daemon_status.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/provider/provider.h"

// The check `transactions`: a daemon can be connected to its database, and still get nothing written.

namespace kiln::doctor {
namespace {

TrialLook write_look(const char* holder, const std::string& remotes, Database database, const char* table,
                     const std::string& where) {
  return {
      "write",
      {holder, remotes,
       fmt::format(R"(["{}",{{"op":"mutate","table":"{}","where":[{}],"mutations":[["nb_cfg","+=",0]]}}])",
                   schema_name(database), table, where)}};
}

std::vector<Probe> write_probes(const TrialInput& input, const std::vector<const NodeSpec*>& chassis) {
  const resources::Context& context = input.patient.context;
  std::vector<Probe> probes;
  if (context.desired.has_external_databases()) return probes;
  for (const NodeSpec* node : chassis)
    if (const ovsdb::Value* ids = resources::switch_external_ids(context.facts, node->name))
      probes.push_back(
          {node->name, write_look(kControllerName, ids->at("ovn-remote").value_or(""), Database::southbound,
                                  "Chassis_Private", fmt::format(R"(["name","==","{}"])", node->name))});
  for (const auto& [name, node] : context.desired.nodes)
    if (resources::runs_provider(context.desired, context.placement, name) &&
        context.facts.seen(name, HostLook{}) && !input.patient.foreign.contains(name))
      probes.push_back({name, write_look(kProviderName, context.endpoints(Database::northbound),
                                         Database::northbound, "NB_Global", "")});
  return probes;
}

void report_transaction(const Probe& probe, const std::string& line, Examination& found) {
  const auto& look = std::get<TrialLook>(probe.look);
  const std::string& daemon = look.arguments.front();
  const std::string log = "`kiln logs " + probe.host + ' ' + daemon + '`';
  if (look.name == "write")
    found.fail(probe.host, fmt::format("a test write as {} to {} fails: {}", daemon, look.arguments[1], line),
               "check the network to those servers and from relays to the central nodes, and `read_only` and "
               "`role` in the Connection table");
  else if (line.starts_with("disconnected"))
    found.fail(
        probe.host,
        daemon + " is not connected to " + (line.contains("nb-") ? "OVN_Northbound" : "OVN_Southbound"),
        "run " + log + " to see why");
  else if (line.starts_with("failing"))
    found.fail(probe.host,
               "the database rejects the transactions of " + daemon + ", so changes take no effect" +
                   (line.contains(' ') ? ':' + line.substr(line.find(' ')) : ""),
               "if `kiln plan` shows changes, apply them; otherwise correct the row that the error in " +
                   log + " names");
}

/// ovn-northd sets `up` of every port that it has processed.
void report_unprocessed_port(const resources::Context& context, Examination& found) {
  for (const network::Row& port : resources::live_model(context).all(catalog::logical_switch_port()))
    if (port.column("up").empty() && port.text("type").empty())
      return found.fail("port " + port.name(), "ovn-northd is active, but has not processed this port",
                        "run `kiln logs` to see the errors of ovn-northd");
}

}  // namespace

std::vector<Examination> try_transactions(const TrialInput& input) {
  if (input.verdict_of("quorum") == Health::fail) return {};  // that check names the cause
  Examination found{"transactions", {}, {}};
  const std::vector<const NodeSpec*> chassis = input.ready_chassis(found);
  std::vector<Probe> probes =
      input.patient.sends_packets ? write_probes(input, chassis) : std::vector<Probe>();
  const std::size_t writes = probes.size();
  for (const NodeSpec* node : chassis)
    probes.push_back({node->name, TrialLook{"transactions", {"ovn-controller"}}});
  for (const HostName& host : input.patient.placement().centrals) {
    const auto* status = input.patient.facts().seen<TextSeen>(host, resources::northd_status_look());
    if (status == nullptr || resources::northd_status(*status) != "active" || input.has_findings("quorum") ||
        input.patient.foreign.contains(host))
      continue;
    probes.push_back(
        {host, TrialLook{"transactions", {"ovn-northd", "nb-connection-status", "sb-connection-status"}}});
    report_unprocessed_port(input.patient.context, found);
  }
  if (probes.empty()) return {};
  const Facts facts = input.observe(probes);
  for (const Probe& probe : probes)
    if (const auto lines = answer_lines(facts, probe, found))
      for (const std::string& line : *lines) report_transaction(probe, line, found);
  found.passed = "no transaction of " + count_of(probes.size() - writes, "daemon", "daemons") + " fails; " +
                 (writes == 0 ? "no test write was sent"
                              : count_of(writes, "test write was", "test writes were") + " accepted");
  return {found};
}

}  // namespace kiln::doctor
