#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/number.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "config/decoding/table_reader.h"
#include "config/syntax/value.h"
#include "model/field.h"
#include "model/traffic.h"

namespace kiln::config {
namespace {

std::optional<PortRange> read_port_range(std::string_view text) {
  constexpr int kLastPort = 65535;
  const std::size_t hyphen = text.find('-');
  const auto first = number_in<int>(trim(text.substr(0, hyphen)));
  const auto last = hyphen == std::string_view::npos ? first : number_in<int>(trim(text.substr(hyphen + 1)));
  if (!first || !last || *first < 1 || *first > *last || *last > kLastPort) return std::nullopt;
  return PortRange{*first, *last};
}

}  // namespace

void TableReader::operator()(const Field& field, std::vector<PortRange>& member) {
  constexpr std::string_view kExpected = "a port from 1 to 65535, or a range such as \"8000-8100\"";
  const Entry* entry = take(field);
  if (!entry) return;
  const Value& written = entry->value;
  const std::vector<Value> items = written.is(Value::Type::array) ? written.items : std::vector{written};
  if (items.empty()) bad_value("empty-list", written.span, field.name, "an empty array", "at least one port");
  for (const Value& item : items) {
    if (!item.is(Value::Type::integer) && !item.is(Value::Type::string)) {
      wrong_type(field, item, kExpected);
      continue;
    }
    const std::string text = item.is(Value::Type::integer) ? std::to_string(item.integer) : item.text;
    if (const auto range = read_port_range(text))
      member.push_back(*range);
    else
      bad_value("out-of-range", item.span, field.name, in_backticks(text), kExpected).help =
          "for several ports write an array, such as [80, 443]; for all ports write \"1-65535\"";
  }
}

void TableReader::operator()(const Field& field, IcmpTypes member) {
  const Entry* entry = take(field);
  if (!entry) return;
  const Value& written = entry->value;
  member.on = !written.is(Value::Type::boolean) || written.boolean;
  if (written.is(Value::Type::boolean)) return;
  const std::vector<Value> items = written.is(Value::Type::array) ? written.items : std::vector{written};
  if (items.empty()) bad_value("empty-list", written.span, field.name, "an empty array", "at least one type");
  for (const Value& item : items) {
    if (!item.is(Value::Type::integer) && !item.is(Value::Type::string)) {
      wrong_type(field, item, "`true`, `false`, an ICMP type or an array of types");
      continue;
    }
    const std::string text = item.is(Value::Type::integer) ? std::to_string(item.integer) : item.text;
    if (const auto type = IcmpType::parse(text)) {
      if (std::ranges::count(member.types, type->text, &IcmpType::text) == 0) member.types.push_back(*type);
      continue;
    }
    std::vector<std::string> names;
    for (const IcmpType& type : IcmpType::named()) names.push_back(type.text);
    const std::vector<std::string> near =
        near_names(text == "ping" || text == "echo" ? names.front() : text, names);
    bad_value("unknown-value", item.span, field.name, in_backticks(text),
              "`true`, a type from 0 to 255, or one of " + join(names, ", "))
        .help = near.empty() ? "for all types, write icmp = true" : "did you mean `" + near.front() + "`?";
  }
}

}  // namespace kiln::config
