#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"

// The VIPs of load balancers, compared with each other and with the addresses of ports and NAT rules.

namespace kiln::config {
namespace {

class VirtualAddressChecker {
 public:
  VirtualAddressChecker(const Desired& desired, const Topology& topology, Diags& diags) : diags_(diags) {
    for (const RowKind* kind : {&catalog::logical_switch(), &catalog::logical_router()})
      for (const auto& [name, row] : desired.rows_of(*kind))
        for (const std::string& balancer : load_balancers_on(desired, row))
          holders_[balancer].emplace(kind->one, name);
    for (const auto& [router, attachments] : topology.attachments())
      for (const Topology::Attachment& attachment : attachments)
        routers_[attachment.switch_port->parent].insert(router);
    for (const RowSpec* balancer : in_file_order(desired.rows_of(catalog::load_balancer())))
      for (const auto& [text, backends] : std::get<TextMap>(balancer->at("vips"))) {
        const Endpoint endpoint = *Endpoint::parse(text);
        vips_[endpoint.address.text].push_back({balancer, text, endpoint.port});
      }
  }

  /// A switch or router can apply only one load balancer to a packet.
  void check_duplicates() {
    for (const auto& [address, vips] : vips_) {
      if (vips.size() < 2) continue;
      std::map<std::tuple<Holder, int, std::string>, const Vip*> used;
      for (const Vip& vip : vips) {
        const std::string& protocol = vip.balancer->text("protocol");
        for (const Holder& holder : holders_[vip.balancer->name]) {
          const Vip* first =
              used.try_emplace({holder, vip.port, vip.port == 0 || protocol.empty() ? "tcp" : protocol}, &vip)
                  .first->second;
          if (first->backends() == vip.backends()) continue;
          report_twice(
              diags_, "duplicate-ip", vip.place(),
              fmt::format("load balancers `{}` and `{}` have the same VIP {} on {} `{}`",
                          first->balancer->name, vip.balancer->name, vip.text, holder.first, holder.second),
              {.by = first->balancer->name, .span = first->place()})
              .help = "list all the backends under one VIP, or use another address or port";
          break;
        }
      }
    }
  }

  void check_switch_port(const RowSpec& port) {
    for (const std::string& entry : port.texts("addresses"))
      for (const std::string& word : split(entry, ' '))
        if (port.text("type") != "router") check_address(port, "addresses", word);
  }

  /// A VIP with a port takes only that port of the address. That is the usual way to forward a port of a
  /// router, and a switch port that nothing is plugged into is the usual way to answer ARP for a VIP.
  void check_address(const RowSpec& row, const char* key, const std::string& address) {
    const auto found = vips_.find(address);
    if (found == vips_.end()) return;
    for (const Vip& vip : found->second) {
      const bool is_used =
          in_use_.contains(&row) || (row.places.has("ip") && !vip.balancer->text("router").empty());
      if ((vip.port != 0 && !is_used) || !applies_to(vip, row)) continue;
      Diag& diag =
          diags_.warning("vip-hides-address", vip.place(),
                         fmt::format("VIP {} of load balancer `{}` takes traffic for the address of {} `{}`",
                                     vip.text, vip.balancer->name, row.kind->one, row.key()));
      diag.notes.push_back({.text = "that address is set here", .span = row.places.at(key)});
      diag.help = vip.port == 0 ? "use a free address for the VIP, or give it a port"
                                : "use a free address for the VIP";
      return;
    }
  }

  /// Marks a switch port that has a workload.
  void mark_in_use(const RowSpec* port) { in_use_.insert(port); }

 private:
  using Holder = std::pair<std::string, std::string>;  ///< "switch" or "router", and its name.

  struct Vip {
    const RowSpec* balancer;
    std::string text;
    int port;

    const Span& place() const { return balancer->places.at("vips." + text); }
    const std::string& backends() const { return map_entry(*balancer, "vips", text); }
  };

  bool applies_to(const Vip& vip, const RowSpec& row) {
    const std::set<Holder>& holders = holders_[vip.balancer->name];
    if (holders.contains({row.kind->on, row.parent})) return true;
    return row.kind == &catalog::logical_switch_port() &&
           std::ranges::any_of(routers_[row.parent], [&](const std::string& router) {
             return holders.contains({"router", router});
           });
  }

  Diags& diags_;
  std::map<std::string, std::set<Holder>> holders_;       ///< By load balancer.
  std::map<std::string, std::set<std::string>> routers_;  ///< By switch.
  std::map<std::string, std::vector<Vip>> vips_;          ///< By address.
  std::set<const RowSpec*> in_use_;
};

}  // namespace

void check_virtual_addresses(const Desired& desired, const Topology& topology, Diags& diags) {
  if (desired.rows_of(catalog::load_balancer()).empty()) return;
  VirtualAddressChecker checker(desired, topology, diags);
  checker.check_duplicates();
  for (const auto& [name, workload] : desired.workloads)
    checker.mark_in_use(desired.find(catalog::logical_switch_port(), workload.port));
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    checker.check_switch_port(port);
  for (const auto& [key, rule] : desired.rows_of(catalog::nat()))
    checker.check_address(rule, "external-ip", rule.text("external-ip"));
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port()))
    for (const IpInterface& network : networks_of(port))
      checker.check_address(port, "networks", network.address.text);
}

}  // namespace kiln::config
