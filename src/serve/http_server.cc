#include "serve/http_server.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/ssl.hpp>
#include <chrono>
#include <csignal>
#include <ctime>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/url.h"
#include "serve/api/forwarded.h"
#include "serve/service.h"

// One thread does all socket I/O and the requests that need no waiting. Two pools and the writer do the
// others.

namespace kiln::serve {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using SocketError = beast::error_code;
using Tcp = asio::ip::tcp;

constexpr std::uint32_t kLargestHeader = 16 * 1024;
constexpr std::size_t kFirstRead = 1024;
constexpr std::chrono::seconds kDrainTimeout{15};
constexpr std::chrono::seconds kLingerTimeout{2};

/// The TLS settings, which follow the files of the certificate and its key.
class TlsContexts {
 public:
  TlsContexts(const ProviderSpec& provider, const Log& log) : provider_(provider), log_(log) {}

  Result<> load() {
    KILN_TRY_ASSIGN(const std::string chain, files_.read(provider_.certificate));
    KILN_TRY_ASSIGN(std::string key_text, files_.read(provider_.private_key));
    const Secret key(std::move(key_text));
    if (context_ && chain == chain_) return {};
    auto context = std::make_shared<asio::ssl::context>(asio::ssl::context::tls_server);
    SSL_CTX_set_min_proto_version(context->native_handle(), TLS1_2_VERSION);
    SSL_CTX_set_options(context->native_handle(), SSL_OP_NO_RENEGOTIATION);
    SocketError error;
    // Otherwise OpenSSL would ask for the passphrase of an encrypted key on the terminal.
    context->set_password_callback(
        [](std::size_t, asio::ssl::context::password_purpose) { return std::string(); });
    static_cast<void>(context->use_certificate_chain(asio::buffer(chain), error));
    if (error)
      return fail(ErrorCode::malformed,
                  provider_.certificate + " is not a PEM certificate: " + error.message());
    static_cast<void>(context->use_private_key(asio::buffer(key.reveal()), asio::ssl::context::pem, error));
    if (error || SSL_CTX_check_private_key(context->native_handle()) != 1)
      return fail(ErrorCode::malformed,
                  provider_.private_key +
                      (key.reveal().contains("ENCRYPTED") ? " is encrypted: use an unencrypted key for "
                                                          : " is not the key of ") +
                      provider_.certificate);
    if (context_) log_("loaded the new certificate " + provider_.certificate);
    context_ = std::move(context);
    chain_ = chain;
    return {};
  }

  /// Null without TLS. While the files are not usable, the previous certificate stays in use.
  std::shared_ptr<asio::ssl::context> current() {
    const auto now = std::chrono::steady_clock::now();
    if (!context_ || now < next_check_) return context_;
    next_check_ = now + std::chrono::seconds(1);
    const Result<> loaded = load();
    const std::string error = loaded ? "" : loaded.error().text();
    if (std::exchange(last_error_, error) != error && !loaded)
      log_("keeping the previous certificate: " + error);
    return context_;
  }

 private:
  const ProviderSpec& provider_;
  const Log& log_;
  SystemFileIo files_;
  std::shared_ptr<asio::ssl::context> context_;
  std::string chain_;
  std::string last_error_;
  std::chrono::steady_clock::time_point next_check_;
};

class OpenConnection;

/// What the connections share. Only the I/O thread changes it.
struct ServerState {
  const ProviderLimits& limits;
  Service& service;
  const Log& log;
  TrustedProxies proxies;
  std::list<OpenConnection*> connections = {};  ///< the one that has waited longest for a request first
  std::map<std::string, int> by_peer = {};
  bool is_draining = false;
  std::pair<std::time_t, std::string> date = {};  ///< the last value of that header
  asio::io_context io{1};
  asio::thread_pool workers{16};
  asio::thread_pool logins{4};

