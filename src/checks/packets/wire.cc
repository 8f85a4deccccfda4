#include "checks/packets/wire.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <optional>
#include <system_error>
#include <utility>

#include "base/text.h"

namespace kiln::checks {
namespace {

/// See pcap-savefile(5).
constexpr std::size_t kCaptureHeaderSize = 24, kRecordHeaderSize = 16, kRecordLengthOffset = 8;

std::unexpected<Error> capture_failure(const std::string& interface, int number) {
  return fail(ErrorCode::unreachable, "cannot read the frames of the sandbox's interface for " + interface +
                                          ": " + std::generic_category().message(number));
}

}  // namespace

Wire::~Wire() {
  for (const Link& link : links_) ::close(link.capture);
}

Result<> Wire::connect(const std::string& interface, const Device& device) {
  const int descriptor = ::open(device.capture.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return capture_failure(interface, errno);
  positions_[interface] = links_.size();
  links_.push_back(
      {interface, device, &bridges_.try_emplace(device.socket, device.socket).first->second, descriptor});
  return {};
}

void Wire::send(const std::string& interface, std::string_view bytes) {
  queued_.emplace_back(positions_.at(interface), bytes);
}

/// A barrier covers only the switch. Probes that pass through ovn-controller are followed by a packet that it
/// must reject; once that is answered too, a missing packet is a dropped one.
///
/// A whole pass of the switch's main loop lies between two barriers, and each pass reads every interface.
Result<> Wire::send_to_datapath(const Link& link, std::string_view bytes) {
  KILN_TRY(vswitchd_.call("netdev-dummy/receive", {link.device.name, hexadecimal(bytes)}));
  KILN_TRY(link.bridge->barrier());
  return link.bridge->barrier();
}

Result<> Wire::send_now(const std::string& interface, const Frame& frame) {
  const Link& link = links_[positions_.at(interface)];
  if (uses_datapath_) return send_to_datapath(link, encode(frame));
  link.bridge->add_frame(link.device.ofport, encode(frame));
  return link.bridge->barrier();
}

Result<> Wire::flush(const Receive& receive) {
  for (const auto& [position, bytes] : std::exchange(queued_, {})) {
    const Link& link = links_[position];
    if (uses_datapath_)
      KILN_TRY(send_to_datapath(link, bytes));
    else
      link.bridge->add_frame(link.device.ofport, bytes);
  }
  for (auto& [socket, bridge] : bridges_)
    if (bridge.has_queued()) KILN_TRY(bridge.barrier());
  return drain(receive);
}

Result<> Wire::drain(const Receive& receive) {
  for (Link& link : links_) KILN_TRY(read_frames(link, receive));
  return {};
}

Result<> Wire::read_frames(Link& link, const Receive& receive) {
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
    const std::string_view bytes = rest.substr(kRecordHeaderSize, size);
    if (link.reflects)
      send(link.interface, bytes);
    else if (const std::optional<Frame> frame = network::decode(bytes))
      receive(link.interface, *frame);
    rest.remove_prefix(kRecordHeaderSize + size);
  }
  link.input.erase(0, link.input.size() - rest.size());
  return {};
}

}  // namespace kiln::checks
