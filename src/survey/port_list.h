#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"
#include "base/error.h"
#include "engine/engine.h"
#include "engine/observation/addresses.h"
#include "model/fact.h"
#include "model/run_input.h"
#include "network/host_settings.h"

/// The data of `kiln ports`.

namespace kiln::survey {

enum class PortState : std::uint8_t {
  unknown,   ///< no database was read
  pending,   ///< the database lacks the port, or has another name or other addresses for it
  disabled,  ///< `enabled = false`
  down,
  up,
};
std::string_view to_string(PortState state);

/// A configured switch port that a host can be attached to. A string is empty if there is no such value.
struct ListedPort {
  std::string key;   ///< "web/web1"
  std::string name;  ///< in OVN
  std::string on;    ///< its switch
  std::string mac;
  std::vector<std::string> ips;
  std::string dns_name;
  std::vector<std::string> groups;  ///< security groups and port groups
  std::vector<std::string> floating_ips;
  std::string node;  ///< the chassis that has bound it, or else the node of its workload
  std::string
      link;  ///< the name of a guest's interface on its node: `attach`, or else one that kiln suggests
  std::string attached_on;  ///< the node of the workload that attaches `link`
  PortState state = PortState::unknown;
  network::HostSettings settings;
};

/// Reads the ports and their bindings, and gives `desired` its live addresses. Fails if the northbound
/// database is unreadable. Conflicts of addresses are errors in `diags`.
Result<Facts> observe_ports(RunInput& desired, engine::Precedence precedence, engine::Seams& seams,
                            const engine::Limits& limits, Diags& diags);

/// The ports in natural order of their keys. `facts` is the result of observe_ports(), or null.
std::vector<ListedPort> list_ports(const RunInput& desired, const Facts* facts);

}  // namespace kiln::survey
