#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/prefix_set.h"
#include "checks/paths/network.h"
#include "checks/probes/classes.h"
#include "checks/probes/probe.h"
#include "model/traffic.h"

/// From the words in `from`, `to` and `except` to the ends of probes.

namespace kiln::checks {

/// The ends that some selectors name.
struct Side {
  std::set<End> ends;
  /// Addresses of inner subnets, which are outside hosts for the ends whose routers do not reach them.
  std::vector<Ip> overlapping;
  std::set<std::string> without_address;  ///< ports
  std::vector<std::string> problems;
  bool has_wildcard = false;
  bool has_any_family = false;  ///< It has `outside` or an address set, of which one IP version suffices.

  /// Returns false if the selector names none of the ends.
  bool remove(const Selector& selector, const Network& network);
};

class Endpoints {
 public:
  /// `distinctions` supplies the outside addresses, and may be null if no selector is a network or `*`. With
  /// `is_denial`, a port stands for every address that its host can use.
  Endpoints(const Network& network, const Distinctions* distinctions, bool is_denial)
      : network_(network), distinctions_(distinctions), is_denial_(is_denial) {}

  Side resolve(const std::vector<std::string>& texts, bool is_source) const;

 private:
  void add_address(const Ip& ip, bool is_source, Side& side) const;
  bool add_ports(const Selector& selector, const PrefixSet& networks, Side& side) const;
  bool add_translations(const Selector& selector, const PrefixSet& networks, Side& side) const;
  bool add_outside(const Selector& selector, const PrefixSet& networks, Side& side) const;

  const Network& network_;
  const Distinctions* distinctions_;
  bool is_denial_;
};

bool selects(const Selector& selector, const Network& network, const Port& port);
/// The address or network that a selector names, if it is one.
std::optional<Prefix> prefix_in(const Selector& selector);
/// The translations that `load-balancer/NAME` or `floating-ip/ADDRESS` names.
std::vector<const Translation*> translations_named_by(const Selector& selector, const Network& network);
/// The problem of a check that names an unused address of a subnet.
std::string no_port_has(const Ip& ip);

}  // namespace kiln::checks
