#include "config/sugar/range.h"

#include <fmt/format.h>

#include <algorithm>
#include <expected>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/number.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "config/limits.h"
#include "config/merge.h"

namespace kiln::config {
namespace {

constexpr std::size_t kMostDigits = 6;

/// At most `kMostDigits` digits and nothing else.
std::optional<int> number_of(std::string_view text) {
  if (text.size() > kMostDigits || text.starts_with('-')) return std::nullopt;
  return number_in<int>(text);
}

/// "vm[01-20]".
struct Range {
  std::string before;
  std::string after;
  int first = 0;
  int last = 0;
  int width = 0;  ///< of numbers that are written with zeros in front

  /// `[1-0]` is empty. Any other range that ends before it begins is more likely a mistake.
  bool is_reversed() const { return last < first && first != 1; }
  std::size_t size() const { return static_cast<std::size_t>(last + 1 - first); }
  std::string name(int number) const { return fmt::format("{}{:0{}}{}", before, number, width, after); }
};

bool has_brackets(std::string_view name) {
  return name.find_first_of("[]") != std::string_view::npos;
}

std::optional<Range> parse_range(std::string_view name) {
  const std::size_t open = name.find('[');
  const std::size_t dash = name.find('-', std::min(open, name.size()));
  const std::size_t close = name.find(']', std::min(dash, name.size()));
  if (close == std::string_view::npos) return std::nullopt;
  const std::string_view first = name.substr(open + 1, dash - open - 1);
  const std::string_view last = name.substr(dash + 1, close - dash - 1);
  const auto from = number_of(first);
  const auto to = number_of(last);
  const bool padded = first.size() > 1 && first.front() == '0';
  if (!from || !to || (padded && first.size() != last.size())) return std::nullopt;
  Range range{.before = std::string(name.substr(0, open)),
              .after = std::string(name.substr(close + 1)),
              .first = *from,
              .last = *to,
              .width = padded ? static_cast<int>(first.size()) : 0};
  if (has_brackets(range.before) || has_brackets(range.after)) return std::nullopt;
  return range;
}

/// What was meant by `n{1-3}`, `n[1..3]` or `n[1:3]`: "n[1-3]"; "" if it looks like no range.
std::string range_meant_by(std::string_view name) {
  const std::size_t open = name.find_first_of("[{(");
  const std::size_t close = name.find_last_of("]})");
  if (open == std::string_view::npos || close == std::string_view::npos || close < open) return "";
  const std::string_view inside = name.substr(open + 1, close - open - 1);
  const std::size_t first = std::min(inside.find_first_not_of("0123456789"), inside.size());
  const std::size_t last = inside.find_last_not_of("0123456789") + 1;  // npos + 1 is 0
  if (first == 0 || last <= first || last == inside.size()) return "";
  if (inside.substr(first, last - first).find_first_not_of("-.:, ") != std::string_view::npos) return "";
  std::string meant = fmt::format("{}[{}-{}]{}", name.substr(0, open), inside.substr(0, first),
                                  inside.substr(last), name.substr(close + 1));
  return parse_range(meant) ? meant : "";
}

/// One name of a range, while its block is copied for it.
struct Turn {
  const std::string& name;
  int number;
};

/// What `{body}` stands for; else what is wrong with it.
std::expected<std::string, std::string> fill(std::string_view body, const Turn& turn) {
  if (body == "name") return turn.name;
  const bool hex = body.starts_with('x');
  const auto shift = body.size() < 3 ? std::nullopt : number_of(body.substr(2));
  const bool shifted = shift && (body[1] == '+' || body[1] == '-');
  if (body.empty() || (!hex && body.front() != 'n') || (body.size() > 1 && !shifted)) {
    std::string close_up(body);
    std::erase(close_up, ' ');
    const bool has_spaces = close_up.size() < body.size() && fill(close_up, turn).has_value();
    return std::unexpected(fmt::format("unknown placeholder {}; expected {}",
                                       in_backticks('{' + std::string(body) + '}'),
                                       has_spaces ? fmt::format("`{{{}}}`, without spaces", close_up)
                                                  : "`{n}`, `{x}`, `{n+10}`, `{x-1}` or `{name}`"));
  }
  const int number = turn.number + (shifted ? (body[1] == '+' ? 1 : -1) * shift.value_or(0) : 0);
  if (number < 0 || (hex && number > 0xff))
    return std::unexpected(
        fmt::format("`{{{}}}` is {} for {}; expected a number {}", body, number, in_backticks(turn.name),
                    hex ? "from 0 to 255 (two hexadecimal digits)" : "that is not negative"));
  return hex ? fmt::format("{:02x}", number) : std::to_string(number);
}

/// True if the text has a `{` that starts no placeholder.
bool has_other_braces(std::string_view text, const Turn& turn) {
  for (std::size_t open = text.find('{'); open != std::string_view::npos; open = text.find('{', open + 1)) {
    const std::size_t close = text.find('}', open);
    if (close == std::string_view::npos || !fill(text.substr(open + 1, close - open - 1), turn)) return true;
  }
  return false;
}

class Expander {
 public:
  Expander(Ranges& ranges, Diags& diags) : ranges_(ranges), diags_(diags) {}

