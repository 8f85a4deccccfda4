#include "network/rules.h"
#include "network/translations.h"

// Health checks of load balancers. OVN sends no traffic to a monitored backend that it cannot probe.

namespace kiln::network {
namespace {

void check_monitor_source(Report& report, const Row& balancer, const std::string& key, const Row& port,
                          const Ip& backend, const Ip& source) {
  for (const Link& link : report.model.links_of(*port.parent))
    for (const Prefix& network : networks_of(*link.router_port)) {
      if (!network.contains(backend)) continue;
      if (network.contains(source) && network.address != source) return;
      report
          .warning(
              "health-check-source", balancer, key,
              network.address == source
                  ? fmt::format("the source {} is the router's address; before OVN 26.03, the monitor takes "
                                "that address from the router",
                                source.text())
                  : fmt::format("the source {} is outside the subnet of backend {}, so the backend's replies "
                                "do not reach the monitor",
                                source.text(), backend.text()))
          .advise("use an unused address in " + cidr_text(network.network()));
      return;
    }
}

void check_backend(Report& report, const Row& balancer, const ServiceAddress& backend) {
  const std::string& text = balancer.entry("ip-port-mappings", backend.host());
  const std::string key = "ip-port-mappings." + backend.host();
  const std::string form =
      fmt::format(R"("{}" = "<port>:{}", with an unused address of the backend's subnet as the source)",
                  backend.host(), backend.ip.v6 ? "[<source>]" : "<source>");
  const BackendMapping mapping = read_backend_mapping(text);
  const RowKind& kind = catalog::logical_switch_port();
  if (text.empty())
    report
        .error("bad-health-check", balancer, key,
               fmt::format(
                   "backend {} of load balancer `{}` is not in `ip-port-mappings`, so it gets no traffic",
                   backend.text(), balancer.label()))
        .advise("add " + form);
  else if (!mapping.source || mapping.source->v6 != backend.ip.v6)
    report
        .error("bad-health-check", balancer, key,
               fmt::format("`{}` has no valid source address, so OVN does not monitor backend {}", text,
                           backend.text()))
        .advise("write " + form);
  else if (mapping.is_remote)
    return;
  else if (const Row* port = report.model.named(kind, mapping.port))
    check_monitor_source(report, balancer, key, *port, backend.ip, *mapping.source);
  else
    report
        .missing("unknown-port", balancer, key,
                 fmt::format("switch port `{}` {}{}backend {} gets no traffic", mapping.port,
                             report.is_absent(), report.so(), backend.text()),
                 "")
        .advise(did_you_mean(report.intended_port(mapping.port, &kind),
                             "use the port's name in OVN, which defaults to `<switch>-<port>`"));
}

void check_monitored(Report& report, const Row& balancer, std::span<const Row> checks) {
  if (balancer.text("protocol") == "sctp") {
    report
        .error("bad-health-check", checks.front(), "",
               fmt::format("OVN cannot monitor load balancer `{}`, because its protocol is SCTP",
                           balancer.label()))
        .advise("remove the health check");
    return;
  }
  std::map<ServiceAddress, std::vector<ServiceAddress>> vips;
  for (Translation& vip : vips_of(balancer)) vips.emplace(vip.outer, std::move(vip.inner));
  std::set<ServiceAddress> monitored;
  for (const Row& check : checks) {
    const auto vip = ServiceAddress::parse(check.text("vip"));
    const auto found = vip && vip->port != 0 ? vips.find(*vip) : vips.end();
    if (found == vips.end()) {
      report
          .error(
              "bad-health-check", check, "vip",
              fmt::format("`vip` of health check `{}` is `{}`; expected a key of the load balancer's `vips` "
                          "that has a port",
                          check.label(), check.text("vip")))
          .advise("write the address and port as in `vips`; OVN monitors only addresses with a port");
      continue;
    }
    for (const ServiceAddress& backend : found->second) monitored.insert({backend.ip});
  }
  for (const ServiceAddress& backend : monitored) check_backend(report, balancer, backend);
}

}  // namespace

void check_health_checks(Report& report) {
  for (const Row& balancer : report.model.all(catalog::load_balancer()))
    if (const auto checks = report.model.children(balancer, catalog::health_check()); !checks.empty())
      check_monitored(report, balancer, checks);
}

}  // namespace kiln::network
