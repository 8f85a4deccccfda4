#include "doctor/trials/exchange.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/number.h"
#include "base/text.h"
#include "checks/packets/frame.h"
#include "checks/packets/setup_messages.h"
#include "checks/probes/host.h"
#include "pki/digest.h"

namespace kiln::doctor {
namespace {

Mac mac_from_digits(const std::string& digits) {
  return std::strtoull(digits.c_str(), nullptr, 16);
}

Answers read_answers(const std::string& line) {
  std::vector<std::string> fields = split(line, '\t');
  fields.resize(4);
  Answers answers{
      .is_known = true, .count = number_in<int>(fields[1]).value_or(0), .dropping_flow = fields[3]};
  for (const std::string& digits : split(fields[2], ',')) answers.macs.insert(mac_from_digits(digits));
  return answers;
}

}  // namespace

const Answers& Exchanges::resolve(const Injection& at, const NeighbourRequest& request) {
  const Ip& target = request.target;
  const checks::Frame frame{
      .source_mac = request.source_mac,
      .vlan = request.vlan,
      .source = request.source.value_or(target.v6 ? network::link_local_of(request.source_mac) : Ip{}),
      .destination = target};
  const std::string address = hexadecimal(to_bytes(target.value, target.width() / 8));
  // An advertisement may lack the option with the MAC address. A host may answer an ARP probe by broadcast.
  const std::string pattern =
      target.v6 ? fmt::format("{:012x}(?=.{{12}}86dd.{{96}}{})(?|.{{144}}0201(.{{12}})|(.{{12}}))",
                              request.source_mac, address)
                : fmt::format("(?=(?:.{{64}})?{:012x}|f{{12}}).{{24}}0806.{{16}}(.{{12}}){}",
                              request.source_mac, address);
  const int header_bytes = request.vlan == 0 ? 14 : 18;
  const std::string bytes =
      checks::encode(frame).replace(6, 6, to_bytes(request.frame_source.value_or(request.source_mac), 6));
  return add(at, bytes, static_cast<unsigned>(request.size + header_bytes), request.copies, pattern);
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
  return add(at, checks::encode(frame), 0, 1,
             request.target.v6 ? "(.{12}).{12}86dd.{16}" + addresses + "81"
                               : "(.{12}).{12}0800.{18}01.{4}" + addresses + "00");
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
  return add(at, checks::encode(frame), 0, 1, fmt::format(".{{12}}(.{{12}})0800.{{112}}{:012x}", client));
}

const Answers& Exchanges::add(const Injection& at, const std::string& frame, std::size_t bytes, int copies,
                              const std::string& pattern) {
  constexpr std::size_t kShortestFrame = 64;
  constexpr int kMostPacedFrames = 80;  // three rounds of them fit the time limit of a query
  const auto turn = std::ranges::find_if(
      turns_, [&](auto& batches) { return batches[at.host].paced_frames < kMostPacedFrames; });
  Batch& batch = (turn == turns_.end() ? turns_.emplace_back() : *turn)[at.host];
  if (at.answer_link == "*") batch.paced_frames += std::max(copies, 1);
  batch.look.arguments.push_back(
      fmt::format("{} {} {} {} {} {} {} {}", at.bridge, at.in_port, at.action, hexadecimal(frame),
                  std::max({bytes, frame.size(), kShortestFrame}), copies, at.answer_link, pattern));
  return batch.answers.emplace_back();
}

void Exchanges::run(const Observe& observe, Examination& found) {
  for (auto& batches : turns_) {
    std::vector<Probe> probes;
    for (const auto& [host, batch] : batches) probes.push_back({host, batch.look});
    const Facts facts = observe(probes);
    for (const Probe& probe : probes) {
      auto lines = answer_lines(facts, probe, found);
      if (!lines) continue;
      std::erase_if(*lines, [](const std::string& line) { return !line.starts_with("answers\t"); });
      std::deque<Answers>& answers = batches.at(probe.host).answers;
      if (lines->size() == answers.size())
        std::ranges::transform(*lines, answers.begin(), read_answers);
      else
        found.unknown(probe.host, "the results of the probes are incomplete");
    }
  }
}

Mac probe_mac(const std::string& seed) {
  return mac_from_digits("0e6b" + pki::sha256(seed).substr(0, 8));
}

}  // namespace kiln::doctor
