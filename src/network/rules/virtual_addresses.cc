#include <algorithm>
#include <utility>

#include "network/address_owners.h"
#include "network/rules.h"
#include "network/translations.h"

// The VIPs of load balancers, compared with each other and with the addresses of ports and NAT rules.

namespace kiln::network {
namespace {

class VirtualAddresses {
 public:
  explicit VirtualAddresses(Report& report)
      : report_(report), model_(report.model), index_(model_.translations()) {
    for (const Translation& vip : index_.all()) {
      if (vip.is_nat()) continue;
      by_service_[{vip.outer, vip.outer.port == 0 ? Protocol::tcp : vip.protocol}].push_back(&vip);
      if (vip.outer.port == 0) without_port_.insert(vip.outer.ip);
    }
    if (model_.desired() != nullptr)
      for (const auto& [name, workload] : model_.desired()->workloads) with_workload_.insert(workload.port);
  }

  /// A switch or router can apply only one load balancer to a packet.
  void check_duplicates() {
    for (auto& [service, vips] : by_service_) {
      if (vips.size() < 2) continue;
      std::ranges::stable_sort(vips, {}, [](const Translation* vip) { return vip->row->place(); });
      std::map<const Row*, const Translation*> used;
      for (const Translation* vip : vips) {
        for (const Row* holder : index_.holders_of(*vip->row)) {
          const Translation& first = *used.try_emplace(holder, vip).first->second;
          if (std::ranges::is_permutation(first.inner, vip->inner)) continue;
          report_
              .doubt("duplicate-ip", *vip->row, "vips." + vip->name,
                     fmt::format("load balancers `{}` and `{}` have the same VIP {} on {}",
                                 first.row->label(), vip->row->label(), vip->name, holder->subject()))
              .about(vip->name)
              .note("first used here, by `" + first.row->label() + '`', *first.row, "vips." + first.name)
              .advise("list all the backends under one VIP, or use another address or port");
          break;
        }
      }
    }
  }

  /// A router answers ARP for its VIPs on the whole physical network, where others may have the address.
  void check_segments() {
    for (const Row& first : model_.all(catalog::logical_switch())) {
      const std::vector<const Row*>& segment = model_.segment_of(first);
      if (segment.size() < 2 || segment.front() != &first) continue;
      std::multimap<Ip, AddressUse> uses;
      for (const AddressUse& use : address_owners(model_, first))
        if (!use.is_mac()) uses.emplace(use.ip(), use);
      for (const Row* on : segment)
        for (const Link& link : model_.links_of(*on))
          for (const Prefix& network : networks_of(*link.router_port))
            for (const Translation* vip : index_.vips_in(network, {&link.router()})) claim(*vip, link, uses);
    }
  }

  void check_address(const Row& row, const char* key, const Ip& address) {
    if (row.kind == &catalog::logical_switch_port() ? row.text("type") == "router"
                                                    : !without_port_.contains(address))
      return;
    bool is_reported = false;
    for (const Translation* vip : index_.from(address)) {
      if (vip->is_nat() || (vip->outer.port != 0 && !is_in_use(row, *vip->row)) || !applies_to(vip, row))
        continue;
      const bool is_harmed =
          row.manager() == Manager::configuration && vip->row->manager() != Manager::configuration &&
          index_.holds(row.parent, *vip->row) && row.kind == &catalog::logical_switch_port();
      if (std::exchange(is_reported, true) && !is_harmed) continue;
      RowFinding& finding =
          report_
              .warning("vip-hides-address", *vip->row, "vips." + vip->name,
                       fmt::format("VIP {} of load balancer `{}` takes traffic for the address of {}",
                                   vip->name, vip->row->label(), row.subject()))
              .about(vip->name)
              .note("that address is set here", row, key)
              .advise(vip->outer.port == 0 ? "use a free address for the VIP, or give it a port"
                                           : "use a free address for the VIP");
      if (is_harmed)
        finding
            .unhealthy(
                fmt::format("unmanaged load balancer {} on {} redirects traffic for the port's address {}",
                            vip->row->name(), row.parent->name(), address.text()),
                fmt::format("if the switch needs none of its VIPs, run `ovn-nbctl ls-lb-del {} {}`",
                            row.parent->name(), vip->row->name()))
            .may_be_written = true;
    }
  }

 private:
  void claim(const Translation& vip, const Link& link, std::multimap<Ip, AddressUse>& uses) {
    const Ip& ip = vip.outer.ip;
    for (auto [at, end] = uses.equal_range(ip); at != end; ++at)
      // Kubernetes gives one load balancer to the routers of all nodes.
      if (const AddressUse& use = at->second; use.on != link.on && use.owner != &link.router() &&
                                              use.row != vip.row && link.router().option("chassis").empty()) {
        report_
            .warning("vip-hides-address", *vip.row, "vips." + vip.name,
                     fmt::format("{} and {} have the same IP {} on physical network `{}`", use.row->subject(),
                                 vip.row->subject(), ip.text(),
                                 physnet_of(*model_.localnets_of(*link.on).front())))
            .about(ip.text())
            .note("first used here, by `" + use.row->label() + '`', *use.row, use.key)
            .advise("give one of them another address");
        return;
      }
    const auto family = ip.v6 ? AddressUse::Family::ipv6 : AddressUse::Family::ipv4;
    uses.emplace(ip, AddressUse{ip.value, family, vip.row, "vips", &link.router(), link.on});
  }

  /// A VIP with a port takes only that port of the address. That is the usual way to forward a port of a
  /// router, and a switch port that nothing is plugged into is the usual way to answer ARP for a VIP.
  bool is_in_use(const Row& row, const Row& balancer) const {
    if (row.kind != &catalog::logical_switch_port()) return false;
    if (row.manager() != balancer.manager() || row.column("up").as_bool().value_or(false)) return true;
    const RowSpec* port = row.spec();
    const RowSpec* spec = balancer.spec();
    return port != nullptr && (with_workload_.contains(port->key()) ||
                               (port->places.has("ip") && spec != nullptr && !spec->text("router").empty()));
  }

  bool applies_to(const Translation* vip, const Row& row) {
    return index_.holds(row.parent, *vip->row) ||
           (row.kind == &catalog::logical_switch_port() &&
            std::ranges::any_of(model_.links_of(*row.parent),
                                [&](const Link& link) { return index_.holds(&link.router(), *vip->row); }));
  }

  Report& report_;
  const Model& model_;
  const Translations& index_;
  std::map<std::pair<ServiceAddress, Protocol>, Translations::List> by_service_;
  std::set<Ip> without_port_;  ///< the VIPs that take all traffic of their address
  std::set<std::string> with_workload_;
};

}  // namespace

void check_virtual_addresses(Report& report) {
  if (report.model.all(catalog::load_balancer()).empty()) return;
  VirtualAddresses vips(report);
  vips.check_duplicates();
  vips.check_segments();
  std::set<std::pair<const Row*, Ip>> ports;
  for (const Translation& vip : report.model.translations().all())
    for (const auto& [ip, port] : report.model.ports_in(Prefix::of(vip.outer.ip))) ports.emplace(port, ip);
  for (const auto& [port, ip] : ports) vips.check_address(*port, "addresses", ip);
  for (const Row& rule : report.model.all(catalog::nat()))
    if (const auto ip = Ip::parse(rule.text("external-ip"))) vips.check_address(rule, "external-ip", *ip);
  for (const Row& port : report.model.all(catalog::logical_router_port()))
    for (const Ip& ip : ips_of(port)) vips.check_address(port, "networks", ip);
}

}  // namespace kiln::network
