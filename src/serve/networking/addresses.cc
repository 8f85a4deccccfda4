#include "serve/networking/addresses.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "serve/networking/ovirt_keys.h"
#include "serve/networking/pools.h"

namespace kiln::serve {
namespace {

Ip slaac_address(const Json& subnet, const std::string& mac) {
  return eui64_address(prefix_in(subnet, "cidr"), parse_mac(mac).value_or(0));
}

/// A host address, or the first IPv6 address if that is the gateway.
bool is_assignable(const Json& subnet, const Ip& ip) {
  const Prefix cidr = prefix_in(subnet, "cidr");
  return IpRange::hosts_of(cidr).contains(ip) || (ip.v6 && ip == cidr.address && ip == gateway_of(subnet));
}

Refusal no_address_left(const std::string& network) {
  return conflict("IpAddressGenerationFailure", "No more IP addresses available on network " + network + '.');
}

/// With oVirt's provider OVN allocates, and it skips the first address and the switch's `exclude_ips`.
std::vector<IpRange> excluded_by_ovirt(const Call& call, const Object& network, const Json& subnet) {
  const Ip first = IpRange::hosts_of(prefix_in(subnet, "cidr")).first;
  std::vector<IpRange> ranges{{first, first}};
  for (const std::string& word : exclude_ips_of(call.draft.store(), network)) {
    const std::optional<IpRange> range = IpRange::parse(word);
    if (range && range->first.v6 == first.v6 && range->last.v6 == first.v6) ranges.push_back(*range);
  }
  std::ranges::sort(ranges, {}, &IpRange::first);
  return ranges;
}

/// `holes` are sorted.
std::vector<IpRange> ranges_without(IpRange range, const std::vector<IpRange>& holes) {
  std::vector<IpRange> parts;
  for (const IpRange& hole : holes) {
    if (hole.last < range.first || range.last < hole.first) continue;
    if (range.first < hole.first) parts.push_back({range.first, {hole.first.v6, hole.first.value - 1}});
    if (range.last <= hole.last) return parts;
    range.first.value = hole.last.value + 1;
  }
  parts.push_back(range);
  return parts;
}

/// oVirt's provider also gives one to a port that has none whenever the port changes.
bool needs_first_address(const Call& call, const Revision& port) {
  return !port.given.contains("fixed_ips") &&
         (port.is_new() ||
          (call.settings.is_ovirt && port.before->at("fixed_ips").empty() && !is_router_port(port.doc)));
}

class PortAddressing {
 public:
  PortAddressing(Call& call, const Object& network, Revision& port)
      : call_(call), port_(port), allocator_(call, network, port.id()) {}

  Outcome<> assign() {
    KILN_TRY(assign_mac());
    const Json wishes = std::exchange(port_.doc["fixed_ips"], Json::array());
    const bool is_automatic = needs_first_address(call_, port_);
    for (const bool v6 : {false, true})
      if (is_automatic) KILN_TRY(add_of_version(v6));
    // Addresses that are asked for come first, so that no allocation takes one of them.
    for (const bool has_address : {true, false})
      for (const Json& wish : wishes)
        if (wish.contains("ip_address") == has_address) KILN_TRY(add(wish));
    // A host configures these by itself.
    for (const Object* subnet : allocator_.subnets())
      if (uses_slaac(subnet->doc) && text(port_.doc, "device_owner") != kInterfaceOwner &&
          !address_in(port_.doc, subnet->id()))
        KILN_TRY(add({{"subnet_id", subnet->id()}}));
    return {};
  }

 private:
  const std::string& mac() const { return text(port_.doc, "mac_address"); }

  Outcome<> assign_mac() {
    constexpr Mac kOpenStackPrefix = 0xfa163e000000;
    while (mac().empty())
      if (const Mac made = kOpenStackPrefix | static_cast<Mac>(from_bytes(call_.random.bytes(3)));
          allocator_.is_free(made))
        port_.doc["mac_address"] = mac_text(made);
    if (!port_.changes("mac_address") || allocator_.is_free(parse_mac(mac()).value_or(0))) return {};
    return call_.in_use("MacAddressInUse", fmt::format("The mac_address {} is in use on network {}.", mac(),
                                                       text(port_.doc, "network_id")));
  }

  Outcome<> add_of_version(bool v6) {
    KILN_TRY_ASSIGN(Json fixed, allocator_.next_of_version(v6));
    if (!fixed.is_null()) port_.doc["fixed_ips"].push_back(std::move(fixed));
    return {};
  }

  bool had(const Json& fixed) const {
    return !port_.is_new() && std::ranges::count(port_.before->at("fixed_ips"), fixed) > 0;
  }
  bool has(const Json& fixed) const { return std::ranges::count(port_.doc.at("fixed_ips"), fixed) > 0; }

  /// An address of the subnet that the port had, and does not have yet.
  std::optional<Ip> previous_in(const Object& subnet) const {
    if (!port_.is_new())
      for (const Json& fixed : port_.before->at("fixed_ips"))
        if (text(fixed, "subnet_id") == subnet.id() && !has(fixed)) return ip_in(fixed, "ip_address");
    return std::nullopt;
  }

