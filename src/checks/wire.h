#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "checks/frame.h"
#include "sandbox/control.h"

namespace kiln::checks {

/// Sends and receives frames on the sandbox's dummy interfaces. Frames go in through the control socket of
/// ovs-vswitchd, and come out in a capture file for each interface. A socket for each interface would make
/// every pass of its main loop slow.
///
/// The switch processes the frames of an interface in order, and sends a marker back on the interface that it
/// came from. So once a marker has returned, all that earlier frames have caused is in the files. This shows
/// that a frame was dropped without relying on a timeout.
class Wire {
 public:
  using Receive = std::function<void(const std::string& interface, const Frame& frame)>;

  /// `sandbox` must outlive this object.
  explicit Wire(const sandbox::Sandbox& sandbox) : sandbox_(sandbox) {}
  Wire(const Wire&) = delete;
  Wire& operator=(const Wire&) = delete;
  ~Wire();

  /// `device` is the name in Open vSwitch, and `capture` the file in its option `tx_pcap`.
  Result<> connect(const std::string& interface, const std::string& device, const std::string& capture);
  /// Adds a device whose frames the switch takes for those of a connected interface. The switch reads one
  /// frame from each device in a pass of its main loop, so this makes a busy interface faster.
  Result<> add_lane(const std::string& interface, const std::string& device, const std::string& capture);
  bool has(const std::string& interface) const { return positions_.contains(interface); }

  /// Queues a frame. The next flush() sends it.
  void send(const std::string& interface, const Frame& frame) { send(interface, encode(frame)); }
  void send(const std::string& interface, std::string_view bytes);
  /// From now on, every frame that arrives at this interface is sent back as it is.
  void reflect(const std::string& interface) { links_[positions_.at(interface)].reflects = true; }
  bool has_queued() const { return !queued_.empty(); }
  /// Sends the queued frames, and receives all that the switch made of them. `receive` may queue more.
  Result<> flush(const Receive& receive);
  /// Receives the frames that the switch has sent so far.
  Result<> drain(const Receive& receive);

 private:
  struct Link {
    std::string interface;
    std::string device;
    int capture = -1;
    std::string input = {};
    bool has_header = false;
    bool reflects = false;
    bool is_lane = false;
    std::vector<std::size_t> lanes = {};
  };

  Result<> open(const std::string& interface, const std::string& device, const std::string& capture);
  Result<> inject(std::span<const std::vector<std::string>> commands);
  Result<> await_markers(const Receive& receive);
  Result<> read_frames(std::size_t position, const Receive& receive);

  const sandbox::Sandbox& sandbox_;
  std::vector<sandbox::Control> vswitchd_;
  std::vector<Link> links_;
  std::map<std::string, std::size_t> positions_;
  std::map<std::size_t, std::vector<std::string>> queued_;  ///< in hexadecimal
  std::set<std::size_t> awaited_;
  std::uint16_t marker_ = 0;
};

}  // namespace kiln::checks
