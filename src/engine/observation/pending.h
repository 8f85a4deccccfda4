#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/seams.h"
#include "engine/history/history_source.h"
#include "model/fact.h"
#include "model/run_input.h"
#include "model/state.h"

namespace kiln::engine {

/// What `kiln plan` says of the same facts, in short: `status` and `doctor` call nothing well that has a
/// change.
struct Pending {
  std::vector<std::string> changes;   ///< "update bridge/n1/br-phys"
  std::vector<std::string> unknown;   ///< what cannot be told or made now: "database/n1/nb: no leader"
  std::vector<std::string> errors;    ///< what keeps apply from beginning
  std::vector<HostName> unseen = {};  ///< hosts that do not answer: nothing of theirs is in `unknown`

  std::map<ResourceId, Verb> verbs = {};  ///< of `changes`
  /// Changes that wait for a known condition, such as the rest of an upgrade: "schema/nb: …".
  std::vector<std::string> waiting = {};
  std::vector<Span> confirmed = {};  ///< see health::check_planned_rows()
  /// A note about the rows that are as an earlier release wrote them, or "". They are not in `changes`.
  std::string outdated = {};

  bool none() const {
    return changes.empty() && unknown.empty() && waiting.empty() && errors.empty() && unseen.empty();
  }
  bool operator==(const Pending&) const = default;
};

/// What planning looks at: everything of the file's nodes, and the controller's clock (certificates are made
/// by it and must be valid on the hosts).
std::vector<Probe> plan_probes(const RunInput& desired);
/// Nodes that count as ones that do not answer (model/silence.h).
std::set<HostName> silent_hosts(const Desired& desired, const Facts& facts);
/// There are nodes, and nothing is known of any.
bool nobody_answers(const Desired& desired, const Facts& facts);
/// Pure. Nodes that only the roster has are changes, and what they have is not looked at.
/// `diags`: findings about the configuration that the caller has made already.
Pending pending(const RunInput& desired, const Facts& facts, Random& random,
                const WayToNode& way = HistorySource().way_to_former, Diags diags = {});

/// "3 changes: update bridge/n1/br-phys, …": at most three of them; "" for none.
std::string changes_in_short(const Pending& pending);
/// The first of what is unknown, and how many more; "" for none.
std::string unknown_in_short(const Pending& pending);
/// The first change that waits, with its reason, and how many more; "" for none.
std::string waiting_in_short(const Pending& pending);

}  // namespace kiln::engine
