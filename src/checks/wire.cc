#include "checks/wire.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/error.h"
#include "base/ip.h"
#include "checks/frame.h"
#include "ovsdb/deadline.h"

namespace kiln::checks {
namespace {

/// On the socket, each frame follows its length.
std::string with_length(const Frame& frame) {
  const std::string bytes = encode(frame);
  return to_bytes(bytes.size(), 2) + bytes;
}

std::unexpected<Error> socket_failure(const std::string& interface, int number) {
  return fail(ErrorCode::unreachable, "the connection to the sandbox's interface for " + interface +
                                          " failed: " + std::generic_category().message(number));
}

}  // namespace

Wire::~Wire() {
  for (const pollfd& descriptor : descriptors_) ::close(descriptor.fd);
}

Result<> Wire::connect(const std::string& interface, const std::string& socket) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  socket.copy(address.sun_path, sizeof address.sun_path - 1);
  const int descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (descriptor < 0) return socket_failure(interface, errno);
  if (::connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    const int number = errno;
    ::close(descriptor);
    return socket_failure(interface, number);
  }
  positions_[interface] = sockets_.size();
  sockets_.push_back({interface});
  descriptors_.push_back({descriptor, POLLIN, 0});
  return {};
}

void Wire::send(const std::string& interface, const Frame& frame) {
  queued_[positions_.at(interface)] += with_length(frame);
}

Result<> Wire::flush(const Receive& receive) {
  std::set<std::size_t> positions;
  for (const auto& [position, bytes] : std::exchange(queued_, {})) {
    sockets_[position].output += bytes;
    positions.insert(position);
  }
  return round_trip(positions, receive);
}

Result<> Wire::drain(const Receive& receive) {
  std::set<std::size_t> positions;
  for (const auto& [interface, position] : positions_) positions.insert(position);
  return round_trip(positions, receive);
}

Result<> Wire::round_trip(const std::set<std::size_t>& positions, const Receive& receive) {
  const ovsdb::Deadline deadline(std::chrono::minutes(2));
  awaited_ = positions;
  const std::string marker = with_length({.source_mac = 2, .destination_mac = 4, .id = ++marker_});
  for (const std::size_t position : positions) {
    sockets_[position].output += marker;
    descriptors_[position].events = POLLIN | POLLOUT;
  }
  while (!awaited_.empty()) {
    if (deadline.left().count() == 0)
      return fail(ErrorCode::timed_out, "the sandbox's switch does not forward the frames of " +
                                            sockets_[*awaited_.begin()].interface);
    KILN_TRY(wait(receive));
  }
  return {};
}

Result<> Wire::wait(const Receive& receive) {
  if (::poll(descriptors_.data(), descriptors_.size(), 1000) <= 0) return {};
  for (std::size_t position = 0; position < descriptors_.size(); ++position)
    if (descriptors_[position].revents != 0) KILN_TRY(transfer(position, receive));
  return {};
}

Result<> Wire::transfer(std::size_t position, const Receive& receive) {
  Socket& socket = sockets_[position];
  pollfd& descriptor = descriptors_[position];
  if ((descriptor.revents & POLLOUT) != 0) {
    const ssize_t sent = ::send(descriptor.fd, socket.output.data(), socket.output.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN && errno != EINTR) return socket_failure(socket.interface, errno);
    if (sent > 0) socket.output.erase(0, static_cast<std::size_t>(sent));
    if (socket.output.empty()) descriptor.events = POLLIN;
  }
  if ((descriptor.revents & ~POLLOUT) == 0) return {};
  std::array<char, 8192> buffer{};
  const ssize_t count = ::recv(descriptor.fd, buffer.data(), buffer.size(), 0);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return {};
  if (count <= 0) return socket_failure(socket.interface, count == 0 ? ECONNRESET : errno);
  socket.input.append(buffer.data(), static_cast<std::size_t>(count));
  std::string_view rest = socket.input;
  while (rest.size() >= 2) {
    const auto size = static_cast<std::size_t>(from_bytes(rest.substr(0, 2)));
    if (rest.size() < 2 + size) break;
    const std::optional<Frame> frame = decode(rest.substr(2, size));
    rest.remove_prefix(2 + size);
    if (frame && frame->kind != Frame::Kind::marker) receive(socket.interface, *frame);
    if (frame && frame->kind == Frame::Kind::marker && frame->id == marker_) awaited_.erase(position);
  }
  socket.input.erase(0, socket.input.size() - rest.size());
  return {};
}

}  // namespace kiln::checks
