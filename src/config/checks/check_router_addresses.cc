#include <fmt/format.h>

#include <map>
#include <string>
#include <utility>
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
#include "network/network_index.h"

// A router answers ARP and neighbour solicitations for the addresses of its ports and NAT rules. No other
// router or port on the same switch may use them.

namespace kiln::config {
namespace {

class RouterAddressChecker {
 public:
  explicit RouterAddressChecker(Diags& diags) : diags_(diags) {}

  void add_router(const std::vector<Topology::Attachment>& attachments,
                  const std::vector<const RowSpec*>& rules) {
    std::vector<IpInterface> networks;
    std::vector<const RowSpec*> links;  // the switch port for each of `networks`
    for (const auto& [router_port, switch_port] : attachments) {
      if (!router_port->flag("enabled") || !switch_port->flag("enabled")) continue;
      const std::string& router = router_port->parent;
      // The switch port of a link may repeat the addresses of the router.
      linked_routers_.emplace(switch_port, router);
      claim(switch_port->parent, router_port->text("mac"), {router_port, "mac", router});
      for (const IpInterface& network : networks_of(*router_port)) {
        claim(switch_port->parent, network.address.text, {router_port, "networks", router});
        networks.push_back(network);
        links.push_back(switch_port);
      }
    }
    const network::NetworkIndex index(std::move(networks));
    for (const RowSpec* rule : rules) {
      const auto position = index.first_containing(*IpAddress::parse(rule->text("external-ip")));
      if (!position) continue;
      const std::string& on = links[*position]->parent;
      claim(on, rule->text("external-ip"), {rule, "external-ip", rule->parent});
      // The rules of one port are on the same chassis, so they can share a MAC address.
      if (!rule->text("external-mac").empty() && !rule->text("logical-port").empty())
        claim(on, rule->text("external-mac"), {rule, "external-mac", "port " + rule->text("logical-port")});
    }
  }

  void check_switch_port(const RowSpec& port) {
    const auto claims = claims_.find(port.parent);
    if (claims == claims_.end()) return;
    const auto link = linked_routers_.find(&port);
    for (const std::string& entry : port.texts("addresses"))
      for (const std::string& word : split(entry, ' ')) {
        const auto first = claims->second.find(word);
        if (first == claims->second.end()) continue;
        if (link != linked_routers_.end() && link->second == first->second.row->parent) continue;
        report(port.parent, word, first->second, {&port, "addresses", ""});
      }
  }

 private:
  struct Claim {
    const RowSpec* row;
    const char* key;
    std::string owner;  ///< Claims with the same owner do not conflict.
  };

  void claim(const std::string& on, const std::string& address, const Claim& use) {
    const auto [first, is_new] = claims_[on].emplace(address, use);
    if (!is_new && first->second.owner != use.owner) report(on, address, first->second, use);
  }

  void report(const std::string& on, const std::string& address, const Claim& first, const Claim& second) {
    const bool is_mac = normal_mac(address).has_value();
    report_twice(diags_, is_mac ? "duplicate-mac" : "duplicate-ip", second.row->places.at(second.key),
                 fmt::format("{} `{}` and {} `{}` have the same {} {} on switch `{}`", first.row->kind->one,
                             first.row->key(), second.row->kind->one, second.row->key(),
                             is_mac ? "MAC" : "IP", address, on),
                 {.by = first.row->key(), .span = first.row->places.at(first.key)})
        .help = "give one of them another address";
  }

  Diags& diags_;
  std::map<std::string, std::map<std::string, Claim>> claims_;  ///< By switch and address.
  std::map<const RowSpec*, std::string> linked_routers_;        ///< By switch port.
};

/// An external address can be translated to only one logical address.
void check_translations(const std::vector<const RowSpec*>& rules, Diags& diags) {
  std::map<std::string, const RowSpec*> inbound;
  for (const RowSpec* rule : rules) {
    // Rules that apply only to some traffic may share an address.
    if (rule->text("type") == "snat" || !rule->text("match").empty() ||
        !rule->text("allowed-ext-ips").empty() || !rule->text("exempted-ext-ips").empty() ||
        !rule->text("gateway-port").empty())
      continue;
    const RowSpec* first = inbound.emplace(rule->text("external-ip"), rule).first->second;
    if (first->text("logical-ip") == rule->text("logical-ip")) continue;
    report_twice(
        diags, "duplicate-ip", rule->places.at("external-ip"),
        fmt::format("NAT rules `{}` and `{}` translate the same external IP {} to different addresses",
                    first->key(), rule->key(), rule->text("external-ip")),
        {.by = first->key(), .span = first->places.at("external-ip")})
        .help =
        "give each rule its own `external-ip`; a load balancer can forward single ports of one address";
  }
}

}  // namespace

void check_router_addresses(const Desired& desired, const Topology& topology, Diags& diags) {
  RouterAddressChecker checker(diags);
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router())) {
    const std::vector<const RowSpec*> rules = desired.rows_in(router, catalog::nat());
    check_translations(rules, diags);
    const auto attachments = topology.attachments().find(name);
    if (router.flag("enabled") && attachments != topology.attachments().end())
      checker.add_router(attachments->second, rules);
  }
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    checker.check_switch_port(port);
}

}  // namespace kiln::config
