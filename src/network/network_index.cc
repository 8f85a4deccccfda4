#include "network/network_index.h"

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "base/address.h"

namespace kiln::network {
namespace {

IpInterface enclosing_network(const IpAddress& address, int prefix_length) {
  return {.address = IpInterface{.address = address, .prefix_length = prefix_length}.network(),
          .prefix_length = prefix_length};
}

std::vector<IpInterface> as_interfaces(const std::vector<Prefix>& prefixes) {
  std::vector<IpInterface> interfaces;
  for (const auto& [ip, length] : prefixes) interfaces.push_back({{ip.text(), ip.v6}, length});
  return interfaces;
}

}  // namespace

NetworkIndex::NetworkIndex(const std::vector<Prefix>& entries) : NetworkIndex(as_interfaces(entries)) {}

NetworkIndex::NetworkIndex(std::vector<IpInterface> entries) : entries_(std::move(entries)) {
  for (std::size_t position = 0; position < entries_.size(); ++position) {
    const auto& [address, prefix_length] = entries_[position];
    lengths_.emplace(address.v6, prefix_length);
    networks_.emplace(enclosing_network(address, prefix_length), position);
  }
}

const std::vector<std::size_t>& NetworkIndex::inside(const IpInterface& network) {
  const auto [index, is_new] = members_.try_emplace({network.address.v6, network.prefix_length});
  for (std::size_t position = 0; is_new && position < entries_.size(); ++position)
    if (const IpAddress& address = entries_[position].address; address.v6 == network.address.v6)
      index->second[enclosing_network(address, network.prefix_length)].push_back(position);
  return index->second[enclosing_network(network.address, network.prefix_length)];
}

std::optional<std::size_t> NetworkIndex::first_containing(const IpAddress& address) const {
  std::optional<std::size_t> first;
  for (const auto& [v6, prefix_length] : lengths_) {
    if (v6 != address.v6) continue;
    const auto found = networks_.find(enclosing_network(address, prefix_length));
    if (found != networks_.end() && (!first || found->second < *first)) first = found->second;
  }
  return first;
}

}  // namespace kiln::network
