#include "serve/identity/accounts.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/number.h"
#include "base/text.h"
#include "serve/identity/secrets.h"

namespace kiln::serve {
namespace {

constexpr const char* kTokenFormat = "kiln1";

Uuid salt_row() {
  static const Uuid kRow = derived_uuid("salt of tokens");
  return kRow;
}

std::string password_digest(const std::string& password) {
  return keyed_digest("password", password);
}

std::int64_t seconds_of(TimePoint time) {
  return std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
}

std::string signature_of(const std::string& salt, const Account& account, std::string_view claims) {
  return keyed_digest(salt + account.credential.reveal(), claims);
}

/// The id of a token is a UUID of version 8 (RFC 9562) that ends with a digest of its project. That of an
/// earlier release has version 4, and no digest.
constexpr std::size_t kVersionDigit = 14;
constexpr std::size_t kDigestDigits = 12;

std::string with_project_digest(std::string id, const Account& account) {
  id.resize(id.size() - std::min(id.size(), kDigestDigits));
  return id + keyed_digest(id, account.caller.project).substr(0, kDigestDigits);
}

bool is_for_project(const std::string& id, const Account& account) {
  return (id.size() > kVersionDigit && id[kVersionDigit] == '4') || id == with_project_digest(id, account);
}

}  // namespace

std::string new_token_id(const Account& account, Random& random) {
  std::string id = random.uuid().text();
  id[kVersionDigit] = '8';
  return with_project_digest(std::move(id), account);
}

std::string id_of_name(const char* kind, const std::string& name) {
  return derived_uuid(std::string(kind) + ' ' + name).text();
}

void Accounts::add(const ProviderUser& user, const Secret& password) {
  const std::string project = user.project.empty() ? user.name : user.project;
  const Role role = user.role == "admin" ? Role::admin : user.role == "member" ? Role::member : Role::reader;
  const bool is_hashed = !user.password_hash.empty();
  accounts_[id_of_name("user", user.name)] = {
      .caller = {.user = user.name, .project = id_of_name("project", project), .role = role},
      .project_name = project,
      .credential = Secret(is_hashed ? user.password_hash : password_digest(password.reveal())),
      .is_hashed = is_hashed};
}

const Account* Accounts::log_in(const std::string& user, const std::string& password) const {
  auto found = accounts_.find(id_of_name("user", user));
  if (found == accounts_.end()) found = accounts_.find(user);
  const Account* const account = found == accounts_.end() ? nullptr : &found->second;
  const auto hashed =
      std::ranges::find_if(accounts_, [](const auto& entry) { return entry.second.is_hashed; });
  const bool has_hash = account != nullptr && account->is_hashed;
  const bool fits_hash = hashed != accounts_.end() &&
                         matches_hash(password, (has_hash ? *account : hashed->second).credential.reveal());
  const std::string digest = password_digest(password);
  if (account == nullptr) return nullptr;
  return (has_hash ? fits_hash : equal_in_constant_time(digest, account->credential.reveal())) ? account
                                                                                               : nullptr;
}

std::string Accounts::sign(Call& call, const Token& token) {
  const Object* salt = call.draft.get(Type::signing_key, salt_row().text());
  if (salt == nullptr)
    salt = &call.draft.put(Type::signing_key,
                           {{"id", salt_row().text()}, {"salt", hexadecimal(call.random.bytes(32))}});
  const std::string claims =
      fmt::format("{}.{}.{}.{}.{}", kTokenFormat, id_of_name("user", token.account->caller.user), token.id,
                  seconds_of(token.issued), seconds_of(token.expires));
  return claims + '.' + signature_of(text(salt->doc, "salt"), *token.account, claims);
}

std::optional<Token> Accounts::remembered(std::string_view text, const std::string* salt) const {
  const std::size_t dot = text.rfind('.');
  const std::lock_guard lock(mutex_);
  const auto known = genuine_.find(text.substr(0, dot));
  if (known == genuine_.end() || (salt != nullptr && *salt != known->second.salt) ||
      !equal_in_constant_time(text.substr(dot + 1), known->second.signature))
    return std::nullopt;
  return known->second.token;
}

std::optional<Token> Accounts::check_signature(const std::string& text, const std::string& salt) const {
  constexpr std::size_t kMostRemembered = 1000;
  const std::vector<std::string> parts = split(text, '.');
  const auto account =
      parts.size() == 6 && parts[0] == kTokenFormat ? accounts_.find(parts[1]) : accounts_.end();
  const std::string claims = text.substr(0, text.rfind('.'));
  if (account == accounts_.end() ||
      !equal_in_constant_time(parts[5], signature_of(salt, account->second, claims)) ||
      !is_for_project(parts[2], account->second))
    return std::nullopt;
  const auto time_at = [&](std::size_t part) {
    return TimePoint(std::chrono::seconds(number_in<std::int64_t>(parts[part]).value_or(0)));
  };
  Token token{.account = &account->second, .id = parts[2], .issued = time_at(3), .expires = time_at(4)};
  const std::lock_guard lock(mutex_);
  if (genuine_.size() >= kMostRemembered) genuine_.clear();
  genuine_[claims] = {.token = token, .signature = parts[5], .salt = salt};
  return token;
}

std::optional<Token> Accounts::verify(const Store& store, const std::string& text, TimePoint now) const {
  const std::optional<Object> key = store.load(Type::signing_key, salt_row());
  if (!key) return std::nullopt;
  const std::string& salt = serve::text(key->doc, "salt");
  std::optional<Token> token = remembered(text, &salt);
  if (!token) token = check_signature(text, salt);
  if (!token || (token->expires > now && !store.load(Type::revocation, token->id))) return token;
  const std::lock_guard lock(mutex_);
  genuine_.erase(text.substr(0, text.rfind('.')));
  return std::nullopt;
}

bool Accounts::was_valid(const std::string& text, TimePoint now) const {
  const std::optional<Token> token = remembered(text, nullptr);
  return token && token->expires > now;
}

void Accounts::revoke(Call& call, const Token& token) {
  // The clock of another server may be behind.
  const std::string long_ago = format_utc(call.now - std::chrono::hours(1));
  for (const Object* old : call.draft.find(Type::revocation))
    if (text(old->doc, "expires_at") < long_ago) call.draft.erase(Type::revocation, old->id());
  call.draft.put(Type::revocation, {{"id", token.id}, {"expires_at", format_utc(token.expires)}});
}

}  // namespace kiln::serve
