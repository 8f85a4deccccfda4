#include "ovsdb/rpc.h"

#include <utility>

namespace kiln::ovsdb {

Result<Message> Rpc::call(const std::string& method, const std::string& parameters,
                          const Deadline& deadline) {
  KILN_TRY_ASSIGN(const std::string id, start(method, parameters));
  return finish(id, deadline);
}

Result<std::string> Rpc::start(const std::string& method, const std::string& parameters) {
  if (broken_) return std::unexpected(*broken_);
  if (!is_utf8(parameters)) return fail(ErrorCode::failed, "a string for the database is not valid UTF-8");
  std::string id = std::to_string(next_id_++);
  unsent_ += R"({"id":)" + id + R"(,"method":")" + method + R"(","params":)" + parameters + "}";
  answers_[id];
  return id;
}

Result<> Rpc::flush(const Deadline& deadline) {
  if (!broken_ && !unsent_.empty())
    if (const Result<> sent = send(std::exchange(unsent_, {}), deadline); !sent) broken_ = sent.error();
  if (broken_) return std::unexpected(*broken_);
  return {};
}

Result<Message> Rpc::finish(const std::string& id, const Deadline& deadline) {
  if (!broken_)
    if (const Result<> came = await(answers_[id], deadline); !came) broken_ = came.error();
  if (broken_) return std::unexpected(*broken_);
  return std::move(*answers_.extract(id).mapped());
}

Result<> Rpc::await(const std::optional<Message>& answer, const Deadline& deadline) {
  if (!unsent_.empty()) KILN_TRY(send(std::exchange(unsent_, {}), deadline));
  while (!answer) {
    KILN_TRY_ASSIGN(Message message, next_message(deadline));
    KILN_TRY(handle(std::move(message), deadline));
  }
  return {};
}

Result<std::optional<Message>> Rpc::next_notification(Duration wait) {
  if (!broken_)
    if (const Result<> listened = listen(Deadline(wait)); !listened) broken_ = listened.error();
  if (broken_) return std::unexpected(*broken_);
  if (notifications_.empty()) return std::nullopt;
  Message first = std::move(notifications_.front());
  notifications_.pop_front();
  return first;
}

Result<> Rpc::listen(const Deadline& deadline) {
  constexpr Duration kEchoTimeout{5000};
  while (notifications_.empty()) {
    KILN_TRY_ASSIGN(std::optional<std::string> text, framing_.take(unread_));
    if (text) {
      KILN_TRY_ASSIGN(Message message, Message::parse(std::move(*text)));
      KILN_TRY(handle(std::move(message), Deadline(kEchoTimeout)));
      continue;
    }
    KILN_TRY_ASSIGN(unread_, stream_->read_available(deadline.left()));
    if (unread_.empty()) break;
    bytes_read_ += unread_.size();
  }
  return {};
}

Result<> Rpc::handle(Message message, const Deadline& deadline) {
  if (message.method() == "echo") return send(message.echo_answer(), deadline);
  if (!message.method().empty()) {
    if (keeps_notifications_) notifications_.push_back(std::move(message));
  } else if (const auto awaited = answers_.find(message.id());
             awaited != answers_.end() && !awaited->second) {
    awaited->second = std::move(message);
  }
  return {};
}

Result<> Rpc::send(const std::string& text, const Deadline& deadline) {
  bytes_written_ += text.size();
  return stream_->write(text, deadline);
}

Result<Message> Rpc::next_message(const Deadline& deadline) {
  for (;;) {
    KILN_TRY_ASSIGN(std::optional<std::string> text, framing_.take(unread_));
    if (text) return Message::parse(std::move(*text));
    KILN_TRY_ASSIGN(unread_, stream_->read_some(deadline));
    bytes_read_ += unread_.size();
  }
}

}  // namespace kiln::ovsdb
