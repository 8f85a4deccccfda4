#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"

// The DNS names of ports. A port resolves the names on the switches of its router and of that router's peers.

namespace kiln::config {
namespace {

/// A name as one DNS label, or "" if no letter or digit of it is ASCII.
std::string as_dns_label(const std::string& name) {
  std::string label;
  for (const char c : with_hyphens(name)) label += (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ? c : '-';
  label.erase(0, label.find_first_not_of('-'));
  label.erase(label.find_last_not_of('-') + 1);
  return label;
}

std::string reverse_dns_name(const Ip& ip) {
  const int bits = ip.v6 ? 4 : 8;
  std::string name;
  for (int shift = 0; shift < ip.width(); shift += bits) {
    const auto part = static_cast<unsigned>(ip.value >> shift & low_bits(bits));
    name += ip.v6 ? fmt::format("{:x}.", part) : fmt::format("{}.", part);
  }
  return name + (ip.v6 ? "ip6.arpa" : "in-addr.arpa");
}

/// The records of the switches of one router, or of one switch without a router.
class DnsZone {
 public:
  void add_ports(Expansion& to, const RowSpec& on) {
    const std::string domain = dns_domain_of(on);
    for (const RowSpec* port : to.desired().rows_in(on, catalog::logical_switch_port())) {
      const std::string host =
          port->places.has("dns-name") ? port->text("dns-name") : as_dns_label(port->name);
      if (!host.empty()) add(to, *port, fmt::format("{}.{}", host, domain));
    }
  }
  TextMap take_records() { return std::move(records_); }

 private:
  void add(Expansion& to, const RowSpec& port, const std::string& name) {
    std::vector<std::string> addresses;
    for (const Ip& ip : ips_of(port)) {
      addresses.push_back(ip.text());
      records_.emplace(reverse_dns_name(ip), name);
    }
    if (addresses.empty()) return;
    records_[name] = join(addresses, " ");
    if (const auto* first = names_.claim(name, port.key(), port.places.at("dns-name")))
      report_twice(
          to.diags(), "duplicate-entry", port.places.at("dns-name"),
          fmt::format("ports `{}` and `{}` would both have the DNS name {}", first->by, port.key(), name),
          *first)
          .help = "set `dns-name` on one of them";
  }

  TextMap records_;
  FirstUse names_;
};

void add_dns_zone(Expansion& to, const std::string& key, const std::vector<RowSpec*>& members) {
  DnsZone zone;
  for (const RowSpec* on : members) zone.add_ports(to, *on);
  const RowSpec& first = *members.front();
  to.at(first.places.at(first.places.has("dns-domain") ? "dns-domain" : "subnet"), "DNS names of ports");
  RowSpec* row = to.add(catalog::dns(), key, {{"records", zone.take_records()}});
  // Otherwise a query for the IP version that a port lacks gets no answer, and resolvers wait for both.
  if (row && std::ranges::all_of(members, [](const RowSpec* on) { return on->flag("dns-authoritative"); }))
    to.set_default_options(*row, {{"ovn-owned", "true"}});
}

}  // namespace

std::string dns_domain_of(const RowSpec& on) {
  if (!on.flag("dns")) return "";
  if (on.places.has("dns-domain") || on.texts("subnet").empty()) return on.text("dns-domain");
  const std::string label = as_dns_label(on.name);
  return label.empty() ? "internal" : label + ".internal";
}

void expand_dns_names(Expansion& to) {
  std::map<std::string, std::vector<RowSpec*>> zones;
  for (auto& [name, on] : to.rows(catalog::logical_switch())) {
    if (dns_domain_of(on).empty()) continue;
    bool is_routed = false;
    for (const network::Link& link : to.model().links_of(to.model().at(on))) {
      if (is_gateway_port(to.model(), *link.router_port)) continue;
      std::vector<RowSpec*>& members = zones["router." + link.router().label()];
      if (members.empty() || members.back() != &on) members.push_back(&on);
      is_routed = true;
    }
    if (!is_routed) zones["switch." + name].push_back(&on);
  }
  // OVN looks only in the records of the switch that asks.
  const auto let_ask = [&](const std::string& asking, const std::string& answering) {
    if (!zones.contains(asking) || !zones.contains(answering)) return;
    for (RowSpec* on : zones.at(asking)) {
      to.at(on->places.at("subnet"));
      to.append(*on, "dns-records", answering);
    }
  };
  for (const auto& [key, members] : zones) {
    add_dns_zone(to, key, members);
    let_ask(key, key);
  }
  for (const auto& [name, router] : to.rows(catalog::logical_router()))
    for (const std::string& peer : router.texts("peers")) {
      let_ask("router." + name, "router." + peer);
      let_ask("router." + peer, "router." + name);
    }
}

}  // namespace kiln::config
