#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "base/secret.h"
#include "serve/call.h"

namespace kiln::serve {

/// Asks the single sign-on of an oVirt engine, through curl. An accepted user is an admin. Thread-safe.
class OvirtSso {
 public:
  OvirtSso(OvirtSsoSpec spec, Secret client_secret)
      : spec_(std::move(spec)), client_secret_(std::move(client_secret)) {}

  /// Returns the engine's token.
  Outcome<std::string> log_in(const std::string& user, const std::string& password) const;
  /// 401 if the token is not active, and 403 if its user is not admitted.
  Outcome<Caller> authorise(const std::string& token, TimePoint now);
  /// The result of a recent authorise(), without asking the engine.
  std::optional<Outcome<Caller>> remembered(const std::string& token, TimePoint now);

 private:
  Outcome<Json> fetch(const std::string& path, const std::string& options) const;
  Outcome<Json> token_info(const std::string& token, const std::string& more = {}) const;
  /// It may shorten `until`, the time for which the result holds.
  Outcome<Caller> ask_engine(const std::string& token, TimePoint& until) const;
  Outcome<bool> has_role(const std::string& token, const Json& info) const;

  const OvirtSsoSpec spec_;
  const Secret client_secret_;
  std::mutex mutex_;
  std::map<std::string, std::pair<Outcome<Caller>, TimePoint>>
      results_;  ///< by a digest of the token, until when
};

}  // namespace kiln::serve
