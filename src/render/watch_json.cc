#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "planfile/plan_json.h"
#include "render/watch.h"

namespace kiln::render {

std::string watched_json(const engine::Watched& watched, TimePoint now) {
  nlohmann::json left = watched.left ? nlohmann::json::array() : nlohmann::json();
  if (watched.left)
    for (const engine::Judged& one : *watched.left)
      left.push_back({{"resource", one.change.id.text()},
                      {"class", to_string(one.of)},
                      {"why", one.why_not},
                      {"contested", one.is_contested}});
  return json_text({{"format_version", "1.0"},
                    {"at", format_utc(now)},
                    {"cluster", watched.cluster},
                    {"commit", watched.commit},
                    {"result", watched.result()},
                    {"in_charge", watched.in_charge},
                    {"applied", watched.applied},
                    {"left", std::move(left)},
                    {"troubles", planfile::troubles_json(watched.troubles)},
                    {"notes", watched.notes},
                    {"errors", watched.errors},
                    {"text", watched_text(watched, {.width = 2000})}});
}

}  // namespace kiln::render
