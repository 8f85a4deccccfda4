#include "network/gateways.h"

#include <algorithm>

#include "base/option_flag.h"
#include "network/network_index.h"
#include "network/rules.h"

// NAT rules and load balancers of a router work only on a gateway.

namespace kiln::network {
namespace {

constexpr const char* kWaysToGetAGateway =
    "set `ha-chassis-group` on the router's external port, set options.chassis on the router, or add an "
    "`uplink`";

void report_no_gateway(Report& report, const Row& router) {
  const Model& model = report.model;
  const bool may_be_unmanaged = may_have_unmanaged_parts(model, router);
  const std::string start = fmt::format("router `{}` has no gateway{}; without one, its ", router.label(),
                                        model.is_complete() ? "" : " in the configuration");
  // A load balancer with `router` is also on the router's switches, where it needs no gateway.
  const auto needs_gateway = [&](const Row* balancer) {
    const RowSpec* spec = balancer->spec();
    return spec == nullptr || spec->text("router") != router.label() || !spec->origin.empty();
  };
  if (std::ranges::any_of(model.references(router, "load-balancers"), needs_gateway)) {
    const std::string message = start + "load balancers have no effect";
    (may_be_unmanaged ? report.missing("needs-unmanaged-part", router, "load-balancers", message, "")
                      : report.warning("ignored-setting", router, "load-balancers", message))
        .advise(kWaysToGetAGateway);
  }
  // The first rule of each manager stands for the others.
  std::map<Manager, const Row*> first;
  for (const Row& rule : model.children(router, catalog::nat()))
    if (const Row*& known = first[rule.manager()]; known == nullptr || rule.label() < known->label())
      known = &rule;
  for (const auto& [manager, each] : first) {
    const Row& rule = *each;
    const std::string message = start + "NAT rules translate nothing";
    const char* const key = model.is_complete() ? "external-ip" : "";
    RowFinding& finding = may_be_unmanaged ? report.missing("needs-unmanaged-part", rule, key, message, "")
                                           : report.doubt("nat-without-gateway", rule, key, message);
    finding.advise(std::string(kWaysToGetAGateway) +
                   (may_be_unmanaged || model.is_complete()
                        ? ""
                        : "; if the gateway is unmanaged, set partly-managed = true on the router"));
    finding.unhealthy(
        "router " + router.label() +
            " has a gateway in neither the configuration nor the database, so its NAT rules "
            "translate nothing",
        "set `ha-chassis-group` on the router's external port, or options.chassis on the router");
    finding.prerequisite = &router;
    if (!model.is_complete()) finding.verdict = Verdict::unknown;
  }
}

void check_gateway_port(Report& report, const Row& router, const Row& port) {
  const Model& model = report.model;
  const bool is_bound = !router.option("chassis").empty();
  const Row* group = model.reference(port, "ha-chassis-group");
  const bool is_written = group != nullptr && port.is_written("ha-chassis-group");
  if (is_written && is_bound)
    report
        .warning(
            "ignored-setting", port, "ha-chassis-group",
            fmt::format("OVN ignores `ha-chassis-group` of port `{}`, because its router is bound to one "
                        "chassis",
                        port.label()))
        .note("the router's chassis is set here", router, "options.chassis")
        .advise("remove one of the two settings");
  else if (is_written && members_of(model, *group).empty())
    report
        .warning(
            "ignored-setting", port, "ha-chassis-group",
            fmt::format("HA chassis group `{}` has no members{}, so port `{}` has no gateway", group->label(),
                        model.is_complete() ? "" : " in the configuration", port.label()))
        .advise(
            fmt::format("add [ha-chassis-groups.{}.members.<name>] with a `chassis-name`", group->label()));
  const std::span<const Row> chassis = model.children(port, catalog::gateway_chassis());
  if (!chassis.empty() && (is_bound || group != nullptr))
    report
        .warning("ignored-setting", chassis.front(), "",
                 fmt::format(
                     "OVN ignores `gateway-chassis` of port `{}`, because {}", port.label(),
                     is_bound ? "its router is bound to one chassis" : "the port has an `ha-chassis-group`"))
        .advise("remove one of the two settings");
}

void check_forced_snat(Report& report, const Row& router) {
  for (const std::string option : {"lb_force_snat_ip", "dnat_force_snat_ip"})
    if (!router.option(option).empty() && router.option("chassis").empty())
      report
          .warning(
              "ignored-setting", router, "options." + option,
              fmt::format("OVN ignores `{}` of router `{}`, because the router is not bound to one chassis",
                          option, router.label()))
          .advise("remove it, or use a router with options.chassis and no `uplink`");
}

/// At a gateway port, `skip_snat` also skips the reverse DNAT (`lr_out_undnat` in ovn-northd).
void check_skipped_snat(Report& report, const Row& router) {
  for (const Row* balancer : report.model.load_balancers_of(router))
    if (turns_on(balancer->option("skip_snat")))
      report
          .warning(
              "ignored-setting", *balancer, "options.skip_snat",
              fmt::format("with `skip_snat`, replies of load balancer `{}` leave the gateway port of router "
                          "`{}` with the backend's address, so clients ignore them",
                          balancer->label(), router.label()))
          .advise("remove it, or use a router with options.chassis and no `uplink`");
}

/// With several gateway ports, OVN picks the one whose network contains the external address.
void check_gateway_choice(Report& report, const Row& router, const std::vector<Gateway>& gateways) {
  std::vector<Prefix> networks;
  for (const Gateway& gateway : gateways)
    std::ranges::copy(networks_of(*gateway.port), std::back_inserter(networks));
  const NetworkIndex index(networks);
  for (const Row& rule : report.model.children(router, catalog::nat()))
    if (const auto ip = Ip::parse(rule.text("external-ip"));
        ip && !rule.is_set("gateway-port") && !index.first_containing(*ip))
      report
          .warning("ignored-setting", rule, "external-ip",
                   fmt::format("router `{}` has several gateway ports, and {} is in the network of none; OVN "
                               "ignores NAT rule `{}`",
                               router.label(), ip->text(), rule.spec() ? rule.spec()->name : rule.label()))
          .advise("use an address in the network of one gateway port, or set `gateway-port`");
}

}  // namespace

void check_gateways(Report& report) {
  for (const Row& router : report.model.all(catalog::logical_router())) {
    for (const Row& port : report.model.children(router, catalog::logical_router_port()))
      check_gateway_port(report, router, port);
    check_forced_snat(report, router);
    const std::vector<Gateway> gateways = gateways_of(report.model, router);
    if (gateways.empty()) report_no_gateway(report, router);
    if (!gateways.empty() && gateways.front().port != nullptr) check_skipped_snat(report, router);
    if (gateways.size() > 1) check_gateway_choice(report, router, gateways);
  }
}

}  // namespace kiln::network
