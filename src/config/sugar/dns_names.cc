#include "network/recipes/subnet_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/idna.h"
#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "network/recipes/subnet_options.h"

// The DNS names of ports. A port resolves the names on the switches of its router and of that router's peers.

namespace kiln::config {
namespace {

constexpr std::size_t kLongestDnsLabel = 63;
constexpr std::size_t kLongestDnsName = 253;

/// The name in lower case. Each byte that `is_kept` refuses becomes a hyphen, or is dropped at the ends.
template <typename IsKept>
std::string hyphenated(const std::string& name, const IsKept& is_kept) {
  std::string label;
  for (const char c : with_hyphens(name)) label += is_kept(c) ? c : '-';
  label.erase(0, label.find_first_not_of('-'));
  label.erase(label.find_last_not_of('-') + 1);
  return label;
}

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

/// The ASCII letters and digits of a name: "b--ro" for "büro". Earlier releases gave every port and switch
/// this label, so guests may depend on it.
std::string ascii_label(const std::string& name) {
  return hyphenated(name, is_letter_or_digit);
}

/// The label that a client queries for a name: "xn--bro-hoa" for "büro". It is "" if there is none.
std::string as_dns_label(const std::string& name) {
  if (is_ascii(name)) {
    const std::string label = ascii_label(name);
    return label.size() <= kLongestDnsLabel ? label : "";
  }
  const std::string label =
      idna_name(hyphenated(name, [](char c) { return is_letter_or_digit(c) || !is_ascii({&c, 1}); }));
  // IDNA maps some characters to ASCII punctuation, such as a dot.
  return label == ascii_label(label) ? label : "";
}

/// The label that the configuration's version of the defaults gives a name.
std::string derived_label(Expansion& to, const std::string& name) {
  constexpr int kIdnaDefaults = 2;
  if (is_ascii(name) && name.size() <= kLongestDnsLabel) return ascii_label(name);
  const std::string label = as_dns_label(name);
  return label == ascii_label(name) || to.has_defaults(kIdnaDefaults) ? label : ascii_label(name);
}

bool has_derived_domain(const RowSpec& on) {
  return !on.places.has("dns-domain") && !on.texts("subnet").empty();
}

std::string internal_domain(const std::string& label) {
  return label.empty() ? "internal" : label + ".internal";
}

/// "" if there is no host, or the name is too long to be queried.
std::string dns_name_in(const std::string& domain, const std::string& host) {
  return host.empty() || host.size() + 1 + domain.size() > kLongestDnsName ? "" : host + '.' + domain;
}

/// The records of the switches of one router, or of one switch without a router.
///
/// A name in ASCII has precedence over a converted one, and an existing name over a new one. So a name that
/// is added to the configuration later cannot silently take the place of one that works.
class DnsZone {
 public:
  explicit DnsZone(Diags& diags) : diags_(diags) {}

  void add_ports(Expansion& to, const RowSpec& on, const NamedBalancers& balancers) {
    const std::string domain = dns_domain_of(to, on);
    const std::string ascii_domain = has_derived_domain(on) ? internal_domain(ascii_label(on.name)) : domain;
    const auto add = [&](const RowSpec& row, std::vector<Ip> ips, const std::string& host,
                         const std::string& ascii_host) {
      Host named{.port = &row, .ips = std::move(ips), .name = dns_name_in(domain, host)};
      if (!named.name.empty() && host == ascii_host && domain == ascii_domain) {
        if (claim(named.name, named)) add_records(named.name, named);
        return;
      }
      if (!named.name.empty() && !ascii_host.empty() &&
          !claim(fmt::format("{} {}.{}", named.name, ascii_host, ascii_domain), named))
        return;
      named.aliases = {dns_name_in(ascii_domain, ascii_host), dns_name_in(domain, ascii_host)};
      std::erase_if(named.aliases, [](const std::string& alias) { return alias.empty(); });
      converted_.push_back(std::move(named));
    };
    for (const RowSpec* port : to.desired().rows_in(on, catalog::logical_switch_port())) {
      std::vector<Ip> ips = ips_of(*port);
      if (ips.empty()) continue;
      const bool is_written = port->places.has("dns-name");
      for (const std::string& host : port->texts("dns-name")) add(*port, ips, host, host);
      if (is_written) continue;
      const std::string host = derived_label(to, port->name);
      add(*port, std::move(ips), host, is_ascii(port->name) ? host : ascii_label(port->name));
    }
    const auto named = balancers.find(on.name);
    for (const RowSpec* balancer : named == balancers.end() ? std::vector<const RowSpec*>() : named->second) {
      std::set<Ip> vips;
      for (const auto& [text, backends] : std::get<TextMap>(balancer->at("vips")))
        if (const auto vip = network::ServiceAddress::parse(text)) vips.insert(vip->ip);
      for (const std::string& host : balancer->texts("dns-name"))
        add(*balancer, {vips.begin(), vips.end()}, host, host);
    }
  }

