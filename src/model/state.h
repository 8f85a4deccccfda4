#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "base/diag.h"
#include "base/shared_text.h"
#include "model/id.h"
#include "model/reason.h"

/// Wanted and observed have one form, so that there is one diff: attributes by path. A path that is not in
/// the wanted state is not managed and never compared.

namespace kiln {

using AttributeValue = std::variant<bool, std::int64_t, std::string, std::set<std::string>>;
/// By path in the field's terms: "external_ids:ovn-encap-ip", "unit ovn-northd.service", "addresses".
using State = std::map<std::string, AttributeValue>;

/// What an attribute is about. Its path tells, and nobody else takes one apart.
enum class AttributeKind {
  unit_runs,     ///< "ovn-northd.service"
  unit_at_boot,  ///< at_boot()
  file,          ///< "/etc/kiln/ovn.env"
  key,           ///< of a map: "external_ids:ovn-encap-ip"
  package,       ///< package_path()
  column         ///< or what else has a plain name
};
AttributeKind attribute_kind(std::string_view path);
/// The path of whether the unit is enabled.
std::string at_boot(std::string_view unit);
/// The path of a package's version.
std::string package_path(std::string_view package);

/// For people: "10.0.1.11", "3", "true", "{a, b}".
std::string to_text(const AttributeValue& value);

enum class Verb { none, create, update, replace, remove, defer };
std::string_view to_string(Verb verb);

/// One attribute that differs. An empty optional side: the attribute is not there.
struct AttributeChange {
  std::string path;
  std::optional<AttributeValue> from;
  std::optional<AttributeValue> to;
  Span span;  ///< the line of the file that wants it, if one does
  bool operator==(const AttributeChange&) const = default;
};

/// Of a certificate, the authority's and its copies too, whether it is due: a change that touches it is a
/// renewal.
inline constexpr const char* kRenewal = "renewal";

/// What has to happen to one resource.
struct Change {
  ResourceId id;
  HostName host;
  Verb verb = Verb::none;
  std::vector<AttributeChange> attributes;  ///< sorted by path; empty for none and defer
  std::string why;                          ///< for defer: what is not known or not possible
  Span span;
  Reason reason = {};  ///< for defer
  bool waits = false;  ///< for defer: it needs another that is put off, and has that one's reason
  /// The shorthand that generated the resource, such as "security group web". Not part of the plan's id.
  SharedText shorthand = {};
  bool operator==(const Change&) const = default;

  /// The node that it is about: also of what the northbound remembers of a node, though that is a row of the
  /// cluster's.
  const HostName& node() const { return id.kind == kNodeKind ? id.name : host; }
  bool is_put_off(Reason because) const { return verb == Verb::defer && reason == because; }
  /// True if this attribute is among those that differ.
  bool touches(const std::string& path) const;
};

/// Changes that must be deferred, each with its reason.
using HeldChanges = std::map<ResourceId, Hindrance>;

/// What differs between the two, sorted by path: what is observed and not wanted too (`to` is unset then).
std::vector<AttributeChange> difference(const State& observed, const State& wanted);

}  // namespace kiln
