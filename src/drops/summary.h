#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/ip.h"
#include "drops/acl_log.h"
#include "drops/port_finder.h"
#include "drops/rule_finder.h"
#include "drops/suggestions.h"
#include "model/spec.h"
#include "network/model.h"

/// The data of `kiln drops`.

namespace kiln::drops {

/// A packet must match one value of each list that is not empty.
struct Filter {
  std::vector<std::string> ports = {};  ///< as sender or receiver: by label, name in OVN, or workload
  std::vector<std::string> groups = {};
  std::vector<std::string> rules = {};
  std::vector<Prefix> addresses = {};  ///< as source or destination

  bool empty() const { return ports.empty() && groups.empty() && rules.empty() && addresses.empty(); }
};

struct RuleDrops {
  Rule rule;
  Tally tally = {};
  std::set<std::string> nodes = {};
};

/// The packets of one rule, sender, receiver and service.
struct Flow {
  std::size_t rule = 0;  ///< an index into Summary::rules
  std::string port;      ///< at which the rule was applied, or "" if that is unknown
  Endpoint from;
  Endpoint to;
  std::string service;
  Tally tally = {};
  std::set<std::string> nodes = {};
};

/// The packets of one port, or of one line of the configuration in all instances of its module.
struct Total {
  std::string name;  ///< "web/web1" or "modules/tenant.toml:12"; "" for all packets without one
  std::uint64_t dropped = 0;
  std::uint64_t would_drop = 0;
  std::set<std::size_t> rules = {};  ///< indexes into Summary::rules
};

/// Lists are sorted by their packets, the most first.
struct Summary {
  std::int64_t since_ms = 0;
  bool is_filtered = false;
  std::vector<std::string> nodes = {};  ///< that were queried
  /// Why packets or names may be missing, by node. Those that concern no node are under "".
  std::map<std::string, std::vector<std::string>> problems = {};
  std::uint64_t dropped = 0;
  std::uint64_t would_drop = 0;
  std::vector<RuleDrops> rules = {};
  std::vector<Total> lines = {};
  std::vector<Total> ports = {};
  std::vector<Flow> flows = {};
  std::vector<Suggestion> suggestions = {};
  /// The ACLs that can drop packets, within the filter's groups and rules.
  std::size_t logging_rules = 0;
  std::vector<std::string> unlogged_rules = {};

  bool is_complete() const { return problems.empty(); }
};

/// `model` has the live rows, or else those of `desired`. Fails if the filter has a name that is neither in
/// the model nor in the logs.
Result<Summary> summarise(const Desired& desired, const network::Model& model,
                          const std::vector<NodeLog>& logs, const Filter& filter);

}  // namespace kiln::drops
