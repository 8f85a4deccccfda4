#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/row.h"
#include "ovsdb/replica.h"
#include "rows/owner.h"

namespace kiln::rows {

/// Rows in memory, indexed by UUID, ownership mark, name and parent. A lookup takes logarithmic time, and a
/// change takes time in proportion to the size of the changed row.
class RowStore : public ovsdb::ReplicaStore {
 public:
  /// The kinds say which columns hold names and children. Rows of other tables are indexed by UUID and mark.
  explicit RowStore(std::vector<const RowKind*> kinds) : kinds_(std::move(kinds)) {}

  const ovsdb::Row* find(const std::string& table, const Uuid& uuid) const override;
  void put(const std::string& table, const Uuid& uuid, ovsdb::Row row) override;
  /// Children are added and removed in place, because a parent may have very many.
  void change(const std::string& table, const Uuid& uuid, const ovsdb::Row& difference,
              const std::map<std::string, ovsdb::ColumnSchema>& columns) override;
  void erase(const std::string& table, const Uuid& uuid) override;
  void reset(const ovsdb::Schema& schema) override;

  const std::vector<const RowKind*>& kinds() const { return kinds_; }
  const ovsdb::Table& rows_of(const RowKind& kind) const { return table_of(kind.table).rows; }
  /// The rows with this mark: one, unless someone has copied the mark.
  std::vector<Uuid> marked(const RowKind& kind, const std::string& mark) const;
  std::vector<Uuid> owned_by(const RowKind& kind, const Owner& owner) const;
  std::vector<Uuid> marked_with_prefix(const RowKind& kind, const std::string& prefix) const;
  std::vector<Uuid> named(const RowKind& kind, const std::string& name) const;
  /// The rows of the kind's parent that hold this row.
  std::vector<Uuid> parents_of(const RowKind& kind, const Uuid& uuid) const;

  /// The kinds whose parent is `kind`.
  std::vector<const RowKind*> kinds_in(const RowKind& kind) const;
  /// False if the schema given to reset() lacks the column.
  bool has_column(const std::string& table, const std::string& column) const;

 protected:
  /// Applies a difference in place if it has only children, and otherwise returns false.
  bool change_children(const std::string& table, const Uuid& uuid, const ovsdb::Row& difference,
                       const std::map<std::string, ovsdb::ColumnSchema>& columns);

 private:
  struct IndexedTable {
    ovsdb::Table rows;
    std::set<std::pair<std::string, Uuid>> marks;
    std::set<std::pair<std::string, Uuid>> names;
    std::set<std::pair<Uuid, Uuid>> parents;  ///< a row of this table, and a row that holds it
  };

  const IndexedTable& table_of(const std::string& table) const;
  void update_indexes(const std::string& table, const Uuid& uuid, const ovsdb::Row& before,
                      const ovsdb::Row& after);

  std::vector<const RowKind*> kinds_;
  ovsdb::Schema schema_;
  std::map<std::string, IndexedTable> tables_;
};

}  // namespace kiln::rows
