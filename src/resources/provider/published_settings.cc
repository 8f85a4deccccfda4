#include "resources/provider/published_settings.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/number.h"
#include "catalog/catalog.h"
#include "model/id.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "rows/owner.h"

namespace kiln::resources {
namespace {

using Json = nlohmann::json;

constexpr const char* kSettingsKey = "kiln-api-settings";
constexpr const char* kConfirmedKey = "kiln-api-confirmed";

std::string compact_json(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string settings_mark() {
  return owner_mark(kApiOwner, {"settings", "1"});
}

}  // namespace

std::string PublishedSettings::compat() const {
  const Json mode = Json::parse(text)["compat"];
  return mode.is_string() ? mode.get<std::string>() : "";
}

PublishedSettings PublishedSettings::with_gateways(const network::ProviderGateways& gateways) const {
  Json all = Json::parse(text);
  all.update(
      {{"gateway_nodes", gateways.listed}, {"physnets", gateways.by_physnet}, {"zones", gateways.by_zone}});
  return {.text = compact_json(all), .written = written, .is_from_server = false};
}

Uuid PublishedSettings::row_uuid() {
  static const Uuid kRow = resources::row_uuid(settings_mark());
  return kRow;
}

std::optional<PublishedSettings> PublishedSettings::read(const ovsdb::Row* row) {
  const std::string* const value =
      row == nullptr ? nullptr : ovsdb::column(*row, "external_ids").find(kSettingsKey);
  if (value == nullptr) return std::nullopt;
  Json record = Json::parse(*value, nullptr, false);
  if (!record.is_object() || record["format"] != 1 || !record["written"].is_number_integer() ||
      !record["settings"].is_object())
    return std::nullopt;
  const auto confirmed =
      number_in<std::int64_t>(ovsdb::column(*row, "external_ids").at(kConfirmedKey).value_or(""));
  return PublishedSettings{
      .text = compact_json(record.at("settings")),
      .written = std::max(record.at("written").get<std::int64_t>(), confirmed.value_or(0)),
      .is_from_server = record["from_server"] == true};
}

ovsdb::Operation PublishedSettings::confirm(std::int64_t written) {
  return ovsdb::Mutate{catalog::dns().table, ovsdb::by_uuid(row_uuid()),
                       set_record(kConfirmedKey, std::to_string(written))};
}

ovsdb::Operation PublishedSettings::write(const ovsdb::Row* row) const {
  const Json record{{"format", 1},
                    {"settings", Json::parse(text, nullptr, false)},
                    {"written", written},
                    {"from_server", is_from_server}};
  ovsdb::Row columns{{"external_ids", ovsdb::Value::string_map({{kOwnerKey, settings_mark()},
                                                                {kSettingsKey, compact_json(record)}})}};
  const std::string table = catalog::dns().table;
  if (row == nullptr) return ovsdb::Insert{table, std::move(columns), row_uuid(), {}};
  return ovsdb::Update{table, ovsdb::by_uuid(row_uuid()), std::move(columns)};
}

}  // namespace kiln::resources
