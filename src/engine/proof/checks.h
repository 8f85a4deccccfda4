#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/execution/means.h"
#include "model/run_input.h"
#include "resources/ovs/stopped_guests.h"

namespace kiln::engine {

/// kCheckDeadline where the hosts are known to differ from the file: what does not work is not waited for
/// long.
inline constexpr Duration kUnfinishedCheckDeadline{3000};

/// "check/1" for the first entry.
std::string id_of_check(std::size_t number);

/// The name of a `ping` check, or "ping vm1 to vm2".
std::string title_of_ping(const CheckSpec& check);

/// Proves every `ping` of [[checks]], in the order of the file: "check/1", "check/2", … One that needs a node
/// of the `silent` (model/silence.h) fails at once, and one that needs a stopped guest is skipped.
std::vector<StepReport> run_checks(const RunInput& desired, const Means& means, Runner& runner,
                                   Duration deadline, const std::map<HostName, std::string>& silent,
                                   const resources::StoppedGuests& stopped);

/// Marks the report of a ping as skipped if one of its guests is stopped.
void skip_if_guest_stopped(const Desired& desired, const resources::StoppedGuests& stopped,
                           StepReport& report);

/// Marks a report as skipped because the guest of this workload is stopped.
void skip_for_guest(const Desired& desired, const std::string& workload, const std::string& why,
                    StepReport& report);

/// What tells which nodes of the entries are silent, and which guests are stopped.
std::vector<Probe> probes_of_checks(const Desired& desired);

/// The entry that a report of run_checks() is about, or null.
const CheckSpec* check_of(const Desired& desired, const std::string& step);

}  // namespace kiln::engine
