#pragma once

#include <span>
#include <string>
#include <vector>

#include "checks/packets/examiner.h"
#include "checks/probes/expand.h"

/// The checks `dhcp` and `resolve`.

namespace kiln::checks {

void add_setup_probes(const TrafficSpec& traffic, const Port& port, const Forwarding& forwarding,
                      std::vector<Probe>& probes, Expansion& expansion);

/// Turns the answers that arrived into verdicts. The probes are in the order of add_setup_probes().
void judge_setup(std::span<ProbeResult> results, const Forwarding& forwarding,
                 std::vector<std::string>& notes);

}  // namespace kiln::checks
