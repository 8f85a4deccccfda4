#include <algorithm>
#include <utility>

#include "base/address.h"
#include "base/text.h"
#include "network/balancer_holders.h"
#include "network/prefetch.h"
#include "network/rules.h"

// The VIPs of load balancers, compared with each other and with the addresses of ports and NAT rules.

namespace kiln::network {
namespace {

class VirtualAddresses {
 public:
  explicit VirtualAddresses(Report& report) : report_(report), model_(report.model), holders_(model_) {
    std::vector<const Row*> balancers;
    for (const Row& balancer : model_.all(catalog::load_balancer())) balancers.push_back(&balancer);
    std::ranges::stable_sort(balancers, {}, [](const Row* balancer) { return balancer->place(); });
    for (const Row* balancer : balancers)
      for (const auto& [text, backends] : balancer->map("vips"))
        if (const auto endpoint = Endpoint::parse(text)) {
          const Ip address = *Ip::parse(endpoint->address.text);
          vips_[address].push_back({balancer, text, endpoint->port, backends});
          if (endpoint->port == 0) without_port_.insert(address);
        }
    if (model_.desired() != nullptr)
      for (const auto& [name, workload] : model_.desired()->workloads) with_workload_.insert(workload.port);
  }

  /// A switch or router can apply only one load balancer to a packet.
  void check_duplicates() {
    for (const auto& [address, vips] : vips_) {
      if (vips.size() < 2) continue;
      std::map<Service, int> uses;
      for (const Vip& vip : vips) ++uses[vip.service()];
      std::map<std::pair<const Row*, Service>, const Vip*> used;
      for (const Vip& vip : vips) {
        const Service service = vip.service();
        if (uses.at(service) < 2) continue;
        for (const Row* holder : holders_.all_of(*vip.balancer)) {
          const Vip& first = *used.try_emplace({holder, service}, &vip).first->second;
          if (std::ranges::is_permutation(split(first.backends, ','), split(vip.backends, ','))) continue;
          report_
              .doubt("duplicate-ip", *vip.balancer, "vips." + vip.text,
                     fmt::format("load balancers `{}` and `{}` have the same VIP {} on {}",
                                 first.balancer->label(), vip.balancer->label(), vip.text, holder->subject()))
              .about(vip.text)
              .note("first used here, by `" + first.balancer->label() + '`', *first.balancer,
                    "vips." + first.text)
              .advise("list all the backends under one VIP, or use another address or port");
          break;
        }
      }
    }
  }

  void check_address(const Row& row, const char* key, const Ip& address) {
    const auto found = vips_.find(address);
    if (found == vips_.end()) return;
    if (row.kind == &catalog::logical_switch_port() ? row.text("type") == "router"
                                                    : !without_port_.contains(address))
      return;
    bool is_reported = false;
    for (const Vip& vip : found->second) {
      if ((vip.port != 0 && !is_in_use(row, *vip.balancer)) || !applies_to(vip, row)) continue;
      const bool is_harmed =
          row.manager() == Manager::configuration && vip.balancer->manager() != Manager::configuration &&
          holders_.holds(row.parent, *vip.balancer) && row.kind == &catalog::logical_switch_port();
      if (std::exchange(is_reported, true) && !is_harmed) continue;
      Finding& finding =
          report_
              .warning("vip-hides-address", *vip.balancer, "vips." + vip.text,
                       fmt::format("VIP {} of load balancer `{}` takes traffic for the address of {}",
                                   vip.text, vip.balancer->label(), row.subject()))
              .about(vip.text)
              .note("that address is set here", row, key)
              .advise(vip.port == 0 ? "use a free address for the VIP, or give it a port"
                                    : "use a free address for the VIP");
      if (is_harmed)
        finding
            .unhealthy(
                fmt::format("unmanaged load balancer {} on {} redirects traffic for the port's address {}",
                            vip.balancer->name(), row.parent->name(), address.text()),
                fmt::format("if the switch needs none of its VIPs, run `ovn-nbctl ls-lb-del {} {}`",
                            row.parent->name(), vip.balancer->name()))
            .may_be_written = true;
    }
  }

 private:
  using Service = std::pair<int, std::string>;  ///< a port and a protocol

  struct Vip {
    const Row* balancer;
    std::string text;
    int port;
    std::string backends;

    Service service() const {
      const std::string& protocol = balancer->text("protocol");
      return {port, port == 0 || protocol.empty() ? "tcp" : protocol};
    }
  };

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

  bool applies_to(const Vip& vip, const Row& row) {
    return holders_.holds(row.parent, *vip.balancer) ||
           (row.kind == &catalog::logical_switch_port() &&
            std::ranges::any_of(model_.links_of(*row.parent), [&](const Link& link) {
              return holders_.holds(&link.router(), *vip.balancer);
            }));
  }

  Report& report_;
  const Model& model_;
  BalancerHolders holders_;
  std::map<Ip, std::vector<Vip>> vips_;
  std::set<Ip> without_port_;  ///< the VIPs that take all traffic of their address
  std::set<std::string> with_workload_;
};

}  // namespace

void check_virtual_addresses(Report& report) {
  if (report.model.all(catalog::load_balancer()).empty()) return;
  VirtualAddresses vips(report);
  vips.check_duplicates();
  const std::span<const Row> ports = report.model.all(catalog::logical_switch_port());
  for (const Row& port : ports) {
    prefetch_at(ports, port);
    for (const Ip& ip : ips_of(port)) vips.check_address(port, "addresses", ip);
  }
  for (const Row& rule : report.model.all(catalog::nat()))
    if (const auto ip = Ip::parse(rule.text("external-ip"))) vips.check_address(rule, "external-ip", *ip);
  for (const Row& port : report.model.all(catalog::logical_router_port()))
    for (const Ip& ip : ips_of(port)) vips.check_address(port, "networks", ip);
}

}  // namespace kiln::network
