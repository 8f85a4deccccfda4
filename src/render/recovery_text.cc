#include "render/recovery_text.h"

#include <fmt/format.h>

#include "base/text.h"
#include "render/line.h"
#include "render/table.h"

namespace kiln::render {
namespace {

std::string what_may_be_lost(const planner::Recovery& recovery, const Style& style) {
  const planner::Survivor& kept = recovery.survivors.front();
  std::string text = hanging("",
                             fmt::format("kiln keeps the data of {}, up to log entry {} of term {}.",
                                         kept.node, kept.index, kept.term),
                             style, Tone::strong);
  if (!kept.refused.empty())
    text += hanging("",
                    "ovsdb-server rejects its database file (" + one_line(kept.refused) +
                        "). No better file exists, so kiln reads the rows with ovsdb-tool.",
                    style, Tone::warn);
  if (!recovery.lost.empty())
    text += hanging("",
                    "These members are lost. Any committed changes that only they had are lost too, and kiln "
                    "cannot list them:",
                    style, Tone::warn);
  for (const std::string& member : recovery.lost)
    text += hanging("  - ", one_line(member), style, Tone::warn);
  if (kept.committed < kept.index)
    text += hanging(
        "",
        fmt::format("The kept entries after {} may never have been confirmed to the clients that wrote them.",
                    kept.committed),
        style);
  return text;
}

}  // namespace

std::string recovery_text(const planner::Recovery& recovery, Database database, const Style& style) {
  std::string text;
  if (!recovery.cluster_id.empty()) {
    text +=
        fmt::format("{}, cluster {}, has lost its quorum\n\n", schema_name(database), recovery.cluster_id);
    Table table({"SURVIVOR", "TERM", "INDEX", "COMMITTED"});
    for (const planner::Survivor& survivor : recovery.survivors)
      table.row({survivor.node, std::to_string(survivor.term), std::to_string(survivor.index),
                 std::to_string(survivor.committed)});
    text += table.text(style, 2) + '\n' + what_may_be_lost(recovery, style) + '\n';
  } else {
    text += fmt::format("{}: resuming an unfinished recovery\n\n", schema_name(database));
  }
  for (const Step& step : recovery.plan.steps) text += hanging("  - ", step.host + ": " + step.title, style);
  return text;
}

}  // namespace kiln::render
