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

PrefixSet PrefixSet::everything() {
  PrefixSet all;
  for (const bool v6 : {false, true}) all.insert({{v6, 0}, 0});
  return all;
}

void PrefixSet::erase(const Prefix& prefix) {
  Prefix part = prefix.network();
  insert(part);
  const Prefix outer = *network_with(part.address);
  widest_.erase(outer);
  // What remains is the other half of each network between the two.
  for (; part.length > outer.length; part = Prefix{part.address, part.length - 1}.network()) {
    const Number last_bit = Number{1} << (part.address.width() - part.length);
    widest_.insert({{part.address.v6, part.address.value ^ last_bit}, part.length});
  }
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
