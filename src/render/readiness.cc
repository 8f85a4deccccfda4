#include "render/readiness.h"

#include <map>

#include "model/silence.h"
#include "render/line.h"
#include "render/table.h"

namespace kiln::render {

std::string readiness_text(const std::vector<Readiness>& nodes, const Style& style) {
  if (nodes.empty()) return "";
  Table table({"NODE", "OVN", "NB SCHEMA", "SB SCHEMA", "STATE"});
  std::map<std::string, std::vector<HostName>> by_next;
  for (const Readiness& one : nodes) {
    table.row(
        {one.node, or_dash(one_line(one.package)), or_dash(one_line(one.northbound)),
         or_dash(one_line(one.southbound)),
         one.why_not.empty() ? Table::Cell("ready", Tone::good) : Table::Cell(one.why_not, Tone::warn)});
    if (!one.next.empty()) by_next[one.next].push_back(one.node);
  }
  std::string text = style.paint(Tone::strong, "Upgrade or attention required") + '\n' + table.text(style, 2);
  for (const auto& [next, hosts] : by_next)
    text += hanging("  next: ", hosts_in_short(hosts) + ": " + next, style);
  return text;
}

}  // namespace kiln::render
