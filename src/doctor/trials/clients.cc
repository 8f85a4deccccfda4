#include <fmt/format.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "doctor/trials/trials.h"
#include "model/clients.h"

// Extends the check `tls` with the handshakes that the servers have logged as failed. A client that keeps old
// TLS files in memory fails although the files on its node are good.

namespace kiln::doctor {
namespace {

struct FailedHandshakes {
  std::set<std::string> servers;
  std::string reason;
  bool continues = false;
};

/// The nodes by each of their addresses.
std::map<std::string, const NodeSpec*> nodes_by_address(const Patient& patient) {
  std::map<std::string, const NodeSpec*> nodes;
  for (const auto& [name, node] : patient.desired().nodes) nodes.emplace(node.address, &node);
  return nodes;
}

void report_handshakes(const Patient& patient, const std::string& address, const NodeSpec* node,
                       const FailedHandshakes& failed, Examination& found) {
  std::vector<std::string> clients;
  for (const auto& [name, client] : patient.desired().clients)
    if (node != nullptr && runs_on(client, *node)) clients.push_back(name);
  const std::string servers = join({failed.servers.begin(), failed.servers.end()}, ", ");
  if (!failed.continues) {
    found.notes.push_back(fmt::format(
        "TLS handshakes from {} failed on {} in the last 5 minutes, but not again within 10 s: {}",
        node != nullptr ? node->name : address, servers, failed.reason));
  } else if (node == nullptr || clients.empty()) {
    found.warn(
        node != nullptr ? node->name : address,
        fmt::format("its TLS handshakes with the databases on {} keep failing: {}", servers, failed.reason),
        "find the program there that connects to the databases, give it a current certificate and CA, "
        "and restart it; kiln does both for the programs in [clients]");
  } else {
    found.fail(node->name,
               fmt::format("the TLS handshakes of a program there, probably client {}, with the databases on "
                           "{} keep failing: {}",
                           join(clients, " or "), servers, failed.reason),
               "run `kiln apply`, and restart the client, which may have kept an old certificate or CA; with "
               "`restart` or `type` in [clients], kiln restarts it after every change");
  }
}

}  // namespace

std::vector<Examination> try_client_handshakes(const TrialInput& input) {
  const Patient& patient = input.patient;
  std::vector<Probe> probes;
  for (const NodeSpec* central : patient.context.nodes_with("central"))
    if (patient.facts().seen(central->name, HostLook{}) && !patient.foreign.contains(central->name))
      probes.push_back({central->name, TrialLook{"failed_handshakes", {central->address}}});
  if (probes.empty()) return {};
  Examination found{.check = "tls", .passed = "", .findings = {}};
  const Facts facts = input.observe(probes);
  std::map<std::string, FailedHandshakes> by_address;
  for (const Probe& probe : probes)
    for (const std::string& line : answer_lines(facts, probe, found).value_or(std::vector<std::string>{})) {
      const std::vector<std::string> fields = split(line, '\t');
      if (fields.size() == 1 && !line.empty()) found.notes.push_back(probe.host + ": " + line);
      if (fields.size() != 3) continue;
      FailedHandshakes& failed = by_address[fields[0]];
      failed.servers.insert(probe.host);
      failed.continues |= fields[1] == "continues";
      failed.reason = fields[2];
    }
  const auto nodes = nodes_by_address(patient);
  for (const auto& [address, failed] : by_address) {
    const auto node = nodes.find(address);
    report_handshakes(patient, address, node == nodes.end() ? nullptr : node->second, failed, found);
  }
  return {found};
}

}  // namespace kiln::doctor
