#include "health/exchange.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/number.h"
#include "base/text.h"
#include "network/frame.h"
#include "network/host_settings.h"
#include "pki/digest.h"

namespace kiln::health {
namespace {

Mac mac_from_digits(const std::string& digits) {
  return std::strtoull(digits.c_str(), nullptr, 16);
}

}  // namespace

std::string exchange_request(const Injection& at, const std::string& frame, std::size_t bytes, int copies,
                             const std::string& pattern) {
  constexpr std::size_t kShortestFrame = 64;
  return fmt::format("{} {} {} {} {} {} {} {}", at.bridge, at.in_port, at.action, hexadecimal(frame),
                     std::max({bytes, frame.size(), kShortestFrame}), copies, at.answer_link, pattern);
}

std::string neighbour_request(const Injection& at, const NeighbourRequest& request) {
  const Ip& target = request.target;
  const network::Frame frame{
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
      network::encode(frame).replace(6, 6, to_bytes(request.frame_source.value_or(request.source_mac), 6));
  return exchange_request(at, bytes, static_cast<unsigned>(request.size + header_bytes), request.copies,
                          pattern);
}

std::optional<int> output_table_in(const std::string& dumped_flows) {
  constexpr std::string_view kTable = "table=";
  for (const std::string& flow : split(dumped_flows, '\n')) {
    const std::size_t start = flow.find(kTable);
    const bool delivers = flow.contains(" actions=output:") || flow.contains(" actions=clone(ct_clear");
    if (start != std::string::npos && flow.contains("reg15=") && delivers)
      return number_in<int>(
          flow.substr(start + kTable.size(), flow.find(',', start) - start - kTable.size()));
  }
  return std::nullopt;
}

std::vector<Answers> read_answers(const std::vector<std::string>& lines) {
  std::vector<Answers> all;
  for (const std::string& line : lines) {
    if (!line.starts_with("answers\t")) continue;
    std::vector<std::string> fields = split(line, '\t');
    fields.resize(6);
    all.push_back({.is_known = true,
                   .count = number_in<int>(fields[1]).value_or(0),
                   .dropping_flow = fields[3],
                   .is_diverted = !fields[4].empty(),
                   .output_table = output_table_in(fields[5])});
    for (const std::string& digits : split(fields[2], ',')) all.back().macs.insert(mac_from_digits(digits));
  }
  return all;
}

Mac probe_mac(const std::string& seed) {
  return mac_from_digits("0e6b" + pki::sha256(seed).substr(0, 8));
}

}  // namespace kiln::health
