#pragma once

#include <boost/container/small_vector.hpp>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "config/decoding/decode.h"
#include "model/describe.h"

namespace kiln::config {

/// The visitor of model/describe.h that fills a spec from one table of the file. Call `finish` when all
/// fields were visited: what the table has besides them is unknown.
class TableReader {
 public:
  /// What all readers of a run share.
  struct Run {
    Diags& diags;
    std::vector<Reference>& references;
    std::set<Span>& refused;
    std::size_t& listed_names;        ///< how many names the ranges in lists have made
    const Entry* switches = nullptr;  ///< the table [switches], if there is one
  };

  /// `path`: the keys that lead here, "nodes.n1"; empty for the top of the file. Places of keys go to
  /// `places` with `prefix` before them.
  TableReader(const Value& table, std::string path, const Span& self, Run run, Places* places,
              std::string prefix = {});

  void operator()(const Field& field, std::string& member);
  void operator()(const Field& field, bool& member);
  void operator()(const Field& field, int& member);
  void operator()(const Field& field, std::optional<int>& member);
  void operator()(const Field& field, std::vector<std::string>& member);
  void operator()(const Field& field, TextMap& member);
  void operator()(const Field& field, std::optional<std::string>& member);
  void operator()(const Field& field, SecretReference& member);
  void operator()(const Field& field, std::optional<std::int64_t>& member);
  void operator()(const Field& field, OrAuto member);
  void operator()(const Field& field, Services member);
  void operator()(const Field& field, UtcTime member);
  void operator()(const Field& field, CommaList member);
  void operator()(const Field& field, std::vector<PortRange>& member);
  void operator()(const Field& field, IcmpTypes member);
  void operator()(const Field& field, FreeText member);
  void operator()(const Field& field, VariableValue& member);
  void operator()(const Field& field, VariableValues& member);

  template <typename Spec>
  void table(const Field& field, Spec&& spec) {
    inside_.push_back({field.name, &fields_of<std::remove_cvref_t<Spec>>});
    const Entry* entry = take(field, Value::Type::table);
    if (entry) read_table(*entry, join_path(entry->key), kind_of(field), prefix_ + entry->key + '.', spec);
  }

  template <typename Spec>
  void map(const Field& field, std::map<std::string, Spec>& specs, const Spec& fresh) {
    const Entry* entry = take_named_tables(field);
    if (!entry) return;
    // A row in the defaults of its parent is complete.
    const std::string_view defaults_of = defaults_of_;
    if constexpr (std::is_same_v<Spec, RowSpec>) defaults_of_ = {};
    int order = 0;
    for (const Entry& named : entry->value.entries) {
      const std::string path = join_path(entry->key, named.key);
      // One of this name may be there as a default already.
      const auto known = specs.find(named.key);
      Spec spec = known == specs.end() ? fresh : known->second;
      if constexpr (requires { spec.name; }) spec.name = named.key;
      if constexpr (requires { spec.order; }) spec.order = order++;
      // What is no table is there all the same: others may refer to it.
      if (is_named_table(field, named, path)) read_table(named, path, kind_of(field), {}, spec);
      specs.insert_or_assign(specs.end(), named.key, std::move(spec));
    }
    defaults_of_ = defaults_of;
  }

  template <typename Spec>
  void array(const Field& field, std::vector<Spec>& specs) {
    const Entry* entry = take(field);
    if (!entry || !is_array_of_tables(*entry)) return;
    for (const Value& item : entry->value.items) {
      Spec spec;
      spec.order = static_cast<int>(specs.size());
      const Entry named{.key = entry->key, .key_span = item.span, .value = item};
      read_table(named, join_path(entry->key), kind_of(field), {}, spec);
      specs.push_back(std::move(spec));
    }
  }

  template <typename Spec>
  void defaults(const Field& field, Spec& spec) {
    const Entry* entry = take(field, Value::Type::table);
    if (!entry) return;
    defaults_of_ = field.name;
    const char* const kind = field.name == "node"   ? "nodes"
                             : field.name == "port" ? "switches.ports"
                                                    : "switches";
    read_table(*entry, join_path(entry->key), kind, {}, spec);
    defaults_of_ = {};
  }

