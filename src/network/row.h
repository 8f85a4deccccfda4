#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/id.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"

namespace kiln::network {

enum class Manager { configuration, provider, other };

inline bool has_meant_mark(const ovsdb::Row& row) {
  return column(row, "external_ids").at(kMeantKey) == "true";
}
/// Ends the advice to remove something unmanaged. `record` is "TABLE UUID".
inline std::string or_meant(const std::string& record) {
  return "; to keep it instead, run `ovn-nbctl set " + record + " external_ids:" + kMeantKey + "=true`";
}

/// A view of one northbound row, from the configuration or from a database. Values are named by the keys of
/// the catalog. A live row may hold any text, so every reader must expect text that does not parse.
class Row {
 public:
  Row(const RowSpec& spec, const Row* holder = nullptr) : kind(spec.kind), parent(holder), spec_(&spec) {}
  /// `desired` tells which rows are managed, and where they are defined. It may be null.
  Row(const RowKind& of, const ovsdb::Row& values, const Uuid& id = {}, const Row* holder = nullptr,
      const Desired* desired = nullptr);

  const RowKind* kind;
  const Row* parent;                    ///< null outside a Model
  const ovsdb::Row* columns = nullptr;  ///< null for a row of the configuration
  Uuid uuid;

  Manager manager() const { return manager_; }
  /// The key in this configuration's ownership mark, or "".
  std::string_view marked_key() const;
  /// The table that defines the row, or null.
  const RowSpec* spec() const;
  /// The name in the northbound database.
  std::string name() const;
  /// The name that an unmanaged row has in OpenStack, Kubernetes or oVirt, or "".
  const std::string& alias() const;
  /// What people call it: the key in the configuration, the alias, the name, or else the start of the UUID.
  std::string label() const;
  /// "router port `edge/out`"
  std::string subject() const { return kind->one + (" `" + label() + '`'); }
  /// The place of a key such as "options.chassis", or of the whole table. Unknown for an unmanaged row.
  Span place(const std::string& key = {}) const;
  /// False for a key that the configuration does not write itself. True for every key of a live row.
  bool is_written(const std::string& key) const { return columns != nullptr || spec_->places.has(key); }

  /// "TABLE UUID", as ovn-nbctl takes a live row.
  std::string record() const { return kind->table + (' ' + uuid.text()); }
  /// True if someone has marked the live row as intended, so that kiln does not report it.
  bool is_meant() const { return columns != nullptr && has_meant_mark(*columns); }

  bool is_set(std::string_view key) const;
  const std::string& text(std::string_view key) const;
  std::vector<std::string> texts(std::string_view key) const;
  bool flag(std::string_view key) const;
  std::optional<std::int64_t> number(std::string_view key) const;
  TextMap map(std::string_view key) const;
  /// The value of `name` in a map, or "".
  const std::string& entry(std::string_view key, const std::string& name) const;
  const std::string& option(const std::string& name) const { return entry("options", name); }
  /// The column of a key. It is empty for a row of the configuration, as is the next.
  const ovsdb::Value& value(std::string_view key) const;
  /// A column that has no key, such as one that ovn-northd writes.
  const ovsdb::Value& column(std::string_view name) const;

  /// Calls `visit` with each text of a list, without copying it.
  template <typename Visit>
  void for_each(std::string_view key, const Visit& visit) const {
    if (columns == nullptr)
      for (const std::string& text : spec_->texts(key)) visit(text);
    else
      for (const ovsdb::Atom& atom : value(key).atoms())
        if (const auto* text = std::get_if<std::string>(&atom)) visit(*text);
  }

 private:
  const RowSpec* spec_ = nullptr;
  const Desired* desired_ = nullptr;
  Manager manager_ = Manager::configuration;
};

}  // namespace kiln::network