  /// The named things in `table`, which is at `path`.
  void expand(Value& table, const std::vector<std::string>& path) {
    // A port may be called `vlan(10.20)`.
    const bool any_name = path.back() == "ports";
    if (any_name && std::ranges::none_of(table.entries, has_brackets, &Entry::key)) return;
    std::vector<Entry> expanded;
    for (Entry& entry : table.entries)
      std::ranges::move(entries_of(std::move(entry), any_name), std::back_inserter(expanded));
    table.entries = std::move(expanded);
    merge_equal_keys(table, path, diags_);
  }

  bool complete() const { return complete_; }
  void fill_in_member(Entry& member, int number) { fill_in(member.value, {member.key, number}); }

 private:
  /// Itself, or one for each name of its range.
  std::vector<Entry> entries_of(Entry&& entry, bool any_name) {
    std::vector<Entry> made;
    if (!has_brackets(entry.key) && (any_name || range_meant_by(entry.key).empty())) {
      made.push_back(std::move(entry));
      return made;
    }
    const std::optional<Range> range = parse_range(entry.key);
    if (!range) {
      const std::string meant = range_meant_by(entry.key);
      refuse("bad-range", entry.key_span,
             fmt::format("{} is not a valid range; expected a range such as `{}`, or a name without brackets",
                         in_backticks(entry.key), meant.empty() ? "vm[1-20]" : meant));
      return {};
    }
    if (!fits(*range, entry)) return {};
    note_places(entry);
    for (int number = range->first; number <= range->last; ++number) {
      const std::string name = range->name(number);
      Entry copy = entry;
      copy.key = name;
      copy.value.origin = Value::Origin::range;
      copy.value.member_number = number;
      if (!fill_in(copy.value, {name, number})) return {};
      if (ranges_.octets > kMostOctets) {
        refuse("bad-range", entry.key_span,
               fmt::format("expanding the ranges takes more than {1} MiB; the limit is reached at {0}",
                           in_backticks(name), kMostOctets >> 20));
        return {};
      }
      made.push_back(std::move(copy));
    }
    return made;
  }

  bool fits(const Range& range, const Entry& entry) {
    if (range.is_reversed()) {
      refuse("bad-range", entry.key_span,
             fmt::format("{} ends before it begins; put the smaller number first", in_backticks(entry.key)));
      return false;
    }
    ranges_.names += range.size();
    if (ranges_.names <= kMostRangeNames) return true;
    refuse("bad-range", entry.key_span,
           fmt::format("{} and the ranges before it expand to {} names; at most {} are allowed",
                       in_backticks(entry.key), ranges_.names, kMostRangeNames));
    return false;
  }

  /// Puts what the placeholders stand for into every text.
  bool fill_in(Value& value, const Turn& turn) {
    ranges_.octets += kOctetsOfAValue + value.text.size();
    if (ranges_.octets > kMostOctets) return true;  // the caller refuses it
    if (value.is(Value::Type::string)) return fill_in_text(value, turn);
    for (Value& item : value.items)
      if (!fill_in(item, turn)) return false;
    for (Entry& entry : value.entries) {
      ranges_.octets += entry.key.size();
      if (entry.key == "description" && has_other_braces(entry.value.text, turn)) {
        ranges_.octets += entry.value.text.size();
        continue;
      }
      if (!fill_in(entry.value, turn)) return false;
    }
    return true;
  }

  bool fill_in_text(Value& value, const Turn& turn) {
    std::string text;
    std::string_view rest = value.text;
    value.is_placeholder = rest.starts_with("{n") && rest != "{name}" && rest.find('}') == rest.size() - 1;
    for (std::size_t open = rest.find('{'); open != std::string_view::npos; open = rest.find('{')) {
      const std::size_t close = rest.find('}', open);
      const auto filled = close == std::string_view::npos
                              ? std::unexpected("a placeholder starts with `{` but has no closing `}`")
                              : fill(rest.substr(open + 1, close - open - 1), turn);
      if (!filled) {
        refuse("bad-placeholder", value.span, filled.error());
        return false;
      }
      // `{name}` can be much longer than the placeholder, which is all that was counted.
      ranges_.octets += filled->size() - std::min(filled->size(), close - open + 1);
      if (ranges_.octets > kMostOctets) return true;  // the caller refuses it
      text.append(rest.substr(0, open)).append(*filled);
      rest.remove_prefix(close + 1);
    }
    value.text = text.append(rest);
    return true;
  }

  void note_places(const Entry& entry) {
    ranges_.places.insert({entry.key_span, entry.place(), entry.value.span});
    note_places(entry.value);
  }
  void note_places(const Value& value) {
    for (const Value& item : value.items) {
      ranges_.places.insert(item.span);
      note_places(item);
    }
    for (const Entry& entry : value.entries) note_places(entry);
  }

