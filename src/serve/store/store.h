#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <unordered_map>
#include <utility>
#include <vector>

#include "ovsdb/client.h"
#include "rows/store.h"
#include "serve/applied.h"
#include "serve/settings.h"
#include "serve/store/address_index.h"
#include "serve/store/object.h"
#include "serve/store/port_text.h"
#include "serve/store/reference_index.h"

namespace kiln::serve {

/// The rows of the northbound database, with indexes of the objects in them. Rows that are not valid objects
/// are left out of the indexes.
class Store : public rows::RowStore {
 public:
  /// A server follows the published settings, and keeps the text of each port ready. An inspection does
  /// neither.
  enum class Purpose : std::uint8_t { serving, inspection };

  explicit Store(Settings settings, Purpose purpose = Purpose::serving);
  static const std::vector<const RowKind*>& row_kinds();
  /// What a replica must monitor.
  static ovsdb::TableColumns monitored();

  void put(const std::string& table, const Uuid& uuid, ovsdb::Row row) override;
  void change(const std::string& table, const Uuid& uuid, const ovsdb::Row& difference,
              const std::map<std::string, ovsdb::ColumnSchema>& columns) override;
  void erase(const std::string& table, const Uuid& uuid) override;
  void reset(const ovsdb::Schema& schema) override;
  void end_update() override;

  /// The settings in force: its own, with the published ones in place of their shared part.
  const Settings& settings() const { return settings_; }
  const Settings& own_settings() const { return own_; }
  void set_own_settings(Settings settings);
  const std::optional<PublishedSettings>& published() const { return published_; }
  /// The text that it would publish: settings_for_server().
  const std::string& proposal() const { return proposal_; }
  /// For an inspection: from now on, the rows should be those of this release.
  void use_current_defaults();
  /// The operation that publishes its own settings.
  ovsdb::Operation publication(bool is_from_server) const;

  const ovsdb::Row* row(const RowKind& kind, const Uuid& uuid) const { return find(kind.table, uuid); }
  /// The same, but a row that does not exist has no columns.
  const ovsdb::Row& columns_of(const RowKind& kind, const Uuid& uuid) const;
  std::optional<Object> load(Type type, const std::string& id) const;
  std::optional<Object> load(Type type, const Uuid& uuid) const;
  /// In ascending order. Without an attribute, all rows of the type. Otherwise the attribute must be indexed;
  /// the index holds hashes, so the caller compares the values.
  std::vector<Uuid> rows_with(Type type, std::string_view attribute = {},
                              const std::string& value = {}) const;
  std::size_t count(Type type, const std::string& project) const;

  /// The object without a copy. Null unless it is one of those that are kept decoded.
  const Object* kept(Type type, const std::string& id) const;
  /// A port with this record is about to arrive, and need not be decoded then. It counts until
  /// forget_expected().
  void expect_port(const Uuid& uuid, std::string record, Json doc) {
    expected_[uuid] = {std::move(record), std::move(doc)};
  }
  void forget_expected() { expected_.clear(); }
  /// Null unless the row is a host's port of the API whose id is this UUID.
  const PortText* port_text(const Uuid& uuid) const;

  /// The ports of the API that several chassis may bind, and that the first of those has released.
  const std::set<Uuid>& released_ports() const { return released_; }
  std::set<Uuid> holders_of(const ReferenceColumn& column, const Uuid& member) const;
  /// What the row's reference columns hold.
  const std::set<Uuid>& members_of(const Uuid& holder) const { return references_.members_of(holder); }
  /// It grows whenever a DHCP option set of a configuration changes. Ports of the API use those.
  std::size_t declared_dhcp_changes() const { return declared_dhcp_changes_; }
  /// It grows whenever the settings in force change.
  std::size_t settings_changes() const { return settings_changes_; }
  const AddressIndex& addresses() const { return addresses_; }
  /// Null unless the switch is in the configuration.
  const DeclaredNetwork* declared(const Uuid& network) const;

 private:
  /// A type, the position of an attribute, and the hash of a value.
  using Key = std::uint64_t;
  struct Entry {
    Type type = Type::network;
    std::vector<Key> keys;
    std::size_t* count = nullptr;  ///< that of its type and project
    std::unique_ptr<const Object> object =
        {};  ///< if it is one that many requests read; others are decoded each time
    std::unique_ptr<const PortText> text = {};
  };

  static Key key_of(Type type, std::string_view attribute, const std::string& value);
  std::optional<Object> decode(Type type, const Uuid& uuid) const;
  std::optional<Object> decode_and_check(Type type, const Uuid& uuid);
  void index(Type type, const Uuid& uuid);
  void replace(const std::string& table, const Uuid& uuid, ovsdb::Row row);
  void note_ports(const ovsdb::Set& ports);
  /// The text of a port includes the DNS domain of its network.
  void note_ports_of_new_domain(const Uuid& network);
  std::string domain_of(const std::string& network) const;
  void forget(const Uuid& uuid);
  void index_declared_subnets(const Uuid& network);
  void follow_settings();
  void follow_declared_subnets(Type type, Json& doc) const;

  const Purpose purpose_;
  Settings own_;
  Settings settings_;
  std::optional<PublishedSettings> published_;
  std::string proposal_;
  std::size_t settings_changes_ = 0;
  ReferenceIndex references_;
  std::map<std::string, std::set<Uuid>> changed_;  ///< by table, since the last end_update()
  std::unordered_map<Uuid, Entry> entries_;
  std::set<std::pair<Key, Uuid>> index_;
  std::map<std::pair<Type, std::string>, std::size_t> counts_;
  std::map<Uuid, std::pair<std::string, Json>> expected_;
  std::size_t declared_dhcp_changes_ = 0;
  std::set<Uuid> released_;
  AddressIndex addresses_{*this};
  std::map<Uuid, Json> declared_subnets_;  ///< these have no row
};

}  // namespace kiln::serve
