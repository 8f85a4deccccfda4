#include "pki/chain.h"

#include <fmt/format.h>
#include <openssl/pem.h>

#include <algorithm>
#include <set>

#include "base/text.h"
#include "pki/memo.h"
#include "pki/openssl.h"

namespace kiln::pki {
namespace {

constexpr int kLeastSecurityBits = 112;  ///< RSA 2048 (NIST SP 800-57); OpenSSL's level 2 takes no less

/// `below`: how many authorities stand between it and the leaves. "" if nothing.
std::string why_no_link(X509* link, const Certificate& told, std::size_t below) {
  if (!told.is_authority) return "is not a CA certificate";
  const EVP_PKEY* key = X509_get0_pubkey(link);
  if (!key || EVP_PKEY_can_sign(key) != 1) return "has a key that cannot sign";
  if (EVP_PKEY_get_security_bits(key) < kLeastSecurityBits)
    return fmt::format("has a weak key ({} bits)", EVP_PKEY_get_bits(key));
  const long length = X509_get_pathlen(link);
  if (length >= 0 && static_cast<std::size_t>(length) < below)
    return fmt::format("has a path length limit of {}, but {} below it", length,
                       count_of(below, "CA", "CAs"));
  return "";
}

bool issues(const Certificate& above, const Certificate& below) {
  return verify_signed_by(below, above).has_value();
}

Result<std::size_t> walk(const std::string& pem) {
  const ErrorQueue queue;
  KILN_TRY_ASSIGN(const std::vector<Certificate> chain, read_certificates(pem));
  for (std::size_t at = 0;; ++at) {
    const Certificate& link = chain[at];
    const auto refuse = [&](const std::string& why) {
      return fail(ErrorCode::failed, '`' + shown(link.shape.common_name) + "` " + why);
    };
    KILN_TRY_ASSIGN(const X509Certificate parsed, parse_certificate(link.pem));
    if (const std::string why = why_no_link(parsed.get(), link, at); !why.empty()) return refuse(why);
    if (X509_self_signed(parsed.get(), 0) == 1) return at;
    if (at + 1 < chain.size() && (!chain[at + 1].is_authority || issues(chain[at + 1], link))) continue;
    if (std::ranges::any_of(chain, [&](const Certificate& other) { return issues(other, link); }))
      return refuse(
          "is out of order: the issuing CA must come first, and each CA must be followed by its issuer");
    return refuse("is missing its issuer, " + shown(link.issuer_name) +
                  ": Open vSwitch needs the chain up to its root");
  }
}

std::string shape_text(const CertificateShape& shape) {
  std::vector<std::string> words{"CN=" + shown(shape.common_name), "OU=" + shown(shape.organizational_unit)};
  for (const std::string& name : shape.dns_names) words.push_back("DNS:" + shown(name));
  for (const std::string& address : shape.ip_addresses) words.push_back("IP:" + address);
  for (const Usage usage : shape.usages) words.emplace_back(to_string(usage));
  return join(words, " ");
}

/// "DNS:n1, IP Address:192.0.2.1"; "?" for one that OpenSSL does not know.
std::string printed(X509_EXTENSION* extension) {
  const Bio bio(BIO_new(BIO_s_mem()));
  return bio && extension && X509V3_EXT_print(bio.get(), extension, 0, 0) == 1 ? contents(bio.get()) : "?";
}

/// The alternative names and extended key usages, each as `printed` has it.
std::set<std::string> values_of(const CertificateShape& shape) {
  std::set<std::string> values;
  const auto add = [&](int nid, const std::string& value) {
    const std::unique_ptr<X509_EXTENSION, Deleter<X509_EXTENSION_free>> made(
        X509V3_EXT_conf_nid(nullptr, nullptr, nid, value.c_str()));
    if (made) values.insert(printed(made.get()));
  };
  for (const std::string& name : shape.dns_names) add(NID_subject_alt_name, "DNS:" + name);
  for (const std::string& address : shape.ip_addresses) add(NID_subject_alt_name, "IP:" + address);
  for (const Usage usage : shape.usages) add(NID_ext_key_usage, std::string(to_string(usage)));
  return values;
}

}  // namespace

Result<> check_asked(const Request& request, const CertificateShape& shape) {
  const ErrorQueue queue;
  KILN_TRY_ASSIGN(const Bio bio, open_pem(request.pem));
  const X509Request parsed(PEM_read_bio_X509_REQ(bio.get(), nullptr, no_passphrase, nullptr));
  if (!parsed) return openssl_error(ErrorCode::denied, "cannot read the certificate request");
  std::vector<std::string> more;
  if (request.common_name != shape.common_name) more.push_back("CN=" + request.common_name);
  const std::set<std::string> planned = values_of(shape);
  auto* extensions = X509_REQ_get_extensions(parsed.get());
  for (int at = 0; at < sk_X509_EXTENSION_num(extensions); ++at)
    for (const std::string& value : split(printed(sk_X509_EXTENSION_value(extensions, at)), ','))
      if (!planned.contains(std::string(trim(value)))) more.emplace_back(trim(value));
  sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
  if (more.empty()) return {};
  return fail(ErrorCode::denied,
              "the certificate request asks for more than was planned: " + shown(more.front()));
}

Result<std::size_t> check_chain(const std::string& pem) {
  static Memo<std::string, Result<std::size_t>> memo;
  return memo.of(pem, [&] { return walk(pem); });
}

Result<std::string> check_issued(std::string_view pem, const Request& request, const CertificateShape& shape,
                                 const Certificate& authority, TimePoint now) {
  KILN_TRY_ASSIGN(const std::vector<Certificate> chain, read_certificates(pem));
  Certificate leaf = chain.front();
  if (leaf.public_key != request.public_key)
    return fail(ErrorCode::failed, "the certificate is for a different key");
  if (leaf.is_authority) return fail(ErrorCode::failed, "the certificate is a CA certificate");
  leaf.shape.lifetime_days = shape.lifetime_days;
  if (leaf.shape != shape)
    return fail(ErrorCode::failed,
                "the certificate has " + shape_text(leaf.shape) + ", expected " + shape_text(shape));
  KILN_TRY(verify_issued_by(leaf, authority, now));
  std::string plain;
  for (const Certificate& link : chain) plain += link.pem;
  return plain;
}

}  // namespace kiln::pki
