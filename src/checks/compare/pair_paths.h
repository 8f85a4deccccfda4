#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checks/paths/analysis.h"
#include "checks/paths/forwarding.h"
#include "checks/probes/classes.h"
#include "checks/probes/probe.h"

namespace kiln::checks {

/// Everything by which the rows on some paths tell the port numbers of one protocol apart.
struct PortTests {
  std::set<const match::Leaf*> leaves = {};
  std::set<int> translated = {};  ///< the ports of VIPs and of their backends
  /// A rule makes kiln vary the source port of UDP to the DNS port. That may pass a drop which the rows make
  /// certain (dns_responder.h).
  bool varies_dns_source = false;
  bool is_complete = true;  ///< false if a path was too long to follow

  /// Stands for the tests of the whole network.
  static PortTests unknown() { return {.is_complete = false}; }
  void add(const PortTests& other);
  auto operator<=>(const PortTests&) const = default;
};

/// All that packets of any service may pass between two ends.
class PairPath {
 public:
  /// Only the ends of the probe and the address of its `via` count. `analysis` must outlive this object.
  PairPath(const Analysis& analysis, const Probe& probe);

  const Probe& probe() const { return probe_; }
  const std::vector<Course>& courses() const { return courses_; }
  /// False if no service can arrive through this first hop, whatever the rules say.
  bool may_arrive(std::size_t first_hop) const;
  /// True if a request that may arrive passes a switch with DNS records and `to-lport` ACLs.
  bool has_dns_responder() const;
  /// True if a probe on this path may arrive from the port of DNS, although the rules drop it.
  bool has_dns_bypass(Probe probe) const;
  /// False only if the rule matches no request, reply or ARP of any protocol on it.
  bool may_match(const Rule& rule) const;
  const PortTests& port_tests(Protocol protocol) const;

 private:
  void add_rules(Protocol protocol, bool is_request, PortTests& tests) const;
  void add_translations(Protocol protocol, PortTests& tests) const;

  const Analysis* analysis_;
  Probe probe_;
  std::vector<Course> courses_;
  mutable std::vector<bool> may_arrive_;
  mutable std::map<Protocol, PortTests> port_tests_;
};

/// The classes of all port numbers for each set of tests. Many pairs of ends have the same.
class PortClasses {
 public:
  /// `distinctions` must outlive this object. It has the classes for tests that are not complete.
  explicit PortClasses(const Distinctions& distinctions) : distinctions_(distinctions) {}

  /// The result lives as long as this object. ICMP has one class without ranges.
  const std::vector<PortClass>& of(Protocol protocol, const PortTests& tests);

 private:
  const Distinctions& distinctions_;
  std::map<std::pair<Protocol, PortTests>, std::vector<PortClass>> classes_;
};

}  // namespace kiln::checks
