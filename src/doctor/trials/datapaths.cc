#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "base/number.h"
#include "base/text.h"
#include "doctor/trials/trials.h"
#include "health/works.h"
#include "resources/daemon_status.h"
#include "resources/ovs/rows.h"

// The check `datapath`. ovn-controller never reads its flows back, so it does not notice a change to them.

namespace kiln::doctor {
namespace {

constexpr const char* kReinstallFlows =
    "to reinstall the flows, run `ovn-appctl -t ovn-controller exit --restart; systemctl restart "
    "ovn-controller` on that node";

void report_conntrack(const NodeSpec& node, const std::vector<std::string>& words, Examination& found) {
  const bool is_full = number_in<std::int64_t>(words[1]) >= number_in<std::int64_t>(words[2]);
  const char* const setting = words[3] == "zone" ? "`ct-zone-limit` or `ovs-appctl dpctl/ct-set-limits`"
                              : node.integration_datapath() == "netdev"
                                  ? "`ovs-appctl dpctl/ct-set-maxconns`"
                                  : "`sysctl net.netfilter.nf_conntrack_max`";
  found.add(
      is_full ? Health::fail : Health::warn, node.name,
      fmt::format(
          "conntrack has {} connections in {}, whose limit is {}; at the limit, new connections are dropped",
          words[1], join({words.begin() + 3, words.end()}, " "), words[2]),
      fmt::format("raise the limit with {}", setting));
}

void report_datapath(const NodeSpec& node, const std::string& line, Examination& found) {
  const std::string rest = line.substr(line.find(' ') + 1);
  const std::vector<std::string> words = split(line, ' ');
  if (line.starts_with("foreign "))
    found.add(line.ends_with("=drop") ? Health::fail : Health::warn, node.name,
              "br-int has a flow that ovn-controller did not install: " + rest, kReinstallFlows);
  else if (line.starts_with("edited "))
    found.warn(node.name,
               "another program changed the flows of br-int at " + rest +
                   ", and ovn-controller does not repair them",
               kReinstallFlows);
  else if (line.starts_with("missing "))
    found.fail(
        node.name,
        "br-int lacks an OpenFlow " + rest + " that ovn-controller installed, and the flows that use it",
        kReinstallFlows);
  else if (line.starts_with("protocols "))
    found.fail(node.name, "br-int has protocols=" + rest + ", but ovn-controller needs OpenFlow15",
               "run `ovs-vsctl clear Bridge br-int protocols` on that node");
  else if (line == "fragments")
    found.fail(node.name, "br-int drops all IP fragments",
               "run `ovs-ofctl set-frags br-int normal` on that node");
  else if (words.size() == 3 && words[0] == "quiet")
    found.warn(node.name,
               fmt::format("the module {} of {} logs too little, so kiln cannot see {} flows", words[2],
                           words[1], words[1] == "ovn-controller" ? "refused" : "deleted"),
               fmt::format(R"(add "{}:file:info" to `levels` in [logging.{}], then run `kiln apply`)",
                           words[2], words[1]));
  else if (words.size() > 3 && words[0] == "conntrack")
    report_conntrack(node, words, found);
  else
    found.unknown(node.name, line);
}

/// After a refusal, or when it is restarted and cannot register, ovn-controller's last changes look like
/// those of any other program.
bool may_have_edited_itself(const TrialInput& input, const HostName& host) {
  const Facts& facts = input.patient.facts();
  for (const Examination& check : input.earlier.checks)
    if (check.check == "stale-chassis" && std::ranges::count(check.findings, host, &Finding::subject) > 0)
      return true;
  return !facts.seen<FlowsSeen>(host, health::flows_look(resources::kIntegrationBridge))->refusal.empty() ||
         facts.seen<TextSeen>(host, resources::connection_status_look())->text.contains("not connected");
}

}  // namespace

std::vector<Examination> try_datapaths(const TrialInput& input) {
  Examination found{"datapath", {}, {}};
  std::vector<Probe> probes;
  for (const NodeSpec* node : input.ready_chassis(found))
    probes.push_back({node->name, TrialLook{"datapath", {node->integration_datapath()}}});
  if (probes.empty()) return {};
  const Facts facts = input.observe(probes);
  for (const Probe& probe : probes)
    if (const auto lines = answer_lines(facts, probe, found))
      for (const std::string& line : *lines) {
        if (!line.starts_with("edited ") || !may_have_edited_itself(input, probe.host))
          report_datapath(input.patient.context.node(probe.host), line, found);
        else
          found.notes.push_back("on " + probe.host +
                                ", a manual change of flows cannot be told from those of ovn-controller");
      }
  found.passed = fmt::format("on {} chassis, br-int shows no manual change and conntrack has room",
                             probes.size() - found.notes.size());
  return {found};
}

}  // namespace kiln::doctor
