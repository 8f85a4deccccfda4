#pragma once

#include <string>
#include <vector>

#include "config/sugar/expand.h"
#include "config/sugar/shared_addresses.h"
#include "config/sugar/wiring.h"
#include "model/row.h"

/// The traffic that a security group allows without a rule. Each function returns a match for the group's
/// `members`, or "" if they need no exception.

namespace kiln::config {

using Members = std::vector<const RowSpec*>;

std::string dhcp_request_match(Expansion& to, const Members& members);
std::string dhcp_reply_match(Expansion& to, const Members& members);
/// Queries to the resolvers that the members are offered.
std::string resolver_match(Expansion& to, const Members& members);
/// The VRRP advertisements between the ports that share an address.
std::string vrrp_match(const std::vector<SharedAddress>& shared, const Members& members, bool is_ingress);

}  // namespace kiln::config
