#include "sandbox/control.h"

#include <chrono>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/json_text.h"
#include "base/seams.h"
#include "base/text.h"
#include "ovsdb/deadline.h"

namespace kiln::sandbox {
namespace {

/// A daemon answers only between two computations, and those take long on a large network.
constexpr Duration kControlTimeout = std::chrono::minutes(10);

}  // namespace

Result<Control> Control::connect(const Sandbox& sandbox, const std::string& daemon) {
  const std::string stem = sandbox.directory + '/' + daemon;
  KILN_TRY_ASSIGN(const std::string pid, SystemFileIo().read(stem + ".pid"));
  KILN_TRY_ASSIGN(auto stream, ovsdb::Stream::connect(stem + '.' + std::string(trim(pid)) + ".ctl",
                                                      ovsdb::Deadline(kControlTimeout)));
  return Control(std::move(stream));
}

Result<std::string> Control::call(const std::string& command, const std::vector<std::string>& arguments) {
  KILN_TRY(send(command, arguments));
  return receive(command);
}

Result<> Control::send(const std::string& command, const std::vector<std::string>& arguments) {
  const nlohmann::json request{{"id", 0}, {"method", command}, {"params", arguments}};
  return stream_->write(json_line(request), ovsdb::Deadline(kControlTimeout));
}

Result<std::string> Control::receive(const std::string& command) {
  const ovsdb::Deadline deadline(kControlTimeout);
  std::optional<std::string> message;
  while (!message) {
    if (unread_.empty()) {
      KILN_TRY_ASSIGN(unread_, stream_->read_some(deadline));
    }
    KILN_TRY_ASSIGN(message, framing_.take(unread_));
  }
  const auto reply = nlohmann::json::parse(*message, nullptr, false);
  if (const auto result = reply.find("result"); result != reply.end() && result->is_string())
    return result->get<std::string>();
  const auto error = reply.find("error");
  const std::string why = error != reply.end() && error->is_string() ? error->get<std::string>() : *message;
  return fail(ErrorCode::failed, '`' + command + "` failed: " + std::string(trim(why)));
}

}  // namespace kiln::sandbox
