#pragma once

#include <string>
#include <string_view>

#include "base/diag.h"
#include "config/syntax/value.h"
#include "model/spec.h"

namespace kiln::config {

/// `{ env = "NAME" }`, `{ file = "path" }` or `{ command = "…" }`. Anything else is an error, and no message
/// holds what was written: it may be the secret itself. `where` is the table of the entry.
SecretReference read_secret(const Entry& entry, const std::string& where, Diags& diags);

/// How to write the secret `key`. `source` is `env`, `file` or `command` if the configuration already uses
/// that kind of reference, and otherwise empty.
std::string help_for_secret(std::string_view key, std::string_view source);

}  // namespace kiln::config
