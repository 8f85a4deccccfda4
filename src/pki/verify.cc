#include "pki/verify.h"

#include <openssl/x509_vfy.h>

#include <chrono>
#include <memory>
#include <optional>
#include <tuple>
#include <vector>

#include "pki/issue.h"
#include "pki/memo.h"
#include "pki/openssl.h"

namespace kiln::pki {
namespace {

constexpr int kTlsSecurityLevel = 2;

using TrustStore = std::unique_ptr<X509_STORE, Deleter<X509_STORE_free>>;
using Verification = std::unique_ptr<X509_STORE_CTX, Deleter<X509_STORE_CTX_free>>;

/// A trial certificate is signed with a throwaway key, so its own signature is exempt from verification.
struct Trial {
  X509* leaf;
  X509* issuer;
  TrialNames names;
};

const Trial& trial_of(X509_STORE_CTX* verification) {
  return *static_cast<const Trial*>(X509_STORE_CTX_get_app_data(verification));
}

/// The default also requires the leaf's signature algorithm to match the issuer's key.
int is_trial_issuer(X509_STORE_CTX* verification, X509* subject, X509* issuer) {
  const Trial& trial = trial_of(verification);
  if (subject == trial.leaf) return X509_cmp(issuer, trial.issuer) == 0 ? 1 : 0;
  return X509_check_issued(issuer, subject) == X509_V_OK ? 1 : 0;
}

int accept_trial_errors(int accepted, X509_STORE_CTX* verification) {
  if (accepted == 1 || X509_STORE_CTX_get_error_depth(verification) != 0) return accepted;
  const int error = X509_STORE_CTX_get_error(verification);
  const bool of_names = error == X509_V_ERR_PERMITTED_VIOLATION || error == X509_V_ERR_EXCLUDED_VIOLATION;
  const bool exempt = error == X509_V_ERR_CERT_SIGNATURE_FAILURE ||
                      (of_names && trial_of(verification).names == TrialNames::placeholder);
  return exempt ? 1 : 0;
}

Result<TrustStore> make_trust_store(const std::string& trusted) {
  KILN_TRY_ASSIGN(const Bio all, open_pem(trusted));
  TrustStore store(X509_STORE_new());
  if (!store) return openssl_error(ErrorCode::failed, "cannot create a certificate store");
  while (const X509Certificate certificate = next_certificate(all.get()))
    if (X509_STORE_add_cert(store.get(), certificate.get()) != 1)
      return openssl_error(ErrorCode::failed, "cannot load a trusted certificate");
  return store;
}

/// Dates are checked only if `at` is given.
Result<> verify_path(X509* leaf, const std::string& trusted, Usage usage, std::optional<TimePoint> at,
                     Trial* trial) {
  KILN_TRY_ASSIGN(const TrustStore store, make_trust_store(trusted));
  if (trial) {
    X509_STORE_set_check_issued(store.get(), is_trial_issuer);
    X509_STORE_set_verify_cb(store.get(), accept_trial_errors);
  }
  const Verification verification(X509_STORE_CTX_new());
  if (!verification || X509_STORE_CTX_init(verification.get(), store.get(), leaf, nullptr) != 1 ||
      X509_STORE_CTX_set_default(verification.get(), usage == Usage::server ? "ssl_server" : "ssl_client") !=
          1)
    return openssl_error(ErrorCode::failed, "cannot verify a certificate");
  X509_STORE_CTX_set_app_data(verification.get(), trial);
  X509_VERIFY_PARAM* parameters = X509_STORE_CTX_get0_param(verification.get());
  X509_VERIFY_PARAM_set_auth_level(parameters, kTlsSecurityLevel);
  if (at)
    X509_VERIFY_PARAM_set_time(parameters, std::chrono::system_clock::to_time_t(*at));
  else
    X509_VERIFY_PARAM_set_flags(parameters, X509_V_FLAG_NO_CHECK_TIME);
  if (X509_verify_cert(verification.get()) == 1) return {};

  std::string reason = X509_verify_cert_error_string(X509_STORE_CTX_get_error(verification.get()));
  if (const X509* cause = X509_STORE_CTX_get_current_cert(verification.get()))
    reason += " (at `" + shown(entry_of(X509_get_subject_name(cause), NID_commonName)) + "`)";
  return fail(ErrorCode::denied, reason);
}

Result<X509Certificate> make_trial_certificate(X509* issuer, const CertificateShape& shape) {
  const Key key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  X509Certificate leaf(X509_new());
  if (!key || !leaf || X509_set_version(leaf.get(), X509_VERSION_3) != 1 ||
      X509_set_pubkey(leaf.get(), key.get()) != 1 ||
      X509_set_issuer_name(leaf.get(), X509_get_subject_name(issuer)) != 1)
    return openssl_error(ErrorCode::failed, "cannot create a trial certificate");
  X509_NAME* name = X509_get_subject_name(leaf.get());
  KILN_TRY(add_name(name, "CN", shape.common_name));
  KILN_TRY(add_name(name, "O", "kiln"));
  if (!shape.organizational_unit.empty()) KILN_TRY(add_name(name, "OU", shape.organizational_unit));
  KILN_TRY(set_dates(leaf.get(), TimePoint{}, TimePoint{}));
  KILN_TRY(add_leaf_extensions(leaf.get(), issuer, shape));
  KILN_TRY(sign_certificate(leaf.get(), key.get()));
  return leaf;
}

Result<> run_trial(const std::string& chain, const CertificateShape& shape, TrialNames names) {
  const ErrorQueue queue;
  KILN_TRY_ASSIGN(const X509Certificate issuer, parse_certificate(chain));
  KILN_TRY_ASSIGN(const X509Certificate leaf, make_trial_certificate(issuer.get(), shape));
  Trial trial{leaf.get(), issuer.get(), names};
  for (const Usage usage : shape.usages)
    if (const Result<> verified = verify_path(leaf.get(), chain, usage, std::nullopt, &trial); !verified)
      return fail(ErrorCode::denied, std::string("TLS would reject a ") +
                                         (usage == Usage::server ? "server" : "client") +
                                         " certificate from this CA: " + verified.error().text());
  return {};
}

}  // namespace

Result<> verify_for_tls(const std::string& leaf_pem, const std::string& trusted, Usage usage, TimePoint at) {
  const ErrorQueue queue;
  KILN_TRY_ASSIGN(const X509Certificate leaf, parse_certificate(leaf_pem));
  return verify_path(leaf.get(), trusted, usage, at, nullptr);
}

Result<> verify_trial(const std::string& chain, const CertificateShape& shape, TrialNames names) {
  using Texts = std::vector<std::string>;
  using Inputs =
      std::tuple<std::string, std::string, std::string, Texts, Texts, std::vector<Usage>, TrialNames>;
  static Memo<Inputs, Result<>> memo;
  return memo.of({chain, shape.common_name, shape.organizational_unit, shape.dns_names, shape.ip_addresses,
                  shape.usages, names},
                 [&] { return run_trial(chain, shape, names); });
}

bool has_name_constraints(const std::string& chain) {
  static Memo<std::string, bool> memo;
  return memo.of(chain, [&] {
    const ErrorQueue queue;
    const Result<Bio> all = open_pem(chain);
    while (const X509Certificate certificate = all ? next_certificate(all->get()) : nullptr)
      if (X509_get_ext_by_NID(certificate.get(), NID_name_constraints, -1) >= 0) return true;
    return false;
  });
}

}  // namespace kiln::pki
