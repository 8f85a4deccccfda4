#pragma once

#include <map>
#include <string>
#include <string_view>

namespace kiln {

/// Names kiln's keys in the `external_ids` of NB_Global.
///
/// A deployment that runs its own databases uses the plain names, such as `kiln-lease`. In an external
/// database, each configuration has its own keys, such as `kiln.shop.lease`, so that several can share it.
class KeyScope {
 public:
  /// The plain names.
  KeyScope() = default;
  /// The names for this configuration in an external database.
  explicit KeyScope(const std::string& cluster) : prefix_(std::string(kScoped) + cluster + '.') {}

  /// The stored name of a key with this plain name.
  std::string stored(std::string_view plain) const {
    return prefix_ + std::string(plain.substr(kPlain.size()));
  }

  /// The keys of this scope in a stored map, under their plain names.
  std::map<std::string, std::string> own_keys(const std::map<std::string, std::string>& all) const {
    std::map<std::string, std::string> own;
    for (const auto& [key, value] : all)
      if (key.starts_with(prefix_)) own.emplace(std::string(kPlain) + key.substr(prefix_.size()), value);
    return own;
  }

  /// True for a key of any configuration for which the database is external.
  static bool is_scoped(std::string_view key) { return key.starts_with(kScoped); }

 private:
  static constexpr std::string_view kPlain = "kiln-";
  static constexpr std::string_view kScoped = "kiln.";

  std::string prefix_{kPlain};
};

}  // namespace kiln
