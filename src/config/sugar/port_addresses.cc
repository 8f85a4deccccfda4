#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/address_pool.h"
#include "base/diag.h"
#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/map_value.h"
#include "config/sugar/expand.h"
#include "config/sugar/kept_addresses.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/bgp.h"
#include "model/pins.h"
#include "model/row.h"
#include "model/spec.h"

// `ip` and `mac` of switch ports, and the addresses that kiln allocates where `ip` is omitted.

namespace kiln::config {
namespace {

/// The addresses of routers, NAT and load balancers. They can lie in the subnet of any switch.
std::set<Ip> service_addresses(const Desired& desired) {
  std::set<Ip> addresses = nat_addresses(desired);
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer()))
    for (const network::Translation& vip : network::vips_of(balancer)) addresses.insert(vip.outer.ip);
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router())) {
    for (const auto& [text, target] : std::get<TextMap>(router.at("forwards")))
      if (const auto forward = network::ServiceAddress::parse(text.substr(0, text.find('/'))))
        addresses.insert(forward->ip);
    for (const UplinkSpec& uplink : router.uplinks)
      for (const std::string& text : uplink.gateways) addresses.insert(valid_ip(text));
  }
  return addresses;
}

std::set<Ip> next_hops(const Desired& desired) {
  std::set<Ip> hops;
  for (const auto& [key, route] : desired.rows_of(catalog::static_route()))
    if (const std::optional<Ip> ip = Ip::parse(route.text("nexthop"))) hops.insert(*ip);
  for (const auto& [key, policy] : desired.rows_of(catalog::router_policy()))
    for (const std::string& text : policy.texts("nexthops")) hops.insert(valid_ip(text));
  return hops;
}

/// What the switches share.
struct AddressInputs {
  const KeptAddresses& kept;
  std::set<Ip> services;
  std::set<Ip> next_hops;
  CheckedBackends checked;
};

/// A port whose `addresses` kiln writes.
struct AddressedPort {
  RowSpec* row = nullptr;
  const Pin* pin = nullptr;
  std::string mac;
  std::vector<Ip> ips;
  std::vector<Ip> allocated;

  bool has_version(bool v6) const { return std::ranges::count(ips, v6, &Ip::v6) > 0; }
  void take(const Ip& ip) {
    ips.push_back(ip);
    allocated.push_back(ip);
  }
};

/// Gives addresses to the ports of one switch. The order makes them stable: written addresses come first,
/// then those that ports already have, and new ones last.
class SwitchAddresses {
 public:
  SwitchAddresses(Expansion& to, const AddressInputs& inputs, const RowSpec& on, std::vector<Subnet> subnets)
      : to_(to), inputs_(inputs), on_(on), subnets_(std::move(subnets)) {}

  /// Returns the source addresses for health checks.
  std::vector<Prefix> assign() && {
    read_pools();
    std::vector<RowSpec*> rows;
    Rows& all = to_.rows(catalog::logical_switch_port());
    for (auto at = all.lower_bound(on_.name + '/'); at != all.end() && at->second.parent == on_.name; ++at)
      rows.push_back(&at->second);
    for (RowSpec* port : rows) read_port(*port);
    reserve_routers_and_services();
    if (to_.desired().pins) check_pinned_macs(rows);
    const LiveAddresses& live = inputs_.kept.live();
    if (live.overrides_pins)
      for (AddressedPort& port : ports_) keep_live(port);
    for (AddressedPort& port : ports_) keep_pinned(port);
    for (AddressedPort& port : ports_) keep_live(port);
    reserve_mentioned(rows);
    if (const auto used = live.on_switch.find(on_.name); used != live.on_switch.end())
      for (const Ip& ip : used->second) pool_.reserve(ip);
    std::vector<Prefix> monitors = reserve_monitors();
    for (AddressedPort& port : ports_) {
      if (!allocate(port, false) || !allocate(port, true)) break;
      write(port);
    }
    for (RowSpec* port : rows) serve_dhcp(*port);
    return monitors;
  }

 private:
  void read_pools() {
    for (const std::string& text : on_.texts("pool")) {
      const std::vector<std::string> ends = split(text, '-');
      const IpRange range{valid_ip(ends.front()), valid_ip(ends.back())};
      if (subnet_with(subnets_, range.first) &&
          subnet_with(subnets_, range.first) == subnet_with(subnets_, range.last))
        ranges_.push_back(range);
      else
        to_.diags()
            .error("bad-address", on_.places.at("pool"),
                   fmt::format("pool {} is not within the host addresses of a subnet of switch `{}`", text,
                               on_.name))
            .help = "use a range in one of " + join(on_.texts("subnet"), ", ");
    }
    const std::vector<IpRange> given = ranges_;
    for (const Subnet& subnet : subnets_)
      if (std::ranges::count(given, subnet.gateway.v6, [](const IpRange& range) { return range.first.v6; }) ==
          0)
        ranges_.push_back(IpRange::hosts_of(subnet.network));
  }

