#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"
#include "match/expression.h"
#include "model/traffic.h"

/// Equivalence classes. Two addresses, ports or port numbers are in one class if no row tells them apart, so
/// a probe of one stands for the others.

namespace kiln::checks {

/// The values whose bits under `mask` equal `value`.
struct Pattern {
  Number value = 0;
  Number mask = 0;
};

/// An element of an address set.
struct AddressPattern {
  int width = 0;  ///< 32, 128 or, for a MAC address, 48
  Pattern pattern;
};
std::optional<AddressPattern> parse_address_pattern(const std::string& text);

Number number_of(const match::Bits& bits);

/// The default range of Linux.
inline constexpr PortRange kEphemeralPorts{32768, 60999};

/// Port numbers that are treated alike.
struct PortClass {
  int sample = 0;
  std::vector<PortRange> ranges = {};
};

/// Partitions the values of one packet field by the sets that they belong to.
class Partition {
 public:
  explicit Partition(int width) : width_(width) {}

  /// Adds one set. `text` names it for people.
  void add(const std::vector<Pattern>& patterns, std::string text = {});
  /// Adds the set of values below `limit`, where only the bits from `low` to `high` count.
  void add_below(Number limit, int low, int high);
  /// Adds the sets that a comparison in the match `text` tells apart.
  void add(const match::Leaf& leaf, const std::string& text = {});
  int width() const { return width_; }

  /// The sets that contain the value. It is equal for the values of one class.
  std::vector<std::size_t> signature(Number value) const;
  /// Values that include at least one of each class. Nothing if masks with gaps make too many classes.
  std::optional<std::vector<Number>> samples() const;
  /// The classes within some ranges, if the field is a port number.
  std::vector<PortClass> port_classes(const std::vector<PortRange>& ranges) const;
  /// The name of the most specific named set that contains the value, or "".
  std::string describe(Number value) const;

 private:
  int width_;
  std::map<Number, std::map<Number, std::vector<std::size_t>>> sets_;  ///< by mask, then by value
  std::vector<std::string> texts_;
};

/// Everything by which the rows of some networks tell packets apart.
class Distinctions {
 public:
  /// The networks must outlive this object.
  explicit Distinctions(std::vector<const Network*> networks);
  /// A copy that also separates the addresses of each prefix from all others.
  Distinctions refined(const std::vector<Prefix>& prefixes) const;

  /// Also separates the ends with different numbers from each other, and from those without one.
  void divide(std::map<End, std::size_t> numbers) {
    numbers_ = std::move(numbers);
    derived_.classes.clear();
  }

  /// Equal for two ends that the network treats alike.
  std::size_t class_of(const End& end, const Network& network) const;
  /// The same as a text. Unlike class_of(), two threads may call it for different networks.
  std::string signature(const End& end, const Network& network) const;
  std::vector<PortClass> port_classes(Protocol protocol, const std::vector<PortRange>& ranges) const;
  /// Ephemeral ports of one class, so that the choice of a source port cannot change a verdict.
  std::vector<int> source_ports() const;
  /// One address of each class of addresses that are outside of every network.
  const std::vector<Ip>& outside_addresses() const;
  /// One address of each class that some network uses inside, and that an outside host may still have.
  const std::vector<Ip>& overlapping_addresses() const;
  /// A port's link-local address, and one address of each class that it may use besides its own.
  std::vector<Ip> further_addresses(const Port& port, const Network& network) const;
  /// False if there are too many classes of addresses to list them.
  bool is_complete() const { return samples(false) && samples(true); }
  /// "outside", or for example "outside ($offices)".
  std::string describe_outside(const Ip& ip) const;

 private:
  /// What follows from the partitions.
  struct Derived {
    std::map<bool, std::optional<std::vector<Number>>> samples = {};  ///< by Ip::v6
    std::optional<std::set<Ip>> unusable = {};
    std::optional<std::vector<Ip>> outside = {};
    std::optional<std::vector<Ip>> overlapping = {};
    std::map<std::string, std::size_t> by_signature = {};
    std::map<std::pair<const Network*, End>, std::size_t> classes = {};
  };

  const std::set<Ip>& unusable_addresses() const;
  void add(const Prefix& prefix);
  void add_match(const std::string& text);
  void add_addresses(const std::vector<std::string>& texts, const std::string& name);
  void add_rows(const Network& network);
  void add_translations(const Network& network);
  Partition* partition_of(const std::string& field);
  void add_group_addresses(const Network& network);
  const std::optional<std::vector<Number>>& samples(bool v6) const;
  std::vector<Ip> one_of_each_class(const std::function<bool(const Ip&)>& is_wanted) const;
  const Partition& addresses(bool v6) const { return v6 ? ip6_ : ip4_; }

  std::vector<const Network*> networks_;
  Partition ip4_{32};
  Partition ip6_{128};
  Partition mac_{48};
  Partition tcp_{16};
  Partition udp_{16};
  std::set<std::string> named_ports_;  ///< in a match, by their name in the northbound
  std::set<std::string> named_sets_;   ///< the address sets in a match
  std::map<End, std::size_t> numbers_;
  mutable Derived derived_;
};

}  // namespace kiln::checks
