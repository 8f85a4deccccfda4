#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/paths/first_hop.h"
#include "checks/paths/forwarding.h"
#include "checks/probes/probe.h"
#include "checks/testbed/testbed.h"
#include "network/frame.h"

namespace kiln::checks {

/// For each host and address that a way of a probe has led to, the source port and TTL of the first attempt.
using FirstArrivals = std::map<std::pair<std::string, Via>, std::pair<int, int>>;

/// The addresses that a request may have on its way, before and after each translation.
struct RequestAddresses {
  SmallSet<Ip, 3> sources;
  SmallSet<Via, 2> destinations;
  bool keeps_source_port = true;
};

/// One conversation of a probe, and what became of it.
struct Attempt : Sent {
  const Probe* probe = nullptr;
  FirstHop hop = {};
  /// If it is set, the attempt ends as a duplicate at a host that another has reached.
  FirstArrivals* arrivals = nullptr;
  /// They tell it from other attempts with its source port. Null if they are unknown, or if it has a port of
  /// its own.
  const RequestAddresses* addresses = nullptr;
  bool is_duplicate = false;
  Via client = {};  ///< the source of the request, as its target saw it
  std::string reason = {};
  std::string answer = {};
  bool is_undecided = false;
  std::string doubt = {};  ///< why the attempt is undecided if it succeeds
  std::optional<Proviso> proviso = {};
  std::string assumption = {};  ///< see Outcome::assumptions
  /// It failed, and something besides the loss shows why: a refusal, or its arrival at another host.
  bool is_explained = false;
  bool is_elsewhere = false;        ///< the request reached another host than the target
  bool is_unresolved = false;       ///< a router asked a link for the request's own destination
  std::string other_receiver = {};  ///< with `is_elsewhere`

  /// Gives the reason why it goes no further.
  void end(bool as_undecided, std::string why);
  bool succeeded() const { return reached == Reached::source_again; }
  bool is_lost() const { return !succeeded() && !is_duplicate; }
};

/// True for an echo request that no host and no translation takes.
bool may_ping_router(const Probe& probe, const Network& network);

/// Plays every host of a testbed, and the physical routers: it resolves next hops, answers ARP and neighbour
/// discovery, and carries each conversation to its end.
class Hosts {
 public:
  /// Is called when nothing more can happen to a packet, before the next one is sent.
  using AfterPacket = std::function<Result<>(const Frame& sent)>;

  Hosts(Testbed& testbed, const Forwarding& forwarding);

  /// Runs attempts that have the same claims at the same time.
  Result<> play(const std::vector<Attempt*>& attempts, const AfterPacket& after_packet = {});
  /// Gives each shared address back to its first holder, as other users of the testbed expect.
  Result<> release_claims() { return take({}); }
  /// True if a router was told a neighbour's address in the last play(). It loses or delays packets then.
  bool router_was_learning() const { return router_is_learning_; }
  /// True if one router has asked for the address of another since that was last taken. No host sees the
  /// answer. A question that a router has kept asking for several repeats no longer counts.
  bool has_questions_between_routers() const { return !open_questions_.empty(); }
  bool take_questions_between_routers();

 private:
  struct Packet {
    FirstHop hop;
    Frame frame;
  };
  struct Conversation {
    Attempt* attempt = nullptr;
    Frame request = {};
    Packet last = {};  ///< the latest that one of its ends has sent
    int corrections = 0;
    int forwardings = 0;
  };
  using Neighbour = std::tuple<std::string, int, Ip>;  ///< an interface, a VLAN and an address

  Result<> take(const std::vector<Claim>& claims);
  bool has_address(const Port& port, const Ip& ip) const;
  std::size_t most_controller_passes() const;
  Result<> run_until_quiet();
  Result<> await_controller(const Wire::Receive& receive);
  void send(Packet packet, Conversation& conversation);
  void transmit(const Packet& packet, Conversation& conversation);
  bool exceeds_mtu(const std::string& interface, const Ip& own, int size, const Attempt& attempt) const;

  bool fits_cable(const std::string& interface, const Frame& frame);
  Mac router_behind(const std::string& interface, const Frame& frame) const;
  void on_frame(const std::string& interface, const Frame& frame);
  void on_question_of_router(const Frame& frame);
  void on_solicitation(const std::string& interface, const Frame& frame);
  void on_advertisement(const std::string& interface, const Frame& frame);
  bool forward(const Frame& frame, Conversation& conversation);
  void on_refusal(const Frame& frame, Conversation& conversation);
  void on_client_packet(const std::string& interface, const Port* port, const Frame& frame,
                        Conversation& conversation);
  void answer(const std::string& interface, const Port* port, const Frame& frame, Conversation& conversation);
  void on_server_packet(const std::string& interface, const Port* port, const Frame& frame,
                        Conversation& conversation);

  Testbed& testbed_;
  const Forwarding& forwarding_;
  const Network& network_;
  std::vector<Claim> claims_;
  std::uint16_t last_id_ = 0;
  std::map<std::uint16_t, Conversation> conversations_;
  std::map<Neighbour, Mac> neighbours_;
  std::map<Neighbour, std::vector<std::pair<Packet, Conversation*>>> waiting_;
  bool is_stepwise_ = false;
  std::vector<Conversation*> held_;  ///< whose `last` waits for AfterPacket
  bool router_is_learning_ = false;
  bool has_solicited_ = false;  ///< a host has asked for a neighbour in this play()
  std::chrono::steady_clock::time_point last_solicitation_;  ///< the end of the last such play()
  std::set<std::pair<Mac, Ip>> open_questions_;              ///< who has asked for what
  std::map<std::pair<Mac, Ip>, int> taken_questions_;        ///< how often, since the last move of a port
  std::map<std::string, int> cable_limits_;                  ///< the largest IP packet, by interface
  int moves_ = 0;                                            ///< see Testbed::moves()
  std::uint16_t knock_port_ = 0;       ///< of the latest packet that ovn-controller must reject
  std::map<int, std::size_t> knocks_;  ///< the chassis that have not done that yet, by that port
};

}  // namespace kiln::checks