  TextMap take_records() {
    std::map<std::string, std::vector<const Host*>> aliases;
    for (const Host& host : converted_)
      for (const std::string& alias : host.aliases) aliases[alias].push_back(&host);
    std::erase_if(aliases, [&](const auto& alias) {
      return alias.second.size() > 1 || records_.contains(alias.first);
    });
    for (const Host& host : converted_) {
      const auto alias = aliases.find(host.name);
      if (host.name.empty() || records_.contains(host.name) ||
          (alias != aliases.end() && alias->second.front() != &host))
        warn_of_missing_name(host);
      else
        add_records(host.name, host);
    }
    for (const auto& [alias, hosts] : aliases) add_records(alias, *hosts.front());
    return std::move(records_);
  }

 private:
  struct Host {
    const RowSpec* port;  ///< or a load balancer
    std::vector<Ip> ips;
    std::string name;                    ///< or ""
    std::set<std::string> aliases = {};  ///< made with ascii_label(); one that is ambiguous gets no record
  };

  /// Reports an error and returns false if another port has the same `spelling` of the name.
  bool claim(const std::string& spelling, const Host& host) {
    const auto [known, is_new] = names_.try_emplace(spelling, host.port);
    // A load balancer may have backends on several switches with one domain.
    if (is_new || known->second == host.port) return is_new;
    const FirstUse::Use first{.by = known->second->key(), .span = known->second->places.at("dns-name")};
    report_twice(diags_, "duplicate-entry", host.port->places.at("dns-name"),
                 fmt::format("{} `{}` and {} `{}` would both have the DNS name {}", known->second->kind->one,
                             first.by, host.port->kind->one, host.port->key(), host.name),
                 first)
        .help = "set `dns-name` on one of them";
    return false;
  }

  /// The first name of an address is its reverse name.
  void add_records(const std::string& name, const Host& host) {
    std::string addresses;
    for (const Ip& ip : host.ips) {
      if (!addresses.empty()) addresses += ' ';
      addresses += ip.text();
      records_.emplace(network::reverse_dns_name(ip), name);
    }
    records_[name] = std::move(addresses);
  }

  void warn_of_missing_name(const Host& host) {
    const RowSpec& port = *host.port;
    diags_
        .warning("no-dns-name", port.places.at("dns-name"),
                 host.name.empty()
                     ? fmt::format("the name of port `{}` cannot be written as a DNS name", port.key())
                     : fmt::format("port `{}` does not get the DNS name {}, because another port has it",
                                   port.key(), host.name))
        .help = "set `dns-name` to a short name of letters, digits and hyphens";
  }

  Diags& diags_;
  TextMap records_;
  std::unordered_map<std::string, const RowSpec*> names_;  ///< the first port with each spelling
  std::vector<Host> converted_;  ///< those whose name is missing or has an IDNA label
};

void add_dns_zone(Expansion& to, const std::string& key, const std::vector<RowSpec*>& members,
                  const NamedBalancers& balancers) {
  DnsZone zone(to.diags());
  for (const RowSpec* on : members) zone.add_ports(to, *on, balancers);
  const RowSpec& first = *members.front();
  to.at(first.places.at(first.places.has("dns-domain") ? "dns-domain" : "subnet"), "DNS names of ports");
  TextMap records = zone.take_records();
  RowSpec* row = to.add(catalog::dns(), key);
  if (row) (*row)["records"] = std::move(records);
  // Otherwise a query for the IP version that a port lacks gets no answer, and resolvers wait for both.
  if (row && std::ranges::all_of(members, [](const RowSpec* on) { return on->flag("dns-authoritative"); }))
    to.set_default_options(*row, {{"ovn-owned", "true"}});
}

}  // namespace

std::string dns_domain_of(Expansion& to, const RowSpec& on) {
  if (!on.flag("dns")) return "";
  if (!has_derived_domain(on)) return on.text("dns-domain");
  const std::string label = derived_label(to, on.name);
  return internal_domain(label.empty() ? ascii_label(on.name) : label);
}

void expand_dns_names(Expansion& to, const NamedBalancers& balancers) {
  std::map<std::string, std::vector<RowSpec*>> zones;
  for (auto& [name, on] : to.rows(catalog::logical_switch())) {
    if (dns_domain_of(to, on).empty()) continue;
    if (has_derived_domain(on) && !is_ascii(name) && as_dns_label(name).empty())
      to.diags()
          .warning("no-dns-name", on.places.self,
                   fmt::format("the name of switch `{}` cannot be written as a DNS name, so its domain is {}",
                               name, dns_domain_of(to, on)))
          .help = "set `dns-domain`";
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
    add_dns_zone(to, key, members, balancers);
    let_ask(key, key);
  }
  for (const auto& [name, router] : to.rows(catalog::logical_router()))
    for (const std::string& peer : router.texts("peers")) {
      let_ask("router." + name, "router." + peer);
      let_ask("router." + peer, "router." + name);
    }
}

}  // namespace kiln::config
