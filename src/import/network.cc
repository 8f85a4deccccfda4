#include <algorithm>
#include <expected>
#include <set>
#include <utility>

#include "base/address.h"
#include "base/text.h"
#include "catalog/global_options.h"
#include "config/decoding/format.h"
#include "import/import.h"
#include "import/names.h"
#include "network/rules.h"
#include "resources/nb/global_options.h"
#include "resources/nb/rows.h"
#include "rows/columns.h"
#include "rows/identity.h"
#include "rows/owner.h"
#include "rows/to_spec.h"

// Rows of the northbound for `kiln import`: those that the file has words for. The others stay, and are named
// in a comment.

namespace kiln::importer {
namespace {

class Network {
 public:
  Network(const Facts& facts, Imported& to) : facts_(facts), to_(to) {}

  void read() {
    count_holders();
    for (const RowKind* kind : catalog::row_kinds()) {
      const RowsSeen* rows = resources::rows_seen(facts_, *kind);
      if (!rows || kind->parent) continue;
      for (const auto& [name, uuid] : rows->names()) read_row(*kind, *rows, uuid, nullptr);
      for (const auto& [uuid, row] : rows->rows()) read_row(*kind, *rows, uuid, nullptr);
    }
    std::set<std::string_view> tables;
    for (const RowKind* kind : catalog::row_kinds())
      if (const std::size_t others = count_others(*kind); others > 0 && tables.insert(kind->table).second)
        to_.notes[""].push_back("Not imported, stays unmanaged: " + count_of(others, "row", "rows") + " of " +
                                kind->table + " attached to other objects.");
    if (const auto* global = facts_.seen<RowsSeen>(kCluster, resources::global_settings_look()))
      for (const auto& [uuid, row] : global->rows()) read_global_options(row);
  }

 private:
  void count_holders() {
    for (const RowKind* kind : catalog::row_kinds())
      if (const RowsSeen* parents = kind->parent ? resources::rows_seen(facts_, kind->parent()) : nullptr)
        for (const auto& [uuid, row] : parents->rows())
          for (const Uuid& held : column(row, kind->held_in).as_uuids()) ++holders_[held];
  }

  std::size_t count_others(const RowKind& kind) const {
    const RowsSeen* rows = resources::rows_seen(facts_, kind);
    if (!rows || !kind.parent) return 0;
    return static_cast<std::size_t>(
        std::ranges::count_if(rows->rows(), [&](const auto& row) { return !read_.contains(row.first); }));
  }

  void read_global_options(const ovsdb::Row& global) {
    TextMap& options = to_.desired.global.options;
    if (to_.desired.cluster.adopt) options = column(global, "options").as_string_map();
    std::erase_if(options, [](const auto& option) {
      const auto& [name, value] = option;
      return catalog::is_overwritten_by_northd(name) || catalog::is_generated_by_northd(name) ||
             name == catalog::kNorthdProbeOption || !config::is_normal(Format::northbound_name, name) ||
             !config::is_normal(Format::text, value);
    });
    for (const auto& [key, names] : column(global, "external_ids").as_string_map())
      if (key.starts_with(resources::kOptionListPrefix))
        for (const std::string& name : split(names, ' ')) options.erase(name);
    options.merge(resources::managed_global_options(global, to_.desired.cluster.name));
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
    if (!read_.insert(uuid).second) return;
    const ovsdb::Row& row = rows.rows().at(uuid);
    const bool has_name = kind.name_column[0] != '\0';
    const std::string nb_name = column(row, kind.name_column).as_string().value_or("");
    const std::string what = std::string(in ? kind.one : kind.called) + " `" +
                             (nb_name.empty() ? uuid.text() : nb_name) + '`' + (in ? " of " + in->name : "");
    const auto mark = marked(kind, row);
    const bool is_kilns = mark && !mark->empty();
    const auto leave = [&](const std::string& why) {
      to_.notes[""].push_back(
          (is_kilns ? "Not imported, so `kiln apply` would delete it: " : "Not imported, stays unmanaged: ") +
          what + " (" + why + ").");
    };
    if (!mark) return leave("its ownership mark is " + *column(row, "external_ids").at(kOwnerKey));
    // Without adoption, apply would create a copy of the row.
    if (!is_kilns && !has_name && !to_.desired.cluster.adopt)
      return leave("it has no name to identify it by");
    if (!is_kilns && in && holders_.at(uuid) > 1) return leave("several objects share it");
    const std::string above = in ? in->key() + '/' : "";
    std::string name = name_of(*mark, nb_name, in);
    if (!is_kilns && (!has_name || kind.find_key("name")) && !is_free(kind, above, name))
      name = names_.choose(to_.desired, kind, above, row);
    if (!is_free(kind, above, name)) return leave("its name is not valid in the configuration");
    if (has_name && !kind.unique_names && (!in || !is_kilns) && count_alike(kind, rows, nb_name, row) > 1)
      return leave("its name is not unique");
    const std::string key = above + name;
    Result<RowSpec> spec = spec_of(kind, key, row);
    if (!spec) return leave(spec.error().text());
    if (std::string why = take_addresses(*spec); !why.empty()) return leave(why);
    keys_[uuid] = key;
    if (const std::vector<std::string> parts = parts_left_out(*spec, row); !parts.empty() && !is_kilns)
      to_.notes[""].push_back("Not imported, stays in the database: " + join(parts, ", ") + " of " + what +
                              '.');
    if (!is_kilns) to_.adopted.insert({kind.name, key});
    read_children(to_.desired.rows[kind.name].change().emplace(key, std::move(*spec)).first->second, row);
  }

