#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/row.h"
#include "model/security_group.h"
#include "model/spec.h"
#include "network/row.h"
#include "planner/access/address_owners.h"

/// Rules and rows as the inline tables that a user would write.

namespace kiln::planner {

/// Whether a text with double quotes may become a literal string.
enum class Quotes : std::uint8_t { readable, basic };

/// `{ from = "@app", tcp = 5432 }`. `side` is "ingress" or "egress".
std::string rule_text(std::string_view side, const SecurityRule& rule, Quotes quotes = Quotes::readable);

/// The values of a row that affect access, by key and in TOML.
using WrittenValues = std::map<std::string, std::string>;
WrittenValues written_values(const network::Row& row);
WrittenValues written_values(const UplinkSpec& uplink);
/// `{ action = "drop", match = "ip" }`
std::string inline_table(const WrittenValues& values);

/// Recovers the rules of security groups from their ACLs in the database.
class RuleReader {
 public:
  explicit RuleReader(const Desired& desired);

  /// Null if the port group is not that of a security group.
  const SecurityGroupSpec* group_of(const std::string& port_group) const;

  /// `name` is the last part of the ACL's key. Returns nothing if no rule has such a match. A long rule has
  /// only the start of its peers in the name, so its addresses are named only if the group still names them.
  std::optional<SecurityRule> read(const SecurityGroupSpec& group, std::string_view name,
                                   const network::Row& acl) const;

 private:
  std::string with_slash(const std::string& peer) const;
  std::string peer_of_set(const std::string& name) const;
  std::vector<std::string> named_peers(const SecurityGroupSpec& group, std::string_view name,
                                       const std::vector<std::string>& constants) const;

  const Desired& desired_;
  std::map<std::string, const SecurityGroupSpec*> groups_;  ///< by port group
  mutable std::optional<OwnerIndex> owners_;
};

}  // namespace kiln::planner
