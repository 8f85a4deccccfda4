#include "serve/networking/dependencies.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>

#include "serve/networking/addresses.h"
#include "serve/networking/dhcp_exceptions.h"

// Each case names the rows that read an attribute of another object. reconcile_test.cc compares the result
// with the computation of all rows.

namespace kiln::serve {
namespace {

/// An object before and after a request. One of the two may be null.
struct Transition {
  const Json& before;
  const Json& after;

  const Json& latest() const { return after.is_null() ? before : after; }
  bool changes(std::initializer_list<const char*> attributes) const {
    return std::ranges::any_of(attributes,
                               [&](const char* name) { return member(before, name) != member(after, name); });
  }
};

class Dependents {
 public:
  explicit Dependents(Call& call) : call_(call), draft_(call.draft), owners_(call.draft.changed()) {}

  std::set<Draft::Id> collect() && {
    static const Json kNothing;
    for (const auto& [type, id] : draft_.changed()) {
      const std::optional<Object> before = draft_.store().load(type, id);
      const Object* const after = draft_.get(type, id);
      const Transition object{.before = before ? before->doc : kNothing,
                              .after = after == nullptr ? kNothing : after->doc};
      if (type == Type::network) add_for_network(id, object);
      if (type == Type::subnet) add_for_subnet(id, object);
      if (type == Type::port) add_for_port(object);
      if (type == Type::router) add_for_router(id, object);
      if (type == Type::floating_ip)
        for (const Json* state : {&object.before, &object.after}) add_gateway(text(*state, "router_id"));
    }
    return std::move(owners_);
  }

 private:
  void add(Type type, const Object* object) {
    if (object != nullptr && object->is_writable()) owners_.emplace(type, object->id());
  }

  /// The options of a router's ports depend on each other's networks.
  void add_router_and_ports(const std::string& router) {
    if (!routers_.insert(router).second) return;
    add(Type::router, draft_.get(Type::router, router));
    for (const Object* port : draft_.find(Type::port, "device_id", router))
      if (is_router_port(port->doc) && port->origin == Origin::api) add(Type::port, port);
    for (const Object* floating : draft_.find(Type::floating_ip, "router_id", router))
      for (const Object* forwarding : draft_.find(Type::port_forwarding, "floatingip_id", floating->id()))
        add(Type::port_forwarding, forwarding);
  }

  /// Other ports only refer to the DHCP options of their subnet.
  void add_if_it_has_own_settings(const Object& port) {
    if (is_router_port(port.doc)) add_router_and_ports(text(port.doc, "device_id"));
    if (is_router_port(port.doc) || !port.doc.at("extra_dhcp_opts").empty() ||
        !text(port.doc, "dns_name").empty())
      add(Type::port, &port);
  }

  void add_for_network(const std::string& id, const Transition& network) {
    if (!network.changes({"mtu", "provider:physical_network", "dns_domain", "shared"})) return;
    owners_.insert(dhcp_exceptions_owner(id));
    for (const Object* subnet : draft_.find(Type::subnet, "network_id", id)) add(Type::subnet, subnet);
    for (const Object* port : draft_.find(Type::port, "network_id", id)) {
      add_if_it_has_own_settings(*port);
      if (call_.settings.is_ovirt && network.changes({"shared"}) && port->origin == Origin::api)
        add(Type::port, port);
    }
  }

  void add_for_subnet(const std::string& id, const Transition& subnet) {
    if (!subnet.changes({"gateway_ip", "enable_dhcp", "dns_nameservers", "host_routes"})) return;
    const std::string& network = text(subnet.latest(), "network_id");
    owners_.insert(dhcp_exceptions_owner(network));
    if (subnet.before.is_null() || subnet.after.is_null()) return;
    for (const Object* port : draft_.find(Type::port, "network_id", network)) {
      if (!address_in(port->doc, id)) continue;
      add_if_it_has_own_settings(*port);
      if (subnet.changes({"enable_dhcp"})) add(Type::port, port);
    }
  }

  void add_for_port(const Transition& port) {
    const std::string& network = text(port.latest(), "network_id");
    const bool is_secured = flag(port.after, "port_security_enabled");
    if (is_secured ? !has_dhcp_exceptions(draft_.store(), network)
                   : flag(port.before, "port_security_enabled"))
      owners_.insert(dhcp_exceptions_owner(network));
    for (const Json* state : {&port.before, &port.after}) {
      if (port.changes({"allowed_address_pairs"})) add_virtual_ports(*state);
      if (!is_router_port(*state) || !port.changes({"fixed_ips", "device_owner"})) continue;
      add_router_and_ports(text(*state, "device_id"));
      if (!call_.settings.is_ovirt) continue;
      add(Type::network, draft_.get(Type::network, network));
      for (const Json& fixed : state->at("fixed_ips"))
        add(Type::subnet, draft_.get(Type::subnet, text(fixed, "subnet_id")));
    }
  }

  void add_virtual_ports(const Json& parent) {
    for (const Json& pair : member(parent, "allowed_address_pairs"))
      for (const Object* port : draft_.find(Type::port, "fixed_ips", indexed_text("fixed_ips", pair)))
        if (port->doc.at("network_id") == parent.at("network_id")) add(Type::port, port);
  }

  void add_for_router(const std::string& id, const Transition& router) {
    if (router.changes({"external_gateway_info"})) add_router_and_ports(id);
    if (router.changes({"routes"})) add_gateway(id);
  }

  /// The exceptions from its MTU list the routes and floating IPs of the router.
  void add_gateway(const std::string& router) {
    if (router.empty()) return;
    for (const Object* port : draft_.find(Type::port, "device_id", router))
      if (text(port->doc, "device_owner") == kGatewayOwner && port->origin == Origin::api)
        add(Type::port, port);
  }

  Call& call_;
  Draft& draft_;
  std::set<Draft::Id> owners_;
  std::set<std::string> routers_;
};

}  // namespace

std::set<Draft::Id> affected_owners(Call& call) {
  return Dependents(call).collect();
}

}  // namespace kiln::serve
