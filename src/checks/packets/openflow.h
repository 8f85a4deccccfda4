#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/error.h"
#include "ovsdb/stream.h"

namespace kiln::checks {

/// An OpenFlow 1.3 connection that hands frames and commands to a bridge.
class OpenFlow {
 public:
  /// It connects on first use.
  explicit OpenFlow(std::string socket) : socket_(std::move(socket)) {}

  /// Queues a packet-out message: the flow tables treat the frame as if it had arrived on this port.
  void add_frame(std::uint32_t in_port, std::string_view frame);
  /// Queues a message that empties one zone of connection tracking.
  void add_zone_flush(std::uint16_t zone);
  bool has_queued() const { return !output_.empty(); }
  /// Sends the queued messages, and returns when the bridge has processed them.
  Result<> barrier();

 private:
  Result<std::string> receive(const ovsdb::Deadline& deadline);

  std::string socket_;
  std::unique_ptr<ovsdb::Stream> stream_;
  std::chrono::steady_clock::time_point last_used_;
  std::string output_;
  std::string input_;
};

}  // namespace kiln::checks
