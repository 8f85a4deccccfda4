#include "network/hairpin.h"

#include <optional>
#include <string>

#include "base/text.h"

namespace kiln::network {

Ip hairpin_source(const Row& balancer, const Ip& vip) {
  for (const std::string& word : split(balancer.entry("options", "hairpin_snat_ip"), ' '))
    if (const std::optional<Prefix> source = Prefix::parse(word); source && source->address.v6 == vip.v6)
      return source->address;
  return vip;
}

}  // namespace kiln::network
