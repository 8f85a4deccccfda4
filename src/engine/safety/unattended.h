#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/plan.h"
#include "model/run_input.h"
#include "model/run_record.h"

/// What may be done with nobody there. Pure.

namespace kiln::engine {

/// What a watcher keeps between its passes. Without it, it counts anew and tells once more.
struct WatchMemory {
  std::string commit;    ///< that the next three are of
  bool settled = false;  ///< all of it has been on the hosts: what differs now is drift
  std::multimap<std::string, TimePoint> mended;  ///< when each field was, within the last hour
  std::set<std::string> contested;               ///< fields that are left alone for as long as they differ
  std::string told;                              ///< digest of the state that the webhook has got
  std::string planned_at;                        ///< of the last plan: RFC 3339, or ""
  std::string refused;                           ///< the last commit that would have broken a check

  /// Forgets what is of another commit.
  void turn_to(const std::string& revision);
  void note_mended(const Change& change, TimePoint now);

  std::string text() const;
  /// What cannot be read is forgotten.
  static WatchMemory read(const std::string& text);
  bool operator==(const WatchMemory&) const = default;
};

/// Of a change, as `[watch] apply` names them. `other` removes, replaces, changes who is a member or the
/// release, or is of a commit that was never there whole.
enum class ChangeClass { drift, renew, updates, other, unknown };
inline constexpr ChangeClass kChangeClasses[] = {ChangeClass::drift, ChangeClass::renew, ChangeClass::updates,
                                                 ChangeClass::other, ChangeClass::unknown};
std::string_view to_string(ChangeClass of);

struct Judged {
  Change change;
  ChangeClass of = ChangeClass::unknown;
  std::string why_not;  ///< "": it may be done now
  bool is_contested = false;
};

/// Each change of the plan. A field that differs for the third time within an hour becomes contested.
/// `runs`: the deployment's record; after a failed one no rollout goes on until a person has applied.
std::vector<Judged> judge_unattended(const Plan& plan, const Desired& desired,
                                     const std::vector<RunRecord>& runs, WatchMemory& memory, TimePoint now);

/// For the run that does what may be done. It plans anew, and takes no update unless one may.
RunInput narrowed(RunInput desired, const std::vector<Judged>& judged);

}  // namespace kiln::engine
