#pragma once

#include <string>
#include <vector>

#include "survey/status.h"

namespace kiln::render {

/// A table of the status of logical networks, for both the text and the HTML page.
struct NetworkTable {
  struct Line {
    std::vector<std::string> cells;
    bool healthy = true;
  };
  std::string heading;
  std::vector<std::string> columns;
  std::vector<Line> lines;
};

/// Routers, virtual addresses and ports that are down. Unless `all` is set, long tables are cut, and their
/// headings say so.
std::vector<NetworkTable> network_tables(const survey::NetworkStatus& networks, bool all);

}  // namespace kiln::render
