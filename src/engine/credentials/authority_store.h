#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "base/seams.h"
#include "model/spec.h"
#include "pki/authority.h"
#include "transport/transport.h"

namespace kiln::engine {

/// The certificate authority in `[ca] dir`: ca.pem and ca.key, the key encrypted with the passphrase. The
/// key is opened when it is first needed and never leaves this process; that of an external one is its
/// signer's.
class AuthorityStore : public transport::Signer {
 public:
  AuthorityStore(const CaSpec& spec, FileIo& files, Random& random, const Clock& clock);
  ~AuthorityStore() override;

  Result<std::string> sign(const std::string& request_pem, const pki::CertificateShape& shape) override;
  Result<std::string> trust() override;
  Result<bool> create(const CreateAuthority& action) override;
  Result<bool> renew(const RenewAuthority& action) override;
  Result<std::string_view> secret(const std::string& reference) override;
  Result<std::string_view> password(const std::string& reference) override;

  /// An authority of the user's, as pki::Authority::take() reads it, in the place of the one that is there,
  /// which is retired. False: it is that one. It is refused if TLS would reject the certificates that
  /// `desired` needs from it.
  Result<bool> set(const Secret& combined_pem, const Desired& desired);

  /// ca.pem and ca.key; "" for one that was not there.
  struct Retired {
    std::string certificate;
    std::string key;
  };
  /// Takes both out of use, for others to be made in their place, and keeps them beside, as ca.pem.kept-1,
  /// ca.key.kept-1 and so on. Killed anywhere, it is done again or create() goes on. Nothing is done without
  /// the passphrase of the next one.
  Result<Retired> retire();
  /// Where no other was made meanwhile, they are in use again.
  Result<> put_back(const Retired& retired);

  /// Before anything is changed: can the passphrase be had, and does it open the key (if there is one)?
  Result<> check_ready();

 private:
  Result<std::string> ask_signer(const pki::Request& request, const pki::CertificateShape& shape);
  Result<Secret> passphrase() const;
  Result<const pki::Authority*> open();
  Result<> put_aside(const std::string& path, const std::string& content, unsigned mode);

  const CaSpec spec_;
  FileIo& files_;
  Random& random_;
  const Clock& clock_;
  std::mutex mutex_;
  std::map<std::string, Secret> passwords_;  ///< by reference

  std::unique_ptr<pki::Authority> authority_;
};

}  // namespace kiln::engine
