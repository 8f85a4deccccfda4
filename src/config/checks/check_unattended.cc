#include <algorithm>

#include "base/time_span.h"
#include "config/checks/check.h"

// What has to do with runs that nobody attends.

namespace kiln::config {

void check_unattended(const Desired& desired, Diags& diags) {
  const WatchSpec& watch = desired.watch;
  if (!watch.hours.empty() && !is_within_hours(watch.hours, {}))
    diags
        .error("bad-value", watch.places.at("hours"),
               "`hours` is `" + watch.hours + "`; expected a start and an end time")
        .help = "for example: hours = \"22:00-04:00\"";
  if (std::ranges::count(watch.apply, "updates") > 0 && !watch.places.has("hours"))
    diags
        .error("missing-key", watch.places.at("apply"),
               "`apply` lists `updates`, which needs a time window, but [watch] has no `hours`")
        .help = "add hours = \"22:00-04:00\"";
  if (const std::string& url = desired.notify.url;
      !url.empty() && !url.starts_with("http://") && !url.starts_with("https://"))
    diags.error("bad-value", desired.notify.places.at("url"), "`url` must start with `https://` or `http://`")
        .help = "for example: url = \"https://alerts.example.net/kiln\"";
  for (const auto& [name, pause] : desired.pauses) {
    if (!name.contains('/') && !desired.nodes.contains(name))
      diags.error("unknown-reference", pause.places.self, "there is no node `" + name + "` to pause").help =
          "use a node name, or a resource id from a plan: [pause.\"logical-switch/ls1\"]";
  }
}

}  // namespace kiln::config
