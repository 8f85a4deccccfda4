#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"

namespace kiln {

/// The addresses that kiln chose for one row, as a line of the pins file holds them.
struct Pin {
  std::string mac;           ///< may be empty
  std::vector<Ip> ips = {};  ///< at most one of each IP version
  Span place = {};
};

/// The content of a pins file. A key in the configuration overrides its pin.
struct Pins {
  /// Of switch ports, router ports, and the DHCP servers of switches without a router: by the name of the row
  /// kind, and then by the key of the row.
  std::map<std::string, std::map<std::string, Pin>> by_kind;
};

}  // namespace kiln
