#include "resources/rows/unchanged_rows.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "resources/ids.h"
#include "rows/columns.h"

namespace kiln::resources {
namespace {

class UnchangedRow : public Resource {
 public:
  UnchangedRow(const RowSpec& spec, SharedRows specs)
      : Resource(row_id(spec), kCluster, spec.places.self), spec_(&spec), specs_(std::move(specs)) {}

  std::vector<Probe> probes() const override { return {}; }
  std::optional<State> wanted() const override { return State(); }
  Observation observe(const Facts& /*facts*/) const override { return State(); }
  Steps steps(const Change& /*change*/, const Facts& /*facts*/, Random& /*random*/) const override {
    return std::vector<Step>();
  }

  std::vector<Need> needs() const override {
    std::vector<Need> needs;
    needs.push_back(need_of_container(*spec_));
    for (const auto& [key, value] : spec_->values)
      if (key->refers_to != nullptr)
        for (const std::string& name : rows::names_in(value))
          needs.push_back(need_of_reference(key->refers_to(), name, true));
    return needs;
  }

 private:
  const RowSpec* spec_;
  SharedRows specs_;  ///< keeps `spec_` alive
};

}  // namespace

Need need_of_container(const RowSpec& spec) {
  const RowKind& kind = *spec.kind;
  if (kind.parent == nullptr)
    return {.resource = listener_id(Database::northbound),
            .reason = "the northbound database must exist first"};
  return {.resource = {.kind = kind.parent().name, .name = spec.parent}, .reason = kind.needs_parent};
}

Need need_of_reference(const RowKind& kind, const std::string& key, bool exists) {
  return {.resource = {.kind = kind.name, .name = key},
          .reason = "the " + std::string(kind.called) + " that it refers to must exist first",
          .order_only = exists};
}

void UnchangedRows::add(const RowKind& kind, SharedRows specs, std::vector<const Rows::value_type*> rows) {
  const std::size_t count = rows.size();
  count_ += count;
  kinds_[kind.name] = {
      .specs = std::move(specs), .rows = std::move(rows), .is_taken = std::vector<bool>(count)};
}

std::unique_ptr<const Resource> UnchangedRows::take(const ResourceId& id) {
  const auto kind = kinds_.find(id.kind);
  if (kind == kinds_.end()) return nullptr;
  OfKind& of = kind->second;
  const auto row = std::ranges::lower_bound(of.rows, id.name, {}, &Rows::value_type::first);
  if (row == of.rows.end() || (*row)->first != id.name) return nullptr;
  const auto at = static_cast<std::size_t>(row - of.rows.begin());
  if (of.is_taken[at]) return nullptr;
  of.is_taken[at] = true;
  --count_;
  return std::make_unique<UnchangedRow>((*row)->second, of.specs);
}

std::size_t UnchangedRows::add_needed(Resources& resources) && {
  for (std::size_t at = 0; at < resources.size() && count_ > 0; ++at)
    for (const Need& need : resources[at]->needs())
      if (std::unique_ptr<const Resource> row = take(need.resource)) resources.push_back(std::move(row));
  return count_;
}

}  // namespace kiln::resources
