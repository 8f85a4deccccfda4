#include "engine/observation/defaults.h"

#include <algorithm>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/option_flag.h"
#include "base/text.h"
#include "base/version.h"
#include "catalog/catalog.h"
#include "config/sugar/shorthands.h"
#include "engine/observation/addresses.h"
#include "engine/observation/global_keys.h"
#include "health/networks.h"
#include "model/run_record.h"
#include "network/filters.h"
#include "ovsdb/value.h"
#include "planner/planner.h"
#include "planner/provider_objects.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/global_options.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/placement.h"
#include "resources/program_copy.h"
#include "resources/resources.h"
#include "resources/rows/owned.h"
#include "rows/map_keys.h"

namespace kiln::engine {
namespace {

/// Nothing if the database does not exist yet, and its release is not known.
std::optional<bool> has_dns_options(const resources::Context& context) {
  if (const RowsSeen* rows = resources::rows_seen(context.facts, catalog::dns()))
    return std::ranges::count(rows->lacking().columns, "options") == 0;
  if (const std::string schema = health::northbound_schema(context); !schema.empty())
    return version_numbers(schema) >= version_numbers("7.2.0");
  const std::string& release = context.desired.packages.ovn;
  return release.empty() ? std::nullopt : std::optional(config::has_dns_options(release));
}

bool is_set_by_another(const resources::Context& context, const DefaultSetting& setting) {
  const RowsSeen* rows = resources::rows_seen(context.facts, *setting.kind);
  const RowSpec* spec = context.desired.find(*setting.kind, setting.row);
  if (rows == nullptr || spec == nullptr || setting.option.empty()) return false;
  const std::optional<Uuid> uuid = resources::row_of(context, *spec);
  if (!uuid) return false;
  const ovsdb::Row& row = rows->rows().at(*uuid);
  const auto is_unmanaged = [&](const std::string& option) {
    return ovsdb::column(row, "options").find(option) != nullptr &&
           std::ranges::count(split(rows::seen_note(row), ' '), "options:" + option) == 0;
  };
  return is_unmanaged(setting.option) ||
         (setting.option == "gateway_mtu_bypass" && is_unmanaged("gateway_mtu"));
}

std::vector<DefaultSetting> unfit_defaults(const RunInput& desired, const Facts& facts, Diags& diags) {
  const resources::Placement placement = resources::widest(desired);
  const resources::Context context(desired, placement, facts);
  const std::optional<bool> has_options = has_dns_options(context);
  if (has_options == false && desired.packages.ovn.empty()) config::warn_about_old_dns(desired, "", diags);
  // With this option, the first ACL of a switch would close it. It changes in one transaction with the ACLs.
  const bool drops_by_default =
      turns_on(resources::global_option_after_apply(context, network::kDefaultDropOption));
  std::vector<DefaultSetting> unfit;
  for (DefaultSetting setting : desired.default_settings) {
    setting.needs_dns_options = setting.needs_dns_options && has_options != true;
    if (setting.needs_dns_options || (setting.option.empty() && drops_by_default) ||
        is_set_by_another(context, setting))
      unfit.push_back(std::move(setting));
  }
  return unfit;
}

}  // namespace

std::set<ResourceId> fit_defaults(RunInput& desired, const Facts& facts, Diags& diags) {
  std::set<ResourceId> waiting;
  if (desired.default_settings.empty()) return waiting;
  for (const DefaultSetting& setting : unfit_defaults(desired, facts, diags)) {
    Rows& rows = desired.rows[setting.kind->name].change();
    const auto row = rows.find(setting.row);
    if (row == rows.end()) continue;
    if (setting.needs_dns_options) waiting.insert(resources::row_id(row->second));
    if (setting.option.empty()) {
      rows.erase(row);
      continue;
    }
    auto& options = std::get<TextMap>(row->second["options"]);
    options.erase(setting.option);
    if (options.empty())
      std::erase_if(row->second.values,
                    [](const auto& value) { return value.first->field.name == "options"; });
  }
  return waiting;
}

std::set<ResourceId> outdated_rows(const Plan& plan, const RunInput& desired, const Facts& facts,
                                   Random& random) {
  const int applied = applied_defaults(read_run_records(global_key_in(facts, desired, kRunsKey)));
  std::set<ResourceId> rows;
  for (const Change& change : plan.changes)
    if (resources::only_deletes_leftover_flows(change) || resources::only_updates_files(change) ||
        resources::only_replaces_build(change) || planner::only_upgrades_provider(change))
      rows.insert(change.id);
  if (plan.changes.empty() || applied >= desired.newest_default) return rows;
  RunInput earlier = desired;
  config::use_earlier_defaults(earlier, applied);
  Diags reported_by_caller;
  keep_addresses(earlier, facts, reported_by_caller);
  fit_defaults(earlier, facts, reported_by_caller);
  const Result<Plan> then = planner::make_plan_without_id(earlier, facts, random);
  for (const Change& change : plan.changes)
    if (then && catalog::find_row_kind(change.id.kind) != nullptr && then->find_change(change.id) == nullptr)
      rows.insert(change.id);
  return rows;
}

}  // namespace kiln::engine
