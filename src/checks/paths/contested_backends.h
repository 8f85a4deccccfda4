#pragma once

#include <string>
#include <vector>

#include "checks/paths/forwarding.h"
#include "network/gateways.h"

namespace kiln::checks {

/// At a gateway port, each VIP has a flow in `lr_out_undnat` that matches only the packets of its backends.
/// With `skip_snat`, that flow does not reverse the DNAT. If load balancers with and without that option
/// share a backend, two flows of one priority match, and Open vSwitch applies either.
class ContestedBackends {
 public:
  explicit ContestedBackends(const Network& network);

  /// Describes one whose packets are on this course, or returns "".
  std::string on(const Course& course, const Probe& probe) const;
  /// False only if on() finds none for any service.
  bool may_be_on(const Course& course) const;

 private:
  struct Entry {
    const network::Row* gateway_port;
    Via backend;  ///< without a port, it has all protocols
    Protocol protocol;
    std::string text;
  };

  void add_rivals(const Translation& vip, const Via& backend, const network::Gateway& gateway,
                  const Network& network);

  std::vector<Entry> entries_;
};

}  // namespace kiln::checks
