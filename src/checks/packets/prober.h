#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/packets/hosts.h"
#include "checks/packets/monitors.h"
#include "checks/packets/one_sided.h"
#include "checks/paths/forwarding.h"
#include "checks/probes/columns.h"
#include "checks/probes/probe.h"
#include "checks/testbed/testbed.h"
#include "network/gateways.h"

namespace kiln::checks {

/// Decides which attempts cover a probe, sends them, and repeats those that were lost for no known reason.
class Prober {
 public:
  Prober(Testbed& testbed, const Forwarding& forwarding, const UnsupportedSettings& unsupported,
         std::vector<int> source_ports);

  /// One outcome for each probe. A denial with Outcome::unexplained has only one witness so far.
  /// `on_progress` receives the number of probes that are done.
  Result<std::vector<Outcome>> run(const std::vector<Probe>& probes,
                                   const std::function<void(std::size_t)>& on_progress);
  /// Repeats one attempt, packet by packet, and returns how far it got. `shows_drop` is true if the caller
  /// has seen a rule drop the lost packet, so that no router was waiting for a neighbour.
  Result<Reached> replay(const Probe& probe, const Sent& sent, const Hosts::AfterPacket& after_packet,
                         const std::function<bool()>& shows_drop);
  Result<> release_claims() { return hosts_.release_claims(); }

 private:
  /// A first hop of a probe, as the rows describe it.
  struct Way {
    FirstHop hop;
    bool is_open = true;  ///< false if the rows show that the request cannot arrive
    std::size_t choices = 1;
    bool has_one_balancer = false;  ///< each choice leads to another target
    bool has_backends = false;
    std::string doubt = {};     ///< why its result may not hold on the hosts
    bool doubts_denial = true;  ///< false if only a success may not
    FirstArrivals arrivals = {};
    /// For a closed way: Course::drops_way_to_target, and how many rows it passes. The highest is shown.
    std::pair<bool, std::size_t> rank = {};
    std::unique_ptr<const RequestAddresses> addresses = {};  ///< see Attempt::addresses
  };
  struct Trial {
    std::size_t position = 0;  ///< of the probe
    const Probe* probe = nullptr;
    std::vector<Way> ways = {};
    std::vector<std::vector<Claim>> claims = {};  ///< each assignment of the shared addresses on its ways
    std::optional<Claim> unassigned = {};
    std::vector<Attempt> attempts = {};
    bool teaches = false;  ///< it is the first for one of Course::physical_neighbours
    std::set<std::pair<Arrival, const Translation*>> backends = {};  ///< of load balancers with health checks
    std::set<std::string> assumptions = {};
  };

  std::optional<Outcome> outcome_without_packets(const Probe& probe) const;
  std::optional<Outcome> prepare(Trial& trial, std::set<std::string>& labels);
  void note_balancers(const Course& course, Way& way, Trial& trial) const;
  void note_tracking(const Course& course, Way& way, const Probe& probe) const;
  void note_redirection(const Course& course, Way& way, Trial& trial) const;
  void avoid_source_ports(const Course& course);
  bool is_open(const Course& course) const;
  void add_attempts(Trial& trial) const;
  Result<> decide(std::span<Trial> trials, const std::function<void(std::size_t)>& on_progress);
  Result<> repeat_lost(std::span<Trial> trials);
  Result<> judge_long_paths(const std::set<Attempt*>& attempts);
  void judge_backends(const Trial& trial, Outcome& outcome) const;
  static Outcome combine(const Trial& trial);
  static void list_attempts(const Trial& trial, Outcome& outcome);

  Result<> send(const std::vector<Attempt*>& attempts);
  Result<> send_round(std::vector<Attempt*> attempts, const Hosts::AfterPacket& after_packet = {});

  Testbed& testbed_;
  const Forwarding& forwarding_;
  const Network& network_;
  Hosts hosts_;
  std::map<const network::Row*, const network::Row*> one_way_switches_ =
      switches_that_track_one_way(network_.model());
  OneSided one_sided_{testbed_, forwarding_.rules()};
  Monitors monitors_{testbed_, hosts_, forwarding_};
  const UnsupportedSettings& unsupported_;
  std::vector<int> source_ports_;           ///< ascending
  std::set<std::pair<Uuid, Ip>> resolved_;  ///< Course::physical_neighbours of all probes so far
  std::size_t used_ports_ = 0;
  /// The last round had fixed source ports, or was sent by an earlier user of the testbed.
  bool may_track_any_port_ = true;
};

}  // namespace kiln::checks
