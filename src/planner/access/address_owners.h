#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ip.h"
#include "model/finding.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "network/model.h"

namespace kiln::planner {

/// A plan with more updates than this is compared by its values alone, which is faster.
inline constexpr std::size_t kMostComparedUpdates = 5000;

/// The IP addresses and networks in a text, without their port numbers. They point into the text.
std::vector<std::string_view> addresses_in(std::string_view text);

/// AddressOwner::relation of an address of a port.
inline constexpr const char* kPortRelation = "port";

/// The addresses in the values of a row's change. Ports and DNS records name their ports, so they have none.
std::vector<std::string> referenced_addresses(const Change& change);

/// The value of Plan::address_owners, for a plan that has its access changes.
std::map<std::string, AddressOwner> address_owners(const Plan& plan, const Desired& desired);

/// Finds the objects of a configuration that an address belongs to.
class OwnerIndex {
 public:
  explicit OwnerIndex(const Desired& desired);

  /// Nothing for an address that nobody has, or that is in a subnet of several switches.
  std::optional<AddressOwner> owner_of(const Prefix& prefix);
  /// "web/web1" for the address of a port, "web/*" for a subnet, otherwise "".
  std::string selector_of(const Prefix& prefix);

 private:
  /// Switches or router ports, by network. The row is null if several have that network.
  using Subnets = std::map<Prefix, const RowSpec*>;

  const Subnets::value_type* subnet_around(const Prefix& prefix) const;
  const RowSpec* port_with(const Prefix& prefix);

  std::unique_ptr<network::Model> model_;
  Subnets subnets_;
  std::map<Ip, AddressOwner> hosts_;  ///< of routers and load balancers
};

}  // namespace kiln::planner
