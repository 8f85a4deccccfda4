#pragma once

#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "model/finding.h"
#include "model/state.h"
#include "render/plan/host_rows.h"

namespace kiln::render {

/// Writes "s/db (10.0.1.27)" for each address of a port, unless that port is named `own`.
std::string name_ports(const std::string& text, const std::map<std::string, AddressOwner>& owners,
                       std::string_view own = "");

/// Points each change that has the address of another port to a copy with such values. Returns the copies.
std::deque<Change> name_ports(ChangeList& changes, const std::map<std::string, AddressOwner>& owners);

}  // namespace kiln::render
