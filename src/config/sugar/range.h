#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "config/syntax/value.h"

/// Names that stand for many: `[switches.ls1.ports."vm[1-20]"]` is twenty tables. In the texts of such a
/// block
/// `{n}` is the number, `{x}` the number as two hexadecimal digits, `{name}` the whole name; `{n+10}`,
/// `{x-1}` shift it. Right after reading a file its ranges become ordinary tables, all with the places of the
/// block, so that nothing after this knows of them.

namespace kiln::config {

/// All ranges of one file together make no more names than this.
inline constexpr std::size_t kMostRangeNames = 100'000;
/// The tables that ranges and modules make take no more memory than this, roughly.
inline constexpr std::size_t kMostOctets = std::size_t{64} << 20;
inline constexpr std::size_t kOctetsOfAValue = 64;

/// What the ranges and modules of one file and of those it includes have made so far.
struct Ranges {
  std::size_t names = 0;
  std::size_t octets = 0;     ///< of keys and texts, roughly: a small file must not fill the memory
  std::set<Span> places;      ///< in blocks that stand for several names
  std::size_t instances = 0;  ///< of modules
  /// The names and places of the ranges of ports that have `security-groups`, by switch.
  std::multimap<std::string, std::pair<std::string, Span>> filtered_ports;

  /// True once a limit is exceeded, which has been reported.
  bool is_exhausted() const;
};

/// Expands ranges among the names of nodes, workloads and ports. False, and errors, where one cannot be.
bool expand_ranges(Value& root, Ranges& ranges, Diags& diags);

/// The same for the names in the top-level table `key`.
bool expand_ranges_in(Value& table, const std::string& key, Ranges& ranges, Diags& diags);

/// Replaces the placeholders in the own table of a member of a range.
void fill_placeholders(Entry& member, int number, Diags& diags);

/// True for a name such as `vm[1-3]`.
bool is_range(std::string_view name);

/// True if the range would have this name with other bounds.
bool fits_pattern_of(std::string_view range, std::string_view name);

/// The names that a range such as `a/vm[1-3]` stands for. Any other text stands for itself. Nothing if the
/// range ends before it begins or has more than `most` names.
std::optional<std::vector<std::string>> names_in_range(const std::string& text, std::size_t most);

/// The items of an array, with each range replaced by its names; nothing if there is no range. `made` counts
/// the names of all arrays, for a limit. The name of one of `switches`, which may be null, is not a range.
std::optional<std::vector<Value>> expand_listed_ranges(const std::vector<Value>& items, const Entry* switches,
                                                       std::size_t& made, Diags& diags);

/// What is wrong with a block is wrong with each of its names: the first finding of its kind at a place says
/// it, and how many more names it is true of.
void say_once(const Ranges& ranges, Diags& diags);

}  // namespace kiln::config
