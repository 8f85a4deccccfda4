#include "cli/pins_text.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "cli/toml_text.h"
#include "config/pins_file.h"
#include "model/pins.h"

namespace kiln::cli {
namespace {

std::string pin_line(const std::string& key, const Pin& pin) {
  std::vector<std::string> fields;
  if (!pin.mac.empty()) fields.push_back("mac = " + cli::quoted(pin.mac));
  std::vector<std::string> ips;
  ips.reserve(pin.ips.size());
  for (const Ip& ip : pin.ips) ips.push_back(ip.text());
  if (!ips.empty()) fields.push_back("ips = " + list_of(ips));
  return fmt::format("{} = {{ {} }}\n", as_key(key), join(fields, ", "));
}

}  // namespace

std::string pins_text(const Pins& pins) {
  std::string text = fmt::format(
      "# The addresses that kiln chose. Update this file with `kiln ports --pin`, and commit it.\n{} = {}\n",
      config::kPinsVersionKey, config::kPinsVersion);
  for (const config::PinTable& table : config::kPinTables) {
    const auto own = pins.by_kind.find(table.kind().name);
    if (own == pins.by_kind.end()) continue;
    text += fmt::format("\n[{}]\n", table.name);
    for (const auto& [key, pin] : own->second) text += pin_line(key, pin);
  }
  return text;
}

}  // namespace kiln::cli
