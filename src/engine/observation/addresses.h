#pragma once

#include <vector>

#include "base/diag.h"
#include "engine/engine.h"
#include "model/fact.h"
#include "model/run_input.h"

/// Addresses that kiln allocates or derives depend on the live northbound database: a port keeps the
/// addresses that it has.

namespace kiln::engine {

/// Whether a pin or the live address counts if they differ.
enum class Precedence : bool { pins, live };

/// The queries that keep_addresses() needs.
std::vector<Probe> address_probes();

/// Gives the ports of `desired` their live addresses, and new ports free ones. It changes nothing if the
/// ports are unknown, because no row is planned then. A conflict or a full subnet is an error in `diags`.
void keep_addresses(RunInput& desired, const Facts& facts, Diags& diags,
                    Precedence precedence = Precedence::pins);

/// The same for a caller without facts. It reads the northbound database only if shorthands choose addresses.
RunInput with_kept_addresses(RunInput desired, Seams& seams, const Limits& limits);

}  // namespace kiln::engine
