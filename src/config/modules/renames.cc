#include "config/modules/renames.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/syntax/value.h"
#include "model/row.h"

namespace kiln::config {
namespace {

/// The kind of the rows under `key`, in a row of `parent` or, if that is null, at the top. Null if none.
const RowKind* kind_under(const RowKind* parent, std::string_view key) {
  for (const RowKind* kind : catalog::row_kinds())
    if (kind->block.name == key && (kind->parent != nullptr ? &kind->parent() : nullptr) == parent)
      return kind;
  return nullptr;
}

void refuse_second_rename(const Entry& table, const Span& instance, const Span& other, Diags& diags) {
  Diag& diag = diags.error("moved-twice", instance,
                           fmt::format("this renames `{}`, which has another `moved` too", table.key));
  diag.notes.push_back({.text = "the other one is here", .span = other});
  diag.help = "apply one rename at a time, and then remove its `moved`";
}

}  // namespace

/// Both trees come from the same module, so their tables correspond by position.
class InstanceRenames::Comparison {
 public:
  Comparison(InstanceRenames& renames, const Span& place, Diags& diags)
      : renames_(renames), place_(place), diags_(diags) {}

  /// Returns false if the tables do not correspond.
  bool compare(const Value& table, const Value& former, const RowKind* parent, const std::string& prefix) {
    for (const Entry& block : table.entries) {
      const RowKind* kind = kind_under(parent, block.key);
      const bool is_top = parent == nullptr;
      const bool has_moved = kind != nullptr || (is_top && block.key == "security-groups");
      const bool lacks_moved =
          is_top && (block.key == "nodes" || block.key == "workloads" || block.key == "clients");
      if (!has_moved && !lacks_moved) continue;
      const Entry* before = former.find(block.key);
      if (before == nullptr || before->value.entries.size() != block.value.entries.size()) return false;
      path_.push_back(block.key);
      for (std::size_t at = 0; at < block.value.entries.size(); ++at) {
        const Entry& entry = block.value.entries[at];
        const Entry& old = before->value.entries[at];
        path_.push_back(entry.key);
        if (entry.key != old.key) has_moved ? note(entry, prefix + old.key) : warn(entry, old);
        if (kind != nullptr && !compare(entry.value, old.value, kind, prefix + old.key + '/')) return false;
        path_.pop_back();
      }
      path_.pop_back();
    }
    return true;
  }

 private:
  void note(const Entry& entry, const std::string& from) {
    const auto [known, is_new] = renames_.renames_.try_emplace(path_, Rename{from, place_});
    if (!is_new && known->second.from != from)
      refuse_second_rename(entry, place_, known->second.place, diags_);
  }

  void warn(const Entry& entry, const Entry& old) {
    diags_
        .warning(
            "ignored-setting", entry.place(),
            fmt::format("`moved` of the instance cannot rename [{}.{}], so it is deleted and `{}` is created",
                        path_.front(), old.key, entry.key))
        .help = "to keep it, take its name from a variable instead of `${name}`";
  }

  InstanceRenames& renames_;
  const Span& place_;
  Diags& diags_;
  std::vector<std::string> path_;
};

void InstanceRenames::add(const std::vector<Value>& trees, const std::vector<Value>& former_trees,
                          const Span& place, Diags& diags) {
  const std::size_t known = renames_.size() + diags.size();
  bool corresponds = trees.size() == former_trees.size();
  for (std::size_t at = 0; corresponds && at < trees.size(); ++at)
    corresponds = Comparison(*this, place, diags).compare(trees[at], former_trees[at], nullptr, "");
  if (!corresponds)
    diags
        .error("bad-value", place,
               "with the name in `moved`, the module has errors or other tables, so kiln cannot rename them")
        .help = "check the previous name, or set `moved` on the tables of the module instead";
  if (renames_.size() + diags.size() == known)
    diags
        .warning("ignored-setting", place,
                 "`moved` renames nothing, because no table is named after the instance")
        .help = "if a variable changes the names, set `moved` on the tables of the module instead";
}

void InstanceRenames::apply(Value& root, Diags& diags) const {
  std::vector<std::string> path;
  apply(root, path, diags);
}

void InstanceRenames::apply(Value& table, std::vector<std::string>& path, Diags& diags) const {
  for (Entry& entry : table.entries) {
    path.push_back(entry.key);
    const auto next = renames_.lower_bound(path);
    const bool leads_to_rename = next != renames_.end() && next->first.size() >= path.size() &&
                                 std::equal(path.begin(), path.end(), next->first.begin());
    if (leads_to_rename) apply(entry.value, path, diags);
    if (leads_to_rename && next->first == path && entry.value.is(Value::Type::table)) {
      const auto& [from, place] = next->second;
      if (const Entry* own = entry.value.find("moved")) {
        if (own->value.text != from) refuse_second_rename(entry, place, own->value.span, diags);
      } else {
        Entry& moved = entry.value.entries.emplace_back(Entry{"moved", place, {}});
        moved.value.type = Value::Type::string;
        moved.value.span = place;
        moved.value.text = from;
      }
    }
    path.pop_back();
  }
}

}  // namespace kiln::config
