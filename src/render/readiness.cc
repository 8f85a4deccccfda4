#include "render/readiness.h"

#include <map>

#include "model/silence.h"
#include "render/table.h"

namespace kiln::render {

Section readiness_section(const std::vector<Readiness>& nodes) {
  Table table({"NODE", "OVN", "NB SCHEMA", "SB SCHEMA", "STATE"});
  std::map<std::string, std::vector<HostName>> by_next;
  for (const Readiness& one : nodes) {
    table.row(
        {one.node, or_dash(one.package), or_dash(one.northbound), or_dash(one.southbound),
         one.why_not.empty() ? Table::Cell("ready", Tone::good) : Table::Cell(one.why_not, Tone::warn)});
    if (!one.next.empty()) by_next[one.next].push_back(one.node);
  }
  List list;
  for (const auto& [next, hosts] : by_next)
    list.items.push_back({.label = "next: ", .text = hosts_in_short(hosts) + ": " + next});
  return {.title = "Upgrade or attention required", .blocks = {table, list}, .text_title = TextTitle::bare};
}

}  // namespace kiln::render
