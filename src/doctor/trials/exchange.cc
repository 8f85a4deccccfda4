#include "doctor/trials/exchange.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "checks/packets/setup_messages.h"
#include "checks/probes/host.h"
#include "checks/probes/probe.h"
#include "network/frame.h"

namespace kiln::doctor {

const Answers& Exchanges::resolve(const Injection& at, const NeighbourRequest& request) {
  return add(at, request.copies, health::neighbour_request(at, request));
}

const Answers& Exchanges::ping(const Injection& at, const EchoRequest& request) {
  constexpr int kIdentifier = 0x6b6e;  // the filter of exchange.pl passes only this one
  const checks::Frame frame{.kind = checks::Frame::Kind::request,
                            .source_mac = request.source_mac,
                            .destination_mac = request.target_mac,
                            .vlan = request.vlan,
                            .source = request.source,
                            .destination = request.target,
                            .source_port = kIdentifier,
                            .destination_port = kIdentifier};
  const int bytes = request.target.width() / 8;
  const std::string addresses =
      hexadecimal(to_bytes(request.target.value, bytes) + to_bytes(request.source.value, bytes));
  // A DHCP offer or a neighbour advertisement can have the same addresses as the reply.
  return add(at, 1,
             health::exchange_request(at, network::encode(frame), 0, 1,
                                      request.target.v6 ? "(.{12}).{12}86dd.{16}" + addresses + "81"
                                                        : "(.{12}).{12}0800.{18}01.{4}" + addresses + "00"));
}

const Answers& Exchanges::discover_dhcp(const Injection& at, Mac client) {
  checks::Frame frame{.kind = checks::Frame::Kind::request,
                      .source_mac = client,
                      .destination_mac = checks::kBroadcast,
                      .destination = {false, low_bits(32)},
                      .protocol = checks::Protocol::udp,
                      .destination_port = 67};
  checks::Probe probe;
  probe.exchange = checks::Exchange::dhcp;
  checks::write_setup_message(probe, client, frame);
  return add(at, 1,
             health::exchange_request(at, network::encode(frame), 0, 1,
                                      fmt::format(".{{12}}(.{{12}})0800.{{112}}{:012x}", client)));
}

const Answers& Exchanges::add(const Injection& at, int copies, std::string request) {
  constexpr int kMostPacedFrames = 80;  // three rounds of them fit the time limit of a query
  const std::pair place{at.host, at.answer_namespace};
  const auto turn = std::ranges::find_if(
      turns_, [&](auto& batches) { return batches[place].paced_frames < kMostPacedFrames; });
  Batch& batch = (turn == turns_.end() ? turns_.emplace_back() : *turn)[place];
  if (batch.answers.empty() && !at.answer_namespace.empty())
    batch.look = {"exchange_in", {at.answer_namespace}};
  if (at.answer_link == "*") batch.paced_frames += std::max(copies, 1);
  batch.look.arguments.push_back(std::move(request));
  return batch.answers.emplace_back();
}

void Exchanges::run(const Observe& observe, Examination& found) {
  for (auto& batches : turns_) {
    std::vector<Probe> probes;
    for (const auto& [place, batch] : batches) probes.push_back({place.first, batch.look});
    const Facts facts = observe(probes);
    for (auto& [place, batch] : batches) {
      const Probe probe{place.first, batch.look};
      const auto lines = answer_lines(facts, probe, found);
      if (!lines) continue;
      std::deque<Answers>& answers = batch.answers;
      if (const std::vector<Answers> read = health::read_answers(*lines); read.size() == answers.size())
        std::ranges::copy(read, answers.begin());
      else
        found.unknown(probe.host, "the results of the probes are incomplete");
    }
  }
}

}  // namespace kiln::doctor
