#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/packets/openflow.h"
#include "checks/probes/probe.h"
#include "network/frame.h"
#include "sandbox/control.h"

namespace kiln::checks {

/// Sends and receives frames on the sandbox's dummy interfaces. Frames go in as OpenFlow messages, and come
/// out in a capture file for each interface. The switch would read only one frame from an interface in each
/// pass of its main loop, and a socket for each interface would make every pass slow.
///
/// Once the switch has answered a barrier, all that earlier frames have caused is in the files. This shows
/// that a frame was dropped without relying on a timeout.
class Wire {
 public:
  using Receive = std::function<void(const std::string& interface, const Frame& frame)>;

  /// An interface of Open vSwitch.
  struct Device {
    std::string name;
    std::string socket;   ///< the management socket of its bridge
    std::string capture;  ///< the file in its option `tx_pcap`
    std::uint32_t ofport = 0;
  };

  /// `vswitchd` must outlive this object.
  explicit Wire(sandbox::Control& vswitchd) : vswitchd_(vswitchd) {}
  Wire(const Wire&) = delete;
  Wire& operator=(const Wire&) = delete;
  ~Wire();

  Result<> connect(const std::string& interface, const Device& device);
  bool has(const std::string& interface) const { return positions_.contains(interface); }

  /// Queues a frame. The next flush() sends it.
  void send(const std::string& interface, const Frame& frame) { send(interface, encode(frame)); }
  void send(const std::string& interface, std::string_view bytes);
  /// Sends this frame alone, and leaves the queued ones for the next flush().
  Result<> send_now(const std::string& interface, const Frame& frame);
  /// From now on, every frame that arrives at this interface is sent back as it is.
  void reflect(const std::string& interface) { links_[positions_.at(interface)].reflects = true; }
  /// Lets the datapath receive the frames. That is slow, but leaves a flow there for each, which can be
  /// traced.
  void use_datapath(bool use) { uses_datapath_ = use; }
  bool uses_datapath() const { return uses_datapath_; }
  bool has_queued() const { return !queued_.empty(); }
  /// Sends the queued frames, and receives all that the switch made of them. `receive` may queue more.
  Result<> flush(const Receive& receive);
  /// Receives the frames that the switch has sent so far.
  Result<> drain(const Receive& receive);

 private:
  struct Link {
    std::string interface;
    Device device;
    OpenFlow* bridge = nullptr;
    int capture = -1;
    std::string input = {};
    bool has_header = false;
    bool reflects = false;
  };

  Result<> send_to_datapath(const Link& link, std::string_view bytes);
  Result<> read_frames(Link& link, const Receive& receive);

  sandbox::Control& vswitchd_;
  std::map<std::string, OpenFlow> bridges_;  ///< by Device::socket
  std::vector<Link> links_;
  std::map<std::string, std::size_t> positions_;
  std::vector<std::pair<std::size_t, std::string>> queued_;
  std::array<char, 8192> buffer_{};
  bool uses_datapath_ = false;
};

}  // namespace kiln::checks
