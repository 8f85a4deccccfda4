#include "checks/packets/one_sided.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "base/text.h"

namespace kiln::checks {

OneSided::OneSided(const Testbed& testbed, const Rules& rules) : testbed_(testbed) {
  if (!testbed.chassis().may_use_kernel()) return;
  for (const auto& [uuid, rule] : rules.all())
    if (rule.table == "ACL" &&
        text_in(testbed.network().table("ACL").at(uuid), "action") == "allow-stateless")
      switches_.insert(rule.datapaths.begin(), rule.datapaths.end());
}

void OneSided::watch(const Probe& probe, const Course& course) {
  if (probe.service.protocol == Protocol::tcp &&
      std::ranges::any_of(course.datapaths, [&](const Uuid& uuid) { return switches_.contains(uuid); }))
    watched_.insert(probe);
}

Result<> OneSided::judge(const std::vector<Attempt*>& attempts) const {
  const auto is_suspect = [&](const Attempt* attempt) {
    return attempt->succeeded() && watched_.contains(*attempt->probe);
  };
  if (std::ranges::none_of(attempts, is_suspect)) return {};
  std::string unanswered;
  for (const std::size_t chassis : testbed_.wire().chassis_of_round()) {
    KILN_TRY_ASSIGN(const std::string entries,
                    testbed_.running_chassis()[chassis]->vswitchd().call("dpctl/dump-conntrack"));
    for (const std::string& entry : split(entries, '\n'))
      if (entry.contains("state=SYN_SENT")) unanswered += entry.substr(0, entry.find("reply="));
  }
  for (Attempt* const attempt : attempts)
    if (is_suspect(attempt) && unanswered.contains(fmt::format("sport={},", attempt->source_port))) {
      attempt->is_undecided = true;
      attempt->reason =
          "the kernel datapath drops it after the handshake, because connection tracking sees its requests, "
          "but an `allow-stateless` ACL takes its replies past it; make both directions stateless, or "
          "neither";
    }
  return {};
}

}  // namespace kiln::checks