  /// The rows of this name that adoption could not tell from `row`, including itself.
  static std::ptrdiff_t count_alike(const RowKind& kind, const RowsSeen& rows, const std::string& name,
                                    const ovsdb::Row& row) {
    const auto [first, last] = rows.names().equal_range(name);
    return std::count_if(first, last, [&](const auto& named) {
      return rows::identity_of(kind, rows.rows().at(named.second)) == rows::identity_of(kind, row);
    });
  }

  /// The columns, map keys and references of a row that its table in the configuration does not have.
  std::vector<std::string> parts_left_out(const RowSpec& spec, const ovsdb::Row& row) const {
    // These hold no setting, or are handled with the row.
    std::set<std::string_view> known{"external_ids",      "name", "up",      "status",
                                     "dynamic_addresses", "tag",  "nexthop", "ipv6_prefix"};
    for (const RowKind* below : catalog::kinds_in(*spec.kind)) known.insert(below->held_in);
    std::vector<std::string> parts;
    for (const RowKey& key : spec.kind->keys) {
      known.insert(key.column);
      const ovsdb::Value& value = column(row, key.column);
      if (key.refers_to != nullptr && rows::names_in(spec.at(key)).size() < value.atoms().size())
        parts.push_back(std::string("a reference in `") + key.column + '`');
      for (const auto& [name, text] : key.is_map() ? rows::map_in(value) : TextMap())
        if (!std::get<TextMap>(spec.at(key)).contains(name) && !text.empty())
          parts.push_back(std::string("`") + key.column + ':' + name + '`');
    }
    for (const auto& [name, value] : row)
      if (!known.contains(name) && !value.empty() && value != ovsdb::Value("") && value != ovsdb::Value(0) &&
          value != ovsdb::Value(false))
        parts.push_back('`' + name + '`');
    return parts;
  }

  void read_children(const RowSpec& parent, const ovsdb::Row& row) {
    for (const RowKind* below : catalog::kinds_in(*parent.kind)) {
      const RowsSeen* held = resources::rows_seen(facts_, *below);
      for (const Uuid& each : column(row, below->held_in).as_uuids())
        if (held && held->rows().contains(each)) read_row(*below, *held, each, &parent);
    }
  }

  bool is_free(const RowKind& kind, const std::string& above, const std::string& name) const {
    return config::normal_text(kind.block.format, name) && !to_.desired.find(kind, above + name);
  }

  /// The name of a row's block: the one in its mark, otherwise "vm1" for "ls1-vm1".
  static std::string name_of(const std::string& mark, const std::string& nb_name, const RowSpec* in) {
    if (!mark.empty()) return in ? std::string(ResourceId{in->kind->name, mark}.own_name()) : mark;
    const std::string start = in ? in->row_name() + '-' : "";
    return nb_name.starts_with(start) && nb_name.size() > start.size() ? nb_name.substr(start.size())
                                                                       : nb_name;
  }

  Result<RowSpec> spec_of(const RowKind& kind, const std::string& key, const ovsdb::Row& row) const {
    const rows::SpecRules rules{
        .normal_text = [](Format format, const std::string& text) -> std::optional<std::string> {
          auto normal = config::normal_text(format, text);
          return normal ? std::optional(std::move(*normal)) : std::nullopt;
        },
        .is_map_value = [](const Field& field,
                           const std::string& value) { return config::may_be_value(field, value); },
        .key_of =
            [this](const Uuid& uuid) {
              return keys_.contains(uuid) ? std::optional(keys_.at(uuid)) : std::nullopt;
            }};
    KILN_TRY_ASSIGN(RowSpec spec, rows::to_spec(kind, key, row, rules));
    // Neutron sets `tag` itself, and older programs write the column that holds one next hop.
    if (const auto tag = column(row, "tag").as_integer();
        tag && rows::mark_of(row) == nullptr && number_of(spec.at("tag-request")).value_or(0) == 0 &&
        (spec.text("parent-name").empty() || !number_of(spec.at("tag-request"))))
      spec["tag-request"] = static_cast<int>(*tag);
    if (const auto hop = Ip::parse(column(row, "nexthop").as_string().value_or(""));
        hop && &kind == &catalog::router_policy() && spec.texts("nexthops").empty())
      spec["nexthops"] = std::vector{hop->text()};
    if (&kind == &catalog::load_balancer())
      for (const auto& [vip, backends] : column(row, "vips").as_string_map())
        if (!network::is_vip(vip, backends))
          return fail(ErrorCode::malformed, "vips:" + vip + " = " + backends);
    if (&kind == &catalog::logical_switch_port() && spec.flag("port-security") && network::is_dynamic(spec))
      return fail(ErrorCode::malformed, "OVN does not enforce its port_security with `dynamic`");
    return spec;
  }

  /// Two ports of one switch with one address are no valid file, however OVN takes it.
  std::string take_addresses(const RowSpec& spec) {
    if (spec.kind != &catalog::logical_switch_port()) return "";
    std::set<std::string> words;
    for (const network::PortAddress& address : network::addresses_of(spec)) {
      if (address.mac) words.insert(mac_text(*address.mac));
      for (const Prefix& ip : address.ips) words.insert(ip.address.text());
    }
    for (const std::string& word : words)
      if (taken_.contains({spec.parent, word})) return "another port also has " + word;
    for (const std::string& word : words) taken_.emplace(spec.parent, word);
    return "";
  }

  const Facts& facts_;
  Imported& to_;
  BlockNames names_;
  std::set<Uuid> read_;
  std::map<Uuid, std::size_t> holders_;                  ///< how many parents hold each row
  std::map<Uuid, std::string> keys_;                     ///< of the file
  std::set<std::pair<std::string, std::string>> taken_;  ///< addresses, by switch
};

}  // namespace

void import_network(const Facts& facts, Imported& to) {
  Network(facts, to).read();
}

}  // namespace kiln::importer
