#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/prefix_set.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/model.h"

/// The ports and addresses that the endpoints of rules and checks stand for in the configuration.

namespace kiln::config {

/// The ports that `@group`, `switch/*`, `switch/port` or a workload names. Nothing if it is not defined.
std::optional<std::vector<const RowSpec*>> find_ports(const Desired& desired, const std::string& text);

/// True for `outside`, unless a workload has that name.
bool names_outside(const Desired& desired, const std::string& text);

/// What an endpoint is called after the `moved` that renames it, or "".
std::string renamed_endpoint(const Desired& desired, const std::string& text);

/// The rows of the address set that `$name` names: two if it has both IP versions, and none if it is not
/// defined.
std::vector<const RowSpec*> find_sets(const Desired& desired, const std::string& text);
/// The IP addresses and networks in these rows.
PrefixSet networks_in(const std::vector<const RowSpec*>& sets);

class EndpointNetworks {
 public:
  /// Both must outlive this object.
  EndpointNetworks(const Desired& desired, const network::Model& model) : desired_(desired), model_(model) {}

  /// Empty if the endpoint is not defined. The addresses that ports share are left out.
  const PrefixSet& of(const std::string& text);
  /// True if the endpoints of the rule include the address.
  bool is_peer_of(const SecurityRule& rule, const Ip& ip);

 private:
  PrefixSet find(const std::string& text) const;
  PrefixSet outside() const;

  const Desired& desired_;
  const network::Model& model_;
  std::map<std::string, PrefixSet> known_;
};

}  // namespace kiln::config
