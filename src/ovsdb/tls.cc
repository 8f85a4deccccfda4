#include "ovsdb/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <ctime>
#include <system_error>
#include <vector>

namespace kiln::ovsdb {
namespace {

using SslContext = std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)>;
using Ssl = std::unique_ptr<SSL, void (*)(SSL*)>;

constexpr std::size_t kTlsChunk = std::size_t{256} * 1024;

/// The reason of the oldest queued OpenSSL error, which is the most specific one. Empties the queue.
std::string take_tls_reason() {
  const unsigned long error = ERR_get_error();
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(error)) return std::generic_category().message(ERR_GET_REASON(error));
  const char* const reason = ERR_reason_error_string(error);
  return reason == nullptr ? "unknown error" : reason;
}

std::unexpected<Error> unusable_file(const std::string& what, const std::string& path) {
  return fail(ErrorCode::denied, "cannot use the " + what + " `" + path + "`: " + take_tls_reason());
}

std::string utc_text(const ASN1_TIME* time) {
  std::tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  return format_utc(std::chrono::system_clock::from_time_t(::timegm(&parts)));
}

Result<> check_validity(const X509* certificate, const std::string& path) {
  if (X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0)
    return fail(ErrorCode::denied, "the client certificate `" + path + "` expired at " +
                                       utc_text(X509_get0_notAfter(certificate)) + ": renew it");
  if (X509_cmp_current_time(X509_get0_notBefore(certificate)) > 0)
    return fail(ErrorCode::denied, "the client certificate `" + path + "` is not valid before " +
                                       utc_text(X509_get0_notBefore(certificate)) + ": check the clock");
  return {};
}

