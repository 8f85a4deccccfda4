#pragma once

#include <string>
#include <vector>

#include "render/style.h"
#include "survey/port_list.h"

/// The formats of `kiln ports` that hold every field.

namespace kiln::render {

/// The headings of the table, and the cells of one port.
std::vector<std::string> port_headings();
std::vector<std::string> port_cells(const survey::ListedPort& port);
/// No cell is shortened, because people copy addresses from it.
std::string ports_table(const std::vector<survey::ListedPort>& ports, Style style);
/// RFC 4180 with a header line. An apostrophe keeps a spreadsheet from reading a cell as a formula.
std::string ports_csv(const std::vector<survey::ListedPort>& ports);
std::string ports_json(const std::string& cluster, const std::vector<survey::ListedPort>& ports);

}  // namespace kiln::render
