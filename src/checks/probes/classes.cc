#include "checks/probes/classes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/paths/network.h"
#include "checks/probes/columns.h"
#include "match/expression.h"
#include "match/parse.h"
#include "network/ports.h"
#include "network/translations.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

/// Divides the cubes, so that each lies either inside or outside of the pattern.
void split_cubes(const Pattern& pattern, std::vector<Pattern>& cubes) {
  for (std::size_t at = 0, count = cubes.size(); at < count; ++at) {
    Pattern cube = cubes[at];
    if (((cube.value ^ pattern.value) & cube.mask & pattern.mask) != 0) continue;
    for (Number open = pattern.mask & ~cube.mask; open != 0; open &= open - 1) {
      const Number bit = open & (~open + 1);
      cube.mask |= bit;
      cubes.push_back({cube.value | (~pattern.value & bit), cube.mask});
      cube.value |= pattern.value & bit;
    }
    cubes[at] = cube;
  }
}

/// The least value of the cube that is not below `least`.
std::optional<Number> first_in_cube(const Pattern& cube, Number least, int width) {
  int bit = width - 1;
  while (bit >= 0 && (((least ^ cube.value) & cube.mask) >> bit & 1) == 0) --bit;
  if (bit < 0) return least;
  if ((cube.value >> bit & 1) != 0) return (least & ~low_bits(bit + 1)) | (cube.value & low_bits(bit + 1));
  const Number filled = least | cube.mask | low_bits(bit + 1);
  if (filled == low_bits(width)) return std::nullopt;
  return ((filled + 1) & ~cube.mask) | cube.value;
}

/// The addresses in `hairpin_snat_ip`.
std::set<Ip> hairpin_sources(const Network& network) {
  std::set<Ip> sources;
  for (const Translation& vip : network.translations())
    if (const Ip source = vip.hairpin_source(); source != vip.outer.ip) sources.insert(source);
  return sources;
}

/// The columns and options of a port that can change what happens to its packets.
std::string port_traits(const Network& network, const Port& port, const Ip& ip) {
  static const std::set<std::string> kHarmless{"hostname",     "iface-id-ver", "qos_burst",
                                               "qos_max_rate", "qos_min_rate", "requested-tnl-key"};
  const ovsdb::Row& row = network.table("Logical_Switch_Port").at(port.uuid);
  const std::vector<std::string> addresses = network::address_entries({catalog::logical_switch_port(), row});
  const std::vector<std::string> security = ovsdb::column(row, "port_security").as_strings();
  const std::optional<HostAddress> address = port.address(ip);
  if (!address) return "absent";
  std::string traits =
      fmt::format("{} {} {} {} {} {} {} {} {} {}", port.on.text(), fmt::join(port.groups, ","),
                  text_in(row, "type"), port.node, ovsdb::column(row, "enabled").as_bool().value_or(true),
                  std::ranges::count(addresses, "unknown"),
                  std::ranges::any_of(addresses, [&](const std::string& text) { return text.contains(' '); }),
                  security.empty()        ? "open"
                  : security == addresses ? "secured"
                                          : port.label,
                  address->subnet ? address->subnet->text() : "", address->mtu.value_or(0));
  traits += ' ' + text_in(row, "parent_name");
  if (!port.allowed.empty() || address->routes) traits += port.allowed.empty() ? " routes" : ' ' + port.label;
  for (const HostRoute& route : address->routes.value_or(std::vector<HostRoute>()))
    traits += ' ' + route.prefix.text() + ' ' + route.gateway.value_or(Ip{}).text();
  for (const HostAddress& other : port.addresses) traits += ' ' + other.subnet.value_or(Prefix{}).text();
  for (const char* const name : {"dhcpv4_options", "dhcpv6_options"})
    for (const Uuid& uuid : ovsdb::column(row, name).as_uuids()) traits += ' ' + uuid.text();
  for (const Setting& setting : settings_of("Logical_Switch_Port", row))
    if (setting.of == ColumnClass::unsupported) traits += ' ' + setting.name;
  for (const auto& [key, value] : ovsdb::column(row, "options").as_string_map())
    if (!kHarmless.contains(key)) traits += ' ' + key + '=' + value;
  // Ports of different tenants can share an address.
  for (const Port* const owner : network.owners(ip))
    if (owner != &port) traits += " shared with " + owner->label;
  return traits;
}

}  // namespace

