#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/packets/mac_table.h"
#include "checks/packets/openflow.h"
#include "checks/probes/probe.h"
#include "network/frame.h"
#include "sandbox/control.h"

namespace kiln::checks {

/// The network between the tunnel endpoints. Its frames are received without their tunnel headers.
inline constexpr const char* kUnderlayInterface = "the underlay";

/// What follows the Geneve or VXLAN header of a frame on the underlay, which has IPv4 and no VLAN tag.
std::string_view inside_tunnel(std::string_view bytes);

/// Sends and receives frames on the sandbox's dummy interfaces. Frames go in as OpenFlow messages, and come
/// out in a capture file for each interface. The switch would read only one frame from an interface in each
/// pass of its main loop, and a socket for each interface would make every pass slow.
///
/// Once the switch has answered a barrier, all that earlier frames have caused is in the files. This shows
/// that a frame was dropped without relying on a timeout. The wire is also the physical switch between the
/// chassis, so the same holds for a frame that passes several of them.
class Wire {
 public:
  /// Returns false if the frame does not fit the cable on which it was received.
  using Receive = std::function<bool(const std::string& interface, const Frame& frame)>;
  /// Is called after a datapath has processed a frame, which may have come from another chassis.
  using Watcher = std::function<Result<>(std::size_t chassis, bool has_crossed)>;

  enum class Role : std::uint8_t {
    host,
    loop,   ///< every frame that arrives is sent back as it is
    cable,  ///< the devices of all chassis with this interface are on one learning switch
  };
  /// An interface of Open vSwitch.
  struct Device {
    std::string name;
    std::string socket;   ///< the management socket of its bridge
    std::string capture;  ///< the file in its option `tx_pcap`
    Role role = Role::host;
    std::size_t chassis = 0;
    sandbox::Control* vswitchd = nullptr;  ///< must outlive the wire
    std::uint32_t ofport = 0;
  };

  Wire() = default;
  Wire(const Wire&) = delete;
  Wire& operator=(const Wire&) = delete;
  ~Wire();

  Result<> connect(const std::string& interface, const Device& device);
  bool has(const std::string& interface) const { return positions_.contains(interface); }
  /// From now on, the frames of this host enter that chassis.
  void move(const std::string& interface, std::size_t chassis) { seats_[interface] = chassis; }
  MacTable& macs() { return macs_; }
  /// Drops what the cables have learned, and the frames that are on their way.
  void forget_places() {
    macs_ = {};
    queued_.clear();
  }

  void start_round() {
    chassis_of_round_.clear();
    macs_.end_conversations();
  }
  /// The chassis to which flush() has sent a frame since start_round().
  const std::set<std::size_t>& chassis_of_round() const { return chassis_of_round_; }

  /// Queues a frame. The next flush() sends it.
  void send(const std::string& interface, const Frame& frame) { send(interface, encode(frame), frame.id); }
  void send(const std::string& interface, std::string_view bytes, MacTable::Conversation conversation);
  /// Sends this frame alone, and leaves the queued ones for the next flush().
  Result<> send_now(const std::string& interface, std::size_t chassis, const Frame& frame);
  /// Lets the datapath receive the frames. That is slow, but leaves a flow there for each, which can be
  /// traced.
  void use_datapath(bool use) { uses_datapath_ = use; }
  bool uses_datapath() const { return uses_datapath_; }
  void watch(Watcher watcher) { watcher_ = std::move(watcher); }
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
  };
  struct Queued {
    std::size_t link = 0;
    std::string bytes;
    bool has_crossed = false;
  };

  void switch_frame(const std::string& interface, std::string_view bytes, MacTable::Conversation conversation,
                    std::optional<std::size_t> from);
  static Result<> send_to_datapath(const Link& link, std::string_view bytes);
  void take(std::size_t position, std::string_view bytes, const Receive& receive);
  Result<> read_frames(std::size_t position, const Receive& receive);

  std::map<std::string, OpenFlow> bridges_;  ///< by Device::socket
  std::vector<Link> links_;
  std::map<std::string, std::map<std::size_t, std::size_t>> positions_;  ///< by interface, then by chassis
  std::map<std::string, std::size_t> seats_;                             ///< the chassis of each host
  MacTable macs_;
  std::vector<Queued> queued_;
  std::set<std::size_t> chassis_of_round_;
  std::array<char, 8192> buffer_{};
  Watcher watcher_;
  bool uses_datapath_ = false;
};

}  // namespace kiln::checks
