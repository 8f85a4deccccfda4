#pragma once

#include <set>
#include <unordered_map>
#include <vector>

#include "base/ip.h"
#include "rows/store.h"

namespace kiln::serve {

/// The addresses of a managed or unmanaged switch port.
struct PortAddresses {
  std::vector<Ip> ips;
  std::vector<Mac> macs;
};

/// The addresses of several ports, sorted. One that two ports have is there twice.
struct UsedAddresses {
  std::vector<Ip> ips;
  std::vector<Mac> macs;

  void add(const PortAddresses& port);
  void remove(const PortAddresses& port);
};

/// The addresses that are in use on each switch.
class AddressIndex {
 public:
  explicit AddressIndex(const rows::RowStore& store) : store_(store) {}

  /// The port has been created, changed or deleted, or it has joined or left a switch.
  void update(const Uuid& port);
  void clear();

  /// A link to a router has the addresses of the router's port.
  PortAddresses of_port(const Uuid& port) const;
  UsedAddresses of_switch(const Uuid& network, const std::set<Uuid>& except) const;

 private:
  struct Port {
    PortAddresses addresses;
    std::vector<Uuid> switches;
  };
  struct Switch {
    UsedAddresses used;
    std::set<Uuid> links;  ///< their addresses are in other rows, and are read when they are needed
  };

  const rows::RowStore& store_;
  std::unordered_map<Uuid, Port> ports_;
  std::unordered_map<Uuid, Switch> switches_;
};

}  // namespace kiln::serve
