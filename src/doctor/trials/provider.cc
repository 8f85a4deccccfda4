#include "resources/provider/provider.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/ip.h"
#include "base/text.h"
#include "doctor/trials/trials.h"
#include "model/service.h"
#include "resources/paths.h"

// The check `provider`: HTTPS requests to both APIs of each server, from the places that `clients` admits.

namespace kiln::doctor {
namespace {

bool is_admitted_client(const ProviderSpec& provider, const std::string& address) {
  const auto ip = Ip::parse(address);
  return ip && std::ranges::any_of(provider.clients, [&](const std::string& text) {
           const auto network = Prefix::parse(text);
           return network && network->contains(*ip);
         });
}

/// The server's own node first, then another node and the local machine.
std::vector<HostName> api_clients(const Patient& patient, const NodeSpec& server,
                                  const std::string& address) {
  const ProviderSpec& provider = patient.desired().provider;
  std::vector<HostName> clients{server.name};
  if (address != server.address) return clients;  // it listens on a network that kiln does not know
  for (const auto& [name, node] : patient.desired().nodes)
    if (clients.size() == 1 && name != server.name && node.stays() && !patient.foreign.contains(name) &&
        patient.facts().seen(name, FileLook{resources::kTrustPath}) &&
        is_admitted_client(provider, node.address))
      clients.push_back(name);
  const auto* host = patient.facts().seen<HostSeen>(server.name, HostLook{});
  if (server.ssh.jump.empty() && (server.ssh.host.empty() || server.ssh.host == address) &&
      host->ssh_address == address && is_admitted_client(provider, host->ssh_peer))
    clients.emplace_back(kController);
  return clients;
}

struct ApiEndpoint {
  HostName server;
  const char* api;
  int port;
  std::vector<Probe> requests = {};
};

std::vector<ApiEndpoint> api_endpoints(const Patient& patient, Examination& found) {
  const ProviderSpec& provider = patient.desired().provider;
  std::vector<ApiEndpoint> endpoints;
  for (const auto& [name, node] : patient.desired().nodes) {
    if (!resources::runs_provider(patient.desired(), patient.placement(), name)) continue;
    if (!patient.facts().seen(name, HostLook{}) || patient.foreign.contains(name)) {
      found.unseen.push_back(name);
      continue;
    }
    const std::string address = resources::provider_look(provider, node).address;
    for (ApiEndpoint endpoint :
         {ApiEndpoint{name, "Networking", provider.port}, {name, "Identity", provider.identity_port}}) {
      for (const HostName& client : api_clients(patient, node, address))
        endpoint.requests.push_back(
            {client,
             TrialLook{
                 "https",
                 {resources::bracketed(address) + ':' + std::to_string(endpoint.port), "/healthz",
                  client != kController && provider.certificate.empty() ? resources::kTrustPath : ""}}});
      endpoints.push_back(std::move(endpoint));
    }
  }
  return endpoints;
}

/// Reports the nearest client that fails. Returns the number of requests that succeeded before it.
std::size_t judge_api_endpoint(const TrialInput& input, const ApiEndpoint& endpoint, const Facts& facts,
                               Examination& found) {
  std::size_t answered = 0;
  for (const Probe& probe : endpoint.requests) {
    const bool is_local = probe.host == kController;
    const std::string client = is_local ? "the local machine" : probe.host;
    const auto lines = answer_lines(facts, probe, found);
    if (facts.absent(probe.host, probe.look))
      found.notes = {"not tested from " + client + ", which lacks the openssl program"};
    if (!lines) continue;
    if (const std::string answer = join(*lines, " "); answer != "status 200") {
      const std::string source =
          is_local ? input.patient.facts().seen<HostSeen>(endpoint.server, HostLook{})->ssh_peer
                   : input.patient.context.node(probe.host).address;
      const TrialLook obstacles =
          obstacles_look({fmt::format("filter={}|{}", endpoint.port, source),
                          "path=" + source + ',' + input.patient.context.node(endpoint.server).address,
                          fmt::format("port={},{}", endpoint.port, find_daemon(kProviderService)->unit)});
      found.add(
          is_local ? Health::warn : Health::fail, endpoint.server,
          fmt::format("a request from {} to the provider's {} API at {} fails: {}{}", client, endpoint.api,
                      std::get<TrialLook>(probe.look).arguments.front(), answer,
                      input.possible_causes({{endpoint.server, obstacles}})),
          probe.host == endpoint.server
              ? "check the firewall and `journalctl -u kiln-provider` on that node; if the provider hangs, "
                "run `systemctl restart kiln-provider`"
              : "open this port in the firewall; if " + client +
                    " needs no access, leave it out of `clients` in [provider]");
      break;
    }
    ++answered;
  }
  return answered;
}

}  // namespace

std::vector<Examination> try_provider(const TrialInput& input) {
  Examination found{"provider", {}, {}};
  const std::vector<ApiEndpoint> endpoints = api_endpoints(input.patient, found);
  if (endpoints.empty()) return {};
  std::vector<Probe> probes;
  for (const ApiEndpoint& endpoint : endpoints)
    probes.insert(probes.end(), endpoint.requests.begin(), endpoint.requests.end());
  const Facts facts = input.observe(probes);
  std::size_t answered = 0;
  for (const ApiEndpoint& endpoint : endpoints) answered += judge_api_endpoint(input, endpoint, facts, found);
  if (answered > 0)
    found.passed = fmt::format("both APIs of {} answered {} HTTPS requests",
                               count_of(endpoints.size() / 2, "server", "servers"), answered);
  return {found};
}

}  // namespace kiln::doctor
