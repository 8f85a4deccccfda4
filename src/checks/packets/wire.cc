#include "checks/packets/wire.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>
#include <system_error>
#include <utility>

#include "base/text.h"
#include "checks/paths/network.h"

namespace kiln::checks {
namespace {

/// See pcap-savefile(5).
constexpr std::size_t kCaptureHeaderSize = 24, kRecordHeaderSize = 16, kRecordLengthOffset = 8;
constexpr std::size_t kMacSize = 6;

std::unexpected<Error> capture_failure(const std::string& interface, int number) {
  return fail(ErrorCode::unreachable, "cannot read the frames of the sandbox's interface for " + interface +
                                          ": " + std::generic_category().message(number));
}

}  // namespace

std::string_view inside_tunnel(std::string_view bytes) {
  constexpr std::size_t kUdpPort = 36, kTunnelHeader = 42, kFixedSize = 8, kGenevePort = 6081;
  if (bytes.size() < kTunnelHeader + kFixedSize) return {};
  const std::size_t options = from_bytes(bytes.substr(kUdpPort, 2)) == kGenevePort
                                  ? (static_cast<std::size_t>(bytes[kTunnelHeader]) & 0x3fU) * 4
                                  : 0;
  return bytes.substr(std::min(kTunnelHeader + kFixedSize + options, bytes.size()));
}

Wire::~Wire() {
  for (const Link& link : links_) ::close(link.capture);
}

Result<> Wire::connect(const std::string& interface, const Device& device) {
  const int descriptor = ::open(device.capture.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return capture_failure(interface, errno);
  positions_[interface][device.chassis] = links_.size();
  links_.push_back(
      {interface, device, &bridges_.try_emplace(device.socket, device.socket).first->second, descriptor});
  return {};
}

void Wire::send(const std::string& interface, std::string_view bytes, MacTable::Conversation conversation) {
  if (const auto seat = seats_.find(interface); seat != seats_.end())
    queued_.push_back({positions_.at(interface).at(seat->second), std::string(bytes)});
  else
    switch_frame(interface, bytes, conversation, std::nullopt);
}

/// `from` is the chassis that has sent the frame, unless an outside host has.
void Wire::switch_frame(const std::string& interface, std::string_view bytes,
                        MacTable::Conversation conversation, std::optional<std::size_t> from) {
  const auto destination = static_cast<Mac>(from_bytes(bytes.substr(0, kMacSize)));
  const std::optional<std::size_t> known = macs_.find({interface, destination}, conversation);
  for (const auto& [chassis, position] : positions_.at(interface))
    if (chassis != from && destination != kOutsideMac && known.value_or(chassis) == chassis)
      queued_.push_back({position, std::string(bytes), from.has_value()});
}

/// A barrier covers only the switch. Probes that pass through ovn-controller are followed by a packet that it
/// must reject; once that is answered too, a missing packet is a dropped one.
///
/// A whole pass of the switch's main loop lies between two barriers, and each pass reads every interface.
Result<> Wire::send_to_datapath(const Link& link, std::string_view bytes) {
  KILN_TRY(link.device.vswitchd->call("netdev-dummy/receive", {link.device.name, hexadecimal(bytes)}));
  KILN_TRY(link.bridge->barrier());
  return link.bridge->barrier();
}

Result<> Wire::send_now(const std::string& interface, std::size_t chassis, const Frame& frame) {
  const Link& link = links_[positions_.at(interface).at(chassis)];
  if (uses_datapath_) return send_to_datapath(link, encode(frame));
  link.bridge->add_frame(link.device.ofport, encode(frame));
  return link.bridge->barrier();
}

Result<> Wire::flush(const Receive& receive) {
  for (const auto& [position, bytes, has_crossed] : std::exchange(queued_, {})) {
    const Link& link = links_[position];
    chassis_of_round_.insert(link.device.chassis);
    if (!uses_datapath_) {
      link.bridge->add_frame(link.device.ofport, bytes);
      continue;
    }
    KILN_TRY(send_to_datapath(link, bytes));
    if (watcher_) KILN_TRY(watcher_(link.device.chassis, has_crossed));
  }
  for (auto& [socket, bridge] : bridges_)
    if (bridge.has_queued()) KILN_TRY(bridge.barrier());
  return drain(receive);
}

Result<> Wire::drain(const Receive& receive) {
  for (std::size_t at = 0; at < links_.size(); ++at) KILN_TRY(read_frames(at, receive));
  return {};
}

void Wire::take(std::size_t position, std::string_view bytes, const Receive& receive) {
  const Link& link = links_[position];
  if (link.device.role == Role::loop) return queued_.push_back({position, std::string(bytes)});
  const std::optional<Frame> frame =
      network::decode(link.interface == kUnderlayInterface ? inside_tunnel(bytes) : bytes);
  const bool is_cable = link.device.role == Role::cable;
  const MacTable::Conversation conversation = frame ? frame->id : 0;
  // An answer that `receive` sends must not be flooded.
  if (is_cable)
    macs_.learn({link.interface, static_cast<Mac>(from_bytes(bytes.substr(kMacSize, kMacSize)))},
                link.device.chassis, conversation);
  if ((!frame || receive(link.interface, *frame)) && is_cable)
    switch_frame(link.interface, bytes, conversation, link.device.chassis);
}

Result<> Wire::read_frames(std::size_t position, const Receive& receive) {
  Link& link = links_[position];
  for (ssize_t count = std::ssize(buffer_); std::cmp_equal(count, buffer_.size());) {
    count = ::read(link.capture, buffer_.data(), buffer_.size());
    if (count < 0) return capture_failure(link.interface, errno);
    link.input.append(buffer_.data(), static_cast<std::size_t>(count));
  }
  std::string_view rest = link.input;
  if (!link.has_header && rest.size() < kCaptureHeaderSize) return {};
  if (!std::exchange(link.has_header, true)) rest.remove_prefix(kCaptureHeaderSize);
  while (rest.size() >= kRecordHeaderSize) {
    std::uint32_t size = 0;
    std::memcpy(&size, &rest[kRecordLengthOffset], sizeof size);
    if (rest.size() < kRecordHeaderSize + size) break;
    take(position, rest.substr(kRecordHeaderSize, size), receive);
    rest.remove_prefix(kRecordHeaderSize + size);
  }
  link.input.erase(0, link.input.size() - rest.size());
  return {};
}

}  // namespace kiln::checks
