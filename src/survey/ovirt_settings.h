#pragma once

#include <map>
#include <string>

#include "base/error.h"
#include "survey/import.h"

namespace kiln::survey {

/// The configuration of oVirt's provider.
class OvirtSettings {
 public:
  /// Adds an INI file, whose keys override those of earlier files.
  Result<> read(const std::string& name, std::string text);
  /// `key` is "SECTION/key".
  std::string get(const std::string& key, const std::string& otherwise = "") const;
  bool is_on(const std::string& key) const;
  /// Sets [provider], except for its addresses and TLS files.
  void import_to(Imported& to) const;

 private:
  void import_authentication(Imported& to) const;

  std::map<std::string, std::string> values_;
};

}  // namespace kiln::survey
