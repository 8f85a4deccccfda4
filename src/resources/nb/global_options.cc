#include "resources/nb/global_options.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/seams.h"
#include "base/text.h"
#include "model/action.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "network/model.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/placement.h"
#include "resources/resource.h"
#include "resources/steps.h"

namespace kiln::resources {
namespace {

std::string option_list_key(const std::string& cluster) {
  return kOptionListPrefix + cluster;
}

std::string recorded_option_list(const ovsdb::Row& global, const std::string& cluster) {
  return column(global, "external_ids").at(option_list_key(cluster)).value_or("");
}

std::string option_list_of(const TextMap& options) {
  std::vector<std::string> names;
  for (const auto& [name, value] : options) names.push_back(name);
  return join(names, " ");
}

/// An empty row if the database does not exist yet.
const ovsdb::Row& global_settings_row(const Facts& facts) {
  static const ovsdb::Row kNoRow;
  const auto* seen = facts.seen<RowsSeen>(kCluster, global_settings_look());
  return seen == nullptr || seen->rows().empty() ? kNoRow : seen->rows().begin()->second;
}

State state_of_options(const TextMap& options, const std::string& list) {
  State state{{kKeysKey, list}};
  for (const auto& [name, value] : options) state["options:" + name] = value;
  return state;
}

class GlobalOptions : public Resource {
 public:
  explicit GlobalOptions(const Context& context)
      : Resource({.kind = kGlobalOptionsKind, .name = context.desired.cluster.name}, kCluster,
                 context.desired.global.places.self),
        spec_(context.desired.global) {}

  std::vector<Probe> probes() const override { return {{.host = kCluster, .look = global_settings_look()}}; }
  std::vector<Need> needs() const override {
    return {{.resource = listener_id(Database::northbound),
             .reason = "the northbound database must exist first"}};
  }

  std::optional<State> wanted() const override {
    if (spec_.options.empty()) return std::nullopt;
    return state_of_options(spec_.options, option_list_of(spec_.options));
  }

  Observation observe(const Facts& facts) const override {
    if (auto why = facts.unknown(kCluster, global_settings_look())) return Unknown{std::move(*why)};
    const ovsdb::Row& row = global_settings_row(facts);
    TextMap options = managed_global_options(row, id().name);
    for (const auto& [name, value] : column(row, "options").as_string_map())
      if (spec_.options.contains(name)) options.emplace(name, value);
    const std::string list = recorded_option_list(row, id().name);
    if (options.empty() && list.empty()) return Absent{};
    return state_of_options(options, list);
  }

  Steps steps(const Change& change, const Facts& facts, Random& /*random*/) const override {
    Step step = make_step(change, "keys",
                          spec_.options.empty() ? "remove options of NB_Global" : "set options of NB_Global");
    step.pool = kRows;
    if (std::ranges::any_of(change.attributes,
                            [](const AttributeChange& one) { return one.path != kKeysKey; }))
      step.risk = Risk::data_plane;
    step.actions.emplace_back(Transact{
        .database = Database::northbound,
        .transaction = {change_global_options(global_settings_row(facts), id().name, spec_.options)}});
    return only(std::move(step));
  }

  Span span_of(const std::string& attribute) const override {
    return spec_.places.at("options." + attribute.substr(attribute.find(':') + 1));
  }

 private:
  GlobalSpec spec_;
};

}  // namespace

RowsLook global_settings_look() {
  return {.database = Database::northbound, .table = "NB_Global", .columns = {"external_ids", "options"}};
}

TextMap managed_global_options(const ovsdb::Row& global, const std::string& cluster) {
  TextMap options;
  for (const std::string& name : split(recorded_option_list(global, cluster), ' '))
    if (const auto value = column(global, "options").at(name)) options.emplace(name, *value);
  return options;
}

std::string global_option_after_apply(const Context& context, const std::string& name) {
  if (const TextMap& wanted = context.desired.global.options; wanted.contains(name)) return wanted.at(name);
  const TextMap own =
      managed_global_options(global_settings_row(context.facts), context.desired.cluster.name);
  return own.contains(name) ? "" : live_model(context).global_option(name);
}

ovsdb::Mutate change_global_options(const ovsdb::Row& global, const std::string& cluster,
                                    const TextMap& wanted) {
  ovsdb::Mutate mutate{.table = "NB_Global", .where = {}, .mutations = {}};
  const auto add = [&](const char* name, const char* mutator, ovsdb::Value value) {
    if (!value.empty())
      mutate.mutations.push_back({.column = name, .mutator = mutator, .value = std::move(value)});
  };
  // An insert does not replace the value of an existing key.
  std::vector<std::string> names;
  for (const auto& [name, value] : managed_global_options(global, cluster)) names.push_back(name);
  for (const auto& [name, value] : wanted) names.push_back(name);
  add("options", "delete", ovsdb::Value::strings(names));
  add("options", "insert", ovsdb::Value::strings(wanted));
  add("external_ids", "delete", option_list_key(cluster));
  if (!wanted.empty())
    add("external_ids", "insert",
        ovsdb::Value::string_map({{option_list_key(cluster), option_list_of(wanted)}}));
  return mutate;
}

void make_global_options(const Context& context, Resources& resources) {
  const Desired& desired = context.desired;
  if (!manages_rows(desired, context.placement)) return;
  if (!desired.global.options.empty() ||
      !recorded_option_list(global_settings_row(context.facts), desired.cluster.name).empty())
    resources.push_back(std::make_unique<GlobalOptions>(context));
}

}  // namespace kiln::resources
