#pragma once

#include <string>

#include "base/ip.h"

namespace kiln::config {

/// The name of the address's PTR record: 10.0.0.7 → "7.0.0.10.in-addr.arpa".
std::string reverse_dns_name(const Ip& ip);

}  // namespace kiln::config
