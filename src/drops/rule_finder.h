#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"
#include "drops/acl_log.h"
#include "network/model.h"

namespace kiln::drops {

enum class RuleStatus : std::uint8_t {
  configured,
  removed,    ///< kiln manages the ACL, but the configuration no longer has it
  unmanaged,  ///< of another program, or of the network provider
  deleted,    ///< the database has no such ACL now
  unknown,    ///< the configuration has no such ACL, and the database was not read
  ambiguous,  ///< several ACLs write the same log line
};
std::string_view to_string(RuleStatus status);

/// The ACL that logged a packet. The lists have several entries only if it is ambiguous.
struct Rule {
  std::string label;     ///< "web/ingress.drop"; the name in the log if no single ACL is known
  std::string log_name;  ///< "" if it has none
  std::string action;    ///< "drop", "reject", or "would-drop" for a security group in audit mode
  bool is_ingress = false;
  RuleStatus status = RuleStatus::unknown;
  std::vector<std::string> acls = {};    ///< labels
  std::vector<std::string> groups = {};  ///< port groups that hold it
  std::vector<Span> sources = {};
  std::string log_limit = {};  ///< of its meter, such as "100 packets a second"; "" without one
  bool is_stateless = false;   ///< a would-drop rule that also logs replies

  bool is_audit() const { return action == "would-drop"; }
  auto operator<=>(const Rule&) const = default;
};

/// What a log line says about where it comes from.
struct Origin {
  Rule rule;
  const network::Row* port = nullptr;  ///< at which the ACL was applied; null if it is unknown
  const network::Row* on = nullptr;    ///< the switch; null if it is unknown
};

/// Finds the ACL behind a log line. The line has only its name, which may be missing, cut to 63 bytes or
/// shared, so the verdict, the severity and the port decide between equal names.
class RuleFinder {
 public:
  /// The model must outlive it.
  explicit RuleFinder(const network::Model& model);

  /// `ports` are those that the local side of the packet may be. Returns nothing for an allowed packet,
  /// unless a security group in audit mode would have dropped it.
  std::optional<Origin> find(const LoggedPacket& packet, std::vector<const network::Row*> ports);

  /// The labels and log names of all ACLs.
  std::vector<std::string> names() const;
  /// The ACLs that drop or reject packets, and those of security groups in audit mode.
  std::vector<const network::Row*> dropping_acls() const;

 private:
  using Rows = std::vector<const network::Row*>;

  bool applies_to(const network::Row& acl, const network::Row& port);
  void narrow_by_port(bool is_unnamed, Rows& acls, Rows& ports);
  Rule describe(const LoggedPacket& packet, const Rows& acls) const;

  const network::Model& model_;
  std::map<std::string, Rows> by_name_;
  std::map<const network::Row*, std::set<const network::Row*>> members_;  ///< of groups, filled on first use
};

}  // namespace kiln::drops
