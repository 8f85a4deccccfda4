#pragma once

#include <string>
#include <vector>

#include "model/row.h"
#include "serve/api/json.h"

namespace kiln::serve {

/// From this version of the rows, a TFTP server is always text, the unspecified address is no resolver, and
/// address pairs also restrict a port without fixed IPs.
inline constexpr int kRowsLikeNeutrons = 5;

/// The `extra_dhcp_opts` of a port for one IP version, as Neutron's OVN driver reads them.
struct ExtraDhcpOptions {
  TextMap options;                  ///< in OVN's syntax
  std::vector<std::string> routes;  ///< of option 121, each as "DESTINATION,NEXTHOP"
  bool is_disabled = false;
  std::vector<std::string> ignored;  ///< the names of those that OVN cannot send

  static ExtraDhcpOptions of(const Json& port, bool v6, int defaults);
  bool empty() const { return options.empty() && routes.empty(); }
};

/// The routes in a value of option 121. There are none if it is not valid.
std::vector<std::string> routes_in_dhcp_option(const std::string& value);

}  // namespace kiln::serve