Number number_of(const match::Bits& bits) {
  // Shifting a bitset is slow. It keeps its lowest word first.
  const auto words = std::bit_cast<std::array<std::uint64_t, 2>>(bits);
  return Number{words[1]} << 64U | words[0];
}

std::optional<AddressPattern> parse_address_pattern(const std::string& text) {
  if (const auto prefix = Prefix::parse(text))
    return AddressPattern{prefix->address.width(), {prefix->address.value, prefix->mask()}};
  const std::size_t slash = text.find('/');
  const std::string value = text.substr(0, slash);
  const std::string mask = slash == std::string::npos ? "" : text.substr(slash + 1);
  if (const auto mac = parse_mac(value))
    return AddressPattern{48, {*mac, parse_mac(mask).value_or(~Mac{0} >> 16)}};
  if (const auto ip = Ip::parse(value), bits = Ip::parse(mask); ip && bits)
    return AddressPattern{ip->width(), {ip->value, bits->value}};
  return std::nullopt;
}

void Partition::add(const std::vector<Pattern>& patterns, std::string text) {
  for (const Pattern& pattern : patterns)
    sets_[pattern.mask][pattern.value & pattern.mask].push_back(texts_.size());
  texts_.push_back(std::move(text));
}

void Partition::add(const match::Leaf& leaf, const std::string& text) {
  using match::Operator;
  const match::BitRange bits = leaf.bits.value_or(match::BitRange{0, width_ - 1});
  const Number all = low_bits(bits.high - bits.low + 1);
  std::vector<Pattern> patterns;
  std::vector<std::string> written;
  if (leaf.op == Operator::none) patterns.push_back({0, all << bits.low});
  for (const match::Constant& constant : leaf.constants) {
    if (!constant.numeric()) continue;
    const Number value = number_of(constant.value);
    if (leaf.op == Operator::less || leaf.op == Operator::greater_equal)
      add_below(value, bits.low, bits.high);
    else if (leaf.op == Operator::greater || leaf.op == Operator::less_equal)
      add_below(value + 1, bits.low, bits.high);
    else
      patterns.push_back(
          {value << bits.low, (constant.mask ? number_of(*constant.mask) & all : all) << bits.low});
    if (!text.empty()) written.emplace_back(constant.range.in(text));
  }
  constexpr std::size_t kMostNamed = 8;
  const std::string name = written.size() > kMostNamed
                               ? fmt::format("{} and {} more", written.front(), written.size() - 1)
                               : join(written, ", ");
  add(patterns, leaf.bits ? "" : name);
}

void Partition::add_below(Number limit, int low, int high) {
  const int size = high - low + 1;
  std::vector<Pattern> patterns;
  for (int bit = 0; bit < size; ++bit)
    if ((limit >> bit & 1) != 0)
      patterns.push_back({(limit ^ Number{1} << bit) << low, (low_bits(size) & ~low_bits(bit)) << low});
  add(patterns);
}

std::vector<std::size_t> Partition::signature(Number value) const {
  std::vector<std::size_t> ids;
  for (const auto& [mask, values] : sets_)
    if (const auto found = values.find(value & mask); found != values.end())
      ids.insert(ids.end(), found->second.begin(), found->second.end());
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
  return ids;
}

