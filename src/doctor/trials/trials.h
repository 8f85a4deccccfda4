#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/seams.h"
#include "doctor/checks.h"
#include "doctor/doctor.h"
#include "model/fact.h"
#include "model/look.h"

/// The checks of `kiln doctor` that test a service instead of reading its state. They send probes and
/// requests, but change no configuration. The work for one node does not depend on the number of nodes.

namespace kiln::doctor {

using Observe = std::function<Facts(const std::vector<Probe>&)>;

struct TrialInput {
  const Patient& patient;
  const Checkup& earlier;  ///< the checks that read state
  const Observe& observe;
  Random& random;

  /// The chassis whose daemons run and respond. The others are added to `found.unseen`.
  std::vector<const NodeSpec*> ready_chassis(Examination& found) const;
  /// Of an earlier check; `pass` if it did not run.
  Health verdict_of(std::string_view check) const;
  bool has_findings(std::string_view check) const { return verdict_of(check) != Health::pass; }
  /// "; possible cause on n1: …" for the settings that each probe of obstacles_look() finds, or "".
  std::string possible_causes(const std::vector<Probe>& probes) const;
};

/// See try_obstacles in transport/shell/trials_packets.sh.
TrialLook obstacles_look(std::vector<std::string> places);
/// Returns nothing if the answer is absent or unknown. An unknown one is also added to `found`.
std::optional<std::vector<std::string>> answer_lines(const Facts& facts, const Probe& probe,
                                                     Examination& found);

/// Each returns no check if it does not apply. A check with the name of an earlier one extends that one.
using Trial = std::vector<Examination> (*)(const TrialInput&);
std::vector<Examination> try_processes(const TrialInput& input);
std::vector<Examination> try_port_filters(const TrialInput& input);
std::vector<Examination> try_client_handshakes(const TrialInput& input);
std::vector<Examination> try_transactions(const TrialInput& input);
std::vector<Examination> try_datapaths(const TrialInput& input);
std::vector<Examination> try_tunnels(const TrialInput& input);
std::vector<Examination> try_ipsec(const TrialInput& input);
std::vector<Examination> try_interfaces(const TrialInput& input);
std::vector<Examination> try_uplinks(const TrialInput& input);
std::vector<Examination> try_stale_gateways(const TrialInput& input);
std::vector<Examination> try_provider(const TrialInput& input);
std::vector<Examination> try_ping_checks(const TrialInput& input);

RowsLook ipsec_flag_look();
bool has_ipsec_flag(const Facts& facts);

/// Extends the first finding of each node that fails or is unreachable with the possible causes on the hosts.
void add_host_causes(const TrialInput& input, Checkup& checkup);

/// Adds the results of all trials to `checkup`. Guests come and go meanwhile, so a trial with findings is
/// repeated with fresh facts, and only the subjects that it finds both times are reported.
/// Without `sends_packets`, only the parts that read state are run.
void run_trials(const RunInput& desired, const Facts& facts, bool sends_packets, engine::Seams& seams,
                const engine::Limits& limits, Checkup& checkup);

}  // namespace kiln::doctor
