#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/error.h"

struct evp_md_ctx_st;

namespace kiln::pki {

/// Of bytes that come a piece at a time.
class Sha256 {
 public:
  Sha256();
  void add(std::string_view bytes);
  /// Lower-case hexadecimal. Once, at the end.
  std::string text();

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

/// Lower-case hexadecimal SHA-256.
std::string sha256(std::string_view bytes);
/// The same of a file on this machine, of any size, read a piece at a time.
Result<std::string> sha256_of_file(const std::string& path);

}  // namespace kiln::pki
