#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "model/run_input.h"
#include "support/lab.h"

/// What the sweeps have in common: a deployment that is brought somewhere, kiln killed on the way, and what
/// must hold after kiln ran again.

namespace kiln::test {

/// A deployment, and what the file says later (nothing, for a bring-up).
struct Story {
  const char* name = "";
  RunInput first;
  std::optional<RunInput> then;
  std::uint64_t seed = 1;
  bool rotates = false;  ///< [ca] dir has another authority by then

  /// The lab before the run that is of interest.
  Lab begin() const;
  /// What the file says in that run.
  const RunInput& wanted() const { return then ? *then : first; }
};

/// Where the undisturbed run leads.
std::string end_of(const Story& story);

/// As `kiln apply`: what one round puts off the next may know. What failed.
std::vector<std::string> apply_in_rounds(Lab& lab);

/// Runs the story once; `visit` gets what is left of the cluster if kiln is killed at each of `moments`.
using Visit = std::function<void(const FakeCluster& left, FaultKind moment, const std::string& place)>;
void for_each_kill(const Story& story, const std::vector<FaultKind>& moments, const Visit& visit);

/// What came of a story that was killed before, in the middle of and after each action, and begun again.
struct KilledEverywhere {
  std::size_t kills = 0;
  std::vector<std::string> wrong;
};
KilledEverywhere kill_everywhere(const Story& story);

/// False if kiln was killed.
bool apply_until_killed(Lab& lab);

/// What is wrong after kiln ran once more, undisturbed: failed steps, changes that remain, checks that fail,
/// and what the oracle saw.
std::vector<std::string> run_again(Lab& lab);
/// And nothing else if it came to `end`.
std::vector<std::string> run_again(Lab& lab, const std::string& end);

/// A step is done, failed with a reason, or skipped because of one that it needs; else it is in here.
std::vector<std::string> dishonest(const Plan& plan, const Report& report);

/// What the file of three says once n2 and n3 are known to be gone.
RunInput without_two();
/// A deployment of three, of which one is left, and the file that says so.
Lab survivor();

/// vm2's port is on the second switch, by the name that it had.
RunInput with_a_moved_port(RunInput desired);
/// The first switch has another name, and its ports keep theirs.
RunInput with_a_renamed_switch(RunInput desired);

/// The bridge with the end of n2's tunnels is called br-ext.
RunInput with_a_renamed_bridge(RunInput desired);

/// vm3 moves to n1; vm2 and the second switch go.
RunInput after_a_move(RunInput desired);

}  // namespace kiln::test
