#include "config/pins_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/seams.h"
#include "base/text.h"
#include "base/toml_string.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/include.h"
#include "config/sugar/wiring.h"
#include "config/syntax/readable.h"
#include "config/syntax/scan.h"
#include "config/syntax/value.h"
#include "config/writing/toml_values.h"
#include "model/field.h"
#include "model/pins.h"

namespace kiln::config {
namespace {

constexpr const char* kPinsVersionKey = "format-version";
constexpr int kPinsVersion = 1;

/// A glob(7) pattern that matches only this path.
std::string literal_pattern(const std::string& path) {
  std::string pattern;
  for (const char c : path) {
    if (std::string_view("*?[\\").contains(c)) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

class PinsReader {
 public:
  explicit PinsReader(Diags& diags) : diags_(diags) {}

  Pins read(const Value& root, const Span& start) && {
    if (!has_known_version(root, start)) return {};
    for (const Entry& entry : root.entries) {
      const auto* const table = std::ranges::find(kPinTables, entry.key, &PinTable::name);
      if (table != kPinTables.end() && entry.value.is(Value::Type::table))
        for (const Entry& pin : entry.value.entries) read_pin(table->kind(), pin);
      else if (entry.key != kPinsVersionKey)
        refuse(entry.key_span,
               in_backticks(entry.key) +
                   " is not a table of pins; expected [ports], [router-ports] or [dhcp-servers]");
    }
    return std::move(pins_);
  }

 private:
  Diag& refuse(const Span& place, std::string message) {
    Diag& diag = diags_.error("bad-pin", place, std::move(message));
    diag.help = "fix the line, or delete it and run `kiln ports --pin`";
    return diag;
  }

  bool has_known_version(const Value& root, const Span& start) {
    const Entry* version = root.find(kPinsVersionKey);
    const bool is_number = version != nullptr && version->value.is(Value::Type::integer);
    if (is_number && version->value.integer == kPinsVersion) return true;
    if (is_number && version->value.integer > kPinsVersion)
      refuse(version->value.span,
             fmt::format("the pins have format version {}, but this kiln reads version {}",
                         version->value.integer, kPinsVersion))
          .help = "upgrade kiln";
    else
      refuse(version == nullptr ? start : version->value.span,
             fmt::format("the pins file must start with `{} = {}`", kPinsVersionKey, kPinsVersion))
          .help = "restore the file from git, or delete it and run `kiln ports --pin`";
    return false;
  }

  void read_pin(const RowKind& kind, const Entry& entry) {
    if (entry.value.is(Value::Type::unreadable)) return;
    if (!entry.value.is(Value::Type::table)) {
      refuse(entry.value.span, fmt::format("the pin of {} is {}; expected a table such as {{ mac = \"…\" }}",
                                           in_backticks(entry.key), name_of(entry.value.type)));
      return;
    }
    const bool has_ips = &kind == &catalog::logical_switch_port();
    Pin pin{.mac = "", .ips = {}, .place = entry.key_span};
    for (const Entry& field : entry.value.entries) {
      if (field.key == "mac")
        pin.mac = read_text(Format::mac, field.value).value_or("");
      else if (field.key == "ips" && has_ips)
        read_ips(field.value, pin);
      else
        refuse(field.key_span,
               fmt::format("unknown key {} in the pin of {}; expected {}", in_backticks(field.key),
                           in_backticks(entry.key), has_ips ? "`mac` or `ips`" : "`mac`"));
    }
    pins_.by_kind[kind.name].emplace(entry.key, std::move(pin));
  }

  void read_ips(const Value& list, Pin& pin) {
    if (!list.is(Value::Type::array)) {
      refuse(list.span, fmt::format("`ips` is {}; expected an array of IP addresses", name_of(list.type)));
      return;
    }
    for (const Value& item : list.items) {
      const std::optional<std::string> text = read_text(Format::ip, item);
      if (!text) continue;
      const Ip ip = valid_ip(*text);
      if (std::ranges::count(pin.ips, ip.v6, &Ip::v6) == 0)
        pin.ips.push_back(ip);
      else
        refuse(item.span,
               fmt::format("the pin has a second IPv{} address; expected at most one", ip.v6 ? 6 : 4));
    }
  }

  std::optional<std::string> read_text(Format format, const Value& value) {
    const bool is_string = value.is(Value::Type::string);
    if (auto normal = normal_text(format, value.text); is_string && normal) return std::move(*normal);
    refuse(value.span, fmt::format("the pin has {}; expected {}",
                                   is_string ? in_backticks(value.text) : std::string(name_of(value.type)),
                                   wanted(format)));
    return std::nullopt;
  }

  Diags& diags_;
  Pins pins_;
};

std::string pin_text(const Pin& pin) {
  std::vector<std::string> entries;
  if (!pin.mac.empty()) entries.push_back(toml_entry("mac", toml_string(pin.mac)));
  std::vector<std::string> ips;
  ips.reserve(pin.ips.size());
  for (const Ip& ip : pin.ips) ips.push_back(ip.text());
  if (!ips.empty()) entries.push_back(toml_entry("ips", toml_strings(ips)));
  return toml_inline_table(entries);
}

}  // namespace

std::string pins_path(const std::string& configuration) {
  const std::string_view extension = ".toml";
  const std::size_t cut = configuration.ends_with(extension) ? extension.size() : 0;
  return configuration.substr(0, configuration.size() - cut) + ".pins";
}

std::shared_ptr<const Pins> read_pins(Document& document, const FileIo& files, Diags& diags) {
  const std::string path = pins_path(document.files.front());
  // Through a pattern, a checkout notices that committed pins are missing from the work tree.
  if (files.match(literal_pattern(path)).empty()) return nullptr;
  const Result<std::string> text = files.read_start(path, kLargestFile + 1, FileIo::Takes::regular_files);
  if (!text) {
    diags.error("file-unreadable", {}, text.error().text()).help = "the pins must be a readable regular file";
    return nullptr;
  }
  document.files.push_back(path);
  const std::string& source = document.sources[path] = without_bom(*text);
  const Readable readable = read_what_can_be(path, source, diags);
  if (!readable.root || !readable.whole) return nullptr;
  const Span start{.file = path, .line = 1, .column = 1, .end_line = 1, .end_column = 1};
  return std::make_shared<const Pins>(PinsReader(diags).read(*readable.root, start));
}

std::string pins_text(const Pins& pins) {
  std::string text = fmt::format(
      "# The addresses that kiln chose. Update this file with `kiln ports --pin`, and commit it.\n{} = {}\n",
      kPinsVersionKey, kPinsVersion);
  for (const PinTable& table : kPinTables) {
    const auto own = pins.by_kind.find(table.kind().name);
    if (own == pins.by_kind.end()) continue;
    text += fmt::format("\n[{}]\n", table.name);
    for (const auto& [key, pin] : own->second) text += toml_entry(key, pin_text(pin)) + '\n';
  }
  return text;
}

}  // namespace kiln::config