  void refuse(std::string slug, const Span& span, std::string message) {
    complete_ = false;
    diags_.error(std::move(slug), span, std::move(message));
  }

  Ranges& ranges_;
  Diags& diags_;
  bool complete_ = true;
};

/// The table of this name, or null.
Value* table_in(Value& table, std::string_view key) {
  for (Entry& entry : table.entries)
    if (entry.key == key && entry.value.is(Value::Type::table)) return &entry.value;
  return nullptr;
}

}  // namespace

bool Ranges::is_exhausted() const {
  return names > kMostRangeNames || octets > kMostOctets || instances > kMostInstances;
}

bool is_range(std::string_view name) {
  return parse_range(name).has_value();
}

bool fits_pattern_of(std::string_view range, std::string_view name) {
  const std::optional<Range> parsed = parse_range(range);
  if (!parsed || !name.starts_with(parsed->before)) return false;
  name.remove_prefix(parsed->before.size());
  return name.ends_with(parsed->after) && number_of(name.substr(0, name.size() - parsed->after.size()));
}

bool expand_ranges_in(Value& table, const std::string& key, Ranges& ranges, Diags& diags) {
  Expander expander(ranges, diags);
  expander.expand(table, {key});
  return expander.complete();
}

void fill_placeholders(Entry& member, int number, Diags& diags) {
  Ranges ranges;
  Expander(ranges, diags).fill_in_member(member, number);
}

bool expand_ranges(Value& root, Ranges& ranges, Diags& diags) {
  Expander expander(ranges, diags);
  for (const char* const named : {"nodes", "workloads"})
    if (Value* const table = table_in(root, named)) expander.expand(*table, {named});
  if (Value* const switches = table_in(root, "switches"))
    for (Entry& on : switches->entries)
      if (Value* const ports = table_in(on.value, "ports")) {
        for (const Entry& port : ports->entries)
          if (has_brackets(port.key) && port.value.find("security-groups"))
            ranges.filtered_ports.emplace(on.key, std::pair(port.key, port.place()));
        expander.expand(*ports, {"switches", on.key, "ports"});
      }
  return expander.complete();
}

std::optional<std::vector<std::string>> names_in_range(const std::string& text, std::size_t most) {
  const std::optional<Range> range = parse_range(text);
  if (!range) return std::vector{text};
  if (range->is_reversed() || range->size() > most) return std::nullopt;
  std::vector<std::string> names;
  for (int number = range->first; number <= range->last; ++number) names.push_back(range->name(number));
  return names;
}

std::optional<std::vector<Value>> expand_listed_ranges(const std::vector<Value>& items, const Entry* switches,
                                                       std::size_t& made, Diags& diags) {
  constexpr std::size_t kMostListedNames = 5 * kMostRangeNames;
  const auto names_switch = [&](std::string_view port) {
    const std::string_view name = port.substr(0, port.find('/'));
    return switches && has_brackets(name) && switches->value.find(name);
  };
  const auto is_listed_range = [&](const Value& item) {
    return item.is(Value::Type::string) && item.text.size() <= kLongestKey && parse_range(item.text) &&
           !names_switch(item.text);
  };
  if (std::ranges::none_of(items, is_listed_range)) return std::nullopt;
  std::vector<Value> expanded;
  for (const Value& item : items) {
    if (!is_listed_range(item)) {
      expanded.push_back(item);
      continue;
    }
    auto names = names_in_range(item.text, std::min(kMostRangeNames, kMostListedNames - made));
    if (!names) {
      diags.error("bad-range", item.span,
                  fmt::format("{} ends before it begins, or is too large: a range has at most {} names, and "
                              "the ranges in all lists at most {}",
                              in_backticks(item.text), kMostRangeNames, kMostListedNames));
      continue;
    }
    made += names->size();
    for (std::string& name : *names) expanded.emplace_back(item).text = std::move(name);
  }
  return expanded;
}

void say_once(const Ranges& ranges, Diags& diags) {
  if (ranges.places.empty()) return;
  std::vector<Diag> kept;
  std::vector<std::size_t> more;
  std::map<std::pair<std::string, Span>, std::size_t> first;
  for (const Diag& diag : diags.all()) {
    const bool of_range = ranges.places.contains(diag.span);
    const auto [at, is_new] = first.emplace(std::pair(diag.slug, diag.span), kept.size());
    if (of_range && !is_new) {
      ++more[at->second];
      continue;
    }
    kept.push_back(diag);
    more.push_back(0);
  }
  Diags once;
  for (std::size_t i = 0; i < kept.size(); ++i) {
    if (more[i] > 0)
      kept[i].notes.push_back({.text = fmt::format("the same problem occurs {} in this range",
                                                   count_of(more[i], "more time", "more times")),
                               .span = {}});
    once.add(std::move(kept[i]));
  }
  diags = std::move(once);
}

}  // namespace kiln::config
