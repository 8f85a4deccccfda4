#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/error.h"
#include "render/picture.h"

namespace kiln::render {

/// Where a layout puts the lower end of a link.
enum class Direction : std::uint8_t { down, right };

struct LayoutRequest {
  const Picture* picture;
  Direction direction;
};

/// Asks Graphviz where boxes and links go. It gets only numbers and sizes, and kiln draws the result, so no
/// name reaches Graphviz and none of its output reaches a page. The default value is a machine without it.
struct Graphviz {
  /// Runs `dot -Tplain` on the graphs. Fails with not_found if it is not installed.
  std::function<Result<std::string>(const std::string& graphs)> run = {};
  /// Is called for every other failure.
  std::function<void(const Error&)> on_failure = {};

  /// One layout for each request, from one run. Returns none if Graphviz is missing or fails.
  std::vector<Layout> lay_out(const std::vector<LayoutRequest>& requests) const;
};

}  // namespace kiln::render
