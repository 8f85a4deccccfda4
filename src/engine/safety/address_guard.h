#pragma once

#include <map>
#include <mutex>
#include <set>

#include "engine/engine.h"
#include "network/model.h"
#include "transport/through.h"

namespace kiln::engine {

/// Keeps a plan from writing an address that another writer has taken since the plan was checked. Others
/// write without the lease.
///
/// A transaction that puts an address on a switch is sent with guards on the switch's ports and on the
/// addresses of unmanaged ports and routers. If a guard fails, the rows are read again, and the transaction
/// is repeated unless the rest of the plan would now create a duplicate.
class AddressGuard : public transport::Through {
 public:
  /// `facts` are those that the plan was checked against. `seams`, `plan` and `desired` outlive it.
  AddressGuard(const Seams& seams, const Plan& plan, const Desired& desired, const Facts& facts);

  Result<transport::Outcome> act(const HostName& host, const Action& action, Duration timeout) override;

 private:
  struct Switch {
    ovsdb::Row row;                   ///< with `ports`, as kiln's transactions have left it
    ovsdb::Transaction of_unmanaged;  ///< guards
    bool operator==(const Switch&) const = default;
  };
  struct Claims {
    std::set<Uuid> switches;
    /// The provider guards only the ports of its own switch, which this transaction may leave as they are.
    bool keeps_ports = false;
  };

  Claims claims_of(const ovsdb::Transaction& transaction) const;
  void read(const network::Model& model, const std::set<Uuid>& switches);
  void note_written(const ovsdb::Transaction& transaction);
  Transact guarded(const Transact& transact, const Claims& claims, bool had_turn);
  Result<bool> read_again(const HostName& host, const Claims& claims, Duration timeout);

  const Desired& desired_;
  Random& random_;
  std::mutex mutex_;
  std::vector<const ovsdb::Transaction*> pending_;
  std::map<Uuid, std::set<Uuid>> switches_of_row_;  ///< for rows whose addresses the plan writes
  std::map<Uuid, Uuid> segment_of_;          ///< for a switch that shares its segment: the first of them
  std::map<Uuid, std::set<Uuid>> segments_;  ///< by that first switch
  std::map<Uuid, Switch> switches_;
  bool has_provider_ = false;  ///< the provider's sequence row exists
};

}  // namespace kiln::engine
