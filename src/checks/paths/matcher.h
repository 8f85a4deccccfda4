#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "checks/paths/network.h"
#include "checks/probes/classes.h"
#include "match/expression.h"
#include "match/fields.h"

/// Evaluates OVN matches. Verdicts never come from here: this finds the rules that deserve a closer look.

namespace kiln::checks {

/// The logical ports that `inport` or `outport` can be.
struct PortChoice {
  std::vector<const Port*> hosts = {};
  bool link = false;  ///< any port that leads to a router or a physical network
  bool is_any = false;
};

/// What is known about a packet. Unless `values` says otherwise, it is unicast.
struct Packet {
  match::Protocols protocols = 0;
  /// The possible values of fields, by their names in a match. A field that is missing can have any value.
  std::map<std::string, std::vector<Number>, std::less<>> values = {};
  PortChoice inport = {};
  PortChoice outport = {};
};

class Matcher {
 public:
  /// The network must outlive this object.
  explicit Matcher(const Network& network) : network_(network) {}

  /// False only if the match is false for all values that the packet can have.
  bool may_match(const match::Expression& expression, const Packet& packet, bool negated = false) const;
  /// True only if the match is true for all values that the packet can have.
  bool must_match(const match::Expression& expression, const Packet& packet, bool negated = false) const;
  /// False only if the match cannot be true for `one` and false for `other`, where each field that is unknown
  /// in both has the same value in both.
  bool may_match_only(const match::Expression& expression, const Packet& one, const Packet& other,
                      bool negated = false) const;
  /// The same as may_match() and must_match(), for one comparison.
  bool may_hold(const match::Comparison& comparison, const Packet& packet, bool negated) const;
  bool must_hold(const match::Comparison& comparison, const Packet& packet, bool negated) const;
  /// The result of a comparison for one value of its field.
  bool holds(const match::Comparison& comparison, Number value) const;
  /// The elements of an address set, which may be that of a port group.
  const std::vector<Pattern>& address_set(const std::string& name) const;

 private:
  bool names_link(const match::Constant& constant) const;

  const Network& network_;
  mutable std::map<std::string, std::vector<Pattern>> address_sets_;
  mutable std::set<std::string> links_;  ///< ports, and `@` with the name of each group that contains one
  mutable bool has_links_ = false;
};

}  // namespace kiln::checks
