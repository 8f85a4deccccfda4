#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/engine.h"
#include "model/run_input.h"
#include "survey/measurements.h"

namespace kiln::survey {

/// How a check came out, from well to worst.
enum class Health {
  pass,
  warn,     ///< works now; the next fault or the next change will hurt
  unknown,  ///< could not be looked at: never taken for well
  fail,     ///< something does not work
};
/// "PASS", "WARN", "UNKNOWN", "FAIL".
const char* to_string(Health health);

/// One thing that is not well, or not known.
struct Finding {
  Health verdict{};
  std::string subject;   ///< the node, or what it is of: "n2", "OVN_Southbound"
  std::string evidence;  ///< what was seen
  std::string mend;      ///< what would mend it
  bool operator==(const Finding&) const = default;
};

/// One check of `kiln doctor`.
struct Examination {
  std::string check;              ///< its slug, "stale-chassis"
  std::string passed;             ///< what was looked at and found well; shown if nothing was found
  std::vector<Finding> findings;  ///< none: PASS
  std::vector<HostName> unseen =
      {};                   ///< hosts that do not answer: it judges the others; `hosts` tells of them
  bool saw_a_host = false;  ///< a check that saw none has judged nothing, and is UNKNOWN
  /// Intended states that are worth knowing. They do not affect the verdict.
  std::vector<std::string> notes = {};

  void fail(std::string subject, std::string evidence, std::string mend);
  void warn(std::string subject, std::string evidence, std::string mend);
  void unknown(std::string subject, std::string why);
  /// Takes out what is not known of these hosts, if it saw any other.
  void set_aside(const std::set<HostName>& silent);
  /// The worst of its findings.
  Health verdict() const;
};

struct Checkup {
  std::string cluster;
  std::vector<Examination> checks;
  std::vector<Span> confirmed = {};  ///< see health::check_planned_rows()
  /// Checks that only the metrics show: those that are listed only with findings, and those that could not
  /// run because no node is reachable. They do not affect the verdict.
  std::vector<Examination> unlisted = {};
  Measurements measurements = {};
  Health verdict() const;
};

/// Reads the hosts, tests their services and judges the results. Changes no configuration.
Checkup examine(const RunInput& desired, engine::Seams& seams, const engine::Limits& limits);

}  // namespace kiln::survey
