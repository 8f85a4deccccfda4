#include "serve/store/address_index.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "resources/nb/rows.h"

namespace kiln::serve {
namespace {

void read_addresses(const ovsdb::Row& row, PortAddresses& addresses) {
  std::vector<std::string> entries{
      ovsdb::column(row, "external_ids").at(resources::kAllocatedKey).value_or("")};
  for (const char* name : {"addresses", "dynamic_addresses", "networks", "mac"})
    std::ranges::move(ovsdb::column(row, name).as_strings(), std::back_inserter(entries));
  for (const std::string& entry : entries)
    for (const std::string& word : split(entry, ' '))
      if (const std::optional<Mac> mac = parse_mac(word))
        addresses.macs.push_back(*mac);
      else if (const std::optional<Prefix> prefix = Prefix::parse(word))
        addresses.ips.push_back(prefix->address);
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
  if (!is_link(*row)) read_addresses(*row, known.addresses);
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
  read_addresses(*row, addresses);
  if (!is_link(*row)) return addresses;
  const RowKind& peers = catalog::logical_router_port();
  for (const Uuid& peer : store_.named(peers, ovsdb::column(*row, "options").at("router-port").value_or("")))
    read_addresses(*store_.find(peers.table, peer), addresses);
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
