#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/uuid.h"
#include "checks/packets/prober.h"
#include "checks/packets/traced_packet.h"
#include "checks/paths/rules.h"
#include "checks/probes/probe.h"
#include "checks/testbed/testbed.h"

namespace kiln::checks {

/// Finds the northbound rows that a probe's packets passed.
///
/// It sends the probe again, and reads the flows that the packets left in the datapath. Those contain the
/// real results of connection tracking, NAT and load balancing. `ofproto/trace` lists the OpenFlow rules
/// behind each flow, a rule's cookie identifies a logical flow, and that names its row.
class Explainer {
 public:
  Explainer(Testbed& testbed, Prober& prober, const Forwarding& forwarding)
      : testbed_(testbed), prober_(prober), forwarding_(forwarding) {}

  /// Sets `outcome.path`. If the second attempt ends differently, the verdict becomes `unknown`.
  Result<> explain(const Probe& probe, Outcome& outcome);
  /// Does the same, and returns the ACLs and policies that OVN applied to the request and the reply.
  Result<std::vector<AclHit>> applied_acls(const Probe& probe, Outcome& outcome);

 private:
  struct LogicalFlow {
    std::string stage;
    std::uint32_t hint = 0;
    std::string actions;
  };
  using RowId = std::pair<std::string, Uuid>;  ///< a table and a row

  /// A flow in which a packet enters the datapath of a chassis.
  struct Entry {
    std::size_t chassis = 0;
    std::string key;
    bool has_crossed = false;  ///< it comes from another chassis
  };
  /// A packet on its way.
  struct Position {
    AclHit seen;  ///< a copy is added to the hits for each ACL
    const RowId* datapath = nullptr;
  };

  Result<> prepare();
  Result<> note_entries(std::size_t chassis, bool has_crossed);
  Result<> follow(const Entry& entry, const End& sender, const End& receiver, Position& position,
                  std::vector<Hop>& hops, std::vector<AclHit>& hits);
  Result<std::vector<std::string>> dump_flows(std::size_t chassis);
  Result<const LogicalFlow*> logical_flow(std::uint32_t cookie);
  PortChoice port_of_route(std::string_view actions);
  PortChoice port_of_admission(const LogicalFlow& flow);
  PortChoice router_port(const std::string& name);
  std::optional<Uuid> acting_nat(const LogicalFlow& flow, const Uuid& router, const Uuid& hinted);
  Hop drop_at(const RowId& row, std::string reason) const;
  void add_hop(const LogicalFlow& flow, const RowId& datapath, const End& sender, const End& receiver,
               std::vector<Hop>& hops);

  Testbed& testbed_;
  Prober& prober_;
  const Forwarding& forwarding_;
  bool prepared_ = false;
  bool lacks_next_hop_ = false;   ///< a router of the present conversation has asked for one
  std::vector<Entry> entries_;    ///< of the present packet, in its order
  std::vector<Uuid> flow_uuids_;  ///< sorted
  std::map<std::uint32_t, LogicalFlow> flows_;
  std::map<std::string, Port> router_ports_;  ///< that an AclHit refers to; each has only its name
  std::map<std::uint64_t, RowId> datapaths_;  ///< by tunnel key
  std::map<std::uint32_t, RowId> rows_;       ///< by the first four bytes of the UUID
  /// The routers and NAT rules that have translated the present conversation.
  std::vector<std::pair<Uuid, Uuid>> translations_;
};

}  // namespace kiln::checks
