#pragma once

#include "base/diag.h"
#include "config/syntax/string_places.h"
#include "model/spec.h"
#include "network/finding.h"

namespace kiln::config {

/// Runs a group of the rules in network/rules.h. A finding that unmanaged rows could resolve is also added to
/// Desired::assumptions.
void check_rows(void (*rules)(network::Report&), Desired& desired, const SourceTexts& sources, Diags& diags);

/// The checks of a configuration that is expanded and has no errors.
void check_logical_network(Desired& desired, const SourceTexts& sources, Diags& diags);

// Each is in the file of its name.
void check_pings(const Desired& desired, Diags& diags);
void check_table_limits(const Desired& desired, Diags& diags);

}  // namespace kiln::config
