#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/shared_text.h"
#include "model/field.h"
#include "model/places.h"
#include "ovsdb/value.h"

/// Rows of OVN_Northbound that the file has. What there is to say of a kind of them is one value, a RowKind:
/// src/catalog/ has them all. The decoder, the JSON schema, the reference, looks, plans, removal and `kiln
/// import` come from it.

namespace kiln {

struct RowKind;
struct RowSpec;

/// A map of texts, as `options` and `other_config` are.
using TextMap = std::map<std::string, std::string>;
/// What a key of a row's block holds.
struct RowValue : std::variant<std::string, bool, std::optional<int>, std::vector<std::string>, TextMap,
                               std::optional<std::int64_t>> {
  using variant::variant;
  RowValue(int number) : variant(std::optional(number)) {}
  RowValue(std::int64_t number) : variant(std::optional(number)) {}
};

/// Some keys of a row, with their values.
using RowValues = std::vector<std::pair<const char*, RowValue>>;

/// One of a key's choices, or a key of its map, that older schemas do not accept.
struct NewerValue {
  std::string_view value;
  const char* since;  ///< the release of OVN that added it
};

/// One key, and the column that is written from it.
struct RowKey {
  Field field;
  RowValue otherwise = std::string();  ///< where the file does not say; its type is the key's
  const char* column = "";             ///< none holds what an empty text, list or number says
  /// What the column holds, where that is not what the key does: a set of texts.
  ovsdb::Value (*derived)(const RowSpec& row) = nullptr;
  /// The key names rows of this kind, and the column refers to them; a text names one.
  const RowKind& (*refers_to)() = nullptr;
  /// Of a map: nobody else writes there, so that keys which the file does not have go. Else kiln's are those
  /// that it wrote (kKeysKey).
  bool whole = false;
  /// The release of OVN that brought the column, "23.06"; "" where every schema has it that there may be.
  const char* since = "";
  std::vector<NewerValue> newer_values = {};
  /// The reference is strong: the database does not delete a row while this column refers to it.
  bool strong = false;
  /// kiln manages the column only from when the configuration sets the key, and records that in kKeysKey.
  /// A key that is added to an existing kind needs this, so that an upgrade keeps values that were set by
  /// hand.
  bool opt_in = false;
  /// The column always holds one string, so an empty string is written as such.
  bool never_absent = false;
  /// The inverse of `derived`, as far as it has one: sets the other keys that the column depends on.
  void (*recover)(const ovsdb::Value& column, RowSpec& row) = nullptr;
  /// The key holds the name in OVN of a row of this kind, which must exist for as long as this row does.
  const RowKind& (*requires_named)() = nullptr;

  bool is_map() const { return std::holds_alternative<TextMap>(otherwise); }
  bool refers_to_one() const { return refers_to && std::holds_alternative<std::string>(otherwise); }
};

/// Whether packets go another way when a row changes, or as soon as it is there.
enum class Steers { never, when_changed, always };

/// A column that may hold unmanaged rows, which the database deletes together with their holder because their
/// table is not a root table (RFC 7047, 3.2).
struct UnmanagedChildren {
  const char* column;
  const char* called;  ///< one of them in a sentence: "QoS rule"
};

struct RowKind {
  const char* name = "";    ///< in ids and marks, for ever: "logical-switch-port"
  const char* called = "";  ///< in sentences: "logical switch port"
  const char* one = "";     ///< the same where the file is talked of: "port"
  const char* what = "";    ///< one sentence for who reads of kinds
  const char* table = "";
  Field block;  ///< of the file: the table that holds them by name

  /// The block stands in one of this kind, whose row holds this one in a column and is called so.
  const RowKind& (*parent)() = nullptr;
  const char* held_in = "";
  const char* on = "";
  const char* needs_parent = "";  ///< why it comes after it
  /// One of somebody else's keeps the parent from being removed.
  bool keeps_parent = false;

  std::vector<RowKey> keys = {};
  Field moved{.name = "moved",
              .doc = "Previous name in the configuration. The row is renamed, not recreated.",
              .format = Format::network_name,
              .example = "\"old\"",
              .own = true};
  const char* name_column = "name";  ///< "" where a row has no name of its own
  /// Column that tells people which row it is, where nothing else does: key(), 63 octets of it.
  const char* label_column = "";
  bool unique_names = false;  ///< the server takes no second row of a name
  /// Columns that would make another thing of the row: it has them empty, unless a key of the file says
  /// otherwise.
  std::vector<const char*> emptied = {};
  std::vector<const char*> also_read = {};  ///< columns that others look at
  std::vector<const char*> telling = {};    ///< columns that tell most of a new one
  Steers steers = Steers::when_changed;
  std::vector<RowKey> sugar = {};  ///< keys without a column: config/sugar/expand.h makes other rows of them
  bool has_uplinks = false;        ///< likewise
  /// A row is not deleted while one of these columns holds an unmanaged row.
  std::vector<UnmanagedChildren> unmanaged_children = {};
  /// The keys that tell apart rows without a name. Adoption compares them, and import makes names from them.
  std::vector<std::string_view> identity = {};
  /// The database has a unique index on the columns of `identity`.
  bool unique_identity = false;
  /// The parent must hold at least one such row. They are inserted and deleted in the parent's transaction.
  bool required_by_parent = false;
  /// If false, the marks of a row are stored in NB_Global (rows/global_marks.h).
  bool has_external_ids = true;
  /// The release of OVN that added the table, or "" if every supported release has it.
  const char* since = "";

