#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "base/utf8.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/checks/logical_network.h"
#include "config/decoding/format.h"
#include "model/id.h"
#include "model/row.h"
#include "model/spec.h"
#include "rows/identity.h"

// Constraints of the northbound schema. The database would refuse the whole transaction.

namespace kiln::config {
namespace {

void check_unique_rows(const RowKind& kind, const Desired& desired, Diags& diags) {
  const std::vector<std::string> keys =
      kind.unique_identity ? std::vector<std::string>(kind.identity.begin(), kind.identity.end())
                           : std::vector<std::string>{"name"};
  FirstUse used;
  for (const RowSpec* row : in_file_order(desired.rows_of(kind))) {
    const Span& place = row->places.at(keys.back());
    const auto* first =
        used.claim(kind.unique_identity ? rows::identity_of(*row) : row->row_name(), row->key(), place);
    if (first == nullptr) continue;
    report_twice(diags, "duplicate-row", place,
                 fmt::format("{} `{}` has the same `{}` as `{}`", kind.one, row->key(), join(keys, "` and `"),
                             first->by),
                 *first)
        .help = fmt::format("remove one of them, or change its `{}`", keys.back());
  }
}

void check_required_children(const RowKind& kind, const Desired& desired, Diags& diags) {
  for (const auto& [name, parent] : desired.rows_of(kind.parent())) {
    const std::vector<const RowSpec*> children = desired.rows_in(parent, kind);
    if (children.empty())
      diags
          .error("missing-key", parent.places.self,
                 fmt::format("{} `{}` has no `{}`", kind.on, name, kind.block.name))
          .help = fmt::format("add [{}.{}.{}.{}]", kind.parent().block.name, name, kind.block.name,
                              kind.block.example);
    for (const RowSpec* child : children) {
      const std::string from(ResourceId{.kind = kind.name, .name = child->moved}.parent());
      if (!from.empty() && from != name && from != parent.moved)
        diags
            .error("bad-value", child->places.at("moved"),
                   fmt::format("a {} cannot move to another {}", kind.one, kind.on))
            .help = "remove `moved`; kiln then creates a new row";
    }
  }
}

void check_log_names(const RowKind& kind, const Desired& desired, Diags& diags) {
  constexpr std::size_t kLongestName = 63;
  for (const auto& [key, acl] : desired.rows_of(kind))
    if (code_points(acl.text("log-name")) > kLongestName)
      diags
          .error("bad-value", acl.places.at("log-name"),
                 fmt::format("`log-name` of ACL `{}` is longer than {} characters", key, kLongestName))
          .help = "use a shorter name";
}

/// ovn-northd puts the name between quotes without escaping it, and ovn-controller then rejects the flow.
void check_logged_names(const RowKind& kind, const Desired& desired, Diags& diags) {
  for (const auto& [key, acl] : desired.rows_of(kind)) {
    const std::string& name = acl.text("log-name") == "auto" ? key : acl.text("log-name");
    if (!acl.flag("log") || name.find_first_of("\"\\") == std::string::npos) continue;
    const Span& place = acl.places.at("log-name");
    const std::string text = fmt::format("the log name of ACL `{}` has a ", key);
    (name.contains('\\')
         ? diags.warning(
               "suspicious-value", place,
               text + "backslash; OVN ignores the ACL unless that starts an escape sequence of JSON")
         : diags.error("bad-value", place, text + "double quote, so OVN would ignore the ACL"))
        .help = "set `log-name` to a name without that character";
  }
}

}  // namespace

void check_table_limits(const Desired& desired, Diags& diags) {
  for (const RowKind* kind : catalog::row_kinds()) {
    if (kind->unique_identity || kind == &catalog::gateway_chassis() || kind == &catalog::forwarding_group())
      check_unique_rows(*kind, desired, diags);
    if (kind->required_by_parent) check_required_children(*kind, desired, diags);
    if (catalog::is_acl(*kind)) check_log_names(*kind, desired, diags);
    if (catalog::is_acl(*kind)) check_logged_names(*kind, desired, diags);
  }
}

}  // namespace kiln::config
