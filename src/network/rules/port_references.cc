#include "network/rules.h"

// Keys that name a port by its name in the northbound database. The database does not check these names.

namespace kiln::network {
namespace {

struct PortReferences {
  Report& report;
  const Model& model = report.model;
  const RowKind& router_ports = catalog::logical_router_port();
  const RowKind& switch_ports = catalog::logical_switch_port();

  /// Returns the port that `key` names, if it has the expected kind. With an `effect`, the deployment is
  /// unhealthy without that port.
  const Row* resolve(const Row& row, const std::string& key, const std::string& name, const RowKind& kind,
                     const std::string& effect = {}) {
    if (name.empty() || !row.is_written(key)) return nullptr;
    if (const Row* port = model.named(kind, name)) return port;
    const std::string subject = fmt::format("`{}` of {}", key, row.subject());
    const std::string problem =
        effect.empty() ? ""
                       : fmt::format("the {} `{}` {}, so {}", kind.called, name, report.is_absent(), effect);
    if (const Row* port = model.port_named(name)) {
      RowFinding& wrong = report_wrong(
          row, key, *port, fmt::format("{} is a {}; expected a {}", subject, port->kind->called, kind.called),
          key == "peer" ? fmt::format("remove `peer` and write switch = \"{}\"", port->parent->label())
                        : fmt::format("use the name of a {}", kind.called));
      if (port->manager() != row.manager() && !effect.empty())
        wrong.unhealthy(fmt::format("`{}` is a {}, so {}", name, port->kind->called, effect));
      return nullptr;
    }
    const RowKey* const described = row.kind->find_key(key);
    const std::string absent = fmt::format("{} is `{}`, which {}", subject, name, report.is_absent());
    RowFinding& finding = described != nullptr && described->requires_named != nullptr
                              ? report.error("wrong-port", row, key,
                                             absent + "; ovn-northd can crash if that port does not exist")
                              : report.missing("unknown-port", row, key,
                                               fmt::format("{}{}the {} does not work", absent,
                                                           report.so("that port"), row.kind->one),
                                               problem, "correct the name, or create that port");
    finding.about(name).advise(
        did_you_mean(report.intended_port(name, &kind),
                     fmt::format("use the port's name in OVN, which defaults to `<{}>-<port>`", kind.on)));
    finding.may_be_written = key == "peer";  // two configurations may name each other's ports
    return nullptr;
  }

  RowFinding& report_wrong(const Row& row, const std::string& key, const Row& port, std::string message,
                           std::string help) {
    RowFinding& finding = report.error("wrong-port", row, key, std::move(message));
    finding.is_doubt = row.kind != &catalog::bfd();  // a BFD session on a wrong port crashes ovn-northd
    return finding.note("that port is defined here", port).advise(std::move(help));
  }

  void check_peer(const Row& port) {
    const Row* peer = resolve(port, "peer", peer_of(port), router_ports, "the port drops all packets");
    if (peer == nullptr || (peer != &port && peer_of(*peer) == port.name())) return;
    report
        .warning(
            "ignored-setting", port, "peer",
            fmt::format("router port `{}` is not connected back to `{}`, so the link does not work in both "
                        "directions",
                        peer->label(), port.label()))
        .note("the peer is defined here", *peer, "peer")
        .advise(peer == &port ? "name a port of another router"
                              : fmt::format("set peer = \"{}\" on that port", port.name()));
  }

  void check_output_port(const Row& route) {
    const Row* port = resolve(route, "output-port", route.text("output-port"), router_ports,
                              "ovn-northd ignores the route");
    if (port != nullptr && port->parent != route.parent)
      report_wrong(route, "output-port", *port,
                   fmt::format("`output-port` of route `{}` belongs to router `{}`", route.label(),
                               port->parent->label()),
                   fmt::format("use a port of router `{}`", route.parent->label()));
  }

  /// ovn-northd treats the ports of a disabled router as missing.
  void check_bfd_session(const Row& session) {
    const Row* port = resolve(session, "logical-port", session.text("logical-port"), router_ports);
    if (port != nullptr && !port->parent->flag("enabled"))
      report_wrong(session, "logical-port", *port,
                   fmt::format("BFD session `{}` is on the disabled router `{}`, which can crash ovn-northd",
                               session.label(), port->parent->label()),
                   "remove the session while the router is disabled");
  }

  /// A router port has one link: to one switch, or to its peer.
  void check_links(const Row& router) {
    std::map<const Row*, const Row*> first_links;
    for (const Link& link : model.links_of(router)) {
      const Row* const start = peer_of(*link.router_port).empty() ? link.switch_port : link.router_port;
      const Row* first = first_links.emplace(link.router_port, start).first->second;
      if (first == nullptr || link.switch_port == nullptr || first == link.switch_port) continue;
      report
          .warning("ignored-setting", *link.switch_port, "options.router-port",
                   fmt::format("router port `{}` is connected twice, and OVN uses only one link",
                               link.router_port->label()))
          .note("it is also connected here", *first,
                first == link.router_port ? "peer" : "options.router-port")
          .advise("use a separate router port for each link");
    }
  }

  void check_all() {
    for (const Row* port : model.special_ports()) {
      resolve(*port, "options.router-port", peer_of(*port), router_ports, "the port drops all packets");
      resolve(*port, "parent-name", port->text("parent-name"), switch_ports);
    }
    for (const Row& port : model.all(router_ports)) check_peer(port);
    for (const Row& route : model.all(catalog::static_route())) check_output_port(route);
    for (const Row& rule : model.all(catalog::nat()))
      resolve(rule, "logical-port", rule.text("logical-port"), switch_ports, "the address gets no replies");
    for (const Row& session : model.all(catalog::bfd())) check_bfd_session(session);
    for (const Row& binding : model.all(catalog::static_mac_binding()))
      resolve(binding, "logical-port", binding.text("logical-port"), router_ports);
    for (const Row& group : model.all(catalog::forwarding_group()))
      for (const std::string& name : group.texts("child-ports"))
        resolve(group, "child-ports", name, switch_ports);
    for (const Row& router : model.all(catalog::logical_router())) check_links(router);
  }
};

}  // namespace

void check_port_references(Report& report) {
  PortReferences{report}.check_all();
}

}  // namespace kiln::network
