#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "base/secret.h"
#include "serve/call.h"

/// The users of the configuration, and their tokens. A token is signed with a key that is made of a salt in
/// the northbound database and the user's credential. Every server therefore accepts it, neither the database
/// nor the configuration alone can forge it, and a new password revokes it.

namespace kiln::serve {

struct Account {
  Caller caller;
  std::string project_name;
  Secret credential;  ///< a digest of the password, or the configured hash
  bool is_hashed = false;
};

struct Token {
  const Account* account = nullptr;
  std::string id;  ///< a UUID; a revocation has the same
  TimePoint issued;
  TimePoint expires;
};

/// The id of a project or user with this name.
std::string id_of_name(const char* kind, const std::string& name);

/// A random id that also binds the token to the account's project. Servers of earlier releases accept it too.
std::string new_token_id(const Account& account, Random& random);

class Accounts {
 public:
  void add(const ProviderUser& user, const Secret& password);
  const std::map<std::string, Account>& all() const { return accounts_; }

  /// Null unless the password is right. An unknown user takes as long.
  const Account* log_in(const std::string& user, const std::string& password) const;

  /// The salt is created if it is missing.
  static std::string sign(Call& call, const Token& token);
  /// Nothing if the token is forged, expired or revoked.
  std::optional<Token> verify(const Store& store, const std::string& text, TimePoint now) const;
  /// True if verify() last accepted the token, and it has not expired. This needs no database.
  bool was_valid(const std::string& text, TimePoint now) const;
  /// Also deletes the revocations of tokens that have expired.
  static void revoke(Call& call, const Token& token);

 private:
  struct Signed {
    Token token;
    std::string signature;
    std::string salt;
  };

  /// Only if it was signed with this salt, unless that is null.
  std::optional<Token> remembered(std::string_view text, const std::string* salt) const;
  std::optional<Token> check_signature(const std::string& text, const std::string& salt) const;

  std::map<std::string, Account> accounts_;  ///< by the id of the user
  mutable std::mutex mutex_;
  mutable std::map<std::string, Signed, std::less<>>
      genuine_;  ///< recent tokens, by the text before the signature
};

}  // namespace kiln::serve
