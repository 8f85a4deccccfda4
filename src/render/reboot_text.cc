#include "render/reboot_text.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "render/document/draw.h"
#include "render/line.h"
#include "render/name_ranges.h"
#include "render/plan/risks.h"

namespace kiln::render {

std::string reboot_text(const planner::RollingReboot& reboot, const Style& style) {
  std::string text = hanging(
      "",
      fmt::format("Reboot {} of {}, one at a time: {}", count_of(reboot.order.size(), "node", "nodes"),
                  reboot.plan.cluster, join(reboot.order, ", ")),
      style, Tone::strong);
  std::vector<std::string> leaders;
  for (const HostName& node : reboot.leaders)
    if (std::ranges::find(reboot.order, node) != reboot.order.end()) leaders.push_back(node);
  if (!leaders.empty())
    text += hanging(
        "", "Database leaders hand over their leadership before they reboot: " + join(leaders, ", "), style);
  if (!reboot.plan.losses.empty())
    text += '\n' + draw_text(losses_section(reboot.plan.losses, kAllNames), style);
  text += '\n';
  for (const Step& step : reboot.plan.steps) text += hanging("  - ", step.host + ": " + step.title, style);
  return text;
}

}  // namespace kiln::render