  Outcome<> add(const Json& wish) {
    KILN_TRY_ASSIGN(const Object* const subnet, allocator_.subnet_for(wish, "fixed_ips"));
    std::optional<Ip> ip = wish.contains("ip_address") ? ip_in(wish, "ip_address") : previous_in(*subnet);
    if (uses_slaac(subnet->doc) && text(port_.doc, "device_owner") != kInterfaceOwner) {
      if (ip && ip != slaac_address(subnet->doc, mac()) && !had(fixed_ip(subnet->doc, *ip)))
        return bad_input("fixed_ips",
                         fmt::format("IPv6 address {} cannot be directly assigned to a port on subnet {} as "
                                     "the subnet is configured for automatic addresses",
                                     ip->text(), subnet->id()));
      ip.reset();
    }
    if (!ip) {
      KILN_TRY_ASSIGN(ip, allocator_.next(subnet->doc, mac()));
    } else if (const Json fixed = fixed_ip(subnet->doc, *ip); had(fixed) && !has(fixed)) {
      // A conflict that someone else has caused must not stop other changes to the port.
      static_cast<void>(allocator_.take(*ip, subnet->doc));
    } else if (ip == gateway_of(subnet->doc) && !is_router_port(port_.doc) && !call_.caller.owns(*subnet)) {
      return bad_input("fixed_ips", ip->text() + " is the gateway of the subnet");
    } else {
      KILN_TRY(allocator_.take(*ip, subnet->doc));
    }
    port_.doc["fixed_ips"].push_back(fixed_ip(subnet->doc, *ip));
    return {};
  }

  Call& call_;
  Revision& port_;
  Allocator allocator_;
};

}  // namespace

Json fixed_ip(const Json& subnet, const Ip& ip) {
  return {{"subnet_id", subnet.at("id")}, {"ip_address", ip.text()}};
}

std::optional<Ip> address_in(const Json& port, const std::string& subnet) {
  for (const Json& fixed : port.at("fixed_ips"))
    if (text(fixed, "subnet_id") == subnet) return ip_in(fixed, "ip_address");
  return std::nullopt;
}

Allocator::Allocator(Call& call, const Object& network, const std::string& owner)
    : call_(call), network_(network), subnets_(call.draft.find(Type::subnet, "network_id", network.id())) {
  std::ranges::sort(subnets_, {}, [](const Object* subnet) { return prefix_in(subnet->doc, "cidr"); });
  UsedAddresses used = call.draft.addresses_on(network, owner);
  pool_ = AddressPool(used.ips);
  macs_ = std::move(used.macs);
}

bool Allocator::is_free(Mac mac) const {
  return !std::ranges::binary_search(macs_, mac);
}

Outcome<const Object*> Allocator::subnet_for(const Json& wish, const char* attribute) {
  const std::string& id = text(wish, "subnet_id");
  const std::optional<Ip> ip = Ip::parse(text(wish, "ip_address"));
  if (id.empty() && !ip) return bad_input(attribute, "an element needs a subnet_id or an ip_address");
  for (const Object* subnet : subnets_)
    if ((id.empty() || subnet->id() == id) && (!ip || is_assignable(subnet->doc, *ip))) return subnet;
  if (!id.empty() && call_.draft.get(Type::subnet, id) == nullptr) return not_found(Type::subnet, id);
  return bad_input(attribute, ip ? ip->text() + " is not a valid IP for the specified subnet or network"
                                 : "subnet " + id + " is on another network");
}

Outcome<> Allocator::take(const Ip& ip, const Json& subnet) {
  if (pool_.reserve(ip)) return {};
  return call_.in_use("IpAddressInUse", fmt::format("The IP address {} is in use in subnet {}.", ip.text(),
                                                    text(subnet, "id")));
}

Outcome<Ip> Allocator::next(const Json& subnet, const std::string& mac) {
  if (uses_slaac(subnet)) {
    const Ip ip = slaac_address(subnet, mac);
    KILN_TRY(take(ip, subnet));
    return ip;
  }
  const std::vector<IpRange> excluded =
      call_.settings.is_ovirt ? excluded_by_ovirt(call_, network_, subnet) : std::vector<IpRange>();
  for (const Json& pool : subnet.at("allocation_pools"))
    for (const IpRange& range : ranges_without(range_of(pool), excluded))
      if (const std::optional<Ip> ip = pool_.allocate(range, 0)) return *ip;
  return no_address_left(network_.id());
}

Outcome<Json> Allocator::next_of_version(bool v6) {
  bool is_full = false;
  for (const Object* subnet : subnets_) {
    if ((number(subnet->doc, "ip_version") == 6) != v6 || uses_slaac(subnet->doc)) continue;
    if (const Outcome<Ip> ip = next(subnet->doc, "")) return fixed_ip(subnet->doc, *ip);
    is_full = true;
  }
  if (is_full) return no_address_left(network_.id());
  return Json();
}

Outcome<> assign_addresses(Call& call, const Object& network, Revision& port) {
  if (!port.changes("mac_address") && !port.changes("fixed_ips") && !needs_first_address(call, port))
    return {};
  KILN_TRY(PortAddressing(call, network, port).assign());
  if (text(port.doc, "device_owner") != kGatewayOwner || call.caller.is_admin()) return {};
  // No quota counts the addresses of a gateway.
  const auto is_v4 = [](const Json& fixed) { return !ip_in(fixed, "ip_address").v6; };
  if (std::ranges::count_if(port.doc.at("fixed_ips"), is_v4) <= 1) return {};
  return forbidden("Only an admin can give a gateway several IPv4 addresses.");
}

}  // namespace kiln::serve
