#include "planfile/migration.h"

#include <nlohmann/json.hpp>

#include "model/action.h"
#include "model/condition.h"
#include "model/reason.h"

namespace kiln::planfile {
namespace {

bool has_member(const nlohmann::json& object, const char* key, const char* value) {
  return object.contains(key) && object.at(key) == value;
}

/// Adds `key` to each element of the step's `list` that has this type.
void add_to_each(nlohmann::json& step, const char* list, const char* type, const char* key,
                 const nlohmann::json& value) {
  if (!step.contains(list)) return;
  for (nlohmann::json& element : step.at(list))
    if (has_member(element, "type", type)) element.emplace(key, value);
}

}  // namespace

void migrate_change_from_format_1(nlohmann::json& change) {
  if (!has_member(change, "verb", "defer")) return;
  // Format 1 gives the reason only as text.
  change.emplace("reason", to_string(Reason::not_possible));
  change.emplace("waits", false);
}

void migrate_step_from_format_1(nlohmann::json& step) {
  if (!step.is_object()) return;
  step.emplace("guards", nlohmann::json::array());
  add_to_each(step, "actions", WriteTrust::kType, "also", "");
  add_to_each(step, "actions", WriteTrust::kType, "without_chassis", false);
  add_to_each(step, "actions", IssueCertificate::kType, "due", false);
  add_to_each(step, "actions", KickMember::kType, "address", "");
  add_to_each(step, "gates", CertificateServed::kType, "file", "");
}

}  // namespace kiln::planfile
