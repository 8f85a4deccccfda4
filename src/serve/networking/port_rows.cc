#include "serve/networking/port_rows.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "catalog/port_security.h"
#include "serve/networking/dhcp.h"
#include "serve/networking/dns.h"
#include "serve/networking/migration.h"
#include "serve/networking/pools.h"
#include "serve/networking/router_port_rows.h"
#include "serve/networking/security_groups.h"
#include "serve/networking/virtual_ports.h"

namespace kiln::serve {
namespace {

class HostPortRows {
 public:
  HostPortRows(Call& call, const Object& port, const Object& network, RowSet& rows)
      : call_(call), store_(call.draft.store()), port_(port), doc_(port.doc), network_(network), rows_(rows) {
    for (const Json& fixed : doc_.at("fixed_ips"))
      addresses_.emplace_back(ip_in(fixed, "ip_address"),
                              call.draft.get(Type::subnet, text(fixed, "subnet_id")));
  }

  void add() {
    VirtualPort shared =
        call_.settings.defaults > kFirstDefaults ? VirtualPort::of(call_, port_) : VirtualPort();
    const bool is_virtual = !shared.options.empty();
    std::vector<std::string> entries{own_entry()};
    // Without port security, a port may use other MAC addresses, and must get their traffic.
    if (!flag(doc_, "port_security_enabled") && !call_.settings.is_ovirt && !is_virtual)
      entries.emplace_back("unknown");
    for (const Json& pair : doc_.at("allowed_address_pairs"))
      if (const std::string& other = text(pair, "mac_address");
          other != mac() && std::ranges::count(entries, other) == 0)
        entries.push_back(other);
    TextMap options = std::move(shared.options);
    if (const std::string& host = text(doc_, "binding:host_id");
        !host.empty() && call_.settings.provider.requested_chassis)
      options["requested-chassis"] =
          requested_chassis(store_.row(catalog::logical_switch_port(), port_.row), host);
    RowValues values{{"name", port_.id()},
                     {"type", is_virtual ? "virtual" : ""},
                     {"enabled", flag(doc_, "admin_state_up")}};
    ovsdb::Row columns{{"dhcpv4_options", dhcp_set(false)}, {"dhcpv6_options", dhcp_set(true)}};
    const std::string taken = address_of_another_port();
    if (taken.empty())
      values.emplace_back("addresses", std::move(entries));
    else
      rows_.keep_rows("another port now has its address " + taken + "; give it another one through the API");
    if (taken.empty() ||
        flag(doc_, "port_security_enabled") ==
            ovsdb::column(*store_.row(catalog::logical_switch_port(), port_.row), "port_security").empty())
      columns["port_security"] = port_security();
    rows_.add_main(port_, values, std::move(columns), network_.row);
    set_port_options(port_, options, rows_);
    rows_.set_keys(port_.row, "external_ids", {{kBoundKey, shared.note}});
  }

 private:
  const std::string& mac() const { return text(doc_, "mac_address"); }
  std::string own_entry() const {
    return addresses_.empty() ? mac() : mac() + ' ' + join(ip_texts_in(doc_.at("fixed_ips")), " ");
  }

  /// An address that someone has moved from the port's row to another row, or "".
  std::string address_of_another_port() const {
    if (store_.row(catalog::logical_switch_port(), port_.row) == nullptr) return "";
    const PortAddresses own = store_.addresses().of_port(port_.row);
    const auto others = [&] { return store_.addresses().of_switch(network_.row, {port_.row}); };
    for (const auto& [ip, subnet] : addresses_)
      if (std::ranges::count(own.ips, ip) == 0 && std::ranges::binary_search(others().ips, ip))
        return ip.text();
    const Mac wanted = parse_mac(mac()).value_or(0);
    return std::ranges::count(own.macs, wanted) == 0 && std::ranges::binary_search(others().macs, wanted)
               ? mac()
               : "";
  }

  /// A MAC address alone allows every IP address, which only the owner of the network may use. It is all that
  /// oVirt's provider checks.
  ovsdb::Value port_security() const {
    const bool is_guest = doc_.at("project_id") != network_.doc.at("project_id") &&
                          (!call_.settings.writes_like_ovirt() || flag(network_.doc, "shared"));
    const bool has_own_pair = call_.settings.defaults >= kRowsLikeNeutrons &&
                              std::ranges::any_of(doc_.at("allowed_address_pairs"), [&](const Json& pair) {
                                return text(pair, "mac_address") == mac();
                              });
    const bool is_any_ip =
        !is_guest && ((addresses_.empty() && !has_own_pair) || call_.settings.writes_like_ovirt());
    std::vector<std::string> allowed;
    for (const Json& pair : doc_.at("allowed_address_pairs")) {
      const std::string& other = text(pair, "mac_address");
      if (other == mac() && is_any_ip && !addresses_.empty()) continue;
      allowed.push_back(other == mac() && !addresses_.empty() ? text(pair, "ip_address")
                                                              : other + ' ' + text(pair, "ip_address"));
    }
    RowSpec security(catalog::logical_switch_port());
    security["addresses"] = std::vector{is_any_ip            ? mac()
                                        : addresses_.empty() ? mac() + " 0.0.0.0"
                                                             : own_entry()};
    security["port-security"] = flag(doc_, "port_security_enabled");
    security["allowed-addresses"] = std::move(allowed);
    return catalog::port_security(security);
  }

