#include "checks/probes/endpoints.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <utility>

#include "checks/probes/outside_hosts.h"
#include "config/sugar/endpoints.h"

namespace kiln::checks {
namespace {

/// The ports that a selector may name, by their labels.
std::vector<const Port*> ports_to_search(const Selector& selector, const Network& network) {
  const std::map<std::string, Port>& ports = network.ports();
  const bool is_managed = network.unmanaged_ports(selector).empty();
  if (is_managed && (selector.kind == Selector::Kind::group || selector.kind == Selector::Kind::whole_switch))
    return network.members_of(selector);
  const auto [first, last] = is_managed && selector.kind == Selector::Kind::port
                                 ? ports.equal_range(selector.name)
                                 : std::pair(ports.begin(), ports.end());
  std::vector<const Port*> found;
  for (const auto& [label, port] : std::ranges::subrange(first, last)) found.push_back(&port);
  return found;
}

/// The parents of a virtual port use its addresses.
std::vector<End> ends_of(const Port& port, const Ip& ip) {
  std::vector<End> ends;
  for (const std::string& label : port.parents.empty() ? std::vector{port.label} : port.parents)
    ends.push_back({label, ip});
  return ends;
}

/// True for the row of a further protocol of a load balancer.
bool is_further_row(const network::Row& row, const std::string& balancer) {
  return row.marked_key() == balancer + kProtocolSeparator + row.text("protocol");
}

/// The addresses that an address, a network or an address set names.
PrefixSet networks_in(const Selector& selector, const Network& network) {
  if (selector.kind == Selector::Kind::workload)
    return config::networks_in(config::find_sets(network.desired(), selector.name));
  PrefixSet networks;
  if (const std::optional<Prefix> prefix = prefix_in(selector)) networks.insert(*prefix);
  return networks;
}

/// A port or a workload with that name takes precedence.
bool is_outside(const Selector& selector, const Network& network) {
  return selector.kind == Selector::Kind::workload && selector.name == kOutsideEndpoint &&
         std::ranges::none_of(network.ports(),
                              [&](const auto& port) { return selects(selector, network, port.second); });
}

}  // namespace

bool selects(const Selector& selector, const Network& network, const Port& port) {
  if (network.unmanaged_ports(selector).contains(port.uuid)) return true;
  switch (selector.kind) {
    case Selector::Kind::everything:
      return true;
    case Selector::Kind::group:
      return port.groups.contains(selector.name);
    case Selector::Kind::whole_switch:
      return network.switches().at(port.on).label == selector.name;
    case Selector::Kind::port:
      return port.label == selector.name;
    case Selector::Kind::workload:
      return port.workload == selector.name || port.name == selector.name;
    default:
      return false;
  }
}

std::optional<Prefix> prefix_in(const Selector& selector) {
  const bool has_one = selector.kind == Selector::Kind::address || selector.kind == Selector::Kind::network;
  return has_one ? Prefix::parse(selector.name) : std::nullopt;
}

std::vector<const Translation*> translations_named_by(const Selector& selector, const Network& network) {
  const std::string balancer = selector.load_balancer();
  const std::optional<Ip> floating = Ip::parse(selector.floating_ip());
  const std::string prefix = selector.name.substr(0, selector.name.find('/'));
  std::vector<const Translation*> found;
  if ((balancer.empty() && !floating) ||
      std::ranges::any_of(network.switches(), [&](const auto& each) { return each.second.label == prefix; }))
    return found;
  for (const Translation& translation : network.translations()) {
    const network::Row& row = *translation.row;
    if (translation.is_nat()
            ? translation.outer.ip == floating
            : !balancer.empty() &&
                  (row.marked_key().empty() ? row.name() == balancer || row.alias() == balancer
                                            : row.marked_key() == balancer || is_further_row(row, balancer)))
      found.push_back(&translation);
  }
  return found;
}

std::string no_port_has(const Ip& ip) {
  return ip.text() + " is in the subnet of a switch, but no port has that address";
}

bool Side::remove(const Selector& selector, const Network& network) {
  const PrefixSet networks = networks_in(selector, network);
  const bool takes_outside = is_outside(selector, network);
  std::set<End> named;
  // An address stays while another load balancer has a VIP on it.
  const std::vector<const Translation*> own = translations_named_by(selector, network);
  std::set<Uuid> translators;
  for (const Translation* const translation : own) {
    translators.insert(translation->row->uuid);
    if (std::ranges::all_of(network.translations(), [&](const Translation& other) {
          return other.outer.ip != translation->outer.ip || std::ranges::count(own, &other) > 0;
        }))
      named.insert({"", translation->outer.ip});
  }
  for (const Port* const port : ports_to_search(selector, network))
    for (const HostAddress& address : port->parents.empty() || !selects(selector, network, *port)
                                          ? std::vector<HostAddress>()
                                          : port->addresses)
      for (End& end : ends_of(*port, address.ip)) named.insert(std::move(end));
  // The address of a port stands for its host, whose other addresses follow from that one.
  std::set<std::string> hosts;
  for (const End& end : ends)
    if (!end.port.empty() && !networks.empty() &&
        std::ranges::all_of(network.ports().at(end.port).addresses,
                            [&](const HostAddress& one) { return networks.contains(one.ip); }))
      hosts.insert(end.port);
  const auto is_named = [&](const End& end) {
    return named.contains({end.port, end.ip}) || (end.translator && translators.contains(*end.translator)) ||
           networks.contains(end.ip) || (takes_outside && end.is_outside) ||
           (end.ip.is_link_local() && hosts.contains(end.port)) ||
           (!end.port.empty() && selects(selector, network, network.ports().at(end.port)));
  };
  return std::erase_if(ends, is_named) +
             std::erase_if(overlapping,
                           [&](const Ip& ip) { return takes_outside || networks.contains(ip); }) >
         0;
}

void Endpoints::add_address(const Ip& ip, bool is_source, Side& side) const {
  const std::vector<const Port*> owners = network_.owners(ip);
  const std::vector<const Port*> users = owners.empty() ? network_.users(ip) : owners;
  const bool is_one_address =
      !users.empty() &&
      (owners.size() == 1 ||
       (owners.empty() && std::ranges::count(users, users.front()->on, &Port::on) == std::ssize(users)));
  const bool is_of_router = users.empty() && network_.own_addresses().contains(ip);
  if (is_one_address && (!owners.empty() || is_source || !network_.is_translated(ip)))
    for (const Port* const port : users) side.ends.insert({port->label, ip});
  else if (!ip.is_unicast())
    side.problems.push_back(ip.text() + " is not a routable unicast address");
  else if (!is_source && (is_of_router || (owners.empty() && network_.is_translated(ip))))
    side.ends.insert({"", ip});
  else if (!users.empty())
    side.problems.push_back(fmt::format("both `{}` and `{}` have the address {}: name the port instead",
                                        users.front()->label, users.back()->label, ip.text()));
  else if (is_of_router)
    side.problems.push_back(ip.text() + " belongs to a router or load balancer, so it cannot be a source");
  else
    side.ends.insert(End::outside(ip));
}

bool Endpoints::add_ports(const Selector& selector, const PrefixSet& networks, Side& side) const {
  const bool is_by_name = networks.empty() && (selector.kind == Selector::Kind::port ||
                                               selector.kind == Selector::Kind::workload);
  bool found = false;
  for (const Port* const candidate : ports_to_search(selector, network_)) {
    const Port& port = *candidate;
    // kiln does not see the hosts behind these ports, so it cannot promise that they work.
    const bool leads_elsewhere = port.is_remote || port.is_gateway;
    if (leads_elsewhere && !is_by_name && (!is_denial_ || port.addresses.empty())) continue;
    const bool is_named = selects(selector, network_, port);
    if (is_named && port.addresses.empty()) side.without_address.insert(port.label);
    found = found || is_named;
    std::vector<Ip> ips;
    for (const HostAddress& address : port.addresses) ips.push_back(address.ip);
    if (is_denial_ && distinctions_ != nullptr && port.parents.empty() && (is_named || !networks.empty()))
      std::ranges::copy(distinctions_->further_addresses(port, network_), std::back_inserter(ips));
    for (const Ip& ip : ips)
      for (End& end : is_named || networks.contains(ip) ? ends_of(port, ip) : std::vector<End>()) {
        side.ends.insert(std::move(end));
        found = true;
      }
  }
  return found;
}

bool Endpoints::add_translations(const Selector& selector, const PrefixSet& networks, Side& side) const {
  const std::vector<const Translation*> named = translations_named_by(selector, network_);
  for (const Translation* const translation : named)
    side.ends.insert({"", translation->outer.ip, false, translation->row->uuid});
  bool found = !named.empty();
  for (const Translation& translation : network_.translations())
    if (networks.contains(translation.outer.ip)) {
      side.ends.insert({"", translation.outer.ip});
      found = true;
    }
  return found;
}

bool Endpoints::add_outside(const Selector& selector, const PrefixSet& networks, Side& side) const {
  const bool is_named = !networks.empty() || is_outside(selector, network_);
  side.has_any_family = side.has_any_family || (is_named && selector.kind == Selector::Kind::workload);
  if (distinctions_ == nullptr ||
      !(is_named || (selector.kind == Selector::Kind::everything && network_.has_outside())))
    return false;
  std::vector<Ip> ips = distinctions_->outside_addresses();
  if (is_denial_) ips.push_back(kOutsideLinkLocal);
  const auto is_left_out = [&](const Ip& ip) { return !networks.empty() && !networks.contains(ip); };
  std::erase_if(ips, is_left_out);
  for (const Ip& ip : ips) side.ends.insert(End::outside(ip));
  if (is_denial_ && network_.has_outside())
    std::ranges::remove_copy_if(distinctions_->overlapping_addresses(), std::back_inserter(side.overlapping),
                                is_left_out);
  if (!distinctions_->is_complete())
    side.problems.emplace_back("the masks with gaps in the rules tell too many kinds of addresses apart");
  return !ips.empty();
}

Side Endpoints::resolve(const std::vector<std::string>& texts, bool is_source) const {
  Side side;
  for (const std::string& text : texts) {
    const Selector selector = Selector::parse(text);
    side.has_wildcard = side.has_wildcard || selector.kind == Selector::Kind::everything;
    if (const auto ip = Ip::parse(selector.name); ip && selector.kind == Selector::Kind::address) {
      add_address(*ip, is_source, side);
      continue;
    }
    const PrefixSet networks = networks_in(selector, network_);
    const bool has_ports = add_ports(selector, networks, side);
    const bool has_translations = !is_source && add_translations(selector, networks, side);
    if (add_outside(selector, networks, side) || has_ports || has_translations) continue;
    const bool is_translation = !selector.load_balancer().empty() || !selector.floating_ip().empty();
    side.problems.push_back('`' + text +
                            (is_translation ? "` is missing from the rows, or has no VIP for TCP or UDP"
                             : text.starts_with('$') ? "` has no address that a host can have"
                                                     : "` names no port that a host can be attached to"));
  }
  return side;
}

}  // namespace kiln::checks
