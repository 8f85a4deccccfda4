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
    if (message.method() == "echo") {
      KILN_TRY(send(message.echo_answer(), deadline));
      continue;
    }
    if (message.method().empty() && message.id() == id) return message;
  }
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
