#include "catalog/port_security.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/text.h"
#include "model/row.h"
#include "ovsdb/value.h"

namespace kiln::catalog {
namespace {

std::string first_word(const std::string& entry) {
  return entry.substr(0, entry.find(' '));
}

bool starts_with_mac(const std::string& entry) {
  return normal_mac(first_word(entry)).has_value();
}

}  // namespace

ovsdb::Value port_security(const RowSpec& port) {
  if (!port.flag("port-security")) return {};
  const std::vector<std::string>& allowed = port.texts("allowed-addresses");
  if (allowed.empty()) return ovsdb::Value::strings(port.texts("addresses"));
  std::vector<std::string> entries;
  std::string more;
  for (const std::string& entry : allowed) {
    if (starts_with_mac(entry))
      entries.push_back(entry);
    else
      more += ' ' + entry;
  }
  for (const std::string& entry : port.texts("addresses")) {
    // A MAC without IP addresses already allows all of them.
    if (std::ranges::count(allowed, first_word(entry)) > 0) continue;
    entries.push_back(starts_with_mac(entry) && entry.contains(' ') ? entry + more : entry);
  }
  return ovsdb::Value::strings(entries);
}

void recover_allowed_addresses(const ovsdb::Value& column, RowSpec& port) {
  const std::vector<std::string> own = port.texts("addresses");
  std::vector<std::string> allowed;
  for (const std::string& written : column.as_strings()) {
    const std::string entry = normal_words(written);
    if (std::ranges::count(own, entry) > 0) continue;
    const auto extended = std::ranges::find_if(own, [&](const std::string& address) {
      return address.contains(' ') && entry.starts_with(address + ' ');
    });
    for (std::string& more :
         extended == own.end() ? std::vector{entry} : split(entry.substr(extended->size() + 1), ' '))
      if (std::ranges::count(allowed, more) == 0) allowed.push_back(std::move(more));
  }
  port["allowed-addresses"] = std::move(allowed);
}

}  // namespace kiln::catalog
