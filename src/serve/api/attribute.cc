#include "serve/api/attribute.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "base/lower_case.h"
#include "base/number.h"
#include "base/utf8.h"
#include "base/uuid.h"

namespace kiln::serve {
namespace {

/// A value for a message, cut to a readable length.
std::string quoted_value(const Json& value) {
  constexpr std::size_t kLongestQuote = 80;
  if (value.is_null()) return "null";
  const std::string whole = value.is_string() ? text(value) : to_text(value);
  return '\'' + whole.substr(0, kLongestQuote) + (whole.size() > kLongestQuote ? "...'" : "'");
}

Refusal is_not(const Attribute& attribute, const Json& value, std::string_view what) {
  return bad_input(attribute.name, fmt::format("{} is not {}", quoted_value(value), what));
}

Outcome<Json> decode_text(const Attribute& attribute, const Json& value) {
  if (!value.is_string()) return is_not(attribute, value, "a valid string");
  const std::string& content = text(value);
  if (content.contains('\0')) return bad_input(attribute.name, "it contains a NUL character");
  if (std::cmp_greater(code_points(content), attribute.longest()))
    return bad_input(attribute.name, fmt::format("it exceeds the maximum length of {}", attribute.longest()));
  if (attribute.has(kAnyCase)) {
    if (attribute.choices.empty()) return Json(lower_case(content));
    for (const std::string_view choice : attribute.choices)
      if (lower_case(choice) == lower_case(content)) return Json(choice);
  }
  if (!attribute.choices.empty() && std::ranges::count(attribute.choices, content) == 0)
    return is_not(attribute, value, fmt::format("in {}", attribute.choices));
  return value;
}

Outcome<Json> decode_flag(const Attribute& attribute, const Json& value) {
  if (value.is_boolean()) return value;
  if (value == "true" || value == "True" || value == "1" || value == 1) return Json(true);
  if (value == "false" || value == "False" || value == "0" || value == 0) return Json(false);
  return is_not(attribute, value, "a boolean");
}

Outcome<Json> decode_integer(const Attribute& attribute, const Json& value) {
  const auto read = number_in<std::int64_t>(value.is_number_integer() ? to_text(value) : text(value));
  if (read && *read >= attribute.minimum && *read <= attribute.maximum) return Json(*read);
  // Clients look for these words.
  if (attribute.name.starts_with("port_range"))
    return bad_input(attribute.name, "Invalid value for port " + to_text(value).substr(0, 40));
  return is_not(attribute, value,
                fmt::format("an integer from {} to {}", attribute.minimum, attribute.maximum));
}

Outcome<Json> decode_address(const Attribute& attribute, const Json& value) {
  const std::string& content = text(value);
  const bool has_length = content.contains('/');
  const std::optional<Prefix> prefix = content.contains('\0') ? std::nullopt : Prefix::parse(content);
  if (attribute.kind == Kind::ip && (!prefix || has_length))
    return is_not(attribute, value, "a valid IP address");
  if (!prefix || (attribute.kind == Kind::cidr && !has_length))
    return is_not(attribute, value, "a valid CIDR");
  if (!has_length) return Json(prefix->address.text());
  return Json(cidr_text(attribute.has(kKeepsHostBits) ? *prefix : prefix->network()));
}

Outcome<Json> decode_mac(const Attribute& attribute, const Json& value) {
  std::string written = text(value);
  std::ranges::replace(written, '-', ':');
  const std::optional<Mac> mac = parse_mac(written);
  const bool is_unicast = mac && *mac != 0 && (*mac >> 40U & 1U) == 0;
  if (!is_unicast) return is_not(attribute, value, "a valid MAC address");
  return Json(mac_text(*mac));
}

Outcome<Json> decode_list(const Attribute& attribute, const Json& value) {
  if (!value.is_array()) return is_not(attribute, value, "a list");
  if (value.size() > attribute.longest())
    return bad_input(attribute.name, fmt::format("it has more than {} elements", attribute.longest()));
  Json list = Json::array();
  std::set<Json> seen;
  for (const Json& each : value) {
    KILN_TRY_ASSIGN(Json decoded, decode_value(attribute.members.front(), each));
    // A port may ask for several addresses of one subnet.
    const bool may_repeat = decoded.size() == 1 && decoded.contains("subnet_id");
    if (!may_repeat && !seen.insert(decoded).second)
      return bad_input(attribute.name, quoted_value(each) + " is listed twice");
    list.push_back(std::move(decoded));
  }
  return list;
}

Outcome<Json> decode_object(const Attribute& attribute, const Json& value) {
  if (!value.is_object()) return is_not(attribute, value, "an object");
  Json object = Json::object();
  if (value.empty() && attribute.has(kNullable)) return Json();
  for (const auto& [name, content] : value.items()) {
    const Attribute* inner = find_attribute(attribute.members, name);
    if (inner == nullptr) return bad_input(attribute.name, "unexpected key " + quoted_value(name));
    if (content.is_null() && !inner->has(kNullable)) continue;
    KILN_TRY_ASSIGN(object[name], decode_value(*inner, content));
  }
  for (const Attribute& inner : attribute.members)
    if (inner.has(kRequired) && !object.contains(inner.name))
      return bad_input(attribute.name, fmt::format("the key '{}' is missing", inner.name));
  return object;
}

Outcome<Json> decode_text_map(const Attribute& attribute, const Json& value) {
  constexpr std::size_t kLargestMap = 4095;
  if (!value.is_object() || !std::ranges::all_of(value, &Json::is_primitive))
    return is_not(attribute, value, "an object of strings");
  if (to_text(value).size() > kLargestMap)
    return bad_input(attribute.name, fmt::format("it exceeds {} bytes", kLargestMap));
  return value;
}

bool is_too_deep(const std::string& body) {
  int depth = 0;
  bool in_string = false;
  for (std::size_t at = 0; at < body.size(); ++at) {
    const char c = body[at];
    if (c == '"') in_string = !in_string;
    if (in_string && c == '\\') ++at;
    if (in_string) continue;
    if (c == ']' || c == '}') --depth;
    if ((c == '[' || c == '{') && ++depth > kDeepestNesting) return true;
  }
  return false;
}

}  // namespace

std::size_t Attribute::longest() const {
  if (maximum != 0) return static_cast<std::size_t>(maximum);
  return kind == Kind::list ? 100 : 255;
}

const Attribute* find_attribute(const std::vector<Attribute>& attributes, std::string_view name) {
  const auto found = std::ranges::find(attributes, name, &Attribute::name);
  return found == attributes.end() ? nullptr : &*found;
}

std::string indexed_text(std::string_view attribute, const Json& value) {
  if (attribute == "dns_name") return text(value).substr(0, text(value).find('.'));
  if (!value.is_object()) return text(value);
  const std::string& address = text(value, "ip_address");
  return address.ends_with(address.contains(':') ? "/128" : "/32") ? address.substr(0, address.find('/'))
                                                                   : address;
}

Outcome<Json> parse_body(const std::string& body) {
  if (is_too_deep(body))
    return bad_request(fmt::format("The body is nested deeper than {} levels.", kDeepestNesting));
  try {
    Json value = Json::parse(body);
    if (!value.is_object()) return bad_request("The body is not a JSON object.");
    return value;
  } catch (const Json::parse_error& error) {
    return bad_request(fmt::format("The body is not valid JSON, at byte {}.", error.byte));
  } catch (const Json::out_of_range&) {
    return bad_request("The body is not valid JSON: a number is too large.");
  }
}

Outcome<Json> decode_value(const Attribute& attribute, const Json& value) {
  if (value.is_null() && attribute.has(kNullable)) return value;
  if (value.is_null() && attribute.kind == Kind::list) return Json::array();
  if (value.is_null() && attribute.kind == Kind::text_map) return Json::object();
  switch (attribute.kind) {
    case Kind::text:
      // An IP protocol is a name or a number.
      return decode_text(attribute, attribute.name == "protocol" && value.is_number_integer()
                                        ? Json(to_text(value))
                                        : value);
    case Kind::flag:
      return decode_flag(attribute, value);
    case Kind::integer:
      return decode_integer(attribute, value);
    case Kind::id:
      if (const std::optional<Uuid> id = Uuid::parse(text(value))) return Json(id->text());
      return is_not(attribute, value, "a valid UUID");
    case Kind::mac:
      return decode_mac(attribute, value);
    case Kind::list:
      return decode_list(attribute, value);
    case Kind::object:
      return decode_object(attribute, value);
    case Kind::text_map:
      return decode_text_map(attribute, value);
    default:
      return decode_address(attribute, value);
  }
}

Outcome<Json> decode_request(const std::vector<Attribute>& attributes, const Json& object, Use verb,
                             bool lenient) {
  if (!object.is_object()) return bad_request("The resource in the body is not an object.");
  Json given = Json::object();
  for (const auto& [name, value] : object.items()) {
    const Attribute* attribute = find_attribute(attributes, name);
    const bool is_allowed = attribute != nullptr && attribute->has(verb);
    if (lenient &&
        (is_allowed ? value.is_null() && !attribute->has(kNullable) : verb == kCreate || name == "id"))
      continue;
    if (lenient && !is_allowed) return bad_request("Invalid data found: " + name);
    if (attribute == nullptr) return bad_request("Unrecognized attribute(s) " + quoted_value(name));
    if (!is_allowed)
      return bad_request(verb == kCreate ? "Attribute '" + name + "' not allowed in POST"
                                         : "Cannot update read-only attribute " + name);
    KILN_TRY_ASSIGN(given[name], decode_value(*attribute, value));
  }
  for (const Attribute& attribute : attributes)
    if (verb == kCreate && attribute.has(kRequired) && !given.contains(attribute.name))
      return bad_request(
          fmt::format("Failed to parse request. Required attribute '{}' not specified", attribute.name));
  return given;
}

void add_fallbacks(const std::vector<Attribute>& attributes, Json& object) {
  for (const Attribute& attribute : attributes)
    if (!attribute.has(kComputed) && !object.contains(attribute.name))
      object.emplace(attribute.name, attribute.fallback);
}

}  // namespace kiln::serve