std::optional<std::vector<Number>> Partition::samples() const {
  constexpr std::size_t kMostCubes = 20'000;
  constexpr std::size_t kMostSteps = 2'000'000;
  const Number all = low_bits(width_);
  std::vector<Number> found;
  // The first address of a network comes last, because it reads as the network and not as a host.
  for (const Number offset : {Number{1}, Number{0}})
    for (const auto& [mask, values] : sets_)
      for (const auto& [value, ids] : values) {
        found.push_back((value + offset) & all);
        found.push_back(((value | ~mask) + 1 + offset) & all);
      }
  // Prefixes divide the values into intervals, and masks with gaps divide each interval into cubes.
  std::set<Number> starts{0};
  std::vector<Pattern> cubes{{}};
  for (const auto& [mask, values] : sets_)
    for (const auto& [value, ids] : values) {
      if (const Number free = all & ~mask; (free & (free + 1)) == 0)
        starts.insert({value, ((value | ~mask) + 1) & all});
      else
        split_cubes({value, mask & all}, cubes);
      if (cubes.size() > kMostCubes) return std::nullopt;
    }
  if (cubes.size() == 1) return found;
  if (cubes.size() * starts.size() > kMostSteps) return std::nullopt;
  for (auto start = starts.begin(); start != starts.end(); ++start)
    for (const Pattern& cube : cubes) {
      const Number last = std::next(start) == starts.end() ? all : *std::next(start) - 1;
      const std::optional<Number> first = first_in_cube(cube, *start, width_);
      if (!first || *first > last) continue;
      // The first may be the address of a network.
      if (const auto second = *first < last ? first_in_cube(cube, *first + 1, width_) : std::nullopt;
          second && *second <= last)
        found.push_back(*second);
      found.push_back(*first);
    }
  return found;
}

std::vector<PortClass> Partition::port_classes(const std::vector<PortRange>& ranges) const {
  // Each pattern consists of aligned blocks, whose size is the lowest bit of its mask.
  std::set<int> starts;
  int step = 1 << width_;
  for (const auto& [mask, values] : sets_) {
    const int free = static_cast<int>(low_bits(width_) & ~mask);
    const int block = (free + 1) & ~free;
    if (block != free + 1) step = std::min(step, block);
    for (const auto& [value, ids] : values)
      starts.insert({static_cast<int>(value), static_cast<int>(value) + block});
  }
  std::vector<PortClass> classes;
  std::map<std::vector<std::size_t>, std::size_t> positions;
  for (const PortRange& range : ranges)
    for (int first = range.first, last = 0; first <= range.last; first = last + 1) {
      const auto next = starts.upper_bound(first);
      last = std::min({range.last, first | (step - 1), next == starts.end() ? range.last : *next - 1});
      const auto [found, is_new] =
          positions.try_emplace(signature(static_cast<Number>(first)), classes.size());
      if (is_new) classes.push_back({first});
      std::vector<PortRange>& members = classes[found->second].ranges;
      if (!members.empty() && members.back().last == first - 1)
        members.back().last = last;
      else
        members.push_back({first, last});
    }
  return classes;
}

std::string Partition::describe(Number value) const {
  std::string text;
  for (const auto& [mask, values] : sets_)
    if (const auto found = values.find(value & mask); mask != 0 && found != values.end())
      for (const std::size_t id : found->second)
        if (!texts_[id].empty()) text = texts_[id];
  return text;
}

Distinctions::Distinctions(std::vector<const Network*> networks) : networks_(std::move(networks)) {
  for (const char* const reserved :
       {"0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::/8", "fe00::/7"})
    add_addresses({reserved}, "");
  for (const Network* const network : networks_) {
    add_rows(*network);
    add_translations(*network);
  }
  for (const Network* const network : networks_) add_group_addresses(*network);
}

Distinctions Distinctions::refined(const std::vector<Prefix>& prefixes) const {
  Derived kept = std::exchange(derived_, {});
  Distinctions copy = *this;
  derived_ = std::move(kept);
  for (const Prefix& prefix : prefixes) copy.add(prefix);
  return copy;
}

