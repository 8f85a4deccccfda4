#include "serve/store/published_settings.h"

#include <utility>

#include "catalog/catalog.h"
#include "model/id.h"
#include "serve/api/json.h"
#include "serve/store/object.h"

namespace kiln::serve {
namespace {

constexpr const char* kSettingsKey = "kiln-api-settings";

std::string settings_mark() {
  return owner_mark(kApiOwner, {"settings", "1"});
}

}  // namespace

std::string PublishedSettings::compat() const {
  return serve::text(Json::parse(text, nullptr, false), "compat");
}

Uuid PublishedSettings::row_uuid() {
  static const Uuid kRow = derived_uuid(settings_mark());
  return kRow;
}

std::optional<PublishedSettings> PublishedSettings::read(const ovsdb::Row* row) {
  const std::string* const value =
      row == nullptr ? nullptr : ovsdb::column(*row, "external_ids").find(kSettingsKey);
  if (value == nullptr) return std::nullopt;
  const Json record = Json::parse(*value, nullptr, false);
  if (member(record, "format") != 1 || !member(record, "written").is_number_integer() ||
      !member(record, "settings").is_object())
    return std::nullopt;
  return PublishedSettings{.text = to_text(record.at("settings")),
                           .written = record.at("written").get<std::int64_t>(),
                           .is_from_server = flag(record, "from_server")};
}

ovsdb::Operation PublishedSettings::write(const ovsdb::Row* row) const {
  const Json record{{"format", 1},
                    {"settings", Json::parse(text, nullptr, false)},
                    {"written", written},
                    {"from_server", is_from_server}};
  ovsdb::Row columns{{"external_ids", ovsdb::Value::string_map(
                                          {{kOwnerKey, settings_mark()}, {kSettingsKey, to_text(record)}})}};
  const std::string table = catalog::dns().table;
  if (row == nullptr) return ovsdb::Insert{table, std::move(columns), row_uuid(), {}};
  return ovsdb::Update{table, ovsdb::by_uuid(row_uuid()), std::move(columns)};
}

}  // namespace kiln::serve
