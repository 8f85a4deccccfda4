#include "ovsdb/stream.h"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/system/system_error.hpp>
#include <cerrno>
#include <optional>
#include <utility>
#include <vector>

namespace kiln::ovsdb {
namespace {

namespace asio = boost::asio;
using Protocol = asio::generic::stream_protocol;
using Outcome = std::optional<boost::system::error_code>;

constexpr std::size_t kReadSize = std::size_t{256} * 1024;  // a socket's buffer holds about 200 KiB
constexpr std::size_t kLongestPath = 107;                   // unix(7), sun_path; Asio throws on more

std::unexpected<Error> refused(const boost::system::error_code& error, const std::string& doing) {
  if (error == asio::error::eof) return fail(ErrorCode::unreachable, "the server closed the connection");
  const bool denied = error == boost::system::errc::permission_denied;
  return fail(denied ? ErrorCode::denied : ErrorCode::unreachable, doing + ": " + error.message());
}

class AsioStream : public Stream {
 public:
  AsioStream() : socket_(context_), read_(kReadSize) {}

  Result<> open(const Protocol::endpoint& endpoint, const std::string& doing, const Deadline& deadline) {
    Outcome outcome;
    socket_.async_connect(endpoint, [&](const auto& error) { outcome = error; });
    KILN_TRY(finish(outcome, deadline, doing));
    close_on_exec();
    return {};
  }

  /// Each request waits for its reply, so Nagle's algorithm would only add delay.
  void disable_delay() {
    const int on = 1;
    ::setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  }

  Result<> assign(int descriptor) {
    boost::system::error_code error;
    socket_.assign(Protocol(AF_UNIX, 0), descriptor, error);
    if (error) return refused(error, "cannot take over the connection");
    close_on_exec();
    return {};
  }

