#include <algorithm>
#include <expected>
#include <set>
#include <utility>

#include "base/address.h"
#include "base/text.h"
#include "config/check.h"
#include "config/format.h"
#include "resources/nb/rows.h"
#include "resources/rows/columns.h"
#include "resources/rows/map_keys.h"
#include "survey/import.h"

// Rows of the northbound for `kiln import`: those that the file has words for. The others stay, and are named
// in a comment.

namespace kiln::survey {
namespace {

class Network {
 public:
  Network(const Facts& facts, Imported& to) : facts_(facts), to_(to) {}

  void read() {
    for (const RowKind* kind : catalog::row_kinds()) {
      const RowsSeen* rows = resources::rows_seen(facts_, *kind);
      if (!rows || kind->parent) continue;
      for (const auto& [name, uuid] : rows->names()) read_row(*kind, *rows, uuid, nullptr);
      if (kind->name_column[0] == '\0')
        for (const auto& [uuid, row] : rows->rows()) read_row(*kind, *rows, uuid, nullptr);
    }
    // ACLs of switches, for one.
    for (const RowKind* kind : catalog::row_kinds())
      if (const std::size_t others = count_others(*kind); others > 0)
        to_.notes[""].push_back("Not imported, stays unmanaged: " + count_of(others, "row", "rows") + " of " +
                                kind->table + " attached to other objects.");
  }

 private:
  std::size_t count_others(const RowKind& kind) const {
    const RowsSeen* rows = resources::rows_seen(facts_, kind);
    if (!rows || !kind.parent) return 0;
    return static_cast<std::size_t>(
        std::ranges::count_if(rows->rows(), [&](const auto& row) { return !read_.contains(row.first); }));
  }

  /// The name in the row's mark of this kind; "" for a row of nobody's; nothing for a row of others.
  std::optional<std::string> marked(const RowKind& kind, const ovsdb::Row& row) const {
    const auto mark = column(row, "external_ids").at(kOwnerKey);
    if (!mark) return "";
    const std::string start = owner_mark(to_.desired.cluster.name, {kind.name, ""});
    return mark->starts_with(start) ? std::optional(mark->substr(start.size())) : std::nullopt;
  }

  /// `in`: the row in whose block it comes.
  void read_row(const RowKind& kind, const RowsSeen& rows, const Uuid& uuid, const RowSpec* in) {
    read_.insert(uuid);
    const ovsdb::Row& row = rows.rows().at(uuid);
    const std::string nb_name =
        kind.name_column[0] == '\0' ? uuid.text() : column(row, kind.name_column).as_string().value_or("");
    const std::string what =
        std::string(in ? kind.one : kind.called) + " `" + nb_name + '`' + (in ? " of " + in->name : "");
    const auto mark = marked(kind, row);
    const bool is_kilns = mark && !mark->empty();
    const auto leave = [&](const std::string& why) {
      to_.notes[""].push_back(
          (is_kilns ? "Not imported, so `kiln apply` would delete it: " : "Not imported, stays unmanaged: ") +
          what + " (" + why + ").");
    };
    if (!mark) return leave("its ownership mark is " + *column(row, "external_ids").at(kOwnerKey));
    if (mark->empty() && kind.name_column[0] == '\0') return leave("it has no name to identify it by");
    const std::string name = name_of(*mark, nb_name, in);
    const std::string key = in ? in->key() + '/' + name : name;
    if (!config::normal_text(kind.block.format, name) || to_.desired.find(kind, key))
      return leave("its name is not valid in the configuration");
    if (!kind.unique_names && !in && rows.names().count(nb_name) > 1) return leave("its name is not unique");
    RowSpec spec(kind, key);
    if (std::string why = fill(spec, row, nb_name); !why.empty()) return leave(why);
    if (std::string why = take_addresses(spec); !why.empty()) return leave(why);
    keys_[uuid] = key;
    const RowSpec& added = to_.desired.rows[kind.name].change().emplace(key, std::move(spec)).first->second;
    for (const RowKind* below : catalog::kinds_in(kind)) {
      const RowsSeen* held = resources::rows_seen(facts_, *below);
      for (const Uuid& each : column(row, below->held_in).as_uuids())
        if (held && held->rows().contains(each)) read_row(*below, *held, each, &added);
    }
  }

  /// That of its block; of one that nobody has marked "vm1" of "ls1-vm1".
  static std::string name_of(const std::string& mark, const std::string& nb_name, const RowSpec* in) {
    if (!mark.empty()) return in ? std::string(ResourceId{in->kind->name, mark}.own_name()) : mark;
    const std::string start = in ? in->name + '-' : "";
    return nb_name.starts_with(start) && nb_name.size() > start.size() ? nb_name.substr(start.size())
                                                                       : nb_name;
  }

