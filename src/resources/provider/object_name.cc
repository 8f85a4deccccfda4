#include "resources/provider/object_name.h"

#include <nlohmann/json.hpp>

namespace kiln::resources {

std::optional<std::string> api_object_name(const ovsdb::Row& row) {
  const std::string* const stored = ovsdb::column(row, "external_ids").find("kiln-api");
  if (stored == nullptr) return std::nullopt;
  const nlohmann::json record = nlohmann::json::parse(*stored, nullptr, false);
  const auto name = record.find("name");
  return name != record.end() && name->is_string() ? name->get<std::string>() : "";
}

std::string name_for_people(const network::Row& row) {
  const std::string name = api_object_name(*row.columns).value_or("");
  return name.empty() ? row.label() : name;
}

}  // namespace kiln::resources
