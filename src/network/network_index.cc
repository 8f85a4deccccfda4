#include "network/network_index.h"

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "base/ip.h"

namespace kiln::network {
NetworkIndex::NetworkIndex(std::vector<Prefix> entries) : entries_(std::move(entries)) {
  for (std::size_t position = 0; position < entries_.size(); ++position) {
    const auto& [address, prefix_length] = entries_[position];
    lengths_.emplace(address.v6, prefix_length);
    networks_.emplace(Prefix{address, prefix_length}.network(), position);
  }
}

const std::vector<std::size_t>& NetworkIndex::inside(const Prefix& network) {
  const auto [index, is_new] = members_.try_emplace({network.address.v6, network.length});
  for (std::size_t position = 0; is_new && position < entries_.size(); ++position)
    if (const Ip& address = entries_[position].address; address.v6 == network.address.v6)
      index->second[Prefix{address, network.length}.network()].push_back(position);
  return index->second[network.network()];
}

std::optional<std::size_t> NetworkIndex::first_containing(const Ip& address) const {
  std::optional<std::size_t> first;
  for (const auto& [v6, prefix_length] : lengths_) {
    if (v6 != address.v6) continue;
    const auto found = networks_.find(Prefix{address, prefix_length}.network());
    if (found != networks_.end() && (!first || found->second < *first)) first = found->second;
  }
  return first;
}

}  // namespace kiln::network
