#include "serve/store/address_index.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "catalog/catalog.h"
#include "network/ports.h"

namespace kiln::serve {
namespace {

void read_addresses(const network::Row& port, PortAddresses& addresses) {
  std::ranges::copy(allocated_ips(port), std::back_inserter(addresses.ips));
  for (const auto& [mac, ips] : addresses_of(port)) {
    if (mac) addresses.macs.push_back(*mac);
    for (const Prefix& ip : ips) addresses.ips.push_back(ip.address);
  }
}

template <typename Address>
void insert_sorted(std::vector<Address>& sorted, const std::vector<Address>& addresses) {
  for (const Address& address : addresses) sorted.insert(std::ranges::upper_bound(sorted, address), address);
}

template <typename Address>
void erase_sorted(std::vector<Address>& sorted, const std::vector<Address>& addresses) {
  for (const Address& address : addresses)
    if (const auto at = std::ranges::lower_bound(sorted, address); at != sorted.end() && *at == address)
      sorted.erase(at);
}

bool is_link(const ovsdb::Row& port) {
  return ovsdb::column(port, "type").as_string() == "router";
}

}  // namespace

void UsedAddresses::add(const PortAddresses& port) {
  insert_sorted(ips, port.ips);
  insert_sorted(macs, port.macs);
}

void UsedAddresses::remove(const PortAddresses& port) {
  erase_sorted(ips, port.ips);
  erase_sorted(macs, port.macs);
}

void AddressIndex::update(const Uuid& port) {
  if (const auto old = ports_.extract(port))
    for (const Uuid& network : old.mapped().switches) {
      Switch& known = switches_[network];
      known.used.remove(old.mapped().addresses);
      known.links.erase(port);
      if (known.used.ips.empty() && known.used.macs.empty() && known.links.empty()) switches_.erase(network);
    }
  const RowKind& kind = catalog::logical_switch_port();
  const ovsdb::Row* const row = store_.find(kind.table, port);
  if (row == nullptr) return;
  Port& known = ports_[port];
  known.switches = store_.parents_of(kind, port);
  if (!is_link(*row)) read_addresses({kind, *row}, known.addresses);
  for (const Uuid& network : known.switches)
    if (is_link(*row))
      switches_[network].links.insert(port);
    else
      switches_[network].used.add(known.addresses);
}

void AddressIndex::clear() {
  ports_.clear();
  switches_.clear();
}

PortAddresses AddressIndex::of_port(const Uuid& port) const {
  PortAddresses addresses;
  const ovsdb::Row* const row = store_.find(catalog::logical_switch_port().table, port);
  if (row == nullptr) return addresses;
  const network::Row own(catalog::logical_switch_port(), *row);
  read_addresses(own, addresses);
  const RowKind& peers = catalog::logical_router_port();
  for (const Uuid& peer : is_link(*row) ? store_.named(peers, peer_of(own)) : std::vector<Uuid>())
    read_addresses({peers, *store_.find(peers.table, peer)}, addresses);
  return addresses;
}

UsedAddresses AddressIndex::of_switch(const Uuid& network, const std::set<Uuid>& except) const {
  const auto known = switches_.find(network);
  if (known == switches_.end()) return {};
  UsedAddresses used = known->second.used;
  for (const Uuid& uuid : except)
    if (const auto port = ports_.find(uuid);
        port != ports_.end() && std::ranges::count(port->second.switches, network) > 0)
      used.remove(port->second.addresses);
  for (const Uuid& link : known->second.links)
    if (!except.contains(link)) used.add(of_port(link));
  return used;
}

}  // namespace kiln::serve