  Result<> write(std::string_view bytes, const Deadline& deadline) override {
    while (!bytes.empty()) {
      const ssize_t sent =
          ::send(socket_.native_handle(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
      if (sent >= 0)
        bytes.remove_prefix(static_cast<std::size_t>(sent));
      else if (errno == EAGAIN || errno == EINTR)
        KILN_TRY(await_room(deadline));
      else
        return refused({errno, boost::system::system_category()}, "cannot send to the server");
    }
    return {};
  }

  Result<std::string_view> read_some(const Deadline& deadline) override {
    if (!read_ahead_.empty()) return returned_ = std::exchange(read_ahead_, {});
    Outcome outcome;
    std::size_t count = 0;
    socket_.async_read_some(asio::buffer(read_), [&](const auto& error, std::size_t got) {
      outcome = error;
      count = got;
    });
    KILN_TRY(finish(outcome, deadline, "cannot receive from the server"));
    return std::string_view(read_.data(), count);
  }

  Result<std::string_view> read_available(Duration wait) override {
    if (!socket_.is_open()) return fail(ErrorCode::unreachable, "the connection is closed");
    pollfd readable{.fd = socket_.native_handle(), .events = POLLIN, .revents = 0};
    if (read_ahead_.empty() && ::poll(&readable, 1, static_cast<int>(Deadline(wait).left().count())) <= 0)
      return std::string_view();
    return read_some(Deadline(std::chrono::seconds(10)));
  }

 private:
  /// Who may give up is asked now and then.
  static constexpr Duration kAsk{100};

  /// ovsdb-server reads nothing from a client while it cannot send to it, so this reads ahead as it waits.
  Result<> await_room(const Deadline& deadline) {
    if (deadline.left() == Duration{0}) {
      boost::system::error_code ignored;
      socket_.close(ignored);
      return fail(ErrorCode::timed_out, deadline.why_passed());
    }
    pollfd ready{.fd = socket_.native_handle(), .events = POLLIN | POLLOUT, .revents = 0};
    ::poll(&ready, 1, static_cast<int>(std::min(deadline.left(), kAsk).count()));
    if ((ready.revents & POLLIN) == 0) return {};
    std::vector<char> bytes(kReadSize);
    const ssize_t count = ::recv(ready.fd, bytes.data(), bytes.size(), MSG_DONTWAIT);
    if (count == 0) return refused(asio::error::eof, "");
    if (count > 0) read_ahead_.append(bytes.data(), static_cast<std::size_t>(count));
    return {};
  }

  /// Runs until the one operation under way has its outcome; gives it up when the time has passed.
  Result<> finish(Outcome& outcome, const Deadline& deadline, const std::string& doing) {
    do {
      context_.restart();
      context_.run_for(deadline.may_be_given_up() ? std::min(deadline.left(), kAsk) : deadline.left());
    } while (!outcome && deadline.left() > Duration{0});
    if (!outcome) {
      boost::system::error_code ignored;
      socket_.close(ignored);
      context_.restart();
      context_.run();  // the handler refers to the caller's locals: let it finish
      return fail(ErrorCode::timed_out, deadline.why_passed());
    }
    if (*outcome) return refused(*outcome, doing);
    return {};
  }

  /// Asio does not; no child of ours is to hold a connection open.
  void close_on_exec() { ::fcntl(socket_.native_handle(), F_SETFD, FD_CLOEXEC); }

  asio::io_context context_{1};
  Protocol::socket socket_;
  std::vector<char> read_;
  std::string read_ahead_;
  std::string returned_;  ///< what read_some() last took from read_ahead_
};

/// Asio would take anything, and then fail in other places.
bool is_stream_socket(int descriptor) {
  int type = 0;
  socklen_t size = sizeof type;
  return ::getsockopt(descriptor, SOL_SOCKET, SO_TYPE, &type, &size) == 0 && type == SOCK_STREAM;
}

/// Asio throws when it gets no descriptors for its reactor.
Result<std::unique_ptr<AsioStream>> make_stream() try {
  return std::make_unique<AsioStream>();
} catch (const boost::system::system_error& error) {
  return fail(ErrorCode::failed, std::string("cannot create a connection: ") + error.what());
}

}  // namespace

Result<std::unique_ptr<Stream>> Stream::connect(const std::string& unix_socket, const Deadline& deadline) {
  if (unix_socket.size() > kLongestPath)
    return fail(ErrorCode::failed, "the socket path is longer than 107 bytes: " + unix_socket);
  KILN_TRY_ASSIGN(auto stream, make_stream());
  const asio::local::stream_protocol::endpoint endpoint(unix_socket);
  KILN_TRY(stream->open(endpoint, "cannot connect to " + unix_socket, deadline));
  return stream;
}

Result<std::unique_ptr<Stream>> Stream::connect(const std::string& host, int port, const Deadline& deadline) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICSERV;
  addrinfo* first = nullptr;
  if (const int error = ::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &first); error != 0)
    return fail(ErrorCode::unreachable, "cannot resolve " + host + ": " + ::gai_strerror(error));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> addresses(first, ::freeaddrinfo);
  for (const addrinfo* address = first;; address = address->ai_next) {
    KILN_TRY_ASSIGN(auto stream, make_stream());
    const Protocol::endpoint endpoint(address->ai_addr, address->ai_addrlen, address->ai_protocol);
    if (const Result<> opened = stream->open(endpoint, "cannot connect", deadline); !opened) {
      if (address->ai_next != nullptr && deadline.left() > Duration{0}) continue;
      return std::unexpected(opened.error());
    }
    stream->disable_delay();
    return stream;
  }
}

Result<std::unique_ptr<Stream>> Stream::adopt(int descriptor) {
  auto stream = make_stream();
  Result<> assigned;
  if (!stream)
    assigned = std::unexpected(stream.error());
  else if (!is_stream_socket(descriptor))
    assigned = fail(ErrorCode::failed, "cannot take over the connection: it is not a stream socket");
  else
    assigned = (*stream)->assign(descriptor);
  if (!assigned) {
    ::close(descriptor);
    return std::unexpected(assigned.error());
  }
  return std::move(*stream);
}

}  // namespace kiln::ovsdb
