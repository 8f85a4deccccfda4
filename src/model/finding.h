#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/diag.h"
#include "model/id.h"

namespace kiln {

/// Whether waiting helps against a trouble.
enum class Passing {
  soon,         ///< daemons that have lost each other look for each other
  after_steps,  ///< only on a host where kiln has just done something, or for which it has written rows
  by_hand       ///< somebody has made it so
};

/// From best to worst.
enum class Health : std::uint8_t {
  pass,
  warn,     ///< it works now, but the next fault or change can cause an outage
  unknown,  ///< it could not be inspected, which never counts as healthy
  fail,     ///< it does not work
};

inline const char* to_string(Health health) {
  return health == Health::pass   ? "PASS"
         : health == Health::warn ? "WARN"
         : health == Health::fail ? "FAIL"
                                  : "UNKNOWN";
}

/// Something that is wrong with a deployment. Plan, apply, status, doctor, audit and the metrics all report
/// this type; a mistake in the text of a configuration is a Diag.
struct Finding {
  ResourceId resource = {};   ///< empty if it is about no resource of the configuration
  HostName host = {};         ///< kCluster: no single host's
  std::string evidence = {};  ///< with the daemons' own words where they have any
  std::string fix = {};
  Passing passing = Passing::soon;
  Span place = {};  ///< the line of the configuration, for a problem of a logical network
  Health severity = Health::fail;
  std::string subject = {};  ///< for people: "n2", "OVN_Southbound", "port web-web1"
  std::string slug = {};     ///< of the rule or check that found it

  /// The evidence with its place.
  std::string text() const { return evidence + (place.known() ? " (" + place.text() + ')' : ""); }
  Diag diag() const {
    return {severity == Health::fail ? Severity::error : Severity::warning, slug, evidence, place, {}, fix};
  }
  bool operator==(const Finding&) const = default;
};

/// Somebody else's, and no trouble by itself: a row that has no mark of this deployment, or what others have
/// set on one of kiln's.
struct Beside {
  std::string kind;      ///< one of several: "ACL", "logical switch"
  std::string text;      ///< which, and what it does: "of ls1: allow-related, priority 1000, to-lport, ip4"
  bool on_ours = false;  ///< on an object of kiln's
  ResourceId may_stop = {};  ///< that object, where packets of its can be kept or led elsewhere; else nothing
  bool operator==(const Beside&) const = default;
};

/// A change to the traffic that is admitted, in the terms of the configuration.
struct AccessChange {
  enum class Effect {
    opens,   ///< may admit traffic that was denied; also where kiln cannot tell
    closes,  ///< admits nothing that was denied
  };
  Effect effect = Effect::opens;
  std::string subject;  ///< "security group t17-db"
  std::string key;      ///< "ingress"
  /// The old and the new value, or the elements that a list loses and gains. Empty if there are none.
  std::vector<std::string> before;
  std::vector<std::string> after;
  Span span;
  std::vector<ResourceId> resources;  ///< the changes of the plan that it describes completely
  bool operator==(const AccessChange&) const = default;
};

/// The objects that an address or a network belongs to. Two instances' addresses correspond if they have the
/// same relation to objects that differ only in the name of the instance.
struct AddressOwner {
  std::vector<std::string> names;  ///< "t07-web"
  std::string relation;            ///< "/24 at offset 0 of a /24 subnet"
  bool operator==(const AddressOwner&) const = default;
};

/// " (kiln.toml:12)", or "" if the place is not known.
inline std::string place_suffix(const Span& place) {
  return place.known() ? " (" + place.text() + ')' : "";
}

/// "northd/n1 on n1: ovn-northd is paused"
inline std::string to_text(const Finding& trouble) {
  return trouble.resource.text() + " on " + trouble.host + ": " + trouble.text();
}

}  // namespace kiln
