#include "config/decoding/table_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "base/date_time.h"
#include "base/secret.h"
#include "base/text.h"
#include "config/decoding/format.h"
#include "config/decoding/map_value.h"
#include "config/decoding/other_words.h"
#include "config/decoding/secret.h"
#include "config/paths.h"
#include "config/sugar/range.h"
#include "config/writing/toml_values.h"

namespace kiln::config {
namespace {

std::string range_text(const Field& field) {
  const std::string unit = field.unit.empty() ? "" : fmt::format(" ({})", field.unit);
  return fmt::format("an integer from {} to {}{}", field.minimum, field.maximum, unit);
}

std::string choices_text(const Field& field) {
  std::vector<std::string> names;
  for (const std::string_view choice : field.choices)
    names.push_back(choice.empty() ? "\"\"" : in_backticks(choice));
  return names.size() == 1 ? names.front() : "one of " + join(names, ", ");
}

std::string text_wanted(const Field& field) {
  if (field.maximum > 0) return range_text(field);
  return field.choices.empty() ? wanted(field.format) : choices_text(field);
}

/// "a string", with its form if it needs a particular one.
std::string string_wanted(const Field& field) {
  const bool is_free = field.format == Format::text && field.choices.empty() && field.maximum <= 0;
  return is_free ? "a string" : "a string (" + text_wanted(field) + ')';
}

/// "a string" does not help somebody who sees a string: what is in it.
std::string seen(const Value& value) {
  if (value.is(Value::Type::string)) return "the string " + in_backticks(value.text);
  if (value.is(Value::Type::integer)) return fmt::format("the integer {}", value.integer);
  return std::string(name_of(value.type));
}

std::string help_for_similar(const std::string& unknown, const std::string& similar, const Value& table) {
  return table.find(similar) ? help_for_set_key(unknown, similar)
                             : fmt::format("did you mean `{}`?", similar);
}

void add_reason(Diag& diag, const TextProblem& problem) {
  if (!problem.why.empty()) diag.notes.push_back({.text = problem.why, .span = {}});
  diag.help = problem.help;
}

/// Sets the places of all keys of a table of strings in one step. Places are a sorted vector, so inserting
/// them one by one would take quadratic time.
void replace_places(Places& places, const std::string& prefix, const Value& table) {
  const auto first = places.keys.lower_bound(prefix);
  places.keys.erase(first, std::find_if(first, places.keys.end(),
                                        [&](const auto& key) { return !key.first.starts_with(prefix); }));
  std::vector<std::pair<std::string, Span>> added;
  added.reserve(table.entries.size());
  for (const Entry& entry : table.entries) added.emplace_back(prefix + entry.key, entry.value.span);
  std::ranges::sort(added);
  places.keys.insert(boost::container::ordered_unique_range, added.begin(), added.end());
}

}  // namespace

TableReader::TableReader(const Value& table, std::string path, const Span& self, Run run, Places* places,
                         std::string prefix)
    : table_(table),
      path_(std::move(path)),
      self_(self),
      run_(run),
      places_(places),
      prefix_(std::move(prefix)) {}

void TableReader::operator()(const Field& field, std::string& member) {
  if (const Entry* list = field.or_list ? table_.find(field.name) : nullptr;
      list && list->value.is(Value::Type::array)) {
    Field of_list = field;
    of_list.minimum = 1;
    if (std::vector<std::string> texts; take(field) && take_list(of_list, *list, texts))
      member = join(texts, ",");
    return;
  }
  const Entry* entry = take(field, Value::Type::string);
  if (!entry) return;
  if (auto text = text_of(field, entry->value)) member = std::move(*text);
}

void TableReader::operator()(const Field& field, std::optional<std::string>& member) {
  const Entry* entry = take(field, Value::Type::string);
  if (entry) member = text_of(field, entry->value);
}

void TableReader::operator()(const Field& field, bool& member) {
  const Entry* entry = take(field, Value::Type::boolean);
  if (entry) member = entry->value.boolean;
}

void TableReader::operator()(const Field& field, int& member) {
  std::optional<int> number;
  (*this)(field, number);
  member = number.value_or(member);
}

void TableReader::operator()(const Field& field, std::optional<int>& member) {
  std::optional<std::int64_t> number;
  (*this)(field, number);
  if (number) member = static_cast<int>(*number);
}

void TableReader::operator()(const Field& field, OrAuto member) {
  const Entry* entry = table_.find(field.name);
  member.automatic = entry && entry->value.is(Value::Type::string) && entry->value.text == "auto";
  if (!member.automatic) return (*this)(field, member.on);
  member.on = take(field) != nullptr;
}

void TableReader::operator()(const Field& field, std::optional<std::int64_t>& member) {
  const Entry* entry = take(field, Value::Type::integer);
  if (!entry) return;
  const std::int64_t number = entry->value.integer;
  if (number >= field.minimum && number <= field.maximum) {
    member = number;
    return;
  }
  bad_value("out-of-range", entry->value.span, field.name, std::to_string(number), range_text(field));
}

void TableReader::operator()(const Field& field, std::vector<std::string>& member) {
  const Entry* written = table_.find(field.name);
  if (field.or_one && written && written->value.is(Value::Type::string)) {
    if (!take(field)) return;
    Entry list = *written;
    list.value.items = {written->value};
    take_list(field, list, member);
  } else if (const Entry* entry = take(field, Value::Type::array)) {
    take_list(field, *entry, member);
  }
}

void TableReader::operator()(const Field& field, CommaList member) {
  const Entry* entry = take(field);
  if (!entry) return;
  const Value& written = entry->value;
  if (!written.is(Value::Type::string) && !written.is(Value::Type::array))
    return wrong_type(field, written, "a string or an array of strings");
  Entry list = *entry;
  list.value.items.clear();
  for (const Value& item : written.is(Value::Type::array) ? written.items : std::vector{written}) {
    if (item.text.empty() || !item.is(Value::Type::string)) list.value.items.push_back(item);
    if (!item.is(Value::Type::string)) continue;
    for (const std::string& part : split(item.text, ','))
      list.value.items.emplace_back(item).text = trim(part);
  }
  take_list(field, list, member.list);
}

void TableReader::operator()(const Field& field, TextMap& member) {
  const Span inherited = places_ && !member.empty() ? places_->at(prefix_ + std::string(field.name)) : Span{};
  const Entry* entry = take(field, Value::Type::table);
  if (!entry) return;
  if (inherited.known()) warn_about_lost_defaults(*entry, member, inherited);
  member.clear();
  const std::string prefix = prefix_ + entry->key + '.';
  TableReader reader(entry->value, join_path(entry->key), entry->place(), run_, nullptr);
  reader.kind_ = kind_of(field);
  // The valid DHCP options depend on the IP version, so check_dhcp reports unknown ones.
  const std::vector<std::string> keys =
      has_typed_values(field) ? std::vector<std::string>() : field.all_keys();
  for (const Entry& each : entry->value.entries) reader.read_text_map_entry(field, keys, each, member);
  if (places_) replace_places(*places_, prefix, entry->value);
}

void TableReader::read_text_map_entry(const Field& field, const std::vector<std::string>& keys,
                                      const Entry& entry, TextMap& member) {
  if (const auto name = normal_text(Format::northbound_name, entry.key); !name) {
    run_.diags.error(name.error().slug, entry.key_span,
                     fmt::format("invalid key {} in {}; expected {}", in_backticks(entry.key), where(),
                                 name.error().wanted));
    return;
  }
  if (field.of_numbers) return read_number_entry(field, entry, member);
  // A key that resembles a known one may still be valid in another OVN release.
  if (const auto meant = near_names(entry.key, keys); !meant.empty() && meant.front() != entry.key)
    run_.diags
        .warning("unknown-option", entry.key_span,
                 fmt::format("unknown key {} in {}", in_backticks(entry.key), where()))
        .help = help_for_similar(entry.key, meant.front(), table_);
  const Field* known = field.find_key(entry.key);
  Field key = known ? *known : Field{.name = entry.key, .may_be_empty = field.may_be_empty};
  // `true` and 7 are texts in OVN's maps.
  std::string as_text;
  if (entry.value.is(Value::Type::boolean)) as_text = fmt::format("\"{}\"", entry.value.boolean);
  if (entry.value.is(Value::Type::integer)) as_text = fmt::format("\"{}\"", entry.value.integer);
  if (!as_text.empty() && !has_typed_values(field)) key.example = as_text;
  std::string& text = member[entry.key];
  if (entry.value.is(Value::Type::unreadable)) {
    run_.refused.insert(entry.value.span);
  } else if (const std::string whole = unquoted_key(entry); !whole.empty()) {
    run_.refused.insert(entry.value.span);
    const std::string problem =
        "the key `" + whole + "` in " + where() + " has no quotes, so its dots nest tables";
    run_.diags.error("wrong-type", entry.key_span, problem).help = fmt::format("write \"{}\" = …", whole);
  } else if (auto converted = map_value_text(field, entry.key, entry.value)) {
    Value value;
    value.span = entry.value.span;
    value.text = std::move(*converted);
    text = text_of(key, value).value_or("");
  } else {
    wrong_type(key, entry.value,
               has_typed_values(field) ? std::string(typed_value_wanted(entry.key)) : string_wanted(key));
  }
}

void TableReader::read_number_entry(const Field& field, const Entry& entry, TextMap& member) {
  const Field* key = field.find_key(entry.key);
  if (!key) {
    run_.diags
        .error("unknown-key", entry.key_span,
               fmt::format("unknown key {} in {}", in_backticks(entry.key), where()))
        .notes.push_back({.text = "valid keys: " + join(field.all_keys(), ", "), .span = {}});
    return;
  }
  std::optional<std::int64_t> number;
  (*this)(*key, number);
  if (number) member[entry.key] = std::to_string(*number);
}

void TableReader::operator()(const Field& field, Services member) {
  const Entry* entry = take(field);
  if (!entry) return;
  if (entry->value.is(Value::Type::string) && entry->value.text == "auto") {
    member.automatic = true;  // where [defaults] has a list
    member.list.clear();
    return;
  }
  if (!entry->value.is(Value::Type::array)) {
    wrong_type(field, entry->value, "\"auto\" or an array of `central`, `chassis`, `switch`, `relay`");
    return;
  }
  if (!take_list(field, *entry, member.list)) return;
  member.automatic = false;
  std::ranges::sort(member.list);
}

void TableReader::operator()(const Field& field, UtcTime member) {
  constexpr std::string_view kExpected = "a date and time with `Z` or an offset";
  const Entry* entry = take(field);
  if (!entry) return;
  const Value& value = entry->value;
  if (!value.is(Value::Type::string) && !value.is(Value::Type::datetime))
    return wrong_type(field, value, kExpected);
  const auto time = read_date_time(value.text);
  if (time && time->has_offset)
    member.text = utc_text(time->instant);
  else
    bad_value("bad-value", value.span, field.name, in_backticks(value.text), kExpected).help =
        fmt::format("for example: {} = {}", field.name, field.example);
}

void TableReader::operator()(const Field& field, SecretReference& member) {
  const Entry* entry = take(field);
  if (entry) member = read_secret(*entry, where(), run_.diags);
}

bool TableReader::take_list(const Field& field, const Entry& entry, std::vector<std::string>& member) {
  if (entry.value.items.size() < static_cast<std::size_t>(field.minimum)) {
    bad_value("empty-list", entry.value.span, field.name, "an empty array", "at least one element");
    return false;
  }
  const std::size_t findings = run_.diags.size();
  std::vector<std::string> texts;
  std::map<std::string, Span> first;
  const std::optional<std::vector<Value>> expanded =
      field.takes_ranges
          ? expand_listed_ranges(entry.value.items, run_.switches, run_.listed_names, run_.diags)
          : std::nullopt;
  if (expanded && expanded->empty() && field.minimum > 0 && !field.may_name_none &&
      run_.diags.size() == findings)
    bad_value("empty-list", entry.value.span, field.name, "an empty range", "at least one element");
  for (const Value& item : expanded ? *expanded : entry.value.items) {
    if (!item.is(Value::Type::string)) {
      wrong_type(field, item, "an array of strings");
      continue;
    }
    auto text = text_of(field, item);
    if (!text) continue;
    if (!expanded && entry.value.items.size() == 1) {
      texts.push_back(std::move(*text));
      break;
    }
    const std::string listed = once_in_a_list(field.format, *text);
    const auto [place, is_new] = first.emplace(listed, item.span);
    if (is_new || field.repeats)
      texts.push_back(*text);
    else
      run_.diags
          .error("duplicate-entry", item.span,
                 fmt::format("`{}` in {} lists {} twice", field.name, where(), in_backticks(listed)))
          .notes.push_back({.text = "first listed here", .span = place->second});
  }
  if (run_.diags.size() > findings) {
    run_.refused.insert(entry.value.span);
    return false;
  }
  member = std::move(texts);
  return true;
}

std::optional<std::string> TableReader::text_of(const Field& field, const Value& value) {
  if (value.text.empty() && field.may_be_empty) return std::string();
  if (!field.choices.empty()) {
    const auto choice = std::ranges::find(field.choices, std::string_view(value.text));
    if (choice != field.choices.end()) return value.text;
    const std::vector<std::string> names(field.choices.begin(), field.choices.end());
    const auto near = near_names(value.text, names);
    Diag& diag =
        bad_value("unknown-value", value.span, field.name, in_backticks(value.text), choices_text(field));
    diag.help = help_for(kind_of(field), value.text);
    if (diag.help.empty() && !near.empty() && !near.front().empty())
      diag.help = fmt::format("did you mean `{}`?", near.front());
    return std::nullopt;
  }
  if (field.maximum > 0 && !is_in_range(field, value.text)) {
    bad_value("out-of-range", value.span, field.name, in_backticks(value.text), range_text(field));
    return std::nullopt;
  }
  auto normal = normal_text(field.format, value.text);
  if (!normal) {
    const TextProblem& problem = normal.error();
    Diag& diag = bad_value(problem.slug, value.span, field.name, in_backticks(value.text), problem.wanted);
    add_reason(diag, problem);
    if (kind_ == "nodes" && field.format == Format::ip && diag.help.empty())
      diag.help = help_for_address(value.text);
    return std::nullopt;
  }
  if (field.format == Format::path) *normal = absolute_path(*normal, value.span.file);
  if (field.format == Format::remote) *normal = absolute_remote(*normal, value.span.file);
  if (!field.reference.empty())
    run_.references.push_back({.table = field.reference,
                               .name = *normal,
                               .key = std::string(field.name),
                               .where = where(),
                               .span = value.span,
                               .is_of_range = field.takes_ranges});
  return std::move(*normal);
}

bool TableReader::skips(const Field& field) {
  if (field.required || table_.find(field.name)) return false;
  known_.emplace_back(field.name);
  return true;
}

const Entry* TableReader::take(const Field& field) {
  known_.emplace_back(field.name);
  const Entry* entry = table_.find(field.name);
  if (!entry) {
    if (field.required && defaults_of_.empty()) missing(field);
    return nullptr;
  }
  if (field.own && !defaults_of_.empty()) {
    refuse_as_default(field, *entry);
    return nullptr;
  }
  if (places_) places_->keys[prefix_ + entry->key] = entry->value.span;
  if (entry->value.is(Value::Type::unreadable)) {
    run_.refused.insert(entry->value.span);
    return nullptr;
  }
  return entry;
}

const Entry* TableReader::take(const Field& field, Value::Type type) {
  const Entry* entry = take(field);
  if (!entry || entry->value.is(type)) return entry;
  std::string expected(name_of(type));
  if (type == Value::Type::integer) expected = range_text(field);
  if (type == Value::Type::boolean) expected = "`true` or `false`";
  if (type == Value::Type::string) expected = string_wanted(field);
  if (type == Value::Type::array)
    expected = field.or_one ? "a string or an array of strings" : "an array of strings";
  wrong_type(field, entry->value, expected);
  return nullptr;
}

const Entry* TableReader::take_named_tables(const Field& field) {
  const Entry* entry = take(field);
  if (!entry || entry->value.is(Value::Type::table)) return entry;
  Diag& diag = bad_value("wrong-type", entry->value.span, field.name, seen(entry->value), "a table");
  diag.help = things_have_names(field);
  return nullptr;
}

std::string TableReader::things_have_names(const Field& field) const {
  return fmt::format("each entry is a table with a name, for example [{}]",
                     join_path(std::string(field.name), std::string(field.example)));
}

bool TableReader::is_named_table(const Field& field, const Entry& named, const std::string& path) {
  if (named.value.is(Value::Type::unreadable)) return false;
  if (!named.value.is(Value::Type::table)) {
    Diag& diag = run_.diags.error("wrong-type", named.value.span,
                                  fmt::format("`{}` in [{}] is {}; expected a table", named.key,
                                              join_path(std::string(field.name)), name_of(named.value.type)));
    if (!field.example.empty()) diag.help = things_have_names(field);
    return false;
  }
  const auto name = normal_text(field.format, named.key);
  if (name) return true;
  Diag& diag = run_.diags.error(
      name.error().slug, named.key_span,
      fmt::format("the name of [{}] is {}; expected {}", path, in_backticks(named.key), name.error().wanted));
  add_reason(diag, name.error());
  return true;
}

bool TableReader::is_array_of_tables(const Entry& entry) {
  const bool fits =
      entry.value.is(Value::Type::array) &&
      std::ranges::all_of(entry.value.items, [](const Value& item) { return item.is(Value::Type::table); });
  if (fits) return true;
  run_.diags
      .error("wrong-type", entry.value.is(Value::Type::table) ? entry.place() : entry.value.span,
             fmt::format("`{}` in {} is {}; expected an array of tables", entry.key, where(),
                         entry.value.is(Value::Type::array) ? "an array with an element that is not a table"
                                                            : name_of(entry.value.type)))
      .help = fmt::format("start each entry with [[{}{}]]", path_.empty() ? "" : path_ + '.', entry.key);
  return false;
}

void TableReader::missing(const Field& field) {
  if (path_.empty()) {
    run_.diags.error("missing-key", self_, fmt::format("the configuration has no [{}] table", field.name))
        .help = fmt::format("add [{}] with {}", field.name, field.example);
    return;
  }
  Diag& diag = run_.diags.error("missing-key", self_, fmt::format("{} has no `{}`", where(), field.name));
  if (!field.example.empty()) diag.help = fmt::format("add {} = {}", field.name, field.example);
  if (kind_ == "modules") diag.help += ", or check that a range has this name";
}

void TableReader::wrong_type(const Field& field, const Value& value, std::string_view expected) {
  Diag& diag = bad_value("wrong-type", value.span, field.name, seen(value), expected);
  if (field.example.empty()) return;
  // The example of a table is a key of it, unless it is an inline table itself.
  const bool header = expected == "a table" && !field.example.starts_with('{');
  diag.help = header ? fmt::format("for example: [{}] with {}", field.name, field.example)
                     : fmt::format("for example: {} = {}", field.name, field.example);
}

Diag& TableReader::bad_value(std::string slug, const Span& span, std::string_view key, std::string_view found,
                             std::string_view expected) {
  run_.refused.insert(span);
  return run_.diags.error(std::move(slug), span,
                          fmt::format("`{}` in {} is {}; expected {}", key, where(), found, expected));
}

void TableReader::finish() {
  for (const Entry& entry : table_.entries) {
    if (std::ranges::find(known_, entry.key) != known_.end()) continue;
    Diag& diag = run_.diags.error("unknown-key", entry.key_span,
                                  fmt::format("unknown key {} in {}", in_backticks(entry.key), where()));
    diag.help = help_for_key(entry);
    if (diag.help.empty())
      diag.notes.push_back({.text = "valid keys: " + join({known_.begin(), known_.end()}, ", "), .span = {}});
  }
}

std::string TableReader::as_value_of(std::string_view key, const Value& value) const {
  const std::vector<Field> fields = fields_ ? fields_() : std::vector<Field>();
  const auto field = std::ranges::find(fields, key, &Field::name);
  if (field == fields.end() || field->example.empty()) return "";
  if (field->example == "true" || field->example == "false") {
    constexpr std::array kNo = {"false", "no", "off", "down", "disabled", "0"};
    const bool no =
        value.is(Value::Type::boolean) ? !value.boolean : std::ranges::find(kNo, value.text) != kNo.end();
    return no ? "false" : "true";
  }
  const bool list = field->example.starts_with('[');
  const bool number = std::isdigit(static_cast<unsigned char>(field->example.front())) != 0;
  if (number && value.is(Value::Type::integer) && value.integer >= field->minimum &&
      value.integer <= field->maximum)
    return std::to_string(value.integer);
  if (!field->example.starts_with('"') && !list) return "";
  std::vector<std::string> texts;
  for (const Value& item : value.is(Value::Type::array) && list ? value.items : std::vector<Value>{value}) {
    const bool fits =
        field->choices.empty()
            ? normal_text(field->format, item.text).has_value()
            : std::ranges::find(field->choices, std::string_view(item.text)) != field->choices.end();
    if (!item.is(Value::Type::string) || !fits || item.text.find_first_of("\"\\\n") != std::string::npos)
      return "";
    texts.push_back('"' + item.text + '"');
  }
  if (texts.empty()) return "";
  return list ? '[' + join(texts, ", ") + ']' : texts.front();
}

std::string TableReader::help_for_key(const Entry& entry) const {
  if (std::string inside = key_inside(entry.key); !inside.empty()) return inside;
  if (entry.key == "include" && !path_.empty())
    return "put `include` at the top of the file, before the first table; here TOML treats it as a key of " +
           where();
  // `switch = false` on a node: a list has no word for what is not in it.
  if (kind_ == "nodes" && entry.value.is(Value::Type::boolean) && !entry.value.boolean &&
      help_for(kind_, entry.key).starts_with("write services"))
    return "remove it: a node runs only the services that `services` lists";
  const auto value_of = [&](std::string_view key) {
    // What may be a key itself is not repeated.
    const bool hidden = sounds_secret(entry.key) || key == "identity-file";
    return hidden ? std::string() : as_value_of(key, entry.value);
  };
  const auto is_set = [&](std::string_view path) { return table_.find_dotted(path) != nullptr; };
  if (std::string other = help_for(kind_, entry.key, value_of, is_set); !other.empty()) return other;
  const auto near = near_names(entry.key, std::vector<std::string>(known_.begin(), known_.end()));
  if (!near.empty()) return help_for_similar(entry.key, near.front(), table_);
  if (kind_ == "modules")
    return fmt::format("to set a variable, write vars = {{ {} = … }}", toml_key(entry.key));
  // [workloads.web.prod]
  const bool of_dots = entry.value.is(Value::Type::table) && !entry.value.in_braces;
  const std::size_t dot = path_.rfind('.');
  if (!of_dots || dot == std::string::npos) return "";
  if (kind_ == "nodes") {
    const std::string_view name = std::string_view(path_).substr(dot + 1);
    const bool is_address = name.find_first_not_of("0123456789") == std::string_view::npos;
    return is_address ? "give the node a name, such as [nodes.n1], and put its IP address in `address`"
                      : R"(put a node name with dots in quotes: [nodes."n1.example.net"])";
  }
  if (kind_ == "switches")
    return fmt::format(
        "for a port, write [{}.ports.{}]; for a switch name with dots, use quotes: [{}.\"{}.{}\"]", path_,
        entry.key, path_.substr(0, dot), path_.substr(dot + 1), entry.key);
  if (kind_ != "workloads" && kind_ != "switches.ports") return "";
  return fmt::format("a name with dots needs quotes: [{}.\"{}.{}\"]", path_.substr(0, dot),
                     path_.substr(dot + 1), entry.key);
}

std::string TableReader::kind_of(const Field& field) const {
  return kind_.empty() ? std::string(field.name) : kind_ + '.' + std::string(field.name);
}

/// "encap-ip", "encap_ip" and "encap.ip" are one key for who remembers it so.
std::string TableReader::key_inside(const std::string& key) const {
  for (const auto& [table, fields_of] : inside_) {
    if (key.size() <= table.size() || !key.starts_with(table)) continue;
    const std::string rest = key.substr(table.size() + 1);
    const std::vector<Field> fields = fields_of();
    if (std::ranges::find(fields, rest, &Field::name) != fields.end())
      return table_.find_dotted(fmt::format("{}.{}", table, rest))
                 ? help_for_set_key(key, fmt::format("{}.{}", table, rest))
                 : fmt::format("this key belongs in the table `{0}`: {0} = {{ {1} = … }}", table, rest);
  }
  return "";
}

std::string TableReader::where() const {
  return path_.empty() ? "the configuration" : '[' + path_ + ']';
}

std::string TableReader::join_path(const std::string& key, const std::string& name) const {
  std::string path;
  path.reserve(path_.size() + key.size() + name.size() + 2);
  if (!path_.empty()) (path += path_) += '.';
  path += toml_key(key);
  if (!name.empty()) (path += '.') += toml_key(name);
  return path;
}

}  // namespace kiln::config