  const std::string& current_date() {
    if (const std::time_t now = std::time(nullptr); now != date.first)
      date = {now, fmt::format("{:%a, %d %b %Y %T} GMT", fmt::gmtime(now))};
    return date.second;
  }
};

class OpenConnection {
 public:
  OpenConnection(ServerState& state, std::string peer)
      : state_(state),
        peer_(std::move(peer)),
        place_(state.connections.insert(state.connections.end(), this)) {
    ++state_.by_peer[peer_];
  }
  OpenConnection(const OpenConnection&) = delete;
  OpenConnection& operator=(const OpenConnection&) = delete;
  virtual ~OpenConnection() { stop_counting(); }

  const std::string& peer() const { return peer_; }
  /// Returns false if a request is under way.
  virtual bool close_if_idle() = 0;

 protected:
  void note_activity() {
    if (is_counted_) state_.connections.splice(state_.connections.end(), state_.connections, place_);
  }
  void stop_counting() {
    if (!std::exchange(is_counted_, false)) return;
    state_.connections.erase(place_);
    if (--state_.by_peer[peer_] == 0) state_.by_peer.erase(peer_);
    if (state_.is_draining && state_.connections.empty()) state_.io.stop();
  }

  ServerState& state_;
  const std::string peer_;

 private:
  const std::list<OpenConnection*>::iterator place_;
  bool is_counted_ = true;
};

using Message = http::request<http::string_body>;

/// All lines of a header as one list.
std::string header_values(const Message& message, std::string_view name) {
  std::string values;
  for (auto [at, end] = message.equal_range(name); at != end; ++at)
    values.append(values.empty() ? "" : ",").append(at->value());
  return values;
}

/// The host that a request is for, or what RFC 9112 forbids and Beast accepts.
Outcome<std::string> check_header(const Message& message) {
  const std::string coding = header_values(message, "Transfer-Encoding");
  if (!coding.empty() && !beast::iequals(coding, "chunked"))
    return bad_request("The only supported Transfer-Encoding is chunked.");
  const std::size_t hosts = message.count(http::field::host);
  std::optional<std::string> host = host_of_authority(message[http::field::host]);
  if (hosts > 1 || (hosts == 0 && message.version() == 11) || !host)
    return bad_request("The request needs one valid Host header.");
  if (message.target().starts_with('/')) return std::move(*host);
  const std::optional<RequestTarget> target = RequestTarget::parse(message.target());
  if (!target) return bad_request("The target of the request is neither a path nor a URL.");
  return host_of_authority(target->authority).value_or("");
}

template <typename Stream>
class HttpConnection final : public OpenConnection,
                             public std::enable_shared_from_this<HttpConnection<Stream>> {
  static constexpr bool kIsTls = !std::is_same_v<Stream, beast::tcp_stream>;

 public:
  template <typename... Arguments>
  HttpConnection(ServerState& state, std::string peer, Api api, std::shared_ptr<asio::ssl::context> tls,
                 Arguments&&... arguments)
      : OpenConnection(state, std::move(peer)),
        api_(api),
        tls_(std::move(tls)),
        stream_(std::forward<Arguments>(arguments)...) {}

  void start() {
    restart_timer();
    if constexpr (kIsTls)
      stream_.async_handshake(asio::ssl::stream_base::server,
                              [self = this->shared_from_this()](SocketError error) {
                                if (!error) self->read_header();
                              });
    else
      read_header();
  }

  bool close_if_idle() override {
    SocketError ignored;
    if ((parser_ && parser_->got_some()) || tcp().socket().available(ignored) > 0) return false;
    tcp().close();
    stop_counting();
    return true;
  }

 private:
  beast::tcp_stream& tcp() { return beast::get_lowest_layer(stream_); }
  void restart_timer() { tcp().expires_after(std::chrono::seconds(state_.limits.timeout_s)); }

  /// A completion handler that goes on with `next` if nothing failed.
  auto then(void (HttpConnection::*next)()) {
    return [self = this->shared_from_this(), next](SocketError error, std::size_t /*bytes*/) {
      if (error)
        self->on_error(error);
      else
        ((*self).*next)();
    };
  }

  /// The time limit covers the wait for the request, and all of it.
  void read_header() {
    parser_.emplace();
    is_head_ = false;
    parser_->header_limit(kLargestHeader);
    parser_->body_limit(static_cast<std::uint64_t>(state_.limits.body_bytes));
    restart_timer();
    note_activity();
    skip_empty_lines();
  }

  /// Some clients send one after the previous request (RFC 9112, 2.2).
  void skip_empty_lines() {
    const std::string_view read(static_cast<const char*>(buffer_.data().data()), buffer_.size());
    buffer_.consume(read.find_first_not_of("\r\n"));
    if (buffer_.size() > 0)
      return http::async_read_header(stream_, buffer_, *parser_, then(&HttpConnection::on_header));
    stream_.async_read_some(buffer_.prepare(kFirstRead),
                            [self = this->shared_from_this()](SocketError error, std::size_t bytes) {
                              self->buffer_.commit(bytes);
                              if (!error) self->skip_empty_lines();
                            });
  }

  void on_header() {
    Outcome<std::string> host = check_header(parser_->get());
    if (!host) return reject(host.error());
    host_ = std::move(*host);
    if (parser_->is_done()) return on_request();
    if (!beast::iequals(parser_->get()[http::field::expect], "100-continue")) return read_body();
    out_ = "HTTP/1.1 100 Continue\r\n\r\n";
    asio::async_write(stream_, asio::buffer(out_), then(&HttpConnection::read_body));
  }

  void read_body() { http::async_read(stream_, buffer_, *parser_, then(&HttpConnection::on_request)); }

  void on_error(SocketError error) {
    const bool is_protocol_error =
        error.category() == http::make_error_code(http::error::bad_method).category();
    if (!is_protocol_error || error == http::error::end_of_stream || error == http::error::partial_message)
      return;
    Fault fault{
        .status = 400, .type = "BadRequest", .message = "The request is not valid HTTP: " + error.message()};
    if (error == http::error::body_limit)
      fault = {413, "BodyTooLarge", fmt::format("The body exceeds {} bytes.", state_.limits.body_bytes)};
    if (error == http::error::header_limit || error == http::error::buffer_overflow)
      fault = {431, "HeaderTooLarge", fmt::format("The header exceeds {} bytes.", kLargestHeader)};
    reject(fault);
  }

  void reject(const Fault& fault) {
    keeps_alive_ = false;
    write(state_.service.reject(api_, fault));
  }

  Request take_request() {
    Message& message = parser_->get();
    keeps_alive_ = message.keep_alive() && message.version() == 11;
    is_head_ = message.method() == http::verb::head;
    return {.api = api_,
            .method = message.method_string(),
            .target = message.target(),
            .body = std::move(message.body()),
            .token = message["X-Auth-Token"],
            .subject_token = message["X-Subject-Token"],
            .host = std::move(host_),
            .peer = state_.proxies.client_of(peer_, header_values(message, "Forwarded"),
                                             header_values(message, "X-Forwarded-For")),
            .if_match = message["If-Match"],
            .has_other_condition = message.count("If-Match") > 1 || message.count("If-None-Match") > 0 ||
                                   message.count("If-Unmodified-Since") > 0};
  }

  void on_request() {
    Request request;
    std::optional<Response> response;
    if (!survive(state_.log, "a request", [&] {
          request = take_request();
          response = state_.service.try_respond(request);
        }))
      return reject(defect("see the server's log.").error());
    if (response) return write(std::move(*response));
    tcp().expires_never();
    // The last reference to a connection must end on the I/O thread.
    Completion reply(state_.log,
                     [self = this->shared_from_this(), &io = state_.io](Outcome<Response> outcome) mutable {
                       asio::post(io, [self = std::move(self), outcome = std::move(outcome)]() mutable {
                         outcome ? self->write(std::move(*outcome)) : self->reject(outcome.error());
                       });
                     });
    Service& service = state_.service;
    if (service.is_known_write(request)) return service.start_write(std::move(request), std::move(reply));
    asio::thread_pool& pool = service.authenticates_slowly(request) ? state_.logins : state_.workers;
    asio::post(pool, [&service, &log = state_.log, request = std::move(request),
                      reply = std::move(reply)]() mutable {
      survive(log, "a request", [&] { reply(service.respond(request)); });
    });
  }

  void write(Response response) {
    keeps_alive_ = keeps_alive_ && !state_.is_draining;
    const std::string reason =
        http::obsolete_reason(http::int_to_status(static_cast<unsigned>(response.status)));
    out_ = fmt::format("HTTP/1.1 {} {}\r\nDate: {}\r\nCache-Control: no-store\r\n", response.status, reason,
                       state_.current_date());
    if (response.status != 204)
      out_ += fmt::format("Content-Type: {}\r\nContent-Length: {}\r\n", response.content_type,
                          response.body.size());
    for (const auto& [name, value] : response.headers) out_ += fmt::format("{}: {}\r\n", name, value);
    out_ += keeps_alive_ ? "\r\n" : "Connection: close\r\n\r\n";
    // One buffer: Beast 1.81's TLS stream writes nothing if an empty buffer precedes one above 16 KiB.
    if (!is_head_) out_ = std::move(response.body.insert(0, out_));
    restart_timer();
    asio::async_write(stream_, asio::buffer(out_),
                      [self = this->shared_from_this()](SocketError error, std::size_t bytes) {
                        self->on_written(error, bytes);
                      });
  }

  void on_written(SocketError error, std::size_t bytes) {
    if (error || bytes != out_.size())
      return state_.log(fmt::format("sent only {} of {} bytes of a response to {}: {}", bytes, out_.size(),
                                    peer_, error.message()));
    std::string().swap(out_);
    if (keeps_alive_ && !state_.is_draining) return read_header();
    tcp().expires_after(kLingerTimeout);
    if constexpr (kIsTls)
      stream_.async_shutdown([self = this->shared_from_this()](SocketError) { self->linger(); });
    else
      linger();
  }

  /// Closing with unread data would reset the connection, and the client could lose the response.
  void linger() {
    SocketError ignored;
    static_cast<void>(tcp().socket().shutdown(Tcp::socket::shutdown_send, ignored));
    buffer_.clear();
    tcp().async_read_some(buffer_.prepare(kLargestHeader), then(&HttpConnection::linger));
  }

  const Api api_;
  const std::shared_ptr<asio::ssl::context> tls_;
  Stream stream_;
  beast::flat_buffer buffer_{std::size_t{4} * kLargestHeader};
  std::optional<http::request_parser<http::string_body>> parser_;
  std::string host_;
  std::string out_;
  bool keeps_alive_ = false;
  bool is_head_ = false;
};

class Listener {
 public:
  Listener(ServerState& state, TlsContexts& tls, Api api)
      : state_(state), tls_(tls), api_(api), acceptor_(state.io), pause_(state.io) {}