  /// Null if `keys` has no such key.
  const RowKey* find_key(std::string_view called_so) const;
};

/// How a router reaches external networks: through BGP, or through a physical network.
struct UplinkSpec {
  std::vector<std::string> bgp;  ///< nodes; the first that answers is the gateway
  std::string snat = "none";     ///< or "auto": of the networks of all its ports, to `addresses`
  /// With `bgp`, at most one address. With `physnet`, addresses with a prefix length.
  std::vector<std::string> addresses;
  std::string physnet;
  std::optional<int> vlan;
  std::vector<std::string> gateways;  ///< the next hops of the default routes
  std::vector<std::string> nodes;     ///< the gateway chassis, by falling priority
  std::vector<std::string> inbound;   ///< networks that the outside may reach without NAT
  std::vector<std::string> outbound;  ///< networks without NAT, which only replies may reach
  std::optional<int> mtu;             ///< 0: no limit; unset: the least MTU of the router's networks
  bool announce = true;
  bool source_check = true;
  bool log = false;
  int order = 0;
  Places places;

  bool uses_bgp() const { return !bgp.empty(); }
  /// The first of `addresses`, or "".
  std::string address() const { return addresses.empty() ? "" : addresses.front(); }
};

/// By RowSpec::key().
using Rows = std::map<std::string, RowSpec>;

/// Settings of the northbound database as a whole.
struct GlobalSpec {
  TextMap options;  ///< keys of NB_Global.options
  Places places;
};

/// One row as the file has it.
struct RowSpec {
  RowSpec() = default;
  /// With what holds where the file says nothing. `key`: as key() tells it.
  explicit RowSpec(const RowKind& of, const std::string& key = {});

  const RowKind* kind = nullptr;
  std::string parent;  ///< key() of the row in whose block its own stands, or ""
  std::string name;    ///< of its block
  std::vector<std::pair<const RowKey*, RowValue>> values;  ///< of other keys RowKey::otherwise holds
  std::vector<UplinkSpec> uplinks;
  bool protect = false;      ///< kept in its row, so that deleting the block does not lift it
  bool generated = false;    ///< kiln added the row, and named it after the rows that it belongs to
  bool derives_mac = false;  ///< kiln chose the MAC address of this port, or of this switch's DHCP server
  std::string moved;         ///< the key() that it had before, or ""
  Places places;
  /// The shorthand that generated the row, such as "security group web"; "" if the user wrote the row.
  SharedText origin;
  /// The addresses that kiln chose and records in the row, separated by spaces: a MAC address that does not
  /// follow from the row's name, and then the allocated IP addresses. network::Allocation takes them apart.
  SharedText allocated;

  /// Only while the file is read: its nested blocks, by kind.
  struct Blocks;
  std::vector<Blocks> blocks;

  std::string key() const { return parent.empty() ? name : parent + '/' + name; }
  /// What its row is called: its key `name`, else "<parent>-<name>", else the name of its block.
  std::string row_name() const;

  const std::string& text(std::string_view key) const;
  const std::vector<std::string>& texts(std::string_view key) const;
  /// The column is one of RowKind::emptied, and no key says otherwise.
  bool empties(std::string_view column) const;
  bool flag(std::string_view key) const;
  /// Good until another key is asked for so.
  RowValue& operator[](std::string_view key);
  const RowValue& at(std::string_view key) const;
  /// The same without a search by name. `key` must be an element of the kind's `keys` or `sugar`.
  const RowValue& at(const RowKey& key) const {
    for (const auto& [of, value] : values)
      if (of == &key) return value;
    return key.otherwise;
  }
};

struct RowSpec::Blocks {
  RowSpec fresh;  ///< what each of them starts as
  Rows rows = {};
};

/// The rows of a kind. Copies share them until one is changed.
class SharedRows {
 public:
  const Rows& all() const { return *rows_; }
  Rows& change() {
    if (rows_.use_count() > 1) rows_ = std::make_shared<Rows>(*rows_);
    return *rows_;
  }

 private:
  std::shared_ptr<Rows> rows_ = std::make_shared<Rows>();
};

/// The number in a value of either width. Nothing if it is not set, or is not a number.
std::optional<std::int64_t> number_of(const RowValue& value);

}  // namespace kiln
