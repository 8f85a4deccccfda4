#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/option_flag.h"
#include "network/model.h"
#include "network/row.h"

/// The order in which OVN evaluates ACLs, and what they do (ovn-nb(5), table ACL).
///
/// A packet passes the stages of a switch one after the other. In each, lower tiers come first, and higher
/// priorities first within a tier. The first ACL that matches decides: a drop ends the packet, an allow ends
/// only its stage, and a `pass` only its tier.

namespace kiln::network {

enum class Stage : std::uint8_t { from_port, from_port_after_lb, to_port };

/// The place of an ACL in that order.
struct Rank {
  Stage stage = Stage::from_port;
  std::int64_t tier = 0;
  std::int64_t priority = 0;

  /// A key that sorts in the order of evaluation.
  auto order() const { return std::tuple(stage, tier, -priority); }
  /// True if OVN always evaluates this one first, in the same stage. Of two equal ones it may take either.
  bool precedes(const Rank& other) const { return stage == other.stage && order() < other.order(); }
};
Rank rank_of(const Row& acl);

/// For the action of an ACL or a router policy, or the verdict in a log.
inline bool is_drop(std::string_view action) {
  return action == "drop" || action == "reject";
}
inline bool is_allow(std::string_view action) {
  return action.starts_with("allow");
}
inline bool drops(const Row& filter) {
  return is_drop(filter.text("action"));
}
inline bool allows(const Row& filter) {
  return is_allow(filter.text("action"));
}
/// True if OVN may never evaluate `other` for a packet that `acl` matches. Matches are not compared.
bool may_override(const Row& acl, const Row& other);

/// The ACLs that apply on each switch: its own, and those of the groups that have a port on it.
std::map<const Row*, std::vector<const Row*>> acls_by_switch(const Model& model);

/// The key of NB_Global.options with which a switch that has any ACL drops what no ACL allows, in each stage.
inline constexpr const char* kDefaultDropOption = "default_acl_drop";
inline bool drops_by_default(const Model& model) {
  return turns_on(model.global_option(kDefaultDropOption));
}
/// True if the live rows have that option, or if their configuration sets it.
bool drops_or_will_by_default(const Model& live);

/// "allow, priority 1000, to-lport, ip4"
std::string describe_acl(const Row& acl);

}  // namespace kiln::network
