#include "render/error_json.h"

#include <nlohmann/json.hpp>

#include "base/json_text.h"

namespace kiln::render {

std::string error_json(const Failure& failure) {
  const nlohmann::json document{{"format_version", "1.0"},        {"result", "error"},
                                {"exit_code", failure.exit_code}, {"error", failure.error},
                                {"state", failure.state},         {"diagnostics", to_json(failure.findings)}};
  return json_line(document) + '\n';
}

}  // namespace kiln::render
