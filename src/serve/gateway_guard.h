#pragma once

#include <string>

#include "model/spec.h"
#include "serve/store/store.h"

namespace kiln::serve {

/// Why the server's own gateway nodes would take a working gateway from a router, and how to accept that; or
/// "". A gateway may leave its chassis only for one that `southbound` shows to have the physical network.
std::string why_gateways_stay(const Store& store, const RemoteSpec& southbound);

}  // namespace kiln::serve
