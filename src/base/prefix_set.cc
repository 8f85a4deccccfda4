#include "base/prefix_set.h"

#include <iterator>

#include "base/ip.h"

namespace kiln {

void PrefixSet::insert(const Prefix& prefix) {
  const Prefix network = prefix.network();
  if (const Prefix* known = network_with(network.address); known != nullptr && known->includes(network))
    return;
  auto inner = widest_.lower_bound(network);
  while (inner != widest_.end() && network.includes(*inner)) inner = widest_.erase(inner);
  widest_.insert(inner, network);
}

bool PrefixSet::contains(const Ip& ip) const {
  return network_with(ip) != nullptr;
}

bool PrefixSet::overlaps(const Prefix& prefix) const {
  const Prefix network = prefix.network();
  const auto next = widest_.lower_bound(network);
  return contains(network.address) || (next != widest_.end() && network.includes(*next));
}

const Prefix* PrefixSet::network_with(const Ip& ip) const {
  const auto after = widest_.upper_bound(Prefix::of(ip));
  return after != widest_.begin() && std::prev(after)->contains(ip) ? &*std::prev(after) : nullptr;
}

}  // namespace kiln
