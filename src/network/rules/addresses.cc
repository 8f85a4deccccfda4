#include <algorithm>
#include <tuple>
#include <unordered_map>

#include "network/address_owners.h"
#include "network/prefetch.h"
#include "network/rules.h"

// The addresses on a switch, and the names of ports, must be unique.

namespace kiln::network {
namespace {

bool is_of_router(const AddressUse& use) {
  return use.owner != use.row || use.row->kind != &catalog::logical_switch_port();
}

/// The provider keeps a floating IP in a port, and also in a NAT rule.
bool is_one_floating_ip(const AddressUse& one, const AddressUse& other) {
  return one.row->manager() == Manager::provider && other.row->manager() == Manager::provider &&
         one.row->kind == &catalog::nat() && std::string_view(other.key) == kAllocatedKey;
}

/// One name of a physical network can stand for different networks on different chassis. Kubernetes gives the
/// gateway routers of all nodes the same link-local address, and those of one node the node's address.
bool may_be_apart(const AddressUse& one, const AddressUse& other) {
  const auto is_pinned = [](const Row* owner) {
    return owner->kind == &catalog::logical_router() && !owner->option("chassis").empty();
  };
  const auto is_local = [](const Row* owner) {
    return owner->kind == &catalog::logical_switch_port() && owner->text("type") == "localport";
  };
  return one.on != other.on && ((is_pinned(one.owner) && is_pinned(other.owner)) || is_local(one.owner) ||
                                is_local(other.owner) || (!one.is_mac() && !one.ip().is_unicast()));
}

void report_duplicate(Report& report, const AddressUse& first, const AddressUse& second) {
  const char* const called = first.is_mac() ? "MAC" : "IP";
  const bool of_ports = !is_of_router(first) && !is_of_router(second) && first.on == second.on;
  const std::string where =
      first.on == second.on
          ? first.on->subject()
          : fmt::format("physical network `{}`", physnet_of(*report.model.localnets_of(*first.on).front()));
  RowFinding& finding =
      report.error(first.is_mac() ? "duplicate-mac" : "duplicate-ip", *second.row, second.key,
                   of_ports && !report.model.is_complete()
                       ? fmt::format("ports `{}` and `{}` have the same {} {}", first.row->label(),
                                     second.row->label(), called, first.text())
                       : fmt::format("{} and {} have the same {} {} on {}", first.row->subject(),
                                     second.row->subject(), called, first.text(), where));
  finding.about(first.text()).note("first used here, by `" + first.row->label() + '`', *first.row, first.key);
  finding.is_doubt = !of_ports;
  if (!of_ports || report.model.is_complete()) finding.advise("give one of them another address");
  const bool has_other = first.row->manager() == Manager::other || second.row->manager() == Manager::other;
  const bool are_of_one = first.row->manager() == second.row->manager();
  // Another manager's switch may be at another site. KubeVirt disables one of two ports while it migrates a
  // VM.
  if ((are_of_one && second.is_shared) ||
      (has_other &&
       (first.on != second.on ||
        (are_of_one && of_ports && !(first.row->flag("enabled") && second.row->flag("enabled")))))) {
    finding.severity = Health::warn;
  } else if (!are_of_one) {
    const Row& theirs = first.row->manager() == Manager::configuration ? *second.row : *first.row;
    finding.unhealthy(fmt::format("unmanaged {} {} on the same {} also has the address {}", theirs.kind->one,
                                  theirs.label(), first.on == second.on ? "switch" : "physical network",
                                  first.text()));
  }
}

/// Of two rows with one address, the later one in this order is at fault.
auto precedence_of(const AddressUse& use, bool is_live) {
  const bool is_port = !is_of_router(use);
  return std::tuple(use.is_shared, is_port, is_live && use.row->manager() == Manager::configuration,
                    is_port && !is_live ? use.row->place() : Span(), use.owner->name(),
                    use.row->kind != &catalog::logical_router_port());
}

/// Reports the conflicts between the ports of one switch, or else the others.
void check_duplicates(Report& report, const Row& on, bool of_ports) {
  // Inherited addresses repeat in every port, which could give millions of findings.
  constexpr std::size_t kMostFindings = 20'000;
  const bool is_live = report.model.is_complete();
  if (report.without_duplicates.contains(&on)) return;
  report.without_duplicates.insert(&on);
  std::vector<AddressUse> uses = address_owners(report.model, on);
  for (auto first = uses.begin(), end = first; first != uses.end(); first = end) {
    end = std::find_if(first, uses.end(), [&](const AddressUse& use) {
      return use.value != first->value || use.family != first->family;
    });
    if (std::all_of(first, end, [&](const AddressUse& use) { return use.owner == first->owner; })) continue;
    report.without_duplicates.erase(&on);
    if (!is_live && report.findings.size() >= kMostFindings) continue;
    std::ranges::stable_sort(first, end, {},
                             [&](const AddressUse& use) { return precedence_of(use, is_live); });
    std::map<const Row*, const AddressUse*> first_port;  // by switch
    std::map<const Row*, const AddressUse*> first_use;
    for (auto use = first; use != end && (is_live || report.findings.size() < kMostFindings); ++use) {
      const AddressUse* port = is_of_router(*use) ? &*use : first_port.emplace(use->on, &*use).first->second;
      const AddressUse* neighbour = first_use.emplace(use->on, &*use).first->second;
      if (of_ports == (port == &*use) || (use != first && use->row == (use - 1)->row)) continue;
      const AddressUse& holder = of_ports ? *port : neighbour == &*use ? *first : *neighbour;
      if (use->owner != holder.owner && !holder.is_shared && !is_one_floating_ip(holder, *use) &&
          !may_be_apart(holder, *use))
        report_duplicate(report, holder, *use);
    }
  }
}

/// An external address can be translated to only one logical address.
void check_translations(Report& report, const Row& router) {
  std::map<std::optional<Ip>, const Row*> inbound;
  for (const Row& rule : report.model.children(router, catalog::nat())) {
    // Rules that apply only to some traffic may share an address.
    if (rule.text("type") == "snat" || rule.is_set("match") || rule.is_set("allowed-ext-ips") ||
        rule.is_set("exempted-ext-ips") || rule.is_set("gateway-port"))
      continue;
    const std::string& external = rule.text("external-ip");
    const Row& first = *inbound.emplace(Ip::parse(external), &rule).first->second;
    if (Prefix::parse(first.text("logical-ip")) == Prefix::parse(rule.text("logical-ip"))) continue;
    report
        .doubt("duplicate-ip", rule, "external-ip",
               fmt::format("NAT rules `{}` and `{}` translate the same external IP {} to different addresses",
                           first.label(), rule.label(), external))
        .about(external)
        .note("first used here, by `" + first.label() + '`', first, "external-ip")
        .advise(
            "give each rule its own `external-ip`; a load balancer can forward single ports of one address");
  }
}

/// `networks` are those of the routers on the port's switch. Without `gateway`, any router with `ip` will do.
void check_gateway_of(Report& report, const Row& port, const Ip& ip, const std::optional<Ip>& gateway,
                      const std::vector<Prefix>& networks, const Row* route = nullptr) {
  const auto serves = [&](const Prefix& own) {
    return own.contains(ip) && own.address == gateway.value_or(own.address);
  };
  if (std::ranges::any_of(networks, serves)) return;
  RowFinding& finding =
      report.error("port-loses-gateway", port, "addresses",
                   fmt::format("port `{}` of the provider would lose its gateway: no router "
                               "on switch `{}` would have a network with {}",
                               port.label(), port.parent->label(), ip.text()));
  finding.about(ip.text())
      .note("the switch is defined here", *port.parent, "subnet")
      .advise(
          "delete the port through the API first, or keep the subnet and its router; for a renamed switch, "
          "set `moved`");
  finding.prerequisite = route;
  // Its gateway may be a physical router.
  if (!gateway && !report.model.localnets_of(*port.parent).empty()) finding.severity = Health::warn;
}

/// Only the configuration knows a subnet whose gateway is not a row. Returns true if it reports the address.
bool check_subnet_of(Report& report, const Row& port, const Ip& ip) {
  const Row& on = *port.parent;
  const auto has_it = [&](const std::string& subnet) { return Prefix::parse(subnet).value().contains(ip); };
  if (on.spec() == nullptr || !on.spec()->places.has("subnet") ||
      std::ranges::any_of(on.spec()->texts("subnet"), has_it))
    return false;
  report
      .warning("bad-address", on, "subnet",
               fmt::format("{} of the provider's port `{}` is not in a subnet of switch `{}`", ip.text(),
                           port.label(), on.label()))
      .note("", port)
      .advise("keep its subnet, or delete the ports, router gateways and floating IPs in it through the API");
  return true;
}

void check_provider_ports(Report& report, const Row& on, const std::vector<Prefix>& networks) {
  const bool has_gateway_row = !networks.empty() && report.model.localnets_of(on).empty();
  bool is_reported = false;
  for (const Row& port : report.model.children(on, catalog::logical_switch_port())) {
    if (port.manager() != Manager::provider) continue;
    const std::vector<Ip> of_guest = is_host_port(port) ? ips_of(port) : std::vector<Ip>();
    for (const Ip& ip : of_guest) {
      const Row* dhcp = ip.v6 ? nullptr : report.model.reference(port, "dhcpv4-options");
      check_gateway_of(report, port, ip, Ip::parse(dhcp == nullptr ? "" : dhcp->option("router")), networks);
    }
    if (is_reported || (has_gateway_row && !of_guest.empty())) continue;
    is_reported = std::ranges::any_of(of_guest.empty() ? allocated_ips(port) : of_guest,
                                      [&](const Ip& ip) { return check_subnet_of(report, port, ip); });
  }
}

void check_next_hops(Report& report, const Link& link, const std::vector<Prefix>& networks) {
  const std::vector<Prefix> own = networks_of(*link.router_port);
  for (const Row& route : report.model.children(link.router(), catalog::static_route()))
    if (const auto hop = Ip::parse(route.text("nexthop"));
        hop && std::ranges::any_of(own, [&](const Prefix& one) { return one.contains(*hop); }))
      check_gateway_of(report, *link.switch_port, *hop, hop, networks, &route);
}

RowFinding& report_same_name(Report& report, const Row& first, const Row& second, const std::string& why) {
  return report
      .error("duplicate-port-name", second, "name",
             fmt::format("ports `{}` and `{}` {} named `{}`{}", first.label(), second.label(),
                         report.model.is_complete() ? "are both" : "would both be", first.name(), why))
      .note("first used here, by `" + first.label() + '`', first, "name")
      .advise("set a different `name` on one of them");
}

}  // namespace

void check_port_addresses(Report& report) {
  for (const Row& on : report.model.all(catalog::logical_switch()))
    if (report.model.segment_of(on).front() == &on) check_duplicates(report, on, true);
}

void check_router_addresses(Report& report) {
  for (const Row& router : report.model.all(catalog::logical_router())) check_translations(report, router);
  for (const Row& on : report.model.all(catalog::logical_switch()))
    if (const auto& segment = report.model.segment_of(on);
        segment.front() == &on && (segment.size() > 1 || !report.model.links_of(on).empty()))
      check_duplicates(report, on, false);
}

/// A port without a gateway is not wrong in itself. The finding matters only where a plan introduces it.
void check_orphaned_ports(Report& report) {
  if (!report.model.is_complete()) return;
  for (const Row& on : report.model.all(catalog::logical_switch())) {
    if (on.manager() != Manager::configuration) continue;
    std::vector<Prefix> networks;
    for (const Link& link : report.model.links_of(on))
      if (link.is_enabled()) std::ranges::copy(networks_of(*link.router_port), std::back_inserter(networks));
    check_provider_ports(report, on, networks);
    for (const Link& link : report.model.links_of(on))
      if (link.switch_port->manager() == Manager::provider) check_next_hops(report, link, networks);
  }
}

/// The database has an index on this column. Comparing hashes first is much cheaper than keeping the names.
void check_switch_port_names(Report& report) {
  if (report.model.is_complete()) return;
  std::vector<std::size_t> hashes;
  std::vector<const Row*> ports;
  for (const Row& port : report.model.all(catalog::logical_switch_port())) {
    hashes.push_back(std::hash<std::string>()(port.name()));
    ports.push_back(&port);
  }
  std::ranges::sort(hashes);
  if (std::ranges::adjacent_find(hashes) == hashes.end()) return;
  std::ranges::stable_sort(ports, {},
                           [](const Row* port) -> const Span& { return port->spec()->places.self; });
  std::unordered_map<std::string, const Row*> names;
  for (const Row* port : ports)
    if (const Row* first = names.emplace(port->name(), port).first->second; first != port)
      report_same_name(report, *first, *port, " in the northbound database, where port names must be unique");
}

/// Switch ports and router ports share one namespace in the southbound database.
void check_port_names(Report& report) {
  const RowKind& kind = catalog::logical_router_port();
  const auto check = [&](const Row& port, const Row* other) {
    if (other == nullptr || other == &port) return;
    const bool is_later = port.kind == &kind;
    RowFinding& finding = report_same_name(report, is_later ? *other : port, is_later ? port : *other,
                                           "; switch ports and router ports cannot have the same name");
    const Row& theirs = port.manager() == Manager::configuration ? *other : port;
    finding.unhealthy(fmt::format("an unmanaged {} is also named `{}`, so ovn-northd ignores one of them",
                                  theirs.kind->called, port.name()),
                      "set another `name`");
  };
  if (report.model.all(kind).empty()) return;
  for (const RowKind* each : {&catalog::logical_switch_port(), &kind}) {
    const std::span<const Row> ports = report.model.all(*each);
    for (const Row& port : ports) {
      prefetch_at(ports, port);
      check(port, report.model.named(kind, port.name()));
    }
  }
}

}  // namespace kiln::network
