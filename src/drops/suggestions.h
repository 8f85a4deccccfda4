#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/diag.h"
#include "drops/acl_log.h"
#include "drops/port_finder.h"
#include "drops/rule_finder.h"
#include "model/security_group.h"
#include "model/spec.h"

/// The rules that would admit the traffic which security groups in audit mode logged.

namespace kiln::drops {

/// A flow that a would-drop rule logged.
struct AuditedFlow {
  const LoggedFlow* logged;
  const Rule* rule;
  std::string port;  ///< the member of the group, or "" if it is unknown
  Endpoint peer;
};

struct SuggestedRule {
  SecurityRule rule;
  std::uint64_t packets = 0;
  std::vector<std::string> wider = {};  ///< in which ways it admits more than was seen
};

struct Suggestion {
  std::string group;
  Span source;
  std::vector<SuggestedRule> ingress = {};
  std::vector<SuggestedRule> egress = {};
  std::vector<std::string> notes = {};  ///< sentences about traffic that has no rule here, and other caveats
};

/// One entry for each group that is in audit mode in the configuration and has flows. Replies get no rule,
/// and neither does traffic that the group's configured rules admit by now.
std::vector<Suggestion> suggest_rules(const Desired& desired, const std::vector<AuditedFlow>& flows);

}  // namespace kiln::drops
