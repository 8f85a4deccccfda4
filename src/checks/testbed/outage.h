#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "base/uuid.h"
#include "checks/paths/failover.h"
#include "checks/paths/gateways.h"
#include "checks/paths/network.h"
#include "ovsdb/client.h"
#include "sandbox/start.h"

namespace kiln::checks {

/// Lets a real chassis fail in a sandbox, so that OVN decides where its gateways go.
///
/// One further chassis stands for all stopped nodes. ovn-controller takes or keeps a gateway only while it
/// has a BFD session with some other chassis, so a witness stands for the other nodes that stay up.
class Outage {
 public:
  /// The references are to the sandbox, and to its southbound and Open vSwitch databases.
  Outage(const sandbox::Sandbox& sandbox, ovsdb::Client& southbound, ovsdb::Client& local,
         std::vector<AffectedGateway> gateways);

  /// Starts the further chassis. ovn-northd must run afterwards, to add them to the HA chassis groups.
  Result<> start_chassis(const sandbox::Installation& ovn, const Chassis& chassis);

  /// Waits until each gateway is on its preferred chassis, kills the stopped chassis, and waits for OVN to
  /// react. Afterwards no further chassis runs, and no gateway that works depends on BFD. ovn-northd must be
  /// paused. `settle` returns once the sandbox's ovn-controller has nothing left to do.
  Result<Failover> run(const Network& network, const std::function<Result<>()>& settle);

 private:
  struct Binding {
    std::string chassis;
    std::optional<Uuid> group;
  };

  Result<> start_and_connect(const sandbox::Installation& ovn, const Chassis& chassis);
  Result<Failover> fail_over(const Network& network, const std::function<Result<>()>& settle);
  Result<> check_further_chassis(Duration patience = {}) const;
  Result<> read_state();
  void drop_gateways_without_bindings();
  bool is_on(const AffectedGateway& gateway, const char* chassis) const;
  bool survivors_have_gateways() const;
  Result<> change_groups(const ovsdb::Mutation& mutation);
  Result<> await_preferred_chassis();
  Result<> release_from_bfd();
  Result<> wait_until(const std::string& what, const std::function<Result<bool>()>& is_ready);
  std::vector<GatewayChange> changes(const Network& network) const;

  const sandbox::Sandbox& sandbox_;
  ovsdb::Client& southbound_;
  ovsdb::Client& local_;
  std::vector<AffectedGateway> gateways_;
  std::optional<sandbox::FurtherChassis> stopped_;
  std::optional<sandbox::FurtherChassis> witness_;

  // As of the last read_state().
  std::map<std::string, Uuid> chassis_;       ///< by name
  std::map<std::string, Binding> bindings_;   ///< of gateways, by logical port
  std::map<std::string, bool> has_bfd_with_;  ///< by tunnel endpoint
};

}  // namespace kiln::checks
