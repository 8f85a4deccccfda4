#pragma once

#include <poll.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/frame.h"

namespace kiln::checks {

/// The sockets of the sandbox's dummy interfaces, by name.
///
/// The switch sends a marker back on the interface that it came from, and each interface is first in, first
/// out in both directions. So once a marker has returned, the switch has processed all earlier frames from
/// that interface, and all frames that it had queued for the interface have arrived. This shows that a frame
/// was dropped without relying on a timeout.
class Wire {
 public:
  using Receive = std::function<void(const std::string& interface, const Frame& frame)>;

  Wire() = default;
  Wire(const Wire&) = delete;
  Wire& operator=(const Wire&) = delete;
  ~Wire();

  Result<> connect(const std::string& interface, const std::string& socket);
  bool has(const std::string& interface) const { return positions_.contains(interface); }

  /// Queues a frame. The next flush() sends it.
  void send(const std::string& interface, const Frame& frame);
  bool has_queued() const { return !queued_.empty(); }
  /// Sends the queued frames, and returns when the switch has processed them. `receive` may queue more.
  Result<> flush(const Receive& receive);
  /// Returns when every frame that the switch has queued for any interface has been received.
  Result<> drain(const Receive& receive);
  /// Receives the frames that arrive next, or returns after a second without any.
  Result<> wait(const Receive& receive);

 private:
  struct Socket {
    std::string interface;
    std::string input = {};
    std::string output = {};
  };

  Result<> round_trip(const std::set<std::size_t>& positions, const Receive& receive);
  Result<> transfer(std::size_t position, const Receive& receive);

  std::vector<Socket> sockets_;
  std::vector<pollfd> descriptors_;
  std::map<std::string, std::size_t> positions_;
  std::map<std::size_t, std::string> queued_;
  std::set<std::size_t> awaited_;
  std::uint32_t marker_ = 0;
};

}  // namespace kiln::checks