  Result<> listen(const std::string& address, int port) {
    try {
      const Tcp::endpoint endpoint(asio::ip::make_address(address), static_cast<std::uint16_t>(port));
      acceptor_.open(endpoint.protocol());
      acceptor_.set_option(Tcp::acceptor::reuse_address(true));
      if (endpoint.address().is_v6()) acceptor_.set_option(asio::ip::v6_only(true));
      acceptor_.bind(endpoint);
      acceptor_.listen();
    } catch (const boost::system::system_error& error) {
      return fail(ErrorCode::failed,
                  fmt::format("cannot listen on {} port {} for the {}: {}", address, port,
                              api_ == Api::identity ? "Identity API (`identity-port` in [provider])"
                                                    : "Networking API",
                              error.code().message()));
    }
    accept();
    return {};
  }

  void close() {
    SocketError ignored;
    static_cast<void>(acceptor_.close(ignored));
  }

 private:
  void accept() {
    acceptor_.async_accept([this](SocketError error, Tcp::socket socket) {
      if (state_.is_draining) return;
      if (!error) {
        accept();
        return admit(std::move(socket));
      }
      // Without a free file descriptor, the next attempt would fail at once.
      pause_.expires_after(std::chrono::milliseconds(100));
      pause_.async_wait([this](SocketError) { accept(); });
    });
  }

