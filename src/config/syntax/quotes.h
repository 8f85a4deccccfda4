#pragma once

#include <string>
#include <string_view>

namespace kiln::config {

/// A value as it was written behind `=`, with the quotes and brackets that its texts lack: `edge` →
/// `"edge"`, `a, b` → `["a", "b"]`, `{ ip: 10.0.0.1 }` → `{ ip = "10.0.0.1" }`. The same text where nothing
/// was missing, and where it cannot be told what was meant.
std::string with_quotes(std::string_view value);

/// Without a comment behind it.
std::string_view without_comment(std::string_view value);

}  // namespace kiln::config