void Distinctions::add(const Prefix& prefix) {
  add_addresses({prefix.text()}, prefix.network().text());
}

void Distinctions::add_addresses(const std::vector<std::string>& texts, const std::string& name) {
  std::map<Partition*, std::vector<Pattern>> patterns;
  for (const std::string& text : texts)
    for (const auto parsed = parse_address_pattern(text); Partition* const partition : {&ip4_, &ip6_, &mac_})
      if (parsed && parsed->width == partition->width()) patterns[partition].push_back(parsed->pattern);
  for (const auto& [partition, set] : patterns) partition->add(set, name);
}

Partition* Distinctions::partition_of(const std::string& field) {
  const auto is_one_of = [&](std::initializer_list<const char*> names) {
    return std::ranges::any_of(names, [&](const char* name) { return field == name; });
  };
  if (is_one_of({"ip4.src", "ip4.dst", "arp.spa", "arp.tpa"})) return &ip4_;
  if (is_one_of({"ip6.src", "ip6.dst", "nd.target"})) return &ip6_;
  if (is_one_of({"eth.src", "eth.dst", "arp.sha", "arp.tha", "nd.sll", "nd.tll"})) return &mac_;
  if (is_one_of({"tcp.src", "tcp.dst"})) return &tcp_;
  return is_one_of({"udp.src", "udp.dst"}) ? &udp_ : nullptr;
}

void Distinctions::add_match(const std::string& text) {
  const match::Parsed parsed = match::parse(text);
  if (!parsed.expression) return;  // OVN ignores the row too
  for (const match::Leaf& leaf : match::leaves(*parsed.expression)) {
    if (Partition* const partition = partition_of(leaf.field)) partition->add(leaf, text);
    for (const match::Constant& constant : leaf.constants) {
      if (constant.kind == match::Constant::Kind::string) named_ports_.insert(constant.name);
      if (constant.kind == match::Constant::Kind::address_set) named_sets_.insert(constant.name);
    }
  }
}

void Distinctions::add_rows(const Network& network) {
  for (const char* const table : {"ACL", "Logical_Router_Policy", "QoS", "NAT"})
    for (const auto& [uuid, row] : network.table(table))
      if (const std::string text = text_in(row, "match"); !text.empty()) add_match(text);
  for (const auto& [uuid, row] : network.table("Address_Set"))
    add_addresses(network::address_entries({catalog::address_set(), row}), '$' + text_in(row, "name"));
  for (const auto& [table, name] :
       {std::pair("Logical_Router_Static_Route", "ip_prefix"), std::pair("NAT", "logical_ip")})
    for (const auto& [uuid, row] : network.table(table))
      for (const std::string& text : ovsdb::column(row, name).as_strings())
        if (const auto prefix = Prefix::parse(text)) add(*prefix);
  for (const network::Row& port : network.model().all(catalog::logical_router_port()))
    for (const Prefix& own : networks_of(port)) add(own);
  for (const Route& route : network.routes()) add_addresses({route.next_hop.text()}, route.next_hop.text());
  for (const Prefix& subnet : network.inner_subnets()) add(subnet);
  std::set<Prefix> told;  // the networks that hosts have routes for
  for (const auto& [label, port] : network.ports()) {
    for (const AllowedAddresses& entry : port.allowed) add(entry.prefix);
    for (const HostAddress& address : port.addresses)
      for (const HostRoute& route : address.routes.value_or(std::vector<HostRoute>()))
        told.insert(route.prefix);
    for (const HostAddress& address : port.addresses)
      if (address.subnet) told.insert(*address.subnet);
  }
  for (const Prefix& prefix : told)
    if (prefix.length > 0) add(prefix);
  std::vector<std::string> taken;
  for (const Ip& ip : network.own_addresses()) taken.push_back(ip.text());
  for (const Ip& ip : hairpin_sources(network)) taken.push_back(ip.text());
  add_addresses(taken, "");
}