  /// At a limit, the oldest idle connection gives way, because some clients never close theirs.
  bool make_room(const std::string& peer) {
    const auto known = state_.by_peer.find(peer);
    const bool has_too_many = known != state_.by_peer.end() &&
                              known->second >= state_.limits.connections_per_address &&
                              !state_.proxies.contains(peer);
    if (!has_too_many && std::cmp_less(state_.connections.size(), state_.limits.connections)) return true;
    for (OpenConnection* other : state_.connections)
      if ((!has_too_many || other->peer() == peer) && other->close_if_idle()) return true;
    state_.service.count_refused_connection();
    if (const Instant now = std::chrono::steady_clock::now(); now >= next_complaint_) {
      next_complaint_ = now + std::chrono::seconds(10);
      state_.log(fmt::format(
          "refused a connection from {}: `{}` in [provider.limits] is reached, and no connection is idle",
          peer, has_too_many ? "connections-per-address" : "connections"));
    }
    return false;
  }

  void admit(Tcp::socket socket) {
    SocketError error;
    std::string peer = socket.remote_endpoint(error).address().to_string();
    if (error || !make_room(peer)) return;
    static_cast<void>(socket.set_option(Tcp::no_delay(true), error));
    if (const std::shared_ptr<asio::ssl::context> tls = tls_.current())
      std::make_shared<HttpConnection<beast::ssl_stream<beast::tcp_stream>>>(state_, std::move(peer), api_,
                                                                             tls, std::move(socket), *tls)
          ->start();
    else
      std::make_shared<HttpConnection<beast::tcp_stream>>(state_, std::move(peer), api_, nullptr,
                                                          std::move(socket))
          ->start();
  }

