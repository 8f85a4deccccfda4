#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "render/backup_text.h"

namespace kiln::render {

nlohmann::json backup_json(const engine::Backup& backup) {
  nlohmann::json databases = nlohmann::json::array();
  for (const engine::BackedUp& copy : backup.databases) databases.push_back(engine::to_json(copy));
  return {{"format_version", "1.0"},
          {"folder", backup.folder},
          {"cluster", backup.cluster},
          {"time", backup.time},
          {"databases", std::move(databases)}};
}

std::string drill_json(const engine::Backup& backup, const std::map<std::string, std::size_t>& served) {
  return json_text(
      {{"format_version", "1.0"}, {"cluster", backup.cluster}, {"time", backup.time}, {"rows", served}});
}

}  // namespace kiln::render
