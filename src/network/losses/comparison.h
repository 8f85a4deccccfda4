#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "network/losses/losses.h"
#include "network/ways.h"

/// What the files that find losses share. `old` is a row of the earlier version, and `now` one of the later.

namespace kiln::network {

/// Switches and routers of the earlier version that are connected to each other.
struct Region {
  std::vector<const Row*> members;
  bool is_in_use = false;  ///< it has a guest or an active gateway
};

/// A destination that a router no longer reaches.
struct LostWay {
  std::string what;  ///< "its next hop 203.0.113.1"
  std::string cause;
  const Row* port;  ///< by which packets left the router
};

class Comparison {
 public:
  Comparison(const Version& earlier, const Version& later, const Usage& given);

  const Version& before;
  const Version& after;
  const Usage& usage;
  Ways old_ways{before.model};
  Ways new_ways{after.model};
  Losses found;
  std::set<const Row*> cut_off;  ///< the ports that have lost their binding, an address or their gateway
  std::set<std::pair<const Row*, const Row*>> moved_whole;  ///< switches whose guests all move to one other

  /// The same row in the later version, or null.
  const Row* later(const Row& old) const { return after.model.find(*old.kind, old.uuid); }
  /// The rows that are updated, moved or deleted, and those that refer to one.
  const std::set<const Row*>& changed() const { return changed_; }
  bool have_chassis_changed() const { return have_chassis_changed_; }
  bool creates(const RowKind& kind);
  /// The regions in use in which anything has changed.
  std::vector<Region*> changed_regions();
  Region& region_of(const Row& old);

  /// The guest of a port that works.
  std::optional<Guest> guest_on(const Row& old) const;
  bool has_guest(const Row& old_switch);
  /// The port that the guest is bound to afterwards, or null.
  const Row* next_port(const Row& old, const Guest& guest) const;
  /// False if the way is dead, or ends at a port without a guest. It may be of either version.
  bool arrives(const Way& way) const;
  /// True for a next hop outside OVN to which the router, of either version, has sent nothing so far.
  bool is_untried(const Row& router, const Ip& hop, const Neighbour& neighbour);
  /// The first guest in `network` that the one router reaches and the other does not. If there is none,
  /// other hosts in that network count as `others` says.
  enum class Others : unsigned char { ignored, need_any_way, need_same_next_hop };
  std::optional<LostWay> lost_way(const Row& old, const Row& now, const Prefix& network, Others others);
  /// The guests of the region that have an address in the network and keep it; by default one of each switch.
  std::vector<std::pair<Ip, const Row*>> guests_in(const Region& region, const Prefix& network,
                                                   bool wants_all = false);
  /// Why the rules find that a row of this version cannot work, or "".
  const std::string& problem_of(const Version& version, const Row& row);

  std::string port_subject(const Row& old) const;
  std::string router_subject(const Row& old) const { return "router/" + usage.name_of(old); }
  /// Adds a loss of a guest. A connection needs it if it passes the port, and `also` if that is not null.
  Loss& lose(const Row& old_port, std::string what, std::string cause, const Row* also = nullptr);
  Loss& lose(std::string subject, std::string what, std::string cause, std::vector<Uuid> path = {});
  /// Adds a name to the impact "`start` 2 `noun`s".
  void list(const std::string& start, const std::string& noun, std::string name);
  Losses take() &&;

 private:
  void add_referrers(const std::set<const RowKind*>& kinds);

  std::set<const Row*> changed_;
  bool have_chassis_changed_ = false;
  std::deque<Region> regions_;
  std::map<const Row*, Region*> region_of_;
  std::map<const Row*, bool> has_guest_;
  std::map<const RowKind*, bool> creates_;
  std::map<const Version*, std::map<const Row*, std::string>> problems_;
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> impacts_;
};

/// The physical networks of a switch, such as "public" or "trunk, VLAN 20".
std::set<std::string> physical_networks_of(const Model& model, const Row& on);
/// False if the switch has a physical network that the chassis is known not to map. "" is any chassis.
bool is_mapped(const Version& version, const Row& on, const std::string& chassis);
/// The reason, if is_mapped() is false.
std::string why_unmapped(const Version& version, const Row& on, const std::string& chassis);

void add_port_losses(Comparison& comparison);
void add_node_losses(Comparison& comparison);
void add_name_losses(Comparison& comparison);
void add_filter_losses(Comparison& comparison);
void add_router_losses(Comparison& comparison);
void add_translation_losses(Comparison& comparison);
void add_shared_address_losses(Comparison& comparison);

}  // namespace kiln::network
