#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/packets/hosts.h"

namespace kiln::checks {

/// Lets ovn-controller send its health checks to the backends of load balancers, and answers them. A backend
/// whose answer does not arrive would get no connections.
class Monitors {
 public:
  /// The arguments must outlive this object.
  Monitors(Testbed& testbed, Hosts& hosts, const Forwarding& forwarding)
      : testbed_(testbed), hosts_(hosts), forwarding_(forwarding) {}

  /// Tries those of the plugged backends that have a monitor for TCP, each once. UDP needs no answer.
  Result<> examine(const std::set<Arrival>& backends);
  /// "" if the backend of this VIP with a health check gets connections.
  std::string why_offline(const Arrival& backend, const Translation& vip) const;

 private:
  Result<> examine_some(const std::map<Arrival, ovsdb::Row>& monitors);
  Result<std::map<Arrival, Frame>> receive_requests(const std::map<Arrival, ovsdb::Row>& monitors);

  Testbed& testbed_;
  Hosts& hosts_;
  const Forwarding& forwarding_;
  std::map<Arrival, std::string> results_;
};

/// The backend that a row of Service_Monitor is about. Its port is null if the network lacks it.
Arrival backend_of(const ovsdb::Row& monitor, const Network& network);

}  // namespace kiln::checks
