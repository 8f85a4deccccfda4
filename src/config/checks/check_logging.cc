#include <algorithm>

#include "config/checks/check.h"
#include "model/logging.h"

// What the daemons are told to log.

namespace kiln::config {
namespace {

/// Whether a server that is told all of this says its errors nowhere: neither in its own file nor in the
/// journal.
bool loses_errors(const std::vector<std::string>& levels) {
  const std::vector<LogLevel> set = in_order_of_setting(levels);
  const auto is_quiet = [&](const std::string& destination) {
    const auto of_all = std::ranges::find_if(set, [&](const LogLevel& level) {
      return level.module == kAnyModule && level.destination == destination;
    });
    return of_all != set.end() && (of_all->level == "off" || of_all->level == "emer");
  };
  return is_quiet("file") && is_quiet("syslog");
}

void check_server(const std::string& daemon, const std::vector<std::string>& levels,
                  const DaemonLoggingSpec& place, Diags& diags) {
  if (!loses_errors(levels)) return;
  diags
      .warning("errors-not-logged", place.places.at("levels"),
               "`" + daemon + "` would log errors neither to its log file nor to the journal")
      .help = "keep `file` or `syslog` at `err` or a more verbose level, for example `file:err`";
}

}  // namespace

void check_logging(const Desired& desired, Diags& diags) {
  for (const char* daemon : {"nb", "sb"}) {
    const DaemonLoggingSpec& of_all = desired.logging.of(daemon);
    check_server(daemon, of_all.levels, of_all, diags);
    for (const NodeSpec* node : desired.nodes_in_file_order()) {
      const DaemonLoggingSpec& own = node->logging.of(daemon);
      if (own.levels.empty()) continue;
      check_server(daemon, levels_on(*node, daemon, desired), own, diags);
    }
  }
}

}  // namespace kiln::config
