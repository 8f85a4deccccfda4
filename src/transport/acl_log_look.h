#pragma once

#include <cstdint>
#include <string>

#include "base/seams.h"
#include "model/fact.h"
#include "model/look.h"

/// Reads the packets that ACLs logged. The result is the text that shell/look_acl_log.sh describes.

namespace kiln::transport {

/// As LogLook::daemon, it selects the ACL lines in the logs of ovn-controller. The fact is a TextSeen.
inline constexpr const char* kAclLog = "ACLs";
/// The script stops reading after 90 seconds, and then still reports what it has.
inline constexpr Duration kAclLogTimeout{120'000};

/// `most_flows` limits the distinct flows. Further packets are counted only by their ACL.
inline LogLook acl_log_look(std::int64_t since_ms, int most_flows = 50'000) {
  return {
      .daemon = kAclLog, .since_ms = since_ms, .most = most_flows, .journal_cursor = {}, .file_cursor = {}};
}

/// The quoted arguments of look_at_acl_log. `unit` is "" if there is no journal.
std::string acl_log_words(const LogLook& look, const std::string& unit, const std::string& file);

/// Answers the look from a log file on the local machine, and from its rotated copies.
Fact read_local_acl_log(const LogLook& look, const std::string& file);

}  // namespace kiln::transport
