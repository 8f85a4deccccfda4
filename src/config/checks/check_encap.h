#pragma once

#include "base/diag.h"
#include "model/spec.h"

/// Tunnel settings that OVN accepts but cannot honour.

namespace kiln::config {

/// Checks the limits that one VXLAN chassis puts on the whole deployment (ovn-architecture(7), Tunnel
/// Encapsulations). Call it after expansion, because generated switches, routers and ports count too.
void check_vxlan(const Desired& desired, Diags& diags);

/// Refuses a default among several tunnel endpoints if `[packages] ovn` names a release that ignores it.
void check_default_endpoints(const Desired& desired, Diags& diags);

}  // namespace kiln::config
