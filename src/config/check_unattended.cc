#include "base/time_span.h"
#include "config/check.h"

// What has to do with runs that nobody attends.

namespace kiln::config {

void check_unattended(const Desired& desired, Diags& diags) {
  for (const auto& [name, pause] : desired.pauses) {
    if (!name.contains('/') && !desired.nodes.contains(name))
      diags.error("unknown-reference", pause.places.self, "there is no node `" + name + "` to pause").help =
          "name a node, or a resource as plans do: [pause.\"logical-switch/ls1\"]";
    if (pause.places.has("until") && !read_utc(pause.until))
      diags
          .error("bad-value", pause.places.at("until"),
                 "`until` is `" + pause.until + "`; a time in UTC is expected")
          .help = "until = \"2026-11-21T18:00:00Z\"";
  }
}

}  // namespace kiln::config
