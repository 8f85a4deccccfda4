#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"

// Health checks of load balancers. OVN sends no traffic to a monitored backend that it cannot probe.

namespace kiln::config {
namespace {

class HealthCheckChecker {
 public:
  HealthCheckChecker(Topology& topology, Diags& diags) : topology_(topology), diags_(diags) {
    for (const auto& [router, attachments] : topology.attachments())
      for (const auto& [router_port, switch_port] : attachments)
        for (const IpInterface& network : networks_of(*router_port))
          gateways_[switch_port->parent].push_back(network);
  }

  void check(const RowSpec& balancer, const std::vector<const RowSpec*>& checks) {
    if (balancer.text("protocol") == "sctp") {
      report_bad_check(
          checks.front()->places.self,
          fmt::format("OVN cannot monitor load balancer `{}`, because its protocol is SCTP", balancer.name),
          "remove the health check");
      return;
    }
    std::map<std::pair<IpAddress, int>, std::string> vips;
    for (const auto& [text, backends] : std::get<TextMap>(balancer.at("vips")))
      if (const auto vip = Endpoint::parse(text)) vips.emplace(std::pair(vip->address, vip->port), backends);
    std::set<IpAddress> monitored;
    for (const RowSpec* check : checks) {
      const auto vip = Endpoint::parse(check->text("vip"));
      const auto found = vip && vip->port != 0 ? vips.find({vip->address, vip->port}) : vips.end();
      if (found == vips.end()) {
        report_bad_check(
            check->places.at("vip"),
            fmt::format("`vip` of health check `{}` is `{}`; expected a key of the load balancer's `vips` "
                        "that has a port",
                        check->key(), check->text("vip")),
            "write the address and port as in `vips`; OVN monitors only addresses with a port");
        continue;
      }
      for (const std::string& text : split(found->second, ','))
        if (const auto backend = Endpoint::parse(text)) monitored.insert(backend->address);
    }
    for (const IpAddress& backend : monitored) check_backend(balancer, backend);
  }

 private:
  void report_bad_check(const Span& place, std::string message, std::string help) {
    diags_.error("bad-health-check", place, std::move(message)).help = std::move(help);
  }

  void check_backend(const RowSpec& balancer, const IpAddress& backend) {
    const std::string& text = map_entry(balancer, "ip-port-mappings", backend.bracketed());
    const std::string form =
        fmt::format(R"("{}" = "<port>:{}")", backend.bracketed(), backend.v6 ? "[<source>]" : "<source>");
    if (text.empty()) {
      report_bad_check(
          balancer.places.at("ip-port-mappings"),
          fmt::format("backend {} of load balancer `{}` is not in `ip-port-mappings`, so it gets no traffic",
                      backend.text, balancer.name),
          "add " + form + ", with an unused address of the backend's subnet as the source");
      return;
    }
    const Span& place = balancer.places.at("ip-port-mappings." + backend.bracketed());
    const BackendMapping mapping = read_backend_mapping(text);
    if (!mapping.source || mapping.source->v6 != backend.v6) {
      report_bad_check(place,
                       fmt::format("`{}` has no valid source address, so OVN does not monitor backend {}",
                                   text, backend.text),
                       "write " + form + ", with an unused address of the backend's subnet as the source");
      return;
    }
    if (mapping.is_remote) return;
    const RowSpec* port = topology_.port_named(mapping.port);
    if (port != nullptr && port->kind == &catalog::logical_switch_port()) {
      check_source(*port, backend, *mapping.source, place);
      return;
    }
    const std::string intended = topology_.intended_port(mapping.port, &catalog::logical_switch_port());
    diags_
        .warning(
            "unknown-port", place,
            fmt::format("switch port `{}` is not in the configuration; unless it exists in OVN, backend {} "
                        "gets no traffic",
                        mapping.port, backend.text))
        .help = intended.empty() ? "use the port's name in OVN, which defaults to `<switch>-<port>`"
                                 : fmt::format("did you mean `{}`?", intended);
  }

  void check_source(const RowSpec& port, const IpAddress& backend, const IpAddress& source,
                    const Span& place) {
    for (const IpInterface& network : gateways_[port.parent]) {
      if (!network.contains(backend)) continue;
      if (network.contains(source) && network.address != source) return;
      diags_
          .warning(
              "health-check-source", place,
              network.address == source
                  ? fmt::format("the source {} is the router's address; before OVN 26.03, the monitor takes "
                                "that address from the router",
                                source.text)
                  : fmt::format("the source {} is outside the subnet of backend {}, so the backend's replies "
                                "do not reach the monitor",
                                source.text, backend.text))
          .help =
          fmt::format("use an unused address in {}/{}", network.network().text, network.prefix_length);
      return;
    }
  }

  Topology& topology_;
  Diags& diags_;
  std::map<std::string, std::vector<IpInterface>> gateways_;  ///< By switch.
};

}  // namespace

void check_health_checks(const Desired& desired, Topology& topology, Diags& diags) {
  if (desired.rows_of(catalog::health_check()).empty()) return;
  HealthCheckChecker checker(topology, diags);
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer()))
    if (const auto checks = desired.rows_in(balancer, catalog::health_check()); !checks.empty())
      checker.check(balancer, checks);
}

}  // namespace kiln::config
