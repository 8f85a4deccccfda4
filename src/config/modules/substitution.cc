#include "config/modules/substitution.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/source_file.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "config/limits.h"
#include "config/merge.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {
namespace {

constexpr std::string_view kVariableStart = "${";
constexpr std::size_t kOctetsOfAKey = 64;
constexpr std::size_t kOctetsOfATable = 192;

/// The name in a string that is exactly one variable.
std::optional<std::string_view> sole_variable(std::string_view text) {
  if (!text.starts_with(kVariableStart) || text.find('}') != text.size() - 1) return std::nullopt;
  return text.substr(kVariableStart.size(), text.size() - kVariableStart.size() - 1);
}

std::string scalar_text(const Value& value) {
  if (value.is(Value::Type::integer)) return std::to_string(value.integer);
  if (value.is(Value::Type::boolean)) return value.boolean ? "true" : "false";
  return value.text;
}

bool has_equal_keys(const Value& table) {
  if (table.entries.size() < 2) return false;
  std::unordered_set<std::string_view> keys(table.entries.size());
  return !std::ranges::all_of(table.entries,
                              [&](const Entry& entry) { return keys.insert(entry.key).second; });
}

class Substitution {
 public:
  Substitution(const Variables& variables, const SourceFile& file, Ranges& ranges, Diags& diags)
      : variables_(variables), file_(file), ranges_(ranges), diags_(diags), findings_(diags.size()) {}

  Value copy(const Value& value) {
    Value result;
    result.span = place_in(file_, value.span);
    if (!take_space(value.is(Value::Type::table) ? kOctetsOfATable : kOctetsOfAValue, result.span))
      return result;
    const std::optional<std::string_view> sole =
        value.is(Value::Type::string) ? sole_variable(value.text) : std::nullopt;
    if (sole) {
      const Value* found = find(*sole, result.span);
      return found != nullptr ? placed_copy(*found, result.span) : result;
    }
    result.type = value.type;
    result.text = replaced(value.text, result.span);
    result.integer = value.integer;
    result.boolean = value.boolean;
    result.in_braces = value.in_braces;
    copy_items(value, result);
    copy_entries(value, result);
    return result;
  }

  bool has_failed() const { return diags_.size() > findings_ || ranges_.is_exhausted(); }

 private:
  /// A list among the elements of an array adds its own elements.
  void copy_items(const Value& array, Value& result) {
    result.items.reserve(array.items.size());
    for (const Value& item : array.items) {
      Value made = copy(item);
      if (item.is(Value::Type::string) && made.is(Value::Type::array))
        for (Value& element : made.items) result.items.push_back(std::move(element));
      else
        result.items.push_back(std::move(made));
    }
  }

  void copy_entries(const Value& table, Value& result) {
    result.entries.reserve(table.entries.size());
    bool has_new_keys = false;
    for (const Entry& entry : table.entries) {
      Entry& made = result.entries.emplace_back();
      made.key_span = place_in(file_, entry.key_span);
      if (!take_space(kOctetsOfAKey, made.key_span)) return;
      made.key = replaced(entry.key, made.key_span);
      has_new_keys = has_new_keys || made.key != entry.key;
      path_.emplace_back(made.key);
      made.value = copy(entry.value);
      path_.pop_back();
    }
    if (has_new_keys && !has_failed() && has_equal_keys(result))
      merge_equal_keys(result, {path_.begin(), path_.end()}, diags_);
  }

  Value placed_copy(const Value& value, const Span& place) {
    Value result;
    if (!take_space(kOctetsOfAValue + value.text.size(), place)) return result;
    result.type = value.type;
    result.span = place;
    result.text = value.text;
    result.integer = value.integer;
    result.boolean = value.boolean;
    for (const Value& item : value.items) result.items.push_back(placed_copy(item, place));
    return result;
  }

  /// Before `{`, each `$$` stands for one `$`, and a remaining `$` starts a variable.
  std::string replaced(std::string_view rest, const Span& place) {
    std::string text;
    if (!take_space(rest.size(), place)) return text;
    for (std::size_t at = rest.find(kVariableStart); at != std::string_view::npos;
         at = rest.find(kVariableStart)) {
      const std::size_t first_dollar = rest.find_last_not_of('$', at) + 1;  // npos + 1 is 0
      const std::size_t dollars = at + 1 - first_dollar;
      text.append(rest.substr(0, first_dollar)).append(dollars / 2, '$');
      rest.remove_prefix(at + 1);
      if (dollars % 2 == 1 && !append_variable(rest, text, place)) return text;
    }
    return text.append(rest);
  }

  /// Consumes the `{…}` at the start of `rest`.
  bool append_variable(std::string_view& rest, std::string& text, const Span& place) {
    const std::size_t close = rest.find('}');
    if (close == std::string_view::npos) {
      diags_.error("bad-placeholder", place, "a variable starts with `${` but has no closing `}`").help =
          "close it, or write `$${` for a literal `${`";
      return false;
    }
    const std::string_view name = rest.substr(1, close - 1);
    rest.remove_prefix(close + 1);
    const Value* value = find(name, place);
    if (value == nullptr) return false;
    if (value->is(Value::Type::array)) {
      diags_
          .error("wrong-type", place,
                 fmt::format("variable `{}` is a list, which cannot be part of a key or a string", name))
          .help = fmt::format(R"(write "${{{}}}" as a whole value, or as an element of an array)", name);
      return false;
    }
    if (!take_space(value->text.size(), place)) return false;
    text += scalar_text(*value);
    return true;
  }

  const Value* find(std::string_view name, const Span& place) {
    if (const auto found = variables_.find(name); found != variables_.end()) return &found->second;
    std::vector<std::string> names;
    for (const auto& [known, value] : variables_) names.push_back(known);
    const std::vector<std::string> near = near_names(trim(name), names);
    Diag& diag =
        diags_.error("unknown-variable", place, fmt::format("unknown variable {}", in_backticks(name)));
    if (!near.empty())
      diag.help = fmt::format("did you mean `${{{}}}`?", near.front());
    else if (name.find_first_of(" +*/.()?:|\"'[") != std::string_view::npos)
      diag.help = "`${…}` takes the name of one variable; there are no expressions";
    else
      diag.help = "declare it in [variables], or write `$${` for a literal `${`";
    return nullptr;
  }

  /// Returns false if copying must stop: at the limit, or after enough errors.
  bool take_space(std::size_t octets, const Span& place) {
    constexpr std::size_t kMostErrors = 20;
    if (ranges_.is_exhausted() || diags_.size() - findings_ >= kMostErrors) return false;
    ranges_.octets += octets;
    if (!ranges_.is_exhausted()) return true;
    diags_
        .error("expansion-too-large", place,
               fmt::format("expanding the modules and ranges takes more than {} MiB", kMostOctets >> 20U))
        .help = "use fewer instances or smaller values";
    return false;
  }

  const Variables& variables_;
  const SourceFile& file_;
  Ranges& ranges_;
  Diags& diags_;
  std::size_t findings_;
  std::vector<std::string_view> path_;
};

}  // namespace

std::optional<Value> substitute(const Value& value, const Variables& variables, const SourceFile& file,
                                Ranges& ranges, Diags& diags) {
  Substitution substitution(variables, file, ranges, diags);
  Value result = substitution.copy(value);
  if (substitution.has_failed()) return std::nullopt;
  return result;
}

Span place_in(const SourceFile& file, const Span& place) {
  return {file, place.line, place.column, place.end_line, place.end_column};
}

}  // namespace kiln::config
