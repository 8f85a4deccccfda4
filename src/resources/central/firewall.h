#pragma once

#include <map>
#include <set>
#include <string>

#include "resources/resource.h"

namespace kiln::resources {

struct Context;

inline constexpr const char* kRulesPath = "/etc/kiln/firewall.nft";

/// Addresses and networks, by the TCP port of a central that they may reach.
using Admitted = std::map<int, std::set<std::string>>;

/// Who needs them by the file, and whoever is to leave until he has.
Admitted admitted(const Context& context);
/// Somebody is let in only until he has left: the plan after that shuts him out.
bool admits_for_now(const Context& context);
/// For nft(8) -f: replaces the table, in one transaction.
std::string firewall_rules(const Admitted& admitted);
/// The other way round.
Admitted admitted_in(const std::string& rules);

/// Of what connects to the centrals: each has let it in, or taken its firewall away, as far as it answers.
std::vector<Need> needs_of_firewalls(const Context& context);

}  // namespace kiln::resources
