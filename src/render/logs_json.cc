#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "render/logs.h"

namespace kiln::render {

std::string log_json(const survey::LogLine& line) {
  const nlohmann::json entry{{"time", log_time(line.entry.time_us)},
                             {"node", line.node},
                             {"daemon", line.daemon},
                             {"level", line.entry.level},
                             {"text", line.entry.text}};
  return json_line(entry) + '\n';
}

}  // namespace kiln::render
