#include "config/decoding/map_value.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "catalog/dhcp_option_types.h"
#include "config/syntax/value.h"
#include "model/field.h"
#include "model/row.h"
#include "network/recipes/match_text.h"

namespace kiln::config {
namespace {

using catalog::DhcpType;

bool is_field_of(const RowKind& kind, std::string_view name, const Field& field) {
  const auto is_it = [&](const RowKey& key) { return &key.field == &field; };
  return field.name == name &&
         (std::ranges::any_of(kind.keys, is_it) || std::ranges::any_of(kind.sugar, is_it));
}

/// An option that both IP versions have is converted in the same way for both.
std::optional<DhcpType> dhcp_type_of(std::string_view key) {
  for (const bool v6 : {false, true})
    if (const catalog::DhcpOption* option = catalog::find_dhcp_option(key, v6)) return option->type;
  return std::nullopt;
}

/// True if the text starts like a quoted string, a set or a template variable of OVN.
bool has_ovn_delimiter(std::string_view text) {
  return trim(text).find_first_of("\"{^") == 0;
}

std::string as_ovn_string(const std::string& text) {
  return has_ovn_delimiter(text) ? text : network::match_string(text);
}

std::vector<std::string> list_items(std::string text) {
  std::ranges::replace(text, ',', ' ');
  return words_of(text);
}

std::string dhcp_text(DhcpType type, const std::string& text) {
  if (text.empty() || has_ovn_delimiter(text)) return text;
  const std::vector<std::string> items = list_items(text);
  switch (type) {
    case DhcpType::addresses:
    case DhcpType::routes:
      return items.size() > 1 ? '{' + join(items, ", ") + '}' : text;
    case DhcpType::host:
      return IpAddress::parse(trim(text)) ? text : as_ovn_string(text);
    case DhcpType::string:
      return as_ovn_string(text);
    case DhcpType::domains:
      return as_ovn_string(join(items, ","));
    case DhcpType::flag:
      return text == "true" ? "1" : text == "false" ? "0" : text;
    default:
      return text;
  }
}

bool takes_list(DhcpType type) {
  return type == DhcpType::addresses || type == DhcpType::routes || type == DhcpType::domains;
}

std::optional<std::string> dhcp_value_text(std::string_view key, const Value& value) {
  const std::optional<DhcpType> type = dhcp_type_of(key);
  if (value.is(Value::Type::string)) return type ? dhcp_text(*type, value.text) : value.text;
  if (value.is(Value::Type::integer) && (!type || *type == DhcpType::flag || *type >= DhcpType::uint8))
    return std::to_string(value.integer);
  if (value.is(Value::Type::boolean) && type == DhcpType::word) return value.boolean ? "true" : "false";
  if (value.is(Value::Type::boolean) && (!type || type == DhcpType::flag)) return value.boolean ? "1" : "0";
  if (!value.is(Value::Type::array) || value.items.empty() || (type && !takes_list(*type)))
    return std::nullopt;
  std::vector<std::string> items;
  for (const Value& item : value.items) {
    if (!item.is(Value::Type::string)) return std::nullopt;
    items.push_back(item.text);
  }
  return dhcp_text(type.value_or(DhcpType::addresses), join(items, ","));
}

std::string without_blanks_at_commas(const std::string& list) {
  std::vector<std::string> items = split(list, ',');
  for (std::string& item : items) item = std::string(trim(item));
  return join(items, ",");
}

}  // namespace

bool has_typed_values(const Field& map) {
  return is_field_of(catalog::dhcp_options(), "options", map) ||
         is_field_of(catalog::logical_switch(), "dhcp-options", map) ||
         is_field_of(catalog::logical_switch(), "dhcpv6-options", map);
}

std::optional<std::string> map_value_text(const Field& map, std::string_view key, const Value& value) {
  if (has_typed_values(map)) return dhcp_value_text(key, value);
  if (!value.is(Value::Type::string)) return std::nullopt;
  if (is_field_of(catalog::load_balancer(), "vips", map)) return without_blanks_at_commas(value.text);
  return value.text;
}

std::string unquoted_key(const Entry& entry) {
  std::string key = entry.key;
  const Value* value = &entry.value;
  for (; value->is(Value::Type::table) && !value->entries.empty(); value = &value->entries.front().value)
    key += '.' + value->entries.front().key;
  return key.contains('.') && value != &entry.value && value->is(Value::Type::string) &&
                 (IpAddress::parse(key) || !entry.value.in_braces)
             ? key
             : "";
}

void quote_host_name(RowSpec& port) {
  if (port.text("dhcpv4-options").empty() || !std::get<TextMap>(port.at("options")).contains("hostname"))
    return;
  std::string& name = std::get<TextMap>(port["options"]).at("hostname");
  name = dhcp_text(DhcpType::string, name);
}

std::string_view typed_value_wanted(std::string_view key) {
  const std::optional<DhcpType> type = dhcp_type_of(key);
  if (!type) return "a string, an integer, a boolean or a non-empty array of strings";
  if (takes_list(*type)) return "a string or a non-empty array of strings";
  if (*type == DhcpType::flag || *type == DhcpType::word) return "`true` or `false`";
  return *type >= DhcpType::uint8 ? "an integer" : "a string";
}

}  // namespace kiln::config