Result<SslContext> make_tls_context(const TlsFiles& files) {
  SslContext context(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  if (!context) return fail(ErrorCode::failed, "cannot set up TLS: " + take_tls_reason());
  SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  bool is_encrypted = false;
  SSL_CTX_set_default_passwd_cb_userdata(context.get(), &is_encrypted);
  // Without a callback, OpenSSL would ask for the passphrase on the terminal.
  SSL_CTX_set_default_passwd_cb(context.get(), [](char*, int, int, void* asked) {
    *static_cast<bool*>(asked) = true;
    return -1;
  });
  if (SSL_CTX_load_verify_file(context.get(), files.ca_cert.c_str()) != 1)
    return unusable_file("CA certificate", files.ca_cert);
  if (SSL_CTX_use_certificate_chain_file(context.get(), files.certificate.c_str()) != 1)
    return unusable_file("client certificate", files.certificate);
  KILN_TRY(check_validity(SSL_CTX_get0_certificate(context.get()), files.certificate));
  if (SSL_CTX_use_PrivateKey_file(context.get(), files.private_key.c_str(), SSL_FILETYPE_PEM) != 1) {
    if (is_encrypted)
      return fail(ErrorCode::denied, "the private key `" + files.private_key +
                                         "` is encrypted: use an unencrypted key, as `ovn-nbctl` does");
    if (ERR_GET_REASON(ERR_peek_error()) != X509_R_KEY_VALUES_MISMATCH)
      return unusable_file("private key", files.private_key);
  }
  SSL_CTX_set_default_passwd_cb(context.get(), nullptr);
  SSL_CTX_set_default_passwd_cb_userdata(context.get(), nullptr);
  if (SSL_CTX_check_private_key(context.get()) != 1)
    return fail(ErrorCode::denied, "the private key `" + files.private_key +
                                       "` does not belong to the certificate `" + files.certificate + '`');
  return context;
}

/// OpenSSL works on memory buffers here, so that the plain stream alone handles the socket and the deadlines.
class TlsStream : public Stream {
 public:
  TlsStream(std::unique_ptr<Stream> plain, Ssl ssl, TlsFiles files)
      : plain_(std::move(plain)), ssl_(std::move(ssl)), files_(std::move(files)), decrypted_(kTlsChunk) {
    SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  }

  Result<> handshake(const Deadline& deadline) {
    for (;;) {
      ERR_clear_error();
      const int result = SSL_connect(ssl_.get());
      const Result<> state = check(result);
      const Result<> sent = flush(deadline);  // on an error, this is the alert for the server
      KILN_TRY(state);
      KILN_TRY(sent);
      if (result == 1) return {};
      const auto received = plain_->read_some(deadline);
      if (!received && received.error().code() == ErrorCode::unreachable)
        return fail(ErrorCode::unreachable,
                    "the server closed the connection during the TLS handshake: check that this port uses "
                    "TLS (`pssl:`), and that the server trusts the client certificate");
      if (!received) return std::unexpected(received.error());
      feed(*received);
    }
  }

  Result<> write(std::string_view bytes, const Deadline& deadline) override {
    while (!bytes.empty()) {
      ERR_clear_error();
      const int result =
          SSL_write(ssl_.get(), bytes.data(), static_cast<int>(std::min(bytes.size(), kTlsChunk)));
      KILN_TRY(check(result));
      if (result > 0) bytes.remove_prefix(static_cast<std::size_t>(result));
      if (const Result<> sent = flush(deadline); !sent) return why_closed(sent.error());
      if (result > 0) continue;
      KILN_TRY_ASSIGN(const std::string_view received, plain_->read_some(deadline));
      feed(received);
    }
    return {};
  }

  Result<std::string_view> read_some(const Deadline& deadline) override {
    for (;;) {
      KILN_TRY_ASSIGN(const std::string_view text, decrypt());
      if (!text.empty()) return text;
      const auto received = plain_->read_some(deadline);
      if (!received) return why_closed(received.error());
      feed(*received);
    }
  }

  Result<std::string_view> read_available(Duration wait) override {
    const Deadline deadline(wait);
    for (;;) {
      KILN_TRY_ASSIGN(const std::string_view text, decrypt());
      if (!text.empty()) return text;
      KILN_TRY_ASSIGN(const std::string_view received, plain_->read_available(deadline.left()));
      if (received.empty()) return received;
      feed(received);
    }
  }

 private:
  void feed(std::string_view bytes) {
    BIO_write(SSL_get_rbio(ssl_.get()), bytes.data(), static_cast<int>(bytes.size()));
  }

  Result<> flush(const Deadline& deadline) {
    BIO* const out = SSL_get_wbio(ssl_.get());
    std::string bytes(BIO_ctrl_pending(out), '\0');
    if (bytes.empty()) return {};
    BIO_read(out, bytes.data(), static_cast<int>(bytes.size()));
    return plain_->write(bytes, deadline);
  }

  /// The plain text of the records that have arrived in full, which may be none.
  Result<std::string_view> decrypt() {
    std::size_t size = 0;
    while (size < decrypted_.size()) {
      ERR_clear_error();
      const int result =
          SSL_read(ssl_.get(), decrypted_.data() + size, static_cast<int>(decrypted_.size() - size));
      if (result <= 0) {
        if (size == 0) KILN_TRY(check(result));
        break;
      }
      size += static_cast<std::size_t>(result);
      has_answered_ = true;
    }
    return std::string_view(decrypted_.data(), size);
  }

  /// With TLS 1.3 the server judges the client certificate after the client has finished the handshake.
  std::unexpected<Error> why_closed(const Error& error) {
    if (has_answered_ || error.code() != ErrorCode::unreachable) return std::unexpected(error);
    if (const auto last = plain_->read_available(Duration{0})) feed(*last);
    if (const auto alert = decrypt(); !alert && alert.error().code() == ErrorCode::denied)
      return std::unexpected(alert.error());
    return fail(ErrorCode::unreachable,
                "the server closed the connection after the TLS handshake: check that this is the database's "
                "client port, and that the server trusts the client certificate `" +
                    files_.certificate + '`');
  }

  /// Succeeds if the OpenSSL call with this result succeeded or only needs more input.
  Result<> check(int result) const {
    const int error = SSL_get_error(ssl_.get(), result);
    if (error == SSL_ERROR_NONE || error == SSL_ERROR_WANT_READ) return {};
    if (error == SSL_ERROR_ZERO_RETURN)
      return fail(ErrorCode::unreachable, "the server closed the connection");
    const int reason = ERR_GET_REASON(ERR_peek_error());
    const std::string text = take_tls_reason();
    if (reason == SSL_R_CERTIFICATE_VERIFY_FAILED) return untrusted_server();
    if (reason == SSL_R_WRONG_VERSION_NUMBER)
      return fail(ErrorCode::failed,
                  "the server does not use TLS on this port: check the port, or use `tcp:`");
    if (reason == SSL_R_TLSV1_ALERT_UNKNOWN_CA || reason == SSL_R_TLSV1_ALERT_DECRYPT_ERROR ||
        (reason >= SSL_R_SSLV3_ALERT_BAD_CERTIFICATE && reason <= SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN))
      return fail(ErrorCode::denied, "the server rejects the client certificate `" + files_.certificate +
                                         "` (" + text +
                                         "): use a valid certificate from a CA that the server trusts");
    return fail(ErrorCode::unreachable, "TLS failed: " + text);
  }

  std::unexpected<Error> untrusted_server() const {
    const long result = SSL_get_verify_result(ssl_.get());
    if (result == X509_V_ERR_CERT_HAS_EXPIRED)
      return fail(ErrorCode::denied, "the certificate of the server, or of its CA, has expired: renew it");
    if (result == X509_V_ERR_CERT_NOT_YET_VALID)
      return fail(ErrorCode::denied, "the server's certificate is not valid yet: check the clocks");
    return fail(ErrorCode::denied, "cannot verify the server's certificate with the CA `" + files_.ca_cert +
                                       "` (" + X509_verify_cert_error_string(result) +
                                       "): use the certificate of the CA that signed it");
  }

  std::unique_ptr<Stream> plain_;
  Ssl ssl_;
  TlsFiles files_;
  std::vector<char> decrypted_;
  bool has_answered_ = false;
};

}  // namespace

Result<std::unique_ptr<Stream>> start_tls(std::unique_ptr<Stream> plain, const TlsFiles& files,
                                          const Deadline& deadline) {
  ERR_clear_error();
  KILN_TRY_ASSIGN(const SslContext context, make_tls_context(files));
  Ssl ssl(SSL_new(context.get()), SSL_free);
  if (!ssl) return fail(ErrorCode::failed, "cannot set up TLS: " + take_tls_reason());
  auto stream = std::make_unique<TlsStream>(std::move(plain), std::move(ssl), files);
  KILN_TRY(stream->handshake(deadline));
  return stream;
}

}  // namespace kiln::ovsdb
