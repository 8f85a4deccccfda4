#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/engine.h"
#include "model/event.h"
#include "model/finding.h"

namespace kiln::engine {

/// Identifies the claim of a check. Its name and its position do not count.
std::string digest_of_check(const CheckSpec& check);

/// The checks of the configuration that was applied last, with their latest results. It is stored under
/// kChecksKey, and tells a new check from one that has already failed.
struct CheckRecord {
  struct Entry {
    enum class State { passed, failed, undecided, not_run };
    State state = State::not_run;
    std::string since = {};  ///< of a failure: RFC 3339, UTC
    std::string title = {};
    std::string why = {};
    bool operator==(const Entry&) const = default;
  };
  std::map<std::string, Entry> checks;  ///< by digest

  /// Adds the checks of a configuration that is now applied, and forgets all others.
  void follow(const Desired& desired);
  /// Stores the results of the checks that the record has. A check that could not be run keeps its last one.
  void update(const Desired& desired, const std::vector<StepReport>& reports, TimePoint now);

  /// It is empty without checks.
  std::string text() const;
  /// Lines that it cannot read are skipped.
  static CheckRecord read(const std::string& text);
  static CheckRecord in(const Facts& facts, const Desired& desired);
};

/// One for each check with this state.
std::vector<Finding> troubles_of_checks(const CheckRecord& record, CheckRecord::Entry::State state);

/// Updates the deployment's record. With `is_applied`, it follows the configuration first. Nothing is written
/// unless a result has changed.
Result<> record_checks(const Desired& desired, const std::vector<StepReport>& reports, bool is_applied,
                       Seams& seams, const Limits& limits);

}  // namespace kiln::engine
