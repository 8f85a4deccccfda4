#pragma once

#include <boost/container/small_vector.hpp>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/fact.h"
#include "model/spec.h"

/// Which row of the northbound each row of the file is. Its mark tells, unless the file has it elsewhere by
/// now: then the row has the mark of its old place. It stays the same row all the same, with what others have
/// written to it.

namespace kiln::resources {

struct Context;

/// The rows of a kind that have a mark of this deployment.
class OwnedRows {
 public:
  /// The only row of a spec, which has the spec's own mark.
  struct InPlace {
    const RowSpec* spec = nullptr;
    const Uuid* uuid = nullptr;
    const ovsdb::Row* row = nullptr;
  };
  /// By the key in the configuration. There are several if a mark was copied.
  using ByKey = boost::unordered_flat_map<std::string, boost::container::small_vector<Uuid, 1>>;

  /// Reads every row. Use rows_in(), which shares the result.
  OwnedRows(const Context& context, const RowKind& kind);

  std::map<std::string, Uuid> unwanted;  ///< of none of the file; by the key in their mark
  std::vector<InPlace> in_place;         ///< in the order of the specs

  // wanted() and holders_of() build their indexes on first use: a plan without changes seldom needs them.
  const ByKey& wanted() const;
  std::vector<Uuid> holders_of(const Uuid& row) const;

 private:
  const RowKind& kind_;
  const RowsSeen* parents_;
  std::vector<std::pair<const RowSpec*, const Uuid*>> owners_;
  mutable std::optional<ByKey> wanted_;
  mutable std::optional<std::vector<std::pair<Uuid, Uuid>>> held_;  ///< rows and their parents, sorted
};

/// The row with the mark; else the one that `moved` names; else nobody's of its name and place, where the
/// file says that kiln adopts such. Nothing: it is yet to be made.
std::optional<Uuid> row_of(const Context& context, const RowSpec& spec);
/// The same, or the uuid under which it will be made.
Uuid uuid_of(const Context& context, const RowSpec& spec);

/// The uuid under which a row with this mark is inserted, the same however often it is tried. One that has
/// moved away keeps the uuid that it was made with, so that another row of its old name needs another.
Uuid fresh_uuid(const Facts& facts, const RowKind& kind, const std::string& mark);

/// Computed once for each context.
const OwnedRows& rows_in(const Context& context, const RowKind& kind);

}  // namespace kiln::resources