  void read_port(RowSpec& row) {
    for (const Ip& ip : ips_of(row)) claim(ip, row.places.at("addresses"));
    if (const auto ip = Ip::parse(network::Row(row).entry("options", "virtual-ip")))
      claim(*ip, row.places.at("options.virtual-ip"));
    const char* const given = row.places.has("ip") ? "ip" : "mac";
    const std::string& type = row.text("type");
    if (!network::address_entries(row).empty()) {
      if (row.places.has(given))
        to_.diags()
            .error("bad-value", row.places.at(given),
                   fmt::format("port `{}` has both `addresses` and `{}`", row.key(), given))
            .help = "remove `addresses`, and use `ip` and `mac`";
      return;
    }
    const bool is_host = type.empty() || type == "localport" || type == "external";
    if (!row.places.has(given) && (subnets_.empty() || !is_host || row.places.has("addresses"))) return;
    AddressedPort& port = ports_.emplace_back(&row, inputs_.kept.find_pin(row), row.text("mac"));
    if (port.mac.empty()) port.mac = inputs_.kept.assign_mac(row);
    for (const std::string& text : row.texts("ip")) {
      check_written_ip(row, port.ips.emplace_back(valid_ip(text)));
      claim(port.ips.back(), row.places.at("ip"));
    }
    for (const Subnet& subnet : subnets_) {
      const Ip own = eui64_address(subnet.network, parse_mac(port.mac).value_or(0));
      if (subnet.gateway.v6 && uses_slaac(on_) && std::ranges::count(port.ips, own) == 0)
        port.ips.push_back(own);
    }
  }

  void claim(const Ip& ip, const Span& place) {
    pool_.reserve(ip);
    written_.emplace(ip, place);
  }

  void check_written_ip(const RowSpec& row, const Ip& ip) {
    const Subnet* subnet = subnet_with(subnets_, ip);
    // A port may be the gateway, such as a firewall, if no router is.
    const bool is_routers =
        subnet && subnet->gateway == ip && !to_.model().links_of(to_.model().at(on_)).empty();
    if (subnets_.empty() || (subnet && !is_routers)) return;
    Diag& diag = to_.diags().error(
        is_routers ? "duplicate-ip" : "bad-address", row.places.at("ip"),
        fmt::format("{} of port `{}` is {} of switch `{}`", ip.text(), row.key(),
                    is_routers ? "the gateway" : "not a host address in a subnet", on_.name));
    diag.notes.push_back({.text = "the subnets are set here", .span = on_.places.at("subnet")});
    diag.help = "use a free address in " + join(on_.texts("subnet"), " or ") +
                ", or remove `ip` to have one allocated";
  }

  void reserve_routers_and_services() {
    for (const Subnet& subnet : subnets_) claim(subnet.gateway, on_.places.at("gateway"));
    for (const network::Link& link : to_.model().links_of(to_.model().at(on_)))
      for (const Ip& ip : ips_of(*link.router_port))
        claim(ip, link.router_port->spec()->places.at("networks"));
    reserve_own(inputs_.services);
  }

  /// Reserves those of the addresses that are in a subnet of this switch.
  void reserve_own(const std::set<Ip>& ips) {
    for (const Prefix& network : subnets_of(to_.model(), on_))
      for (auto ip = ips.lower_bound(network.address); ip != ips.end() && network.contains(*ip); ++ip)
        pool_.reserve(*ip);
  }

  /// A port that has one of these keeps it, as the configuration may mean that port. No other port gets one.
  void reserve_mentioned(const std::vector<RowSpec*>& rows) {
    for (const std::string& text : on_.texts("dns-servers")) pool_.reserve(valid_ip(text));
    reserve_own(inputs_.next_hops);
    for (const RowSpec* port : rows)
      for (const std::string& entry : port->texts("allowed-addresses"))
        for (const std::string& word : split(entry, ' '))
          if (const auto allowed = Prefix::parse(word);
              allowed && allowed->length == allowed->address.width())
            pool_.reserve(allowed->address);
  }

