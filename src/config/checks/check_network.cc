#include <fmt/format.h>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check.h"
#include "config/checks/first_use.h"
#include "config/sugar/range.h"

// Switches and their ports: what must be unique.

namespace kiln::config {
namespace {

void check_addresses(const RowSpec& port, FirstUse& used, Diags& diags) {
  const Span& place = port.places.at("addresses");
  for (const std::string& address : port.texts("addresses"))
    for (const std::string& word : split(address, ' ')) {
      const bool is_mac = normal_mac(word).has_value();
      if (!is_mac && !IpAddress::parse(word)) continue;
      const auto* first = used.claim(word, port.key(), place);
      // A port may have a MAC in several addresses.
      if (!first || first->by == port.key()) continue;
      report_twice(diags, is_mac ? "duplicate-mac" : "duplicate-ip", place,
                   fmt::format("ports `{}` and `{}` have the same {} {}", first->by, port.key(),
                               is_mac ? "MAC" : "IP", word),
                   *first);
    }
}

/// False if no two ports have the same name, and no two ports of a switch the same address. It compares
/// hashes, which is much cheaper than keeping every address with its place.
bool may_have_duplicates(const Rows& ports) {
  const std::hash<std::string_view> hash;
  std::vector<std::size_t> hashes;
  for (const auto& [key, port] : ports) {
    hashes.push_back(hash(port.row_name()));
    const auto first = std::ssize(hashes);
    const std::size_t of_switch = hash(port.parent);
    for (const std::string_view address : port.texts("addresses"))
      for (std::size_t start = 0; start < address.size();) {
        const std::string_view word = address.substr(start, address.find(' ', start) - start);
        start += word.size() + 1;
        if (word.contains(':') || word.contains('.')) hashes.push_back(hash(word) ^ of_switch);
      }
    std::sort(hashes.begin() + first, hashes.end());
    hashes.erase(std::unique(hashes.begin() + first, hashes.end()), hashes.end());
  }
  std::ranges::sort(hashes);
  return std::ranges::adjacent_find(hashes) != hashes.end();
}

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
  if (!may_have_duplicates(desired.rows_of(catalog::logical_switch_port()))) return;
  FirstUse northbound_names;
  std::map<std::string, FirstUse> addresses;  // by switch
  // Inherited addresses repeat in every port, which could give millions of errors.
  const std::size_t most_errors = diags.size() + 2 * kMostRangeNames;
  for (const RowSpec* port : in_file_order(desired.rows_of(catalog::logical_switch_port()))) {
    if (diags.size() < most_errors) check_addresses(*port, addresses[port->parent], diags);
    const Span& place = port->places.at("name");
    const auto* first = northbound_names.claim(port->row_name(), port->key(), place);
    if (!first) continue;
    report_twice(diags, "duplicate-port-name", place,
                 fmt::format("ports `{}` and `{}` would both be named `{}` in the northbound database, where "
                             "port names must be unique",
                             first->by, port->key(), port->row_name()),
                 *first)
        .help = "set a different `name` on one of them";
  }
}

}  // namespace kiln::config
