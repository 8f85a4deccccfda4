#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"

namespace kiln::importer {

/// INI files as Python's `configparser` reads them. Boost's parser has no continuation lines, `[DEFAULT]` or
/// `%(name)s`.
class PythonIni {
 public:
  /// Adds a file, whose keys override those of earlier files.
  Result<> read(const std::string& name, std::string text);
  /// Nothing if it is not set. Errors name the file and line.
  Result<std::optional<std::string>> text(const std::string& section, const std::string& key) const;
  Result<bool> flag(const std::string& section, const std::string& key) const;
  std::vector<std::string> sections() const;
  /// "FILE:LINE" of a key that is set.
  const std::string& place_of(const std::string& section, const std::string& key) const {
    return find(section, key)->place;
  }

 private:
  struct Value {
    std::string text;
    std::string place;
  };

  const Value* find(const std::string& section, const std::string& key) const;
  Result<std::string> expand(const std::string& section, const Value& value, int depth) const;

  std::map<std::string, std::map<std::string, Value>> sections_;
};

}  // namespace kiln::importer
