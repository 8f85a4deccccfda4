#pragma once

#include <string>

#include "resources/central/admitted.h"
#include "resources/resource.h"

namespace kiln::resources {

struct Context;

/// For nft(8) -f: replaces the table, in one transaction.
std::string firewall_rules(const Admitted& admitted);

/// What a node's firewall is made of, of whichever kind.
struct Filter {
  Admitted admitted;    ///< none: it is to go
  std::string why_not;  ///< no port is closed that was open, or ""
  std::vector<Need> needs;
  std::vector<Probe> probes;
};
std::unique_ptr<const Resource> make_policy(const Context& context, const NodeSpec& node, Filter filter);

/// Of what connects to the centrals: each has let it in, or taken its firewall away, as far as it answers.
std::vector<Need> needs_of_firewalls(const Context& context);

}  // namespace kiln::resources
