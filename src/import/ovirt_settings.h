#pragma once

#include <string>
#include <utility>

#include "base/error.h"
#include "import/import.h"
#include "import/python_ini.h"

namespace kiln::importer {

/// The configuration of oVirt's provider.
class OvirtSettings {
 public:
  /// Adds an INI file, whose keys override those of earlier files.
  Result<> read(const std::string& name, std::string text) { return ini_.read(name, std::move(text)); }
  /// `key` is "SECTION/key".
  std::string get(const std::string& key, const std::string& otherwise = "") const;
  bool is_on(const std::string& key) const;
  /// Sets [provider], except for its addresses and TLS files.
  void import_to(Imported& to) const;
  /// The first value that was asked for, and that oVirt's provider could not read either.
  Result<> first_error() const { return first_error_; }

 private:
  void import_authentication(Imported& to) const;

  PythonIni ini_;
  mutable Result<> first_error_;
};

}  // namespace kiln::importer
