#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kiln {

/// Where a host has that of the last run which changed it.
inline constexpr const char* kAppliedPath = "/var/lib/kiln/applied";
/// external_ids of NB_Global: those of the last runs, a line each, newest first.
inline constexpr const char* kRunsKey = "kiln-runs";
/// The latest result of each check: engine/checking/check_record.h.
inline constexpr const char* kChecksKey = "kiln-checks";
/// How to restore the rows of a run that is not verified yet: engine/checking/rollback.h.
inline constexpr const char* kUndoKey = "kiln-undo";
/// The commit whose rows were restored last.
inline constexpr const char* kRolledBackKey = "kiln-rolled-back";
inline constexpr std::size_t kRecordedRuns = 50;

/// What the deployment itself knows of one plan that was carried out.
struct RunRecord {
  std::string at;  ///< of its end: RFC 3339, UTC
  std::string command;
  std::string by;    ///< "ann@laptop"
  std::string kiln;  ///< the version
  std::string plan;
  std::string commit;  ///< as Plan::revision
  /// "complete"; "partial": changes were left out or put off; "check-failed": all is applied, but a check
  /// fails; "rolled-back"; "failed"; "interrupted"
  std::string result;
  std::string defaults = {};  ///< Desired::defaults_version; empty for kFirstDefaults

  bool applied_everything() const { return result == "complete" || result == "check-failed"; }
  /// One line of words, without its end.
  std::string text() const;
  bool operator==(const RunRecord&) const = default;
};

/// The first kRecordedRuns lines that are one; all their texts are fit to be shown.
std::vector<RunRecord> read_run_records(std::string_view text);
/// The Desired::defaults_version of the latest run.
int applied_defaults(const std::vector<RunRecord>& runs);

}  // namespace kiln
