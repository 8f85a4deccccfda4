#include "checks/wire.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "base/text.h"
#include "ovsdb/deadline.h"

namespace kiln::checks {
namespace {

/// A dummy interface queues at most 100 frames.
constexpr std::size_t kMostQueuedFrames = 90;
/// One pass of the switch's main loop visits every interface, and takes so many commands from a connection.
constexpr std::size_t kCommandsPerPass = 10;
constexpr std::size_t kMostConnections = 10;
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

Result<> Wire::open(const std::string& interface, const std::string& device, const std::string& capture) {
  const int descriptor = ::open(capture.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return capture_failure(interface, errno);
  links_.push_back({interface, device, descriptor});
  return {};
}

Result<> Wire::connect(const std::string& interface, const std::string& device, const std::string& capture) {
  KILN_TRY(open(interface, device, capture));
  positions_[interface] = links_.size() - 1;
  return {};
}

Result<> Wire::add_lane(const std::string& interface, const std::string& device, const std::string& capture) {
  KILN_TRY(open(interface, device, capture));
  links_.back().is_lane = true;
  links_[positions_.at(interface)].lanes.push_back(links_.size() - 1);
  return {};
}

void Wire::send(const std::string& interface, std::string_view bytes) {
  const std::size_t own = positions_.at(interface);
  const auto length_at = [&](std::size_t at) { return queued_.contains(at) ? queued_.at(at).size() : 0; };
  std::size_t shortest = own;
  for (const std::size_t lane : links_[own].lanes)
    if (length_at(lane) < length_at(shortest)) shortest = lane;
  queued_[shortest].push_back(hexadecimal(bytes));
}

/// The switch gets all commands before it has to answer, so that it needs few passes for them.
Result<> Wire::inject(std::span<const std::vector<std::string>> commands) {
  const std::string command = "netdev-dummy/receive";
  while (!commands.empty()) {
    const std::size_t count = std::min(commands.size(), kMostConnections * kCommandsPerPass);
    for (std::size_t at = 0; at < count; ++at) {
      if (at / kCommandsPerPass == vswitchd_.size()) {
        KILN_TRY_ASSIGN(sandbox::Control added, sandbox::Control::connect(sandbox_, "ovs-vswitchd"));
        vswitchd_.push_back(std::move(added));
      }
      KILN_TRY(vswitchd_[at / kCommandsPerPass].send(command, commands[at]));
    }
    for (std::size_t at = 0; at < count; ++at) KILN_TRY(vswitchd_[at / kCommandsPerPass].receive(command));
    commands = commands.subspan(count);
  }
  return {};
}

Result<> Wire::flush(const Receive& receive) {
  const auto queued = std::exchange(queued_, {});
  for (std::size_t first = 0;; first += kMostQueuedFrames) {
    const std::string marker = hexadecimal(encode({.source_mac = 2, .destination_mac = 4, .id = ++marker_}));
    std::vector<std::vector<std::string>> commands;
    for (const auto& [position, frames] : queued) {
      if (first >= frames.size()) continue;
      std::vector<std::string> arguments{links_[position].device};
      for (std::size_t at = first; at < std::min(frames.size(), first + kMostQueuedFrames); ++at)
        arguments.push_back(frames[at]);
      arguments.push_back(marker);
      commands.push_back(std::move(arguments));
      awaited_.insert(position);
    }
    KILN_TRY(inject(commands));
    if (awaited_.empty()) return drain(receive);
    KILN_TRY(await_markers(receive));
  }
}

Result<> Wire::await_markers(const Receive& receive) {
  const ovsdb::Deadline deadline(std::chrono::minutes(2));
  for (std::chrono::microseconds pause{20}; !awaited_.empty();) {
    const std::size_t position = *awaited_.begin();
    KILN_TRY(read_frames(position, receive));
    if (!awaited_.contains(position)) continue;
    if (deadline.left().count() == 0)
      return fail(ErrorCode::timed_out,
                  "the sandbox's switch does not forward the frames of " + links_[position].interface);
    std::this_thread::sleep_for(pause);
    pause = std::min(pause + (pause / 4), std::chrono::microseconds(20'000));
    // This fails if the switch has died.
    if (pause > std::chrono::milliseconds(10)) KILN_TRY(vswitchd_.front().call("version"));
  }
  return {};
}

Result<> Wire::drain(const Receive& receive) {
  for (std::size_t position = 0; position < links_.size(); ++position)
    KILN_TRY(read_frames(position, receive));
  return {};
}

Result<> Wire::read_frames(std::size_t position, const Receive& receive) {
  Link& link = links_[position];
  std::array<char, 8192> buffer{};
  for (ssize_t count = buffer.size(); std::cmp_equal(count, buffer.size());) {
    count = ::read(link.capture, buffer.data(), buffer.size());
    if (count < 0) return capture_failure(link.interface, errno);
    link.input.append(buffer.data(), static_cast<std::size_t>(count));
  }
  std::string_view rest = link.input;
  if (!link.has_header && rest.size() < kCaptureHeaderSize) return {};
  if (!std::exchange(link.has_header, true)) rest.remove_prefix(kCaptureHeaderSize);
  while (rest.size() >= kRecordHeaderSize) {
    std::uint32_t size = 0;
    std::memcpy(&size, &rest[kRecordLengthOffset], sizeof size);
    if (rest.size() < kRecordHeaderSize + size) break;
    const std::string_view bytes = rest.substr(kRecordHeaderSize, size);
    const std::optional<Frame> frame = decode(bytes);
    if (frame && frame->kind == Frame::Kind::marker) {
      if (frame->id == marker_) awaited_.erase(position);
    } else if (link.reflects) {
      send(link.interface, bytes);
    } else if (frame && !link.is_lane) {
      receive(link.interface, *frame);
    }
    rest.remove_prefix(kRecordHeaderSize + size);
  }
  link.input.erase(0, link.input.size() - rest.size());
  return {};
}

}  // namespace kiln::checks
