#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.h"
#include "ovsdb/deadline.h"
#include "ovsdb/framing.h"
#include "ovsdb/reply.h"
#include "ovsdb/stream.h"

namespace kiln::ovsdb {

/// JSON-RPC 1.0 over a stream (RFC 7047, 4). While it waits it answers the server's
/// echo requests, and drops notifications and answers to other requests. After its first error with the
/// stream every call gives the same error.
class Rpc {
 public:
  explicit Rpc(std::unique_ptr<Stream> stream) : stream_(std::move(stream)) {}

  /// The answer with this request's id: the result, or the server's own error in `Message::error`.
  /// failed, with nothing sent, when `parameters`, a JSON text, are not UTF-8.
  Result<Message> call(const std::string& method, const std::string& parameters, const Deadline& deadline);

  /// call() in two halves, so that several requests can be under way. start() returns the request's id, and
  /// the next finish() sends it.
  Result<std::string> start(const std::string& method, const std::string& parameters);
  /// Sends the started requests now, instead of with the next finish().
  Result<> flush(const Deadline& deadline);
  Result<Message> finish(const std::string& id, const Deadline& deadline);

  /// From now on, notifications are kept for next_notification() instead of being dropped.
  void keep_notifications() { keeps_notifications_ = true; }
  /// Answers echo requests until a notification arrives. Returns nothing if there is none within `wait`.
  Result<std::optional<Message>> next_notification(Duration wait);

  std::uint64_t bytes_written() const { return bytes_written_; }
  std::uint64_t bytes_read() const { return bytes_read_; }

 private:
  Result<> await(const std::optional<Message>& answer, const Deadline& deadline);
  Result<> listen(const Deadline& deadline);
  Result<> handle(Message message, const Deadline& deadline);
  Result<> send(const std::string& text, const Deadline& deadline);
  Result<Message> next_message(const Deadline& deadline);

  std::unique_ptr<Stream> stream_;
  Framing framing_;
  std::string_view unread_;  ///< in the stream's buffer
  std::string unsent_;
  std::int64_t next_id_ = 1;
  std::optional<Error> broken_;
  bool keeps_notifications_ = false;
  std::deque<Message> notifications_;
  std::map<std::string, std::optional<Message>> answers_;  ///< to the requests that are under way, by id
  std::uint64_t bytes_written_ = 0;
  std::uint64_t bytes_read_ = 0;
};

}  // namespace kiln::ovsdb
