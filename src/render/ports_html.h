#pragma once

#include <vector>

#include "render/html_page.h"
#include "survey/port_list.h"

namespace kiln::render {

/// Adds the table of `kiln ports`, and a script that filters it. Without scripts, the search field stays
/// hidden and the table shows every port.
void add_ports(const std::vector<survey::ListedPort>& ports, Page& page);

}  // namespace kiln::render
