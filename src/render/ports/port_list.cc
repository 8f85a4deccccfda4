#include "render/ports/port_list.h"

#include <cstddef>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "render/line.h"
#include "render/style.h"
#include "render/table.h"
#include "survey/port_list.h"

namespace kiln::render {
namespace {

using survey::ListedPort;

/// In some locales a spreadsheet also starts a cell after a semicolon, and it may skip spaces and quotes.
std::string csv_cell(const std::string& text) {
  std::string cell;
  bool may_start_cell = true;
  for (const char c : one_line(text)) {
    if (may_start_cell && std::string_view("=+-@").contains(c)) cell += '\'';
    may_start_cell = c == ';' || (may_start_cell && (c == ' ' || c == '"'));
    cell.append(c == '"' ? 2 : 1, c);
  }
  return cell.find_first_of("\",;") == std::string::npos ? cell : '"' + cell + '"';
}

}  // namespace

std::vector<std::string> port_headings() {
  return {"PORT", "MAC", "ADDRESSES", "DNS NAME", "GROUPS", "FLOATING IP", "NODE", "STATE"};
}

std::vector<std::string> port_cells(const ListedPort& port) {
  return {port.key,
          or_dash(port.mac),
          or_dash(join(port.ips, " ")),
          or_dash(port.dns_name),
          or_dash(join(port.groups, " ")),
          or_dash(join(port.floating_ips, " ")),
          or_dash(port.node),
          std::string(to_string(port.state))};
}

std::string ports_table(const std::vector<ListedPort>& ports, Style style) {
  if (ports.empty()) return "The configuration has no ports.\n";
  Table table(port_headings());
  for (const ListedPort& port : ports) {
    const std::vector<std::string> cells = port_cells(port);
    table.row({cells.begin(), cells.end()});
  }
  style.width = std::numeric_limits<std::size_t>::max();
  return table.text(style, 0);
}

std::string ports_csv(const std::vector<ListedPort>& ports) {
  std::string text = "port,name,switch,mac,ips,dns_name,groups,floating_ips,node,state\n";
  for (const ListedPort& port : ports) {
    std::vector<std::string> cells{port.key,
                                   port.name,
                                   port.on,
                                   port.mac,
                                   join(port.ips, " "),
                                   port.dns_name,
                                   join(port.groups, " "),
                                   join(port.floating_ips, " "),
                                   port.node,
                                   std::string(to_string(port.state))};
    for (std::string& cell : cells) cell = csv_cell(cell);
    text += join(cells, ",") + '\n';
  }
  return text;
}

}  // namespace kiln::render
