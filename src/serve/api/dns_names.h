#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "serve/api/json.h"

/// The DNS names of ports.

namespace kiln::serve {

inline std::string without_final_dot(const std::string& name) {
  return name.ends_with('.') ? name.substr(0, name.size() - 1) : name;
}

/// The first label of `dns_name`, or else a name that is made from the address.
inline std::string host_name_of(const Json& port, std::string address = {}) {
  const std::string& name = text(port, "dns_name");
  if (!name.empty()) return name.substr(0, name.find('.'));
  std::ranges::replace_if(address, [](char c) { return c == '.' || c == ':'; }, '-');
  return "host-" + address;
}

/// Without a final dot. `domain` is the `dns_domain` of the network; Neutron has the same default.
inline std::string qualified_name(const std::string& host, const std::string& domain) {
  return host + '.' + (domain.empty() ? "openstacklocal" : without_final_dot(domain));
}

}  // namespace kiln::serve
