#include "pki/authority.h"

#include <openssl/pem.h>

#include <algorithm>

#include "pki/chain.h"
#include "pki/issue.h"
#include "pki/openssl.h"
#include "pki/private_key.h"
#include "pki/subject.h"

namespace kiln::pki {
namespace {

constexpr std::chrono::minutes kClockSkew{5};
constexpr int kLongestLifetimeDays = 36500;  ///< a century; TimePoint ends in 2262

Result<> check_lifetime(int days) {
  if (days >= 1 && days <= kLongestLifetimeDays) return {};
  return fail(ErrorCode::failed, "a certificate cannot be valid for " + std::to_string(days) +
                                     " days, expected 1 to " + std::to_string(kLongestLifetimeDays));
}

Result<> check_valid(const Certificate& authority, TimePoint now) {
  const std::string named = "the CA `" + shown(authority.shape.common_name) + '`';
  if (now < authority.not_before)
    return fail(ErrorCode::failed, named + " is not valid before " + format_utc(authority.not_before));
  if (now >= authority.not_after)
    return fail(ErrorCode::failed, named + " expired at " + format_utc(authority.not_after));
  return {};
}

bool is_self_signed(X509* certificate) {
  return X509_self_signed(certificate, 0) == 1;
}

/// PEM of `certificates.front()` and of those that vouch for it, up to but without a self-signed one. What
/// does not belong to the chain, like an older authority that hosts still trust, is left out.
std::string intermediates_of(const std::vector<X509Certificate>& certificates) {
  std::string pem;
  X509* link = certificates.front().get();
  for (std::size_t length = 0; link && length < certificates.size(); ++length) {
    if (is_self_signed(link)) break;
    pem += to_pem(link);
    const auto above = std::ranges::find_if(certificates, [&](const X509Certificate& candidate) {
      return X509_check_issued(candidate.get(), link) == X509_V_OK &&
             X509_verify(link, X509_get0_pubkey(candidate.get())) == 1;
    });
    link = above == certificates.end() ? nullptr : above->get();
  }
  return pem;
}

Result<Key> public_key_of(const Request& request) {
  KILN_TRY_ASSIGN(const Bio bio, open_pem(request.pem));
  const X509Request parsed(PEM_read_bio_X509_REQ(bio.get(), nullptr, no_passphrase, nullptr));
  Key key(parsed ? X509_REQ_get_pubkey(parsed.get()) : nullptr);
  if (!key) return openssl_error(ErrorCode::malformed, "cannot read the public key of the request");
  return key;
}

/// `request` may have been put together by hand: what it says of itself must be so.
Result<> check_request(const Request& request, const CertificateShape& shape) {
  KILN_TRY_ASSIGN(const Request read, read_request(request.pem));
  if (read != request) return fail(ErrorCode::denied, "the certificate request does not match its PEM data");
  if (request.common_name != shape.common_name)
    return fail(ErrorCode::denied, "the certificate request is for `" + shown(request.common_name) +
                                       "`, expected `" + shown(shape.common_name) + '`');
  return {};
}

}  // namespace

struct Authority::Open {
  Key key;
  X509Certificate certificate;
  Certificate description;
  std::string intermediates_pem;  ///< what follows a leaf; "" when the authority is self-signed
};

Authority::Authority(std::unique_ptr<Open> open) : open_(std::move(open)) {}
Authority::Authority(Authority&&) noexcept = default;
Authority& Authority::operator=(Authority&&) noexcept = default;
Authority::~Authority() = default;

const Certificate& Authority::certificate() const {
  return open_->description;
}

Result<NewAuthority> Authority::create(const AuthoritySettings& settings, const Secret& passphrase,
                                       Random& random, TimePoint now) {
  const ErrorQueue queue;
  KILN_TRY(check_lifetime(settings.lifetime_days));
  const Key key(EVP_EC_gen("P-384"));
  if (!key) return openssl_error(ErrorCode::failed, "cannot generate a key");
  KILN_TRY_ASSIGN(std::string key_pem, encrypt_key(key.get(), passphrase, random));

  KILN_TRY_ASSIGN(const X509Certificate certificate, new_certificate(random));
  X509_NAME* name = X509_get_subject_name(certificate.get());
  KILN_TRY(add_name(name, "CN", fit_common_name("kiln " + settings.name + " CA")));
  if (X509_set_issuer_name(certificate.get(), name) != 1 ||
      X509_set_pubkey(certificate.get(), key.get()) != 1)
    return openssl_error(ErrorCode::failed, "cannot create the CA certificate");
  KILN_TRY(set_dates(certificate.get(), now - kClockSkew, now + std::chrono::days(settings.lifetime_days)));
  KILN_TRY(add_authority_extensions(certificate.get()));
  KILN_TRY(sign_certificate(certificate.get(), key.get()));
  return NewAuthority{.certificate_pem = to_pem(certificate.get()), .key_pem = std::move(key_pem)};
}

Result<Authority> Authority::open(std::string_view certificate_pem, std::string_view key_pem,
                                  const Secret& passphrase) {
  const ErrorQueue queue;
  auto open = std::make_unique<Open>();
  KILN_TRY_ASSIGN(const auto chain, read_certificates(certificate_pem));
  open->description = chain.front();
  if (!open->description.is_authority)
    return fail(ErrorCode::failed,
                '`' + shown(open->description.shape.common_name) + "` is not a certificate authority");

  KILN_TRY_ASSIGN(open->key, decrypt_key(key_pem, passphrase));
  std::vector<X509Certificate> certificates;
  for (const Certificate& link : chain) {
    KILN_TRY_ASSIGN(X509Certificate certificate, parse_certificate(link.pem));
    certificates.push_back(std::move(certificate));
  }
  if (X509_check_private_key(certificates.front().get(), open->key.get()) != 1)
    return fail(ErrorCode::failed, "the CA key does not match the CA certificate");
  open->intermediates_pem = intermediates_of(certificates);
  open->certificate = std::move(certificates.front());
  return Authority(std::move(open));
}

Result<std::string> Authority::sign(const Request& request, const CertificateShape& shape, Random& random,
                                    TimePoint now) const {
  const ErrorQueue queue;
  const Certificate& authority = open_->description;
  X509* issuer = open_->certificate.get();
  KILN_TRY(check_valid(authority, now));
  KILN_TRY(check_lifetime(shape.lifetime_days));
  KILN_TRY(check_request(request, shape));
  KILN_TRY_ASSIGN(const Key key, public_key_of(request));

  KILN_TRY_ASSIGN(const X509Certificate leaf, new_certificate(random));
  X509_NAME* name = X509_get_subject_name(leaf.get());
  KILN_TRY(add_name(name, "CN", shape.common_name));
  KILN_TRY(add_name(name, "O", "kiln"));
  if (!shape.organizational_unit.empty()) KILN_TRY(add_name(name, "OU", shape.organizational_unit));
  if (X509_set_issuer_name(leaf.get(), X509_get_subject_name(issuer)) != 1 ||
      X509_set_pubkey(leaf.get(), key.get()) != 1)
    return openssl_error(ErrorCode::failed, "cannot create the certificate for `" + shape.common_name + '`');
  const TimePoint end = now + std::chrono::days(shape.lifetime_days);
  KILN_TRY(set_dates(leaf.get(), std::max(now - kClockSkew, authority.not_before),
                     std::min(end, authority.not_after)));
  KILN_TRY(add_leaf_extensions(leaf.get(), issuer, shape));
  KILN_TRY(sign_certificate(leaf.get(), open_->key.get()));
  return to_pem(leaf.get()) + open_->intermediates_pem;
}

Result<NewAuthority> Authority::take(const Secret& combined_pem, const Secret& passphrase, Random& random,
                                     TimePoint now) {
  const ErrorQueue queue;
  const std::string& pem = combined_pem.reveal();
  KILN_TRY_ASSIGN(const auto chain, read_certificates(pem));
  NewAuthority taken;
  for (const Certificate& link : chain) {
    KILN_TRY(valid_at(link, now));
    taken.certificate_pem += link.pem;
  }
  KILN_TRY_ASSIGN(const std::size_t above, check_chain(taken.certificate_pem));
  if (above + 1 < chain.size())
    return fail(ErrorCode::failed, '`' + shown(chain[above + 1].shape.common_name) +
                                       "` is out of order: the issuing CA must come first and its root last");
  const Secret none("");
  KILN_TRY_ASSIGN(const Authority opened,
                  open(taken.certificate_pem, pem, pem.contains("ENCRYPTED") ? passphrase : none));
  if (!passphrase.empty()) {
    KILN_TRY_ASSIGN(taken.key_pem, encrypt_key(opened.open_->key.get(), passphrase, random));
    return taken;
  }
  const Bio bio(BIO_new(BIO_s_secmem()));
  if (PEM_write_bio_PrivateKey(bio.get(), opened.open_->key.get(), nullptr, nullptr, 0, nullptr, nullptr) !=
      1)
    return openssl_error(ErrorCode::failed, "cannot write the CA key");
  taken.key_pem = contents(bio.get());
  return taken;
}

Result<std::string> Authority::renew(int lifetime_days, Random& random, TimePoint now) const {
  const ErrorQueue queue;
  X509* before = open_->certificate.get();
  KILN_TRY(check_lifetime(lifetime_days));
  if (!is_self_signed(before))
    return fail(ErrorCode::failed, "this CA is not self-signed, so only its issuer can renew it");
  KILN_TRY_ASSIGN(const X509Certificate certificate, new_certificate(random));
  const X509_NAME* name = X509_get_subject_name(before);
  bool made = X509_set_subject_name(certificate.get(), name) == 1 &&
              X509_set_issuer_name(certificate.get(), name) == 1 &&
              X509_set_pubkey(certificate.get(), open_->key.get()) == 1;
  for (int at = 0; at < X509_get_ext_count(before); ++at)
    if (at != X509_get_ext_by_NID(before, NID_authority_key_identifier, -1))  // it may name the old serial
      made = made && X509_add_ext(certificate.get(), X509_get_ext(before, at), -1) == 1;
  if (!made) return openssl_error(ErrorCode::failed, "cannot create the CA certificate");
  KILN_TRY(set_dates(certificate.get(), now - kClockSkew, now + std::chrono::days(lifetime_days)));
  KILN_TRY(sign_certificate(certificate.get(), open_->key.get()));
  return to_pem(certificate.get());
}

}  // namespace kiln::pki