  std::optional<Uuid> dhcp_row_of(const Object& subnet) const {
    const DeclaredNetwork* declared = store_.declared(network_.row);
    if (subnet.origin != Origin::declared || declared == nullptr) return subnet.row;
    std::string mark = declared->dhcp_marks.at(text(subnet.doc, "cidr"));
    std::vector<Uuid> sets = store_.marked(catalog::dhcp_options(), mark);
    // The set is named after its switch, which an apply may have renamed without publishing that yet.
    if (const std::string former = '/' + text(subnet.doc, "name") + '.';
        sets.empty() && mark.contains(former)) {
      const std::string& now = *rows::mark_of(store_.columns_of(catalog::logical_switch(), network_.row));
      mark.replace(mark.find(former), former.size() - 1, now.substr(now.find('/')));
      sets = store_.marked(catalog::dhcp_options(), mark);
    }
    return sets.empty() ? std::nullopt : std::optional(sets.front());
  }

  /// OVN serves one subnet of each IP version to a port. A port with its own options gets its own set.
  ovsdb::Value dhcp_set(bool v6) {
    const ExtraDhcpOptions extra = ExtraDhcpOptions::of(doc_, v6, call_.settings.defaults);
    if (extra.is_disabled) return {};
    // A host makes its other IPv6 addresses by itself.
    auto by_need = addresses_;
    std::ranges::stable_partition(by_need, [](const auto& address) {
      return address.second == nullptr || !uses_slaac(address.second->doc);
    });
    for (const auto& [ip, subnet] : by_need) {
      if (ip.v6 != v6 || (subnet != nullptr && !has_dhcp(subnet->doc))) continue;
      const std::optional<Uuid> shared = subnet == nullptr ? std::nullopt : dhcp_row_of(*subnet);
      if (const ovsdb::Row* row = store_.row(catalog::logical_switch_port(), port_.row);
          !shared && row != nullptr) {
        rows_.keep_rows(subnet == nullptr ? "its subnet is missing"
                                          : "the DHCP options of its subnet are missing");
        return ovsdb::column(*row, v6 ? "dhcpv6_options" : "dhcpv4_options");
      }
      if (!shared) continue;
      if (extra.empty()) return *shared;
      TextMap options = with_extra_options(
          subnet->origin == Origin::declared
              ? ovsdb::column(*store_.row(catalog::dhcp_options(), *shared), "options").as_string_map()
              : dhcp_options_of(call_, subnet->doc),
          extra);
      const Uuid own = rows_.uuid_for(v6 ? "dhcpv6" : "dhcpv4");
      rows_.add(catalog::dhcp_options(), own,
                {{"cidr", text(subnet->doc, "cidr")}, {"options", std::move(options)}});
      // oVirt's provider lists no port if it cannot read the subnet of one. No network has this one.
      if (call_.settings.writes_like_ovirt())
        rows_.set_keys(own, "external_ids",
                       {{"ovirt_network_id", port_.id()}, {"ip_version", v6 ? "6" : "4"}});
      return own;
    }
    return {};
  }

  Call& call_;
  const Store& store_;
  const Object& port_;
  const Json& doc_;
  const Object& network_;
  RowSet& rows_;
  std::vector<std::pair<Ip, const Object*>> addresses_;  ///< each with its subnet, or null
};

}  // namespace

void add_port_rows(Call& call, const Object* before, const Object* after, RowSet& rows) {
  if (before != nullptr)
    for (const Uuid& uuid :
         call.draft.store().named(catalog::logical_router_port(), router_port_name(before->id())))
      rows.adopt(catalog::logical_router_port(), uuid);
  add_memberships(call, before, after, rows);
  if (after == nullptr) return;
  const Object* network = call.draft.get(Type::network, text(after->doc, "network_id"));
  if (network == nullptr) return rows.keep_rows("its network is missing");
  if (!network->is_writable()) rows.guard_ports(network->row);
  add_dns_rows(call, *after, *network, rows);
  if (!is_router_port(after->doc)) return HostPortRows(call, *after, *network, rows).add();
  const Object* router = call.draft.get(Type::router, text(after->doc, "device_id"));
  if (router == nullptr) return rows.keep_rows("its router is missing; delete the port");
  add_router_port_rows(call, *after, *network, *router, rows);
}

void set_port_options(const Object& port, const TextMap& options, RowSet& rows) {
  OwnKeys own{{"requested-chassis", {}},
              {"router-port", {}},
              {"nat-addresses", {}},
              {"virtual-ip", {}},
              {"virtual-parents", {}}};
  for (const auto& [key, value] : options) own[key] = value;
  rows.set_keys(port.row, "options", own);
}

}  // namespace kiln::serve