  /// True if the table leaves this optional key out. The field then counts as visited.
  bool skips(const Field& field);

  void finish();

  /// The keys and tables that a table of this type can have.
  template <typename Spec>
  static std::vector<Field> fields_of() {
    if constexpr (!std::is_default_constructible_v<Spec>)
      return {};
    else {
      Spec spec;
      return fields_in(spec);
    }
  }

 private:
  /// Lists the fields of a table without reading one.
  struct FieldLister {
    std::vector<Field> fields;
    void operator()(const Field& field, auto&&... /*members*/) { fields.push_back(field); }
    void table(const Field& field, auto&&... /*spec*/) { fields.push_back(field); }
    void map(const Field& field, auto&&... /*specs*/) { fields.push_back(field); }
    void array(const Field& field, auto&&... /*specs*/) { fields.push_back(field); }
    void defaults(const Field& field, auto&&... /*spec*/) { fields.push_back(field); }
  };
  template <typename Spec>
  static std::vector<Field> fields_in(Spec& spec) {
    FieldLister lister;
    describe(lister, spec);
    return lister.fields;
  }
  /// A table that may stand here: who writes `encap-ip` means `encap = { ip = … }`.
  struct Inside {
    std::string_view table;
    std::vector<Field> (*fields)();
  };

  template <typename Spec>
  void read_table(const Entry& entry, const std::string& path, std::string kind, std::string prefix,
                  Spec& spec) {
    Places* places = places_;
    if constexpr (requires { spec.places; }) {
      places = &spec.places;
      places->self = entry.place();
      prefix.clear();
    }
    TableReader reader(entry.value, path, entry.place(), run_, places, std::move(prefix));
    reader.kind_ = std::move(kind);
    reader.defaults_of_ = defaults_of_;
    reader.fields_ = [&spec] { return fields_in(spec); };
    describe(reader, spec);
    reader.finish();
  }

  /// The entry, noted as known and with its place; null where it is not written (an error if required).
  const Entry* take(const Field& field);
  /// The same, if it has this type; else null and an error.
  const Entry* take(const Field& field, Value::Type type);
  const Entry* take_named_tables(const Field& field);
  void read_text_map_entry(const Field& field, const std::vector<std::string>& keys, const Entry& entry,
                           TextMap& member);
  void warn_about_lost_defaults(const Entry& entry, const TextMap& defaults, const Span& place);
  void read_number_entry(const Field& field, const Entry& entry, TextMap& member);
  std::string things_have_names(const Field& field) const;
  std::string key_inside(const std::string& key) const;
  bool is_named_table(const Field& field, const Entry& named, const std::string& path);
  bool is_array_of_tables(const Entry& entry);
  /// The text in its normal form, or an error at the value.
  std::optional<std::string> text_of(const Field& field, const Value& value);
  /// All texts of an array, or an error and false.
  bool take_list(const Field& field, const Entry& entry, std::vector<std::string>& member);
  void missing(const Field& field);
  void refuse_as_default(const Field& field, const Entry& entry);
  void wrong_type(const Field& field, const Value& value, std::string_view expected);
  Diag& bad_value(std::string slug, const Span& span, std::string_view key, std::string_view seen,
                  std::string_view expected);

  std::string kind_of(const Field& field) const;
  /// What to do about an unknown key.
  std::string help_for_key(const Entry& entry) const;
  /// As it is written in the file, where it would do for this key of the table; else "".
  std::string as_value_of(std::string_view key, const Value& value) const;
  /// "[nodes.n1]", or "the configuration" for the top level.
  std::string where() const;
  std::string join_path(const std::string& key, const std::string& name = {}) const;

  const Value& table_;
  std::string path_;
  std::string kind_;  ///< the path without names: "nodes.bridges"
  Span self_;
  Run run_;
  Places* places_;
  std::string prefix_;
  std::string_view defaults_of_;  ///< "node": the table holds defaults of nodes
  boost::container::small_vector<std::string_view, 32> known_;
  std::function<std::vector<Field>()> fields_;  ///< of the table: asked only where a key is unknown
  std::vector<Inside> inside_;
};

}  // namespace kiln::config
