#include "ovsdb/rpc.h"

namespace kiln::ovsdb {

Result<Message> Rpc::call(const std::string& method, const std::string& parameters,
                          const Deadline& deadline) {
  if (broken_) return std::unexpected(*broken_);
  if (!is_utf8(parameters)) return fail(ErrorCode::failed, "a string for the database is not valid UTF-8");
  const std::string id = std::to_string(next_id_++);
  const std::string request =
      R"({"id":)" + id + R"(,"method":")" + method + R"(","params":)" + parameters + "}";
  auto answer = converse(request, id, deadline);
  if (!answer) broken_ = answer.error();
  return answer;
}

Result<Message> Rpc::converse(const std::string& request, const std::string& id, const Deadline& deadline) {
  KILN_TRY(send(request, deadline));
  for (;;) {
    KILN_TRY_ASSIGN(Message message, next_message(deadline));
    if (message.method().empty() && message.id() == id) return message;
    KILN_TRY(handle(std::move(message), deadline));
  }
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
    KILN_TRY_ASSIGN(const std::optional<std::string> text, framing_.take(unread_));
    if (text) {
      KILN_TRY_ASSIGN(Message message, Message::parse(*text));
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
  if (keeps_notifications_ && !message.method().empty()) notifications_.push_back(std::move(message));
  return {};
}

Result<> Rpc::send(const std::string& text, const Deadline& deadline) {
  bytes_written_ += text.size();
  return stream_->write(text, deadline);
}

Result<Message> Rpc::next_message(const Deadline& deadline) {
  for (;;) {
    KILN_TRY_ASSIGN(const std::optional<std::string> text, framing_.take(unread_));
    if (text) return Message::parse(*text);
    KILN_TRY_ASSIGN(unread_, stream_->read_some(deadline));
    bytes_read_ += unread_.size();
  }
}

}  // namespace kiln::ovsdb
