#include <fmt/format.h>

#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "catalog/catalog.h"
#include "config/checks/first_use.h"
#include "config/checks/logical_network.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"

// Keys that name a port by its name in the northbound database. The database does not check these names.

namespace kiln::config {
namespace {

struct PortReferenceChecker {
  const SafetySpec& safety;
  Topology& topology;
  Diags& diags;

  /// Returns the managed port that `key` names, if it has the expected kind.
  const RowSpec* resolve(const RowSpec& row, const std::string& key, const std::string& name,
                         const RowKind& kind) {
    if (name.empty() || !row.places.has(key)) return nullptr;
    const RowSpec* port = topology.port_named(name);
    if (port && port->kind == &kind) return port;
    const std::string subject = fmt::format("`{}` of {} `{}`", key, row.kind->one, row.key());
    if (port) {
      report_wrong(row, key, *port,
                   fmt::format("{} is a {}; expected a {}", subject, port->kind->called, kind.called),
                   key == "peer" ? fmt::format("remove `peer` and write switch = \"{}\"", port->parent)
                                 : fmt::format("use the name of a {}", kind.called));
      return nullptr;
    }
    const std::string intended = topology.intended_port(name, &kind);
    const RowKey* const described = row.kind->find_key(key);
    Diag& diag =
        described != nullptr && described->requires_named != nullptr
            ? diags.error("wrong-port", row.places.at(key),
                          fmt::format("{} is `{}`, which is not in the configuration; ovn-northd can crash "
                                      "if that port does not exist",
                                      subject, name))
            : diags.warning(
                  "unknown-port", row.places.at(key),
                  fmt::format(
                      "{} is `{}`, which is not in the configuration; unless that port exists in OVN, "
                      "the {} does not work",
                      subject, name, row.kind->one));
    diag.help = intended.empty()
                    ? fmt::format("use the port's name in OVN, which defaults to `<{}>-<port>`", kind.on)
                    : fmt::format("did you mean `{}`?", intended);
    return nullptr;
  }

  void report_wrong(const RowSpec& row, const std::string& key, const RowSpec& port, std::string message,
                    std::string help) {
    Diag& diag = diags.error("wrong-port", row.places.at(key), std::move(message));
    // A BFD session on a wrong port crashes ovn-northd.
    if (row.kind != &catalog::bfd()) diag.severity = safety.severity_of_doubts();
    diag.notes.push_back({.text = "that port is defined here", .span = port.places.self});
    diag.help = std::move(help);
  }

  void check_peer(const RowSpec& port) {
    const RowSpec* peer = resolve(port, "peer", port.text("peer"), catalog::logical_router_port());
    if (!peer || (peer != &port && peer->text("peer") == port.row_name())) return;
    Diag& diag = diags.warning(
        "ignored-setting", port.places.at("peer"),
        fmt::format(
            "router port `{}` is not connected back to `{}`, so the link does not work in both directions",
            peer->key(), port.key()));
    diag.notes.push_back({.text = "the peer is defined here", .span = peer->places.at("peer")});
    diag.help = peer == &port ? "name a port of another router"
                              : fmt::format("set peer = \"{}\" on that port", port.row_name());
  }

  void check_output_port(const RowSpec& route) {
    const RowSpec* port =
        resolve(route, "output-port", route.text("output-port"), catalog::logical_router_port());
    if (port && port->parent != route.parent)
      report_wrong(
          route, "output-port", *port,
          fmt::format("`output-port` of route `{}` belongs to router `{}`", route.key(), port->parent),
          fmt::format("use a port of router `{}`", route.parent));
  }

  /// ovn-northd treats the ports of a disabled router as missing.
  void check_bfd_session(const Desired& desired, const RowSpec& session) {
    const RowSpec* port =
        resolve(session, "logical-port", session.text("logical-port"), catalog::logical_router_port());
    if (port != nullptr && !desired.find(catalog::logical_router(), port->parent)->flag("enabled"))
      report_wrong(session, "logical-port", *port,
                   fmt::format("BFD session `{}` is on the disabled router `{}`, which can crash ovn-northd",
                               session.name, port->parent),
                   "remove the session while the router is disabled");
  }

  /// A router port has one link: to one switch, or to its peer.
  void check_links(const std::vector<Topology::Attachment>& attachments) {
    FirstUse links;
    for (const auto& [router_port, switch_port] : attachments) {
      if (!router_port->text("peer").empty())
        links.claim(router_port->key(), "peer", router_port->places.at("peer"));
      const Span& place = switch_port->places.at("options.router-port");
      const auto* first = links.claim(router_port->key(), switch_port->key(), place);
      if (!first) continue;
      Diag& diag = diags.warning(
          "ignored-setting", place,
          fmt::format("router port `{}` is connected twice, and OVN uses only one link", router_port->key()));
      diag.notes.push_back({.text = "it is also connected here", .span = first->span});
      diag.help = "use a separate router port for each link";
    }
  }
};

}  // namespace

void check_port_references(const Desired& desired, Topology& topology, Diags& diags) {
  PortReferenceChecker checker{desired.safety, topology, diags};
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    if (port.text("type") == "router")
      checker.resolve(port, "options.router-port", map_entry(port, "options", "router-port"),
                      catalog::logical_router_port());
  for (const auto& [key, port] : desired.rows_of(catalog::logical_router_port())) checker.check_peer(port);
  for (const auto& [key, route] : desired.rows_of(catalog::static_route())) checker.check_output_port(route);
  for (const auto& [key, rule] : desired.rows_of(catalog::nat()))
    checker.resolve(rule, "logical-port", rule.text("logical-port"), catalog::logical_switch_port());
  for (const auto& [name, session] : desired.rows_of(catalog::bfd()))
    checker.check_bfd_session(desired, session);
  for (const auto& [name, row] : desired.rows_of(catalog::static_mac_binding()))
    checker.resolve(row, "logical-port", row.text("logical-port"), catalog::logical_router_port());
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    checker.resolve(port, "parent-name", port.text("parent-name"), catalog::logical_switch_port());
  for (const auto& [key, group] : desired.rows_of(catalog::forwarding_group()))
    for (const std::string& name : group.texts("child-ports"))
      checker.resolve(group, "child-ports", name, catalog::logical_switch_port());
  for (const auto& [router, attachments] : topology.attachments()) checker.check_links(attachments);
}

}  // namespace kiln::config
