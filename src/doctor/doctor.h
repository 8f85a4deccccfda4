#pragma once

#include <set>
#include <string>
#include <vector>

#include "doctor/measurements.h"
#include "engine/engine.h"
#include "model/finding.h"
#include "model/run_input.h"
#include "survey/status.h"

namespace kiln::doctor {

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

  void add(Health severity, std::string subject, Finding finding);
  void add(Health severity, std::string subject, std::string evidence, std::string fix);
  void fail(std::string subject, std::string evidence, std::string fix);
  void warn(std::string subject, std::string evidence, std::string fix);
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

/// The status, with the findings of all checks that send no packets.
survey::Status read_status(const RunInput& desired, engine::Seams& seams, const engine::Limits& limits);

}  // namespace kiln::doctor
