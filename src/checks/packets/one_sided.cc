#include "checks/packets/one_sided.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/ip.h"
#include "base/number.h"
#include "base/text.h"

namespace kiln::checks {
namespace {

/// A connection of which tracking has seen only requests.
struct Unanswered {
  std::optional<Ip> source;
  std::optional<Ip> destination;
  std::optional<int> source_port;
  std::optional<int> destination_port;

  /// The entry starts like "tcp,orig=(src=10.0.1.11,dst=10.0.2.11,sport=32768,dport=22)".
  static Unanswered parse(std::string_view entry) {
    const auto field = [&](std::string_view name) {
      const std::size_t at = entry.find(name);
      const std::string_view rest = at == std::string_view::npos ? "" : entry.substr(at + name.size());
      return rest.substr(0, rest.find_first_of(",)"));
    };
    return {Ip::parse(field("src=")), Ip::parse(field("dst=")), number_in<int>(field("sport=")),
            number_in<int>(field("dport="))};
  }

  bool may_be(const Attempt& attempt) const {
    if (source_port != attempt.source_port && source_port != attempt.client.port) return false;
    return attempt.addresses == nullptr || !source || !destination || !destination_port ||
           (attempt.addresses->sources.contains(*source) &&
            attempt.addresses->destinations.contains({*destination, *destination_port}));
  }
};

}  // namespace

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
  std::vector<Unanswered> unanswered;
  for (const std::size_t chassis : testbed_.wire().chassis_of_round()) {
    KILN_TRY_ASSIGN(const std::string entries,
                    testbed_.running_chassis()[chassis]->vswitchd().call("dpctl/dump-conntrack"));
    for (const std::string& entry : split(entries, '\n'))
      if (entry.contains("state=SYN_SENT")) unanswered.push_back(Unanswered::parse(entry));
  }
  for (Attempt* const attempt : attempts)
    if (is_suspect(attempt) &&
        std::ranges::any_of(unanswered, [&](const Unanswered& each) { return each.may_be(*attempt); })) {
      attempt->is_undecided = true;
      attempt->reason =
          "the kernel datapath drops it after the handshake, because connection tracking sees its requests, "
          "but an `allow-stateless` ACL takes its replies past it; make both directions stateless, or "
          "neither";
    }
  return {};
}

}  // namespace kiln::checks
