#pragma once

#include <string>

namespace kiln {

/// A secret by reference: kiln never takes a literal one.
struct SecretReference {
  enum class Source { none, environment, file, command };
  Source source = Source::none;
  std::string
      value;  ///< the variable's name, the path (beside the TOML file unless absolute), or the command
  bool operator==(const SecretReference&) const = default;

  /// "env:NAME", "file:PATH", "command:COMMAND", or "" of none.
  std::string text() const;
  static SecretReference parse(const std::string& text);
};

}  // namespace kiln
