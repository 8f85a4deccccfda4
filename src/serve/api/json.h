#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"

namespace kiln::serve {

using Json = nlohmann::json;

/// Bytes that are not UTF-8 are replaced.
inline std::string to_text(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

/// A member of an object. It is null if there is none, or if `value` is not an object.
inline const Json& member(const Json& value, std::string_view key) {
  static const Json kNull;
  const auto found = value.find(key);
  return found == value.end() ? kNull : *found;
}

/// An element of an array. It is null if there is none, or if `value` is not an array.
inline const Json& element(const Json& value, std::size_t position) {
  static const Json kNull;
  return value.is_array() && position < value.size() ? value[position] : kNull;
}

/// "" unless the value is a string.
inline const std::string& text(const Json& value) {
  static const std::string kEmpty;
  return value.is_string() ? value.get_ref<const std::string&>() : kEmpty;
}
inline const std::string& text(const Json& object, std::string_view key) {
  return text(member(object, key));
}
inline bool flag(const Json& object, std::string_view key) {
  return member(object, key) == true;
}
inline int number(const Json& object, std::string_view key, int otherwise = 0) {
  const Json& value = member(object, key);
  return value.is_number_integer() ? value.get<int>() : otherwise;
}

inline std::vector<std::string> texts_in(const Json& list) {
  std::vector<std::string> texts;
  for (const Json& one : list) texts.push_back(text(one));
  return texts;
}

/// The addresses in a list like the `fixed_ips` of a port.
inline std::vector<std::string> ip_texts_in(const Json& fixed_ips) {
  std::vector<std::string> texts;
  for (const Json& fixed : fixed_ips) texts.push_back(text(fixed, "ip_address"));
  return texts;
}

/// These read text that was validated.
inline Ip ip_in(const Json& object, std::string_view key) {
  return Ip::parse(text(object, key)).value_or(Ip{});
}
inline Prefix prefix_in(const Json& object, std::string_view key) {
  return Prefix::parse(text(object, key)).value_or(Prefix{});
}

}  // namespace kiln::serve