  void check_pinned_macs(const std::vector<RowSpec*>& rows) {
    std::map<std::string, Span> used;
    for (const RowSpec* row : rows) {
      used.emplace(row->text("mac"), row->places.at("mac"));
      used.emplace(network::mac_of(*row), row->places.at("addresses"));
    }
    for (const AddressedPort& port : ports_) {
      if (port.pin == nullptr || !port.row->derives_mac || port.pin->mac != port.mac) continue;
      if (const auto [other, is_new] = used.emplace(port.mac, port.pin->place); !is_new)
        report_pin_in_use(port, "duplicate-mac", port.mac, &other->second);
    }
  }

  void keep_pinned(AddressedPort& port) {
    if (port.pin == nullptr) return;
    for (const Ip& ip : port.pin->ips) {
      if (port.has_version(ip.v6)) continue;
      if (!subnet_with(subnets_, ip)) {
        to_.diags()
            .warning("stale-pin", port.pin->place,
                     fmt::format(
                         "the pinned address {} of port `{}` is not a host address in a subnet of its switch",
                         ip.text(), port.row->key()))
            .help = "run `kiln ports --pin` to update the pins";
      } else if (pool_.reserve(ip)) {
        written_.emplace(ip, port.pin->place);
        port.take(ip);
      } else if (!inputs_.kept.live().overrides_pins) {
        report_pin_in_use(port, "duplicate-ip", ip.text(),
                          written_.contains(ip) ? &written_.at(ip) : nullptr);
      }
    }
  }

  void report_pin_in_use(const AddressedPort& port, const char* slug, const std::string& address,
                         const Span* other) {
    Diag& diag =
        to_.diags().error(slug, port.pin->place,
                          fmt::format("{} is pinned for port `{}`, but is also used for something else",
                                      address, port.row->key()));
    if (other != nullptr) diag.notes.push_back({.text = "the address is also used here", .span = *other});
    diag.help = "change the other use, or delete this pin and run `kiln ports --pin`";
  }

  void keep_live(AddressedPort& port) {
    if (inputs_.kept.live().of_port.empty()) return;
    const auto live = inputs_.kept.live().of_port.find(port.row->key());
    if (live == inputs_.kept.live().of_port.end()) return;
    for (const Ip& ip : live->second) {
      if (!subnet_with(subnets_, ip) || port.has_version(ip.v6)) continue;
      if (!pool_.reserve(ip)) report_in_use(port, ip);
      port.take(ip);
    }
  }

  void report_in_use(const AddressedPort& port, const Ip& ip) {
    const auto other = written_.find(ip);
    Diag& diag = to_.diags().error(
        "duplicate-ip", other == written_.end() ? port.row->places.self : other->second,
        fmt::format("{} is allocated to port `{}`, but the configuration uses it for something else",
                    ip.text(), port.row->key()));
    if (other != written_.end())
      diag.notes.push_back({.text = "the port is defined here", .span = port.row->places.self});
    diag.help = "use another address there, or renumber the port by giving it an `ip`";
  }

  bool has_checked_backends(const Prefix& network) const {
    const auto first = inputs_.checked.addresses.lower_bound(network.address);
    return inputs_.checked.switches.contains(on_.name) ||
           (first != inputs_.checked.addresses.end() && network.contains(*first));
  }

  /// The highest free address of the network's pools, or of the network if it has none.
  std::optional<Ip> monitor_address(const Prefix& network) const {
    IpRange hosts = IpRange::hosts_of(network);
    std::vector<IpRange> ranges = ranges_;
    std::erase_if(ranges, [&](const IpRange& range) { return !hosts.contains(range.first); });
    if (ranges.empty()) ranges.push_back(hosts);
    // The last 128 addresses of an IPv6 subnet are reserved for anycast (RFC 2526).
    if (network.address.v6 && network.length <= 120) hosts.last.value -= 128;
    std::optional<Ip> highest;
    for (const IpRange& range : ranges)
      if (range.first <= hosts.last)
        highest = std::max(highest, pool_.highest_free({range.first, std::min(range.last, hosts.last)}));
    return highest;
  }

  std::vector<Prefix> reserve_monitors() {
    std::vector<Prefix> monitors;
    for (const Prefix& network : subnets_of(to_.model(), on_))
      if (const auto ip = has_checked_backends(network) ? monitor_address(network) : std::nullopt) {
        pool_.reserve(*ip);
        monitors.push_back({*ip, network.length});
      }
    return monitors;
  }

