#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/error.h"
#include "base/seams.h"
#include "config/load.h"

/// Loads a configuration from a string, for tests.

namespace kiln::config::in_memory {

/// Returns the same text for every path.
class SingleFile : public FileIo {
 public:
  explicit SingleFile(std::string text) : text_(std::move(text)) {}
  Result<std::string> read(const std::string& /*path*/) const override { return text_; }
  Result<> write(const std::string& /*path*/, const std::string& /*content*/, unsigned /*mode*/) override {
    return fail(ErrorCode::denied, "loading writes nothing");
  }

 private:
  std::string text_;
};

/// A node that makes a configuration complete. Keys that follow it belong to it.
inline constexpr const char* kNode = "[nodes.n1]\naddress = \"192.0.2.11\"\n";

/// Loads `tables` after a [cluster] and a [ca].
inline Loaded load_tables(const std::string& tables) {
  return load("kiln.toml",
              SingleFile("[cluster]\nname = \"edge\"\n[ca]\npassphrase = { env = \"P\" }\n" + tables));
}

/// The same with `[safety] strict`.
inline Loaded load_strictly(const std::string& tables) {
  return load_tables(tables + "\n[safety]\nstrict = true\n");
}

/// "slug: message" of each finding, without those about the number of central nodes.
inline std::vector<std::string> findings(const Loaded& loaded) {
  std::vector<std::string> found;
  for (const Diag& diag : loaded.diags.all())
    if (diag.slug != "central-count") found.push_back(diag.slug + ": " + diag.message);
  return found;
}

/// Joins `line(0)` to `line(count - 1)`.
template <typename Line>
std::string repeated(std::size_t count, Line line) {
  std::string text;
  for (std::size_t number = 0; number < count; ++number) text += line(number);
  return text;
}

/// A different address in 10.0.0.0/8 for each number.
inline std::string address_of(std::size_t number) {
  return "10." + std::to_string(number >> 16U) + '.' + std::to_string((number >> 8U) & 255U) + '.' +
         std::to_string(number & 255U);
}

}  // namespace kiln::config::in_memory
