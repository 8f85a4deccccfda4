#include "render/test/test_json.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "checks/probes/probe.h"
#include "render/test/reachability.h"

namespace kiln::render {
namespace {

using nlohmann::json;

json located(json object, const Span& place) {
  object["file"] = place.known() ? json(std::string(place.file)) : json();
  object["line"] = place.known() ? json(place.line) : json();
  if (!place.file.instance().empty()) object["instance"] = place.file.instance();
  return object;
}

json hop_json(const checks::Hop& hop) {
  return located({{"resource", hop.resource}, {"detail", hop.detail}}, hop.place);
}

json placements_json(const std::vector<checks::Placement>& placements) {
  const auto or_null = [](const std::string& text) { return text.empty() ? json() : json(text); };
  json list = json::array();
  for (const checks::Placement& placement : placements)
    list.push_back({{"source_node", or_null(placement.source_node)},
                    {"target_node", or_null(placement.target_node)},
                    {"entry_node", or_null(placement.entry_node)},
                    {"description", placement.text},
                    {"verdict", to_string(placement.verdict)}});
  return list;
}

json probe_json(const checks::ProbeResult& result) {
  const auto& [probe, outcome] = result;
  const bool has_port = probe.service.protocol != checks::Protocol::icmp;
  json fields = json::object();
  for (const auto& [name, value] : probe.header.unusual(probe.service.protocol)) fields[name] = value;
  return {{"from", probe.from.name()},
          {"to", probe.to.name()},
          {"from_address", probe.from.ip.text()},
          {"to_address", probe.to.ip.text()},
          {"via", probe.via ? json{{"address", probe.via->ip.text()},
                                   {"port", has_port ? json(probe.via->port) : json()}}
                            : json()},
          {"protocol", to_string(probe.service.protocol)},
          {"port", has_port ? json(probe.service.port) : json()},
          {"fields", std::move(fields)},
          {"static_gateways", probe.uses_gateways},
          {"verdict", to_string(outcome.verdict)},
          {"placements", placements_json(outcome.placements)},
          {"reason", outcome.reason},
          {"receiver", outcome.receiver.empty() ? json() : json(outcome.receiver)},
          {"decided_by",
           outcome.path && outcome.path->decided_by ? hop_json(*outcome.path->decided_by) : json()}};
}

json path_json(const checks::ProbeResult& result) {
  json document = probe_json(result);
  document["assumptions"] = result.outcome.assumptions;
  const checks::Path path = result.outcome.path.value_or(checks::Path{});
  for (const auto& [key, hops] : {std::pair("request", &path.request), std::pair("reply", &path.reply)}) {
    document[key] = json::array();
    for (const checks::Hop& hop : *hops) document[key].push_back(hop_json(hop));
  }
  return document;
}

json check_result_json(const checks::CheckResult& check) {
  json probes = json::array();
  for (const checks::ProbeResult& result : check.probes) probes.push_back(probe_json(result));
  return located({{"name", check.traffic.title()},
                  {"from", join(check.traffic.from, ", ")},
                  {"to", join(check.traffic.to, ", ")},
                  {"except", check.traffic.except},
                  {"expect", check.traffic.expect},
                  {"passed", check.passed()},
                  {"result", check.passed()         ? "passed"
                             : check.is_undecided() ? "undecided"
                                                    : "failed"},
                  {"connections", check.connections},
                  {"undecided", check.problems},
                  {"notes", check.notes},
                  {"probes", std::move(probes)}},
                 check.place);
}

json flows_json(const std::vector<checks::Flow>& flows) {
  json list = json::array();
  for (const checks::Flow& flow : flows) {
    json ranges = json::array();
    for (const PortRange& range : flow.ports)
      ranges.push_back({{"first", range.first}, {"last", range.last}});
    const bool is_one_port = flow.ports.size() == 1 && flow.ports.front().size() == 1;
    list.push_back({{"from", endpoints_text(flow.from, true)},
                    {"to", endpoints_text(flow.to, true)},
                    {"sources", flow.from.members},
                    {"targets", flow.to.members},
                    {"protocol", to_string(flow.protocol)},
                    {"port", is_one_port ? json(flow.ports.front().first) : json()},
                    {"ports", std::move(ranges)},
                    {"ip_versions", flow.families},
                    {"condition", flow.condition.empty() ? json() : json(flow.condition)}});
  }
  return list;
}

json failover_json(const checks::Failover& failover) {
  const auto or_null = [](const std::string& text) { return text.empty() ? json() : json(text); };
  json gateways = json::array();
  for (const checks::GatewayChange& gateway : failover.gateways)
    gateways.push_back({{"router", gateway.router},
                        {"port", or_null(gateway.port)},
                        {"from", gateway.from},
                        {"to", or_null(gateway.to)},
                        {"reason", or_null(gateway.reason)}});
  return {{"took_ms", failover.took ? json(failover.took->count()) : json()}, {"gateways", gateways}};
}

}  // namespace

json reachability_json(const checks::Reachability& reachability) {
  return {{"newly_allowed", flows_json(reachability.newly_allowed)},
          {"newly_denied", flows_json(reachability.newly_denied)},
          {"undecided", flows_json(reachability.undecided)},
          {"not_compared", reachability.not_compared},
          {"assumptions", reachability.assumptions},
          {"changed_checks", reachability.changed_checks}};
}

json test_json(const checks::TestRun& run) {
  json document{{"format_version", "1.0"},
                {"passed", run.passed()},
                {"ovn", run.version},
                {"chassis", run.chassis},
                {"down", run.down},
                {"failover", run.down.empty() ? json() : failover_json(run.failover)},
                {"since", run.since.empty() ? json() : json(run.since)},
                {"took_ms", run.took.count()},
                {"rejected", json::array()},
                {"checks", json::array()}};
  for (const health::RejectedRow& row : run.rejected)
    document["rejected"].push_back(
        located({{"resource", row.resource.kind.empty() ? json() : json(row.resource.text())},
                 {"reason", row.reason},
                 {"fix", row.fix}},
                row.place));
  for (const checks::CheckResult& check : run.checks) document["checks"].push_back(check_result_json(check));
  document.update(reachability_json(run.reachability.value_or(checks::Reachability{})));
  return document;
}

json trace_json(const checks::Trace& result) {
  json document = path_json(result);
  document["format_version"] = "1.0";
  document["others"] = json::array();
  for (const checks::ProbeResult& other : result.others) document["others"].push_back(path_json(other));
  return document;
}

}  // namespace kiln::render
