#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/error.h"
#include "checks/first_hop.h"
#include "checks/frame.h"
#include "checks/network.h"
#include "checks/probe.h"
#include "checks/testbed.h"

namespace kiln::checks {

/// The number of hosts that a load balancer can send the probe to; 1 without a load balancer.
std::size_t backends_of(const Probe& probe, const Network& network);

/// Sends probes through a testbed. It plays every host: it resolves next hops, answers ARP and neighbour
/// discovery, and replies to requests.
class Prober {
 public:
  Prober(Testbed& testbed, std::vector<int> source_ports);

  /// One outcome for each probe. `on_progress` receives the number of probes that are done.
  Result<std::vector<Outcome>> run(const std::vector<Probe>& probes,
                                   const std::function<void(std::size_t)>& on_progress);
  /// Repeats the attempt that settled an outcome, with the same source port, and returns how far it got.
  Result<Reached> replay(const Probe& probe, const Outcome& outcome);

 private:
  /// One request and its reply.
  struct Attempt {
    const Probe* probe = nullptr;
    std::size_t hop_number = 0;
    FirstHop hop = {};
    int source_port = 0;  ///< 0: the next free one
    Frame request = {};
    Reached reached = Reached::nothing;
    std::string receiver = {};
    std::string reason = {};
    bool undecided = false;
    bool untranslated = false;
  };
  /// A frame that waits for the address of its next hop.
  struct Waiting {
    Frame frame;
    Attempt* attempt;
  };
  using Neighbour = std::tuple<std::string, int, Ip>;  ///< an interface, a VLAN and an address

  std::optional<Outcome> outcome_without_packets(const Probe& probe) const;
  std::set<std::string> ports_for(const Probe& probe) const;
  std::vector<Attempt> attempts_for(const Probe& probe) const;
  static Outcome combine(const std::vector<Attempt>& attempts);
  static std::vector<Sent> distinct(const std::vector<Attempt>& attempts, Verdict verdict);

  Result<> send_round(const std::vector<Attempt*>& attempts);
  Result<> send_until_conclusive(std::vector<Attempt*> attempts);
  Result<> exchange(const std::vector<Attempt*>& attempts);
  Result<> await_controller(const Wire::Receive& receive);
  void transmit(const FirstHop& hop, Frame frame, Attempt& attempt);

  void on_frame(const std::string& interface, const Frame& frame);
  void on_solicitation(const std::string& interface, const Frame& frame);
  void on_advertisement(const std::string& interface, const Frame& frame);
  void on_request(const std::string& interface, const Frame& frame, Attempt& attempt);
  void on_reply(const std::string& interface, const Frame& frame, Attempt& attempt);

  Testbed& testbed_;
  const Network& network_;
  std::vector<int> source_ports_;
  std::size_t used_ports_ = 0;
  bool had_fixed_ports_ = false;  ///< in the last round
  std::uint32_t last_id_ = 0;
  std::map<std::uint32_t, Attempt*> in_flight_;
  std::map<Neighbour, Mac> neighbours_;
  std::map<Neighbour, std::vector<Waiting>> waiting_;
  bool router_is_learning_ = false;  ///< It has just been told a neighbour's address.
  bool controller_answered_ = false;
};

}  // namespace kiln::checks
