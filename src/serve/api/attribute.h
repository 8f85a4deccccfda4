#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "serve/api/fault.h"
#include "serve/api/json.h"

/// The description of an attribute. It drives decoding, storage, filters and the OpenAPI document.

namespace kiln::serve {

enum class Kind { text, flag, integer, id, ip, cidr, ip_or_cidr, mac, list, object, text_map };

/// What clients may do with an attribute, and how it is kept.
enum Use : unsigned {
  kCreate = 1U << 0U,
  kUpdate = 1U << 1U,
  kWrite = kCreate | kUpdate,
  kRequired = 1U << 2U,
  kNullable = 1U << 3U,   ///< null is a value. For other lists and objects, null stands for empty.
  kAdminSets = 1U << 4U,  ///< only an admin may change it
  kAdminSees = 1U << 5U,
  kComputed = 1U << 6U,  ///< it is not stored
  kIndexed = 1U << 7U,

  kKeepsHostBits = 1U << 8U,  ///< of a CIDR
  kNotShown = 1U << 9U,
  kAnyCase = 1U << 10U,  ///< of a text: it gets the case of its choice, or else lower case

};

struct Attribute {
  std::string_view name;
  Kind kind = Kind::text;
  unsigned use = 0;
  Json fallback = {};  ///< the value if none is given
  int minimum = 0;
  int maximum = 0;  ///< of an integer; the length of a text (255 if 0) or a list (100 if 0)
  std::vector<std::string_view> choices = {};
  std::vector<Attribute> members = {};  ///< of an object; a list has one, which describes its elements

  bool has(Use what) const { return (use & what) != 0; }
  std::size_t longest() const;
};

const Attribute* find_attribute(const std::vector<Attribute>& attributes, std::string_view name);

/// What an index holds for a value or an element: of an object its `ip_address`, and of a `dns_name` its
/// first label.
std::string indexed_text(std::string_view attribute, const Json& value);

inline constexpr int kDeepestNesting = 16;
/// Parses a request's body, which must be an object.
Outcome<Json> parse_body(const std::string& body);

/// Validates a value and returns its normal form. As in Neutron, numbers and booleans may be strings.
Outcome<Json> decode_value(const Attribute& attribute, const Json& value);

/// The attributes that a POST (kCreate) or PUT (kUpdate) gives. One that is absent there is absent here. If
/// `lenient`, unknown attributes of a POST are ignored, and so is null where it is not a value.
Outcome<Json> decode_request(const std::vector<Attribute>& attributes, const Json& object, Use verb,
                             bool lenient);

/// Adds the fallback of each stored attribute that is missing.
void add_fallbacks(const std::vector<Attribute>& attributes, Json& object);

}  // namespace kiln::serve