  ServerState& state_;
  TlsContexts& tls_;
  const Api api_;
  Tcp::acceptor acceptor_;
  asio::steady_timer pause_;
  Instant next_complaint_;
};

}  // namespace

Result<> run_http_server(const ProviderSpec& provider, Service& service, const Log& log,
                         const std::function<void()>& on_ready) {
  TlsContexts tls(provider, log);
  if (!provider.certificate.empty()) KILN_TRY(tls.load());
  ServerState state{.limits = provider.limits,
                    .service = service,
                    .log = log,
                    .proxies = TrustedProxies(provider.trusted_proxies)};
  std::list<Listener> listeners;
  for (const std::string& address : provider.listen) {
    KILN_TRY(listeners.emplace_back(state, tls, Api::networking).listen(address, provider.port));
    KILN_TRY(listeners.emplace_back(state, tls, Api::identity).listen(address, provider.identity_port));
  }
  asio::signal_set signals(state.io, SIGTERM, SIGINT);
  asio::steady_timer drain(state.io);
  signals.async_wait([&](SocketError, int) {
    state.is_draining = true;
    for (Listener& listener : listeners) listener.close();
    for (OpenConnection* connection : std::list(state.connections)) connection->close_if_idle();
    drain.expires_after(state.connections.empty() ? std::chrono::seconds(0) : kDrainTimeout);
    drain.async_wait([&](SocketError) { state.io.stop(); });
  });
  on_ready();
  while (!state.io.stopped()) survive(log, "a connection", [&] { state.io.run(); });
  state.workers.join();
  state.logins.join();
  service.stop_writing();
  // The connections that are left end with the io_context, which they must not stop any more.
  state.is_draining = false;
  return {};
}

}  // namespace kiln::serve
