#pragma once

#include "base/diag.h"
#include "model/spec.h"

namespace kiln::config {

/// What some keys of the file stand for, as rows and bridges that have the place of that key: `switch` of a
/// router port, `bgp` of a node, `uplink` of a router. Errors say where the file has one of that name
/// already.
void expand(Desired& desired, Diags& diags);

/// Adds such rows.
class Expansion {
 public:
  Expansion(Desired& desired, Diags& diags) : desired_(desired), diags_(diags) {}

  Desired& desired() { return desired_; }
  /// The key that asks for what is added from now on.
  void at(Span span) { span_ = std::move(span); }
  void add(const RowKind& kind, const std::string& key,
           std::vector<std::pair<const char*, RowValue>> values = {});
  void add_bridge(NodeSpec& node, BridgeSpec bridge);

 private:
  void report_taken(const std::string& what, const Span& other);

  Desired& desired_;
  Diags& diags_;
  Span span_;
};

void expand_bgp(Expansion& to);
void expand_uplinks(Expansion& to);

}  // namespace kiln::config
