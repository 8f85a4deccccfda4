#pragma once

#include <string>

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// Where a floating IP or one of its port forwardings leads.
struct FloatingTarget {
  std::string address;
  std::string router;
};

/// `address` may be empty for a port with one IPv4 address. The two attributes are named in errors.
Outcome<FloatingTarget> find_floating_target(Call& call, const Json& floating, const std::string& port,
                                             const std::string& address, const char* port_attribute,
                                             const char* address_attribute);

/// True if someone has deleted the port's row. Its address is then free, so nothing may lead there.
bool is_port_gone(Call& call, const std::string& port);

}  // namespace kiln::serve
