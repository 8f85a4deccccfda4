#include "engine/credentials/authority_store.h"

#include <algorithm>
#include <utility>

#include "engine/credentials/git_ignore.h"
#include "engine/credentials/secret_source.h"
#include "pki/anchor.h"
#include "pki/chain.h"
#include "pki/request.h"
#include "pki/verify.h"
#include "resources/host/authority.h"
#include "resources/host/tls_checks.h"
#include "transport/parse.h"
#include "transport/process.h"

namespace kiln::engine {
namespace {

constexpr const char* kWhat = "the passphrase of the CA key";
constexpr Duration kSignerAnswers{60000};

std::string certificate_path(const CaSpec& spec) {
  return spec.dir + "/ca.pem";
}
std::string key_path(const CaSpec& spec) {
  return spec.dir + "/ca.key";
}

}  // namespace

AuthorityStore::AuthorityStore(const CaSpec& spec, FileIo& files, Random& random, const Clock& clock)
    : spec_(spec), files_(files), random_(random), clock_(clock) {}
AuthorityStore::~AuthorityStore() = default;

Result<std::string> AuthorityStore::sign(const std::string& request_pem, const pki::CertificateShape& shape) {
  const std::lock_guard lock(mutex_);
  KILN_TRY_ASSIGN(const pki::Request request, pki::read_request(request_pem));
  KILN_TRY_ASSIGN(const pki::Authority* authority, spec_.is_external() ? nullptr : open());
  KILN_TRY_ASSIGN(std::string leaf, authority ? authority->sign(request, shape, random_, clock_.now())
                                              : ask_signer(request, shape));
  KILN_TRY_ASSIGN(const std::string chain, trust());
  KILN_TRY(pki::check_names(leaf, chain));
  for (const pki::Usage usage : shape.usages)
    if (const Result<> accepted = pki::verify_for_tls(leaf, chain, usage, clock_.now()); !accepted)
      return fail(ErrorCode::denied, "TLS would reject the certificate of `" + shape.common_name +
                                         "`, so it was not installed: " + accepted.error().text());
  return leaf;
}

/// The request is a host's, and may ask for anything: what is not as planned never gets to it.
Result<std::string> AuthorityStore::ask_signer(const pki::Request& request,
                                               const pki::CertificateShape& shape) {
  KILN_TRY(pki::check_asked(request, shape));
  KILN_TRY_ASSIGN(const std::string chain, trust());
  KILN_TRY_ASSIGN(const pki::Certificate authority, pki::read_certificate(chain));
  std::vector<std::string> command{"env", "-C", spec_.dir, "--"};
  command.insert(command.end(), spec_.sign.command.begin(), spec_.sign.command.end());
  const std::string signer = "the signer `" + spec_.sign.command.front() + '`';
  const auto ended = transport::run_process(command, request.pem, kSignerAnswers);
  if (!ended) return fail(ErrorCode::failed, signer + ": " + ended.error().text());
  if (ended->exit_code != 0)
    return fail(ErrorCode::failed, signer + " exited with status " + std::to_string(ended->exit_code) + ": " +
                                       transport::last_line(ended->errors));
  auto issued = pki::check_issued(ended->output, request, shape, authority, clock_.now());
  if (!issued) return fail(std::move(issued).error(), "the output of " + signer + " was rejected");
  return issued;
}

Result<bool> AuthorityStore::set(const Secret& combined_pem, const Desired& desired) {
  const bool named = spec_.passphrase.source != SecretReference::Source::none;
  KILN_TRY_ASSIGN(const Secret secret, named ? passphrase() : Secret(""));
  KILN_TRY_ASSIGN(const pki::NewAuthority taken,
                  pki::Authority::take(combined_pem, secret, random_, clock_.now()));
  if (std::string why = resources::why_unfit(taken.certificate_pem, spec_, Facts()); !why.empty())
    return fail(ErrorCode::failed, std::move(why));
  if (std::string why = resources::why_tls_would_fail(taken.certificate_pem, desired); !why.empty())
    return fail(ErrorCode::failed, std::move(why));
  if (pki::normalised(trust().value_or("")) == taken.certificate_pem && check_ready()) return false;
  KILN_TRY(retire());
  KILN_TRY(put_back({taken.certificate_pem, taken.key_pem}));
  return true;
}

Result<std::string> AuthorityStore::trust() {
  return files_.read(certificate_path(spec_));
}

Result<bool> AuthorityStore::create(const CreateAuthority& action) {
  const std::lock_guard lock(mutex_);
  KILN_TRY_ASSIGN(const auto certificate, files_.read_if_there(certificate_path(spec_)));
  KILN_TRY_ASSIGN(const auto key, files_.read_if_there(key_path(spec_)));
  if (certificate && key) return false;
  if (!spec_.is_kilns())
    return fail(ErrorCode::not_found, (certificate ? key_path(spec_) : certificate_path(spec_)) +
                                          " does not exist, and `[ca] mode` is " + spec_.mode +
                                          ", so kiln does not create a CA");
  if (certificate)
    return fail(ErrorCode::failed, certificate_path(spec_) + " exists, but " + key_path(spec_) +
                                       " is missing; kiln does not overwrite a CA: restore the key, or, if "
                                       "it is lost, move the certificate away");
  // A key without a certificate is what a killed run leaves, and nobody trusts it yet; or somebody's.
  if (key) KILN_TRY(put_aside(key_path(spec_), *key, 0600));
  KILN_TRY_ASSIGN(const Secret secret, passphrase());
  KILN_TRY_ASSIGN(const pki::NewAuthority made,
                  pki::Authority::create({.name = action.name, .lifetime_days = action.lifetime_days}, secret,
                                         random_, clock_.now()));
  KILN_TRY(files_.write(key_path(spec_), made.key_pem, 0600));
  KILN_TRY(files_.write(certificate_path(spec_), made.certificate_pem, 0644));
  return true;
}

Result<bool> AuthorityStore::renew(const RenewAuthority& action) {
  const std::lock_guard lock(mutex_);
  KILN_TRY_ASSIGN(const std::string before, trust());
  KILN_TRY_ASSIGN(const pki::Certificate ending, pki::read_certificate(before));
  if (ending.fingerprint != action.fingerprint) return false;
  std::string pem = action.renewed;
  if (pem.empty()) {
    KILN_TRY_ASSIGN(const pki::Authority* authority, open());
    KILN_TRY_ASSIGN(pem, authority->renew(action.lifetime_days, random_, clock_.now()));
  }
  KILN_TRY(files_.write(certificate_path(spec_), pem, 0644));
  authority_.reset();
  return true;
}

/// Beside, as ca.key.kept-1 and so on: nobody makes a key again.
Result<> AuthorityStore::put_aside(const std::string& path, const std::string& content, unsigned mode) {
  KILN_TRY(ignore_in_git(files_, spec_.dir, "ca.*.kept-*"));
  for (int number = 1;; ++number) {
    const std::string beside = path + ".kept-" + std::to_string(number);
    KILN_TRY_ASSIGN(const auto there, files_.read_if_there(beside));
    if (!there) return files_.write(beside, content, mode);
    if (*there == content) return {};
  }
}

Result<AuthorityStore::Retired> AuthorityStore::retire() {
  const std::lock_guard lock(mutex_);
  if (spec_.is_kilns()) KILN_TRY(passphrase());  // that the next one's key is encrypted with
  authority_.reset();
  const auto take_away = [&](const std::string& path, unsigned mode) -> Result<std::string> {
    KILN_TRY_ASSIGN(const auto content, files_.read_if_there(path));
    if (!content) return "";
    KILN_TRY(put_aside(path, *content, mode));
    KILN_TRY(files_.remove(path));
    return *content;
  };
  // The certificate goes first: a key without one is what create() puts aside.
  KILN_TRY_ASSIGN(std::string certificate, take_away(certificate_path(spec_), 0644));
  KILN_TRY_ASSIGN(std::string key, take_away(key_path(spec_), 0600));
  return Retired{std::move(certificate), std::move(key)};
}

Result<> AuthorityStore::put_back(const Retired& retired) {
  const std::lock_guard lock(mutex_);
  if (files_.is_there(certificate_path(spec_)) || files_.is_there(key_path(spec_))) return {};
  if (!retired.key.empty()) KILN_TRY(files_.write(key_path(spec_), retired.key, 0600));
  if (!retired.certificate.empty())
    KILN_TRY(files_.write(certificate_path(spec_), retired.certificate, 0644));
  return {};
}

Result<> AuthorityStore::check_ready() {
  if (spec_.is_external()) return {};
  const std::lock_guard lock(mutex_);
  KILN_TRY_ASSIGN(const auto certificate, files_.read_if_there(certificate_path(spec_)));
  KILN_TRY_ASSIGN(const auto key, files_.read_if_there(key_path(spec_)));
  if ((certificate && key) || !spec_.is_kilns()) {
    KILN_TRY(open());
    return {};
  }
  KILN_TRY(passphrase());
  return {};
}

Result<Secret> AuthorityStore::passphrase() const {
  return read_secret(spec_.passphrase, kWhat, files_);
}

Result<const pki::Authority*> AuthorityStore::open() {
  if (authority_) return authority_.get();
  KILN_TRY_ASSIGN(const std::string certificate, files_.read(certificate_path(spec_)));
  KILN_TRY_ASSIGN(const std::string key, files_.read(key_path(spec_)));
  // A key of the user's own may be plain: where the file names no passphrase only an encrypted one needs it.
  const bool named = spec_.passphrase.source != SecretReference::Source::none;
  Result<Secret> secret = named ? passphrase() : Secret("");
  if (!secret) return std::unexpected(std::move(secret).error());
  auto authority = pki::Authority::open(certificate, key, *secret);
  if (!named && !authority && authority.error().code() == ErrorCode::denied)
    return std::unexpected(passphrase().error());
  if (!authority) return fail(std::move(authority).error(), "while opening the CA in " + spec_.dir);
  authority_ = std::make_unique<pki::Authority>(std::move(*authority));
  return authority_.get();
}

Result<std::string_view> AuthorityStore::secret(const std::string& reference) {
  const std::lock_guard lock(mutex_);
  if (!passwords_.contains(reference)) {
    KILN_TRY_ASSIGN(Secret read,
                    read_secret(SecretReference::parse(reference), "a secret of [provider]", files_));
    passwords_.emplace(reference, std::move(read));
  }
  return passwords_.at(reference).reveal();
}

Result<std::string_view> AuthorityStore::password(const std::string& reference) {
  const std::lock_guard lock(mutex_);
  if (!passwords_.contains(reference)) {
    KILN_TRY_ASSIGN(Secret read, read_secret(SecretReference::parse(reference), "the BGP password", files_));
    passwords_.emplace(reference, std::move(read));
  }
  const std::string_view text = passwords_.at(reference).reveal();
  if (text.size() <= 80 && std::ranges::all_of(text, [](char c) {
        return c > ' ' && c <= '~' && c != '"' && c != '\\' && c != '?';
      }))
    return text;
  return fail(
      ErrorCode::failed,
      "the BGP password must be at most 80 ASCII characters and must not contain a space, \", \\ or ?");
}

}  // namespace kiln::engine
