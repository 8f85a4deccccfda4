#pragma once

#include <string_view>

#include "base/error.h"

namespace kiln::ovsdb {

/// One record of a database file: "OVSDB JSON 2279 d17102b9…\n", and then so many bytes.
struct Record {
  std::string_view format;  ///< "JSON" or "CLUSTER"
  std::string_view sha1;
  std::string_view text;
};

/// Removes the first record from `content`. The text of the error is what was expected.
Result<Record> take_record(std::string_view& content);

}  // namespace kiln::ovsdb
