#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <string>

#include "base/ip.h"
#include "base/seams.h"

namespace kiln::serve {

/// Limits the failed logins from each IPv4 address or IPv6 /64 in a minute. Thread-safe.
class LoginLimit {
 public:
  explicit LoginLimit(int most) : most_(most) {}

  /// Counts an attempt before it is checked, so that parallel attempts count too. False if there were too
  /// many.
  bool admit(const std::string& peer, Duration now) {
    const std::lock_guard lock(mutex_);
    if (now - began_ >= std::chrono::minutes(1)) {
      attempts_.clear();
      began_ = now;
    }
    int& attempts = attempts_[source_of(peer)];
    if (attempts >= most_) return false;
    ++attempts;
    return true;
  }

  /// The attempt did not fail.
  void forgive(const std::string& peer) {
    const std::lock_guard lock(mutex_);
    if (const auto found = attempts_.find(source_of(peer)); found != attempts_.end() && --found->second <= 0)
      attempts_.erase(found);
  }

 private:
  static Ip source_of(const std::string& peer) {
    const Ip ip = Ip::parse(peer).value_or(Ip{});
    return ip.v6 ? Prefix{ip, 64}.network().address : ip;
  }

  const int most_;
  std::mutex mutex_;
  Duration began_{};
  std::map<Ip, int> attempts_;
};

}  // namespace kiln::serve
