#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "base/ip.h"
#include "base/seams.h"

namespace kiln::serve {

/// Limits the failed logins in a minute from each IPv4 address or IPv6 /64. Thread-safe.
///
/// Each user has a low limit. All users of an address together have a high one, which does not apply to a
/// user who has logged in from there before. So one client cannot lock out another that shares its address.
class LoginLimit {
 public:
  explicit LoginLimit(int most) : most_(most) {}

  /// Counts an attempt before it is checked, so that parallel attempts count too. False if there were too
  /// many. `user` may be a token.
  bool admit(const std::string& peer, const std::string& user, Duration now) {
    const Client client = client_of(peer, user);
    const std::lock_guard lock(mutex_);
    if (now - began_ >= std::chrono::minutes(1)) {
      by_client_.clear();
      by_source_.clear();
      began_ = now;
    }
    int& of_source = by_source_[client.first];
    if (of_source >= kUsersOfSource * most_ && !known_.contains(client)) return false;
    int& of_client = by_client_[client];
    if (of_client >= most_) return false;
    ++of_client;
    ++of_source;
    return true;
  }

  /// The attempt did not fail. Without `has_succeeded`, it could not be checked.
  void forgive(const std::string& peer, const std::string& user, bool has_succeeded) {
    const Client client = client_of(peer, user);
    const std::lock_guard lock(mutex_);
    if (const auto found = by_client_.find(client); found != by_client_.end()) {
      if (--found->second <= 0) by_client_.erase(found);
      --by_source_[client.first];
    }
    if (known_.size() >= kMostKnown) known_.clear();
    if (has_succeeded) known_.insert(client);
  }

 private:
  using Client = std::pair<Ip, std::size_t>;
  static constexpr int kUsersOfSource = 10;
  static constexpr std::size_t kMostKnown = 100000;

  static Client client_of(const std::string& peer, const std::string& user) {
    const Ip ip = Ip::parse(peer).value_or(Ip{});
    return {ip.v6 ? Prefix{ip, 64}.network().address : ip, std::hash<std::string>{}(user)};
  }

  const int most_;
  std::mutex mutex_;
  Duration began_{};
  std::map<Client, int> by_client_;
  std::map<Ip, int> by_source_;
  std::set<Client> known_;
};

}  // namespace kiln::serve
