#include <fmt/format.h>

#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/checks/first_use.h"

// `moved` of rows.

namespace kiln::config {
namespace {

/// A thing has one name at a time, and one thing had it before.
void check_moved(const RowSpec& thing, const std::string& name, const Span* still_there, FirstUse& used,
                 Diags& diags) {
  if (thing.moved.empty()) return;
  const Span& place = thing.places.at("moved");
  if (still_there) {
    Diag& diag = diags.error(
        "moved-and-there", place,
        fmt::format("`{}` is marked as renamed from `{}`, but the configuration still defines `{}`", name,
                    thing.moved, thing.moved));
    diag.notes.push_back({.text = "the old name is defined here", .span = *still_there});
    diag.help = "to rename it, remove the old definition; if it was already renamed, remove `moved`";
  } else if (const auto* first = used.claim(thing.moved, name, place)) {
    report_twice(
        diags, "moved-twice", place,
        fmt::format("`{}` and `{}` are both marked as renamed from `{}`", first->by, name, thing.moved),
        *first)
        .help = "remove `moved` from one of them; kiln then creates that one as a new object";
  }
}

void check_moves(const RowKind& kind, const Desired& desired, Diags& diags) {
  FirstUse used;
  if (std::ranges::all_of(desired.rows_of(kind), [](const auto& row) { return row.second.moved.empty(); }))
    return;
  for (const RowSpec* row : in_file_order(desired.rows_of(kind))) {
    if (kind.parent && !row->moved.empty() && row->moved.find('/') == std::string::npos) {
      diags
          .error("bad-value", row->places.at("moved"),
                 fmt::format("`moved` of {} `{}` is `{}`; expected `<{}>/<{}>`", kind.one, row->key(),
                             row->moved, kind.on, kind.one))
          .help = fmt::format("write moved = \"{}/{}\"", row->parent, row->moved);
      continue;
    }
    const RowSpec* other = desired.find(kind, row->moved);
    check_moved(*row, row->key(), other ? &other->places.self : nullptr, used, diags);
  }
}

}  // namespace

void check_network(const Desired& desired, Diags& diags) {
  for (const RowKind* kind : catalog::row_kinds()) check_moves(*kind, desired, diags);
}

}  // namespace kiln::config