/// An outside host can have the address of a group's member that is behind another router.
void Distinctions::add_group_addresses(const Network& network) {
  for (const std::string& name : named_sets_) {
    const std::optional<match::GroupSet> set = match::group_set_named(name);
    if (!set) continue;
    std::vector<std::string> members;
    for (const Ip& ip : network.group_addresses(set->group))
      if (ip.v6 == set->v6) members.push_back(ip.text());
    add_addresses(members, '$' + name);
  }
}

void Distinctions::add_translations(const Network& network) {
  for (const Translation& translation : network.translations()) {
    Partition& ports = translation.protocol == Protocol::udp ? udp_ : tcp_;
    std::map<int, std::vector<std::string>> backends;
    for (const Via& inner : translation.inner) backends[inner.port].push_back(inner.ip.text());
    backends[translation.outer.port].push_back(translation.outer.ip.text());
    for (const auto& [port, ips] : backends) {
      add_addresses(ips, "");
      if (port != 0) ports.add({{static_cast<Number>(port), low_bits(ports.width())}});
    }
  }
}

std::string Distinctions::signature(const End& end, const Network& network) const {
  std::string text =
      fmt::format("{} {}", end.ip.v6, fmt::join(addresses(end.ip.v6).signature(end.ip.value), ","));
  const auto found = network.ports().find(end.port);
  if (found == network.ports().end()) return text;
  const Port& port = found->second;
  if (const auto number = numbers_.find({end.port, end.ip}); number != numbers_.end())
    text += fmt::format(" #{}", number->second);
  return fmt::format("{} {} {} {} {}", text, port_traits(network, port, end.ip),
                     named_ports_.contains(port.name) ? port.name : "", end.ip.is_link_local(),
                     fmt::join(mac_.signature(port.address(end.ip).value_or(HostAddress{}).mac), ","));
}

std::size_t Distinctions::class_of(const End& end, const Network& network) const {
  const auto [known, is_new] = derived_.classes.try_emplace({&network, end});
  std::map<std::string, std::size_t>& numbers = derived_.by_signature;
  if (is_new) known->second = numbers.try_emplace(signature(end, network), numbers.size()).first->second;
  return known->second;
}

std::vector<PortClass> Distinctions::port_classes(Protocol protocol,
                                                  const std::vector<PortRange>& ranges) const {
  return (protocol == Protocol::udp ? udp_ : tcp_).port_classes(ranges);
}

std::vector<int> Distinctions::source_ports() const {
  std::map<std::pair<std::vector<std::size_t>, std::vector<std::size_t>>, std::vector<int>> classes;
  for (int port = kEphemeralPorts.first; port <= kEphemeralPorts.last; ++port)
    classes[{tcp_.signature(static_cast<Number>(port)), udp_.signature(static_cast<Number>(port))}].push_back(
        port);
  return std::ranges::max_element(classes, {}, [](const auto& each) { return each.second.size(); })->second;
}

const std::optional<std::vector<Number>>& Distinctions::samples(bool v6) const {
  if (!derived_.samples.contains(v6)) derived_.samples[v6] = addresses(v6).samples();
  return derived_.samples.at(v6);
}

/// The first and last address of each subnet, and the addresses that stand for a backend.
const std::set<Ip>& Distinctions::unusable_addresses() const {
  if (derived_.unusable) return *derived_.unusable;
  std::set<Ip>& unusable = derived_.unusable.emplace();
  for (const Network* const network : networks_) {
    unusable.merge(hairpin_sources(*network));
    std::set<Prefix> subnets = network->inner_subnets();
    for (const auto& [uuid, each] : network->switches())
      for (const RouterLink& link : each.routers) subnets.insert(link.networks.begin(), link.networks.end());
    for (const Prefix& subnet : subnets)
      if (const Ip first = subnet.network().address; subnet.length < first.width() - 1)
        unusable.insert({first, {first.v6, first.value | low_bits(first.width() - subnet.length)}});
  }
  return unusable;
}

