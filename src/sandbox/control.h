#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.h"
#include "ovsdb/framing.h"
#include "ovsdb/stream.h"
#include "sandbox/sandbox.h"

namespace kiln::sandbox {

/// A connection to a daemon's control socket. It sends the commands of ovs-appctl(8) without starting a
/// process for each.
class Control {
 public:
  /// `daemon` is ovn-northd, ovn-controller or ovs-vswitchd.
  static Result<Control> connect(const Sandbox& sandbox, const std::string& daemon);

  /// Returns the command's output.
  Result<std::string> call(const std::string& command, const std::vector<std::string>& arguments = {});
  /// Sends a command without waiting. Each needs a later receive(), which returns its output.
  Result<> send(const std::string& command, const std::vector<std::string>& arguments);
  Result<std::string> receive(const std::string& command);

 private:
  explicit Control(std::unique_ptr<ovsdb::Stream> stream) : stream_(std::move(stream)) {}

  std::unique_ptr<ovsdb::Stream> stream_;
  ovsdb::Framing framing_;
  std::string_view unread_;  ///< in the buffer of `stream_`
};

}  // namespace kiln::sandbox
