#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/diag.h"
#include "model/spec.h"
#include "network/model.h"

namespace kiln::config {

struct LiveAddresses;

/// What some keys of the file stand for, as rows and bridges that have the place of that key: `switch` of a
/// router port, `bgp` of a node, `uplink` of a router. Errors say where the file has one of that name
/// already.
void expand(Desired& desired, const LiveAddresses& live, Diags& diags);

/// Adds such rows.
class Expansion {
 public:
  Expansion(Desired& desired, Diags& diags) : desired_(desired), diags_(diags) {}

  Desired& desired() { return desired_; }
  Diags& diags() { return diags_; }
  /// How the rows are connected. It may miss the rows that were added since the last next_step().
  const network::Model& model() { return model_ ? *model_ : model_.emplace(desired_); }
  void next_step() { model_.reset(); }
  /// The rows of a kind, to change.
  Rows& rows(const RowKind& kind) { return desired_.rows[kind.name].change(); }
  /// The key that asks for what is added from now on, and RowSpec::origin for it.
  void at(Span span, SharedText origin = {}) {
    span_ = std::move(span);
    origin_ = std::move(origin);
  }
  /// Returns the new row. If the key is taken, it reports that and returns null.
  RowSpec* add(const RowKind& kind, const std::string& key, RowValues values = {});
  /// Turns on the log of an ACL. A meter keeps a flood of packets from overloading ovn-controller; each ACL
  /// has its own rate.
  void log(RowSpec& acl, const char* severity);
  /// Sets a key of a row, unless the user did.
  void set_default(RowSpec& row, const char* key, RowValue value);
  /// Adds a name to a list of a row, unless the list has it. Between two calls, nothing else may change that
  /// list.
  void append(RowSpec& row, const char* key, const std::string& name);
  /// Adds the options that the user did not set, and records them in Desired::default_settings.
  void set_default_options(RowSpec& row, const TextMap& options);
  /// Ask this before each change that came with a version of the defaults.
  bool has_defaults(int version);
  void add_bridge(NodeSpec& node, BridgeSpec bridge);

 private:
  void report_taken(const std::string& what, const Span& other);

  Desired& desired_;
  Diags& diags_;
  std::optional<network::Model> model_;
  Span span_;
  SharedText origin_;
  /// The names in each list that append() has changed.
  std::map<std::pair<const RowSpec*, std::string_view>, std::set<std::string>> lists_;
};

void expand_bgp(Expansion& to);
void expand_uplinks(Expansion& to);
/// Completes the routers that have an uplink or a subnet. Their ports must be wired.
void expand_router_defaults(Expansion& to);
/// Gives each workload its default addresses, gateways and MTU. The switches' router ports must be wired.
void complete_workloads(Desired& desired);

}  // namespace kiln::config