std::vector<Ip> Distinctions::one_of_each_class(const std::function<bool(const Ip&)>& is_wanted) const {
  const std::set<Ip>& unusable = unusable_addresses();
  std::vector<Ip> found;
  for (const char* const usual : {"198.51.100.77", "2001:db8:ffff::77"}) {
    const Ip first = Ip::parse(usual).value_or(Ip{});
    std::vector<Number> candidates = samples(first.v6).value_or(std::vector<Number>());
    candidates.insert(candidates.begin(), first.value);
    std::set<std::vector<std::size_t>> seen;
    for (const Number value : candidates)
      if (const Ip ip{first.v6, value}; ip.is_unicast() && !unusable.contains(ip) && is_wanted(ip) &&
                                        seen.insert(addresses(ip.v6).signature(value)).second)
        found.push_back(ip);
  }
  return found;
}

const std::vector<Ip>& Distinctions::outside_addresses() const {
  if (derived_.outside) return *derived_.outside;
  return derived_.outside.emplace(one_of_each_class([&](const Ip& ip) {
    return std::ranges::all_of(networks_, [&](const Network* network) { return network->is_outside(ip); });
  }));
}

const std::vector<Ip>& Distinctions::overlapping_addresses() const {
  if (derived_.overlapping) return *derived_.overlapping;
  std::vector<Ip> found = one_of_each_class([&](const Ip& ip) {
    return !std::ranges::all_of(networks_, [&](const Network* network) { return network->is_outside(ip); }) &&
           std::ranges::none_of(networks_, [&](const Network* network) {
             return network->is_translated(ip) || !network->physical_owners(ip).empty();
           });
  });
  std::ranges::stable_partition(
      found, [&](const Ip& ip) { return !networks_.front()->own_addresses().contains(ip); });
  return derived_.overlapping.emplace(std::move(found));
}

std::vector<Ip> Distinctions::further_addresses(const Port& port, const Network& network) const {
  std::vector<Ip> found;
  if (port.link_local) found.push_back(*port.link_local);
  const auto is_free = [&](const Ip& ip) {
    return std::ranges::count(network.owners(ip), port.on, &Port::on) == 0 &&
           std::ranges::none_of(network.switches().at(port.on).routers, [&](const RouterLink& link) {
             return network.is_address_of_router(link.router, ip);
           });
  };
  for (const AllowedAddresses& entry : port.allowed) {
    const Ip& first = entry.prefix.address;
    if (entry.prefix == Prefix::of(first)) {
      if ((first.is_unicast() || first.is_link_local()) && is_free(first)) found.push_back(first);
      continue;
    }
    // No reply would come back to another address, unless a route leads to it through the port.
    std::ranges::copy(one_of_each_class([&](const Ip& ip) {
                        const std::optional<HostAddress> address =
                            entry.prefix.contains(ip) ? port.address(ip) : std::nullopt;
                        const auto leads_here = [&](const Route& route) {
                          return route.prefix.contains(ip) && port.address(route.next_hop).has_value();
                        };
                        const auto is_next_hop = [&](const HostRoute& route) { return route.gateway == ip; };
                        return address && is_free(ip) &&
                               std::ranges::none_of(address->routes.value_or(std::vector<HostRoute>()),
                                                    is_next_hop) &&
                               ((address->subnet && address->subnet->contains(ip)) ||
                                std::ranges::any_of(network.routes(), leads_here));
                      }),
                      std::back_inserter(found));
  }
  return found;
}

std::string Distinctions::describe_outside(const Ip& ip) const {
  const std::string text = addresses(ip.v6).describe(ip.value);
  return text.empty() ? "outside" : "outside (" + text + ')';
}

}  // namespace kiln::checks
