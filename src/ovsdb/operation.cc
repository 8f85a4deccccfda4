#include "ovsdb/operation.h"

#include <algorithm>
#include <set>
#include <utility>

#include "ovsdb/optional_row.h"

namespace kiln::ovsdb {
namespace {

/// Taking away what is not there is no miss.
bool needs_row(const Mutate& mutate) {
  return std::ranges::any_of(mutate.mutations,
                             [](const Mutation& mutation) { return mutation.mutator != "delete"; });
}

/// True if both test the same key of a map, and nothing else.
bool are_alternatives(const Mutate& one, const Operation& operation) {
  const auto key_of = [](const Mutate& mutate) {
    return mutate.where.size() == 1 && mutate.where.front().value.pairs().size() == 1
               ? std::optional(mutate.where.front().value.pairs().begin()->first)
               : std::nullopt;
  };
  const auto* other = std::get_if<Mutate>(&operation);
  return other != nullptr && other->table == one.table && key_of(one) && key_of(one) == key_of(*other);
}

bool contains(const Value& value, const std::pair<const Atom, Atom>& pair) {
  const auto found = value.pairs().find(pair.first);
  return found != value.pairs().end() && found->second == pair.second;
}

std::vector<std::string> columns_of(const Row& row) {
  std::vector<std::string> columns;
  for (const auto& [name, value] : row) columns.push_back(name);
  return columns;
}

/// Nothing of what writes nothing.
struct QuestionOf {
  std::optional<Select> operator()(const Insert& act) const {
    return Select{act.table, act.uuid ? by_uuid(*act.uuid) : Where{}, columns_of(act.row)};
  }
  std::optional<Select> operator()(const Update& act) const {
    return Select{act.table, act.where, columns_of(act.row)};
  }
  std::optional<Select> operator()(const Mutate& act) const {
    std::set<std::string> columns;
    for (const Mutation& mutation : act.mutations) columns.insert(mutation.column);
    return Select{act.table, act.where, {columns.begin(), columns.end()}};
  }
  std::optional<Select> operator()(const Delete& act) const {
    return Select{act.table, act.where, {"_uuid"}};
  }
  std::optional<Select> operator()(const Select&) const { return std::nullopt; }
  std::optional<Select> operator()(const Wait&) const { return std::nullopt; }
  std::optional<Select> operator()(const Comment&) const { return std::nullopt; }
};

/// Whether the rows that were found are as the operation would leave them.
struct InPlace {
  const std::vector<Row>& rows;

  /// Others may have added to its sets and maps since.
  bool operator()(const Insert& act) const {
    return std::ranges::any_of(rows, [&](const Row& row) {
      return std::ranges::all_of(act.row, [&](const auto& written) {
        const Value& there = column(row, written.first);
        return std::ranges::includes(there.atoms(), written.second.atoms()) &&
               std::ranges::all_of(written.second.pairs(),
                                   [&](const auto& pair) { return contains(there, pair); });
      });
    });
  }
  bool operator()(const Update& act) const {
    return !rows.empty() && std::ranges::all_of(rows, [&](const Row& row) {
      return std::ranges::all_of(
          act.row, [&](const auto& written) { return column(row, written.first) == written.second; });
    });
  }
  bool operator()(const Mutate& act) const {
    return (!rows.empty() || !needs_row(act)) &&
           std::ranges::all_of(rows, [&](const Row& row) { return changes_nothing(act, row); });
  }
  bool operator()(const Delete&) const { return rows.empty(); }
  bool operator()(const Select&) const { return true; }
  bool operator()(const Wait&) const { return true; }
  bool operator()(const Comment&) const { return true; }

  static bool changes_nothing(const Mutate& act, const Row& before) {
    Row after = before;
    for (const Mutation& mutation : act.mutations) {
      auto value = mutated(column(after, mutation.column), mutation);
      if (!value) return false;
      after[mutation.column] = *std::move(value);
    }
    return std::ranges::all_of(after,
                               [&](const auto& cell) { return cell.second == column(before, cell.first); });
  }
};

}  // namespace

Where by_uuid(const Uuid& uuid) {
  return {{.column = "_uuid", .function = "==", .value = Value(uuid)}};
}

std::string place_of(std::size_t index, const Transaction& transaction) {
  if (index >= transaction.size()) return "the commit";
  const std::string table = std::visit(
      [](const auto& operation) -> std::string {
        if constexpr (requires { operation.table; }) return " (" + operation.table + ")";
        return "";
      },
      transaction[index]);
  return "operation " + std::to_string(index) + table;
}

std::string missed_row(const Transaction& transaction, const std::vector<OperationResult>& results) {
  for (std::size_t at = 0; at < std::min(transaction.size(), results.size()); ++at) {
    const auto* mutate = std::get_if<Mutate>(&transaction[at]);
    const auto* update = std::get_if<Update>(&transaction[at]);
    bool misses =
        results[at].count == 0 && ((update && !is_row_optional(update->where)) ||
                                   (mutate && needs_row(*mutate) && !is_row_optional(mutate->where)));
    for (std::size_t other = 0; misses && mutate && other < std::min(transaction.size(), results.size());
         ++other)
      misses = results[other].count == 0 || !are_alternatives(*mutate, transaction[other]);
    if (misses) return place_of(at, transaction);
  }
  return "";
}

std::optional<Value> mutated(const Value& before, const Mutation& mutation) {
  const Value& value = mutation.value;
  if (mutation.mutator == "insert") {
    if (!before.is_map() && !value.is_map()) {
      std::vector<Atom> atoms = before.atoms();
      atoms.insert(atoms.end(), value.atoms().begin(), value.atoms().end());
      return Value::set(std::move(atoms));
    }
    // A key that is there keeps its value (RFC 7047, 5.1 <mutation>).
    Map pairs = before.pairs();
    pairs.insert(value.pairs().begin(), value.pairs().end());
    return Value(std::move(pairs));
  }
  if (mutation.mutator != "delete") return std::nullopt;
  if (!before.is_map()) {
    std::vector<Atom> atoms = before.atoms();
    std::erase_if(atoms, [&](const Atom& atom) { return std::ranges::binary_search(value.atoms(), atom); });
    return Value::set(std::move(atoms));
  }
  Map pairs = before.pairs();
  for (const Atom& key : value.atoms()) pairs.erase(key);
  const auto goes = [&](const auto& pair) { return contains(value, pair); };
  pairs.erase(std::remove_if(pairs.begin(), pairs.end(), goes), pairs.end());
  return Value(std::move(pairs));
}

Transaction questions(const Transaction& transaction) {
  Transaction selects;
  for (const Operation& operation : transaction)
    if (auto select = std::visit(QuestionOf{}, operation)) selects.emplace_back(*std::move(select));
  return selects;
}

bool is_in_place(const Transaction& transaction, const std::vector<OperationResult>& answers) {
  std::size_t at = 0;
  for (const Operation& operation : transaction) {
    if (!std::visit(QuestionOf{}, operation)) continue;
    if (at == answers.size() || !std::visit(InPlace{answers[at].rows}, operation)) return false;
    ++at;
  }
  return true;
}

}  // namespace kiln::ovsdb