  /// Returns false if the switch is full.
  bool allocate(AddressedPort& port, bool v6) {
    const auto serves = [v6](const IpRange& range) { return range.first.v6 == v6; };
    if (port.has_version(v6) || std::ranges::none_of(ranges_, serves)) return true;
    const Number offset = stable_number(to_.desired().cluster.name + ':' + port.row->row_name());
    for (const IpRange& range : ranges_) {
      if (!serves(range)) continue;
      if (const std::optional<Ip> ip = pool_.allocate(range, offset)) {
        port.take(*ip);
        return true;
      }
    }
    const char* const key = on_.places.has("pool") ? "pool" : "subnet";
    to_.diags()
        .error("subnet-full", on_.places.at(key),
               fmt::format("switch `{}` has no free IPv{} address for port `{}`", on_.name, v6 ? 6 : 4,
                           port.row->key()))
        .help = fmt::format(
        "enlarge `{}`, or add another one to it; a deleted port's address is free after the deletion is "
        "applied",
        key);
    return false;
  }

  void write(AddressedPort& port) {
    RowSpec& row = *port.row;
    // Room for the addresses, the port security and a DHCP option set. Doubling would waste more than these
    // need.
    row.values.reserve(row.values.size() + 3);
    row.places.keys.reserve(row.places.keys.size() + 2);
    const auto texts = [](const std::vector<Ip>& ips) {
      std::string words;
      for (const bool v6 : {false, true})
        for (const Ip& ip : ips)
          if (ip.v6 == v6) words.append(words.empty() ? "" : " ").append(ip.text());
      return words;
    };
    row["addresses"] = std::vector{port.ips.empty() ? port.mac : port.mac + ' ' + texts(port.ips)};
    const bool is_pinned = port.pin != nullptr && (row.derives_mac || !port.allocated.empty());
    const Span place = is_pinned && !row.places.has("ip")
                           ? port.pin->place
                           : row.places.at(row.places.has("ip") ? "ip" : "mac");
    row.places.keys["addresses"] = place;
    if (!port.allocated.empty())
      row.allocated = (row.allocated.empty() ? "" : row.allocated.text() + ' ') + texts(port.allocated);
    if (!row.places.has("port-security") && row.text("type").empty()) row["port-security"] = true;
  }

  void serve_dhcp(RowSpec& row) {
    if (subnets_.empty() || !(row.text("type").empty() || row.text("type") == "external")) return;
    to_.at(on_.places.at("subnet"));
    for (const Ip& ip : ips_of(row))
      if (const Subnet* subnet = subnet_with(subnets_, ip); subnet && !subnet->dhcp.empty())
        to_.set_default(row, ip.v6 ? "dhcpv6-options" : "dhcpv4-options", subnet->dhcp);
    quote_host_name(row);
  }

  Expansion& to_;
  const AddressInputs& inputs_;
  const RowSpec& on_;
  std::vector<Subnet> subnets_;
  std::vector<IpRange> ranges_;
  std::vector<AddressedPort> ports_;
  AddressPool pool_;
  std::map<Ip, Span> written_;
};

}  // namespace

bool may_allocate_addresses(const Desired& desired) {
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer()))
    if (balancer.flag("health-check")) return true;
  const auto is_v6 = [](const std::string& text) { return text.contains(':'); };
  for (const auto& [name, on] : desired.rows_of(catalog::logical_switch()))
    for (const bool v6 : {false, true}) {
      const auto needs_one = [&](const RowSpec* port) {
        return std::ranges::count(port->texts("ip"), v6, is_v6) == 0 &&
               network::address_entries(*port).empty();
      };
      if (std::ranges::count(on.texts("subnet"), v6, is_v6) > 0 &&
          std::ranges::any_of(desired.rows_in(on, catalog::logical_switch_port()), needs_one))
        return true;
    }
  return false;
}

MonitorAddresses expand_port_addresses(Expansion& to, const Subnets& subnets, const KeptAddresses& kept) {
  const AddressInputs inputs{.kept = kept,
                             .services = service_addresses(to.desired()),
                             .next_hops = next_hops(to.desired()),
                             .checked = checked_backends(to.desired())};
  MonitorAddresses monitors;
  for (const auto& [name, on] : to.rows(catalog::logical_switch())) {
    const auto own = subnets.find(name);
    std::vector<Prefix> sources =
        SwitchAddresses(to, inputs, on, own == subnets.end() ? std::vector<Subnet>() : own->second).assign();
    if (!sources.empty()) monitors[name] = std::move(sources);
  }
  return monitors;
}

}  // namespace kiln::config