  /// Why the row cannot be said in the file, or "".
  std::string fill(RowSpec& spec, const ovsdb::Row& row, const std::string& nb_name) const {
    const RowKind& kind = *spec.kind;
    for (const char* name : kind.emptied)
      if (const std::string value = resources::text_of(column(row, name));
          !value.empty() && (resources::is_unmarked(row) ||
                             std::ranges::count(kind.keys, std::string_view(name), &RowKey::column) == 0))
        return std::string(name) + ' ' + value;
    for (const RowKey& key : kind.keys)
      if (std::string why =
              key.is_map() ? read_map(key, row, spec) : read_key(key, column(row, key.column), nb_name, spec);
          !why.empty())
        return why;
    for (const RowKey& key : kind.keys)
      if (key.derived && resources::column_attribute(key, column(row, key.column)) !=
                             resources::column_attribute(key, resources::column_value(key, spec)))
        return std::string("a ") + key.column + " that differs from its addresses";
    if (&kind == &catalog::load_balancer())
      for (const auto& [vip, backends] : column(row, "vips").as_string_map())
        if (!config::is_vip(vip, backends)) return "vips:" + vip + " = " + backends;
    spec.protect = !resources::protection(row).empty();
    return "";
  }

  /// Of a row of nobody's every key, as it comes with the row; of kiln's those that are kiln's. What the file
  /// does not take stays as it is where others write, too.
  static std::string read_map(const RowKey& key, const ovsdb::Row& row, RowSpec& spec) {
    const State kilns = resources::seen_keys(RowSpec(*spec.kind), row);
    TextMap map;
    for (const auto& [name, value] : column(row, key.column).as_string_map()) {
      const std::string path = std::string(key.column) + ':' + name;
      if (!resources::is_unmarked(row) && !kilns.contains(path)) continue;
      const Field* known = key.field.find_key(name);
      if (config::is_normal(Format::northbound_name, name) &&
          config::may_be_value(known ? *known : Field{}, value))
        map.emplace(name, value);
      else if (key.whole)
        return path + " = " + value;
    }
    spec[key.field.name] = std::move(map);
    return "";
  }

  std::string read_key(const RowKey& key, const ovsdb::Value& value, const std::string& nb_name,
                       RowSpec& spec) const {
    RowValue& to = spec[key.field.name];
    if (key.field.name == "name") {
      if (nb_name != spec.row_name()) to = nb_name;
      return config::normal_text(key.field.format, nb_name) ? ""
                                                            : "its name is not valid in the configuration";
    }
    if (key.derived) {
      to = !value.empty();
    } else if (key.refers_to) {
      std::vector<std::string> keys;
      // What others refer to there stays, too.
      for (const Uuid& uuid : value.as_uuids())
        if (const auto known = keys_.find(uuid); known != keys_.end()) keys.push_back(known->second);
      std::ranges::sort(keys);
      if (key.refers_to_one())
        to = keys.empty() ? "" : keys.front();
      else
        to = std::move(keys);
    } else if (std::holds_alternative<std::vector<std::string>>(to)) {
      std::set<std::string> texts;
      for (const std::string& text : value.as_strings()) {
        const auto normal = config::normal_text(key.field.format, normal_words(text));
        if (!normal) return "the address `" + text + '`';
        texts.insert(*normal);
      }
      to = std::vector<std::string>(texts.begin(), texts.end());
    } else if (std::holds_alternative<bool>(to)) {
      to = value.as_bool().value_or(std::get<bool>(to));
    } else if (std::holds_alternative<std::optional<int>>(to)) {
      if (const auto number = value.as_integer()) to = std::optional<int>(static_cast<int>(*number));
    } else {
      to = value.as_string().value_or("");
    }
    return "";
  }

  /// Two ports of one switch with one address are no valid file, however OVN takes it.
  std::string take_addresses(const RowSpec& spec) {
    if (spec.kind != &catalog::logical_switch_port()) return "";
    std::set<std::string> words;
    for (const std::string& address : spec.texts("addresses"))
      for (std::string& word : split(address, ' '))
        if (normal_mac(word) || IpAddress::parse(word)) words.insert(std::move(word));
    for (const std::string& word : words)
      if (taken_.contains({spec.parent, word})) return "another port also has " + word;
    for (const std::string& word : words) taken_.emplace(spec.parent, word);
    return "";
  }

  const Facts& facts_;
  Imported& to_;
  std::set<Uuid> read_;
  std::map<Uuid, std::string> keys_;                     ///< of the file
  std::set<std::pair<std::string, std::string>> taken_;  ///< addresses, by switch
};

}  // namespace

void import_network(const Facts& facts, Imported& to) {
  Network(facts, to).read();
}

}  // namespace kiln::survey
