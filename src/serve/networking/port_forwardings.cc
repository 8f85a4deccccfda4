#include "serve/networking/port_forwardings.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "serve/networking/floating_ips.h"
#include "serve/networking/routers.h"

// A port forwarding is a load balancer with one backend. The router has it for clients outside, and the
// router's networks have it for their own ports.

namespace kiln::serve {
namespace {

Outcome<> check_for_duplicates(Call& call, const Revision& forwarding) {
  const auto is_same = [&](const Object* other, std::initializer_list<const char*> attributes) {
    return other->id() != forwarding.id() && std::ranges::all_of(attributes, [&](const char* name) {
             return other->doc.at(name) == forwarding.doc.at(name);
           });
  };
  for (const Object* other : call.draft.find(Type::port_forwarding, "floatingip_id", call.parent))
    if (is_same(other, {"protocol", "external_port"}))
      return bad_input("external_port", "port forwarding " + other->id() + " has it");
  for (const Object* other :
       call.draft.find(Type::port_forwarding, "internal_port_id", text(forwarding.doc, "internal_port_id")))
    if (is_same(other, {"protocol", "internal_ip_address", "internal_port"}))
      return bad_input("internal_port", "port forwarding " + other->id() + " leads there");
  return {};
}

Outcome<> check_port_forwarding(Call& call, Revision& forwarding) {
  Json& doc = forwarding.doc;
  KILN_TRY_ASSIGN(const Object* const parent, call.writable(Type::floating_ip, call.parent));
  Json floating = parent->doc;
  doc.update({{"floatingip_id", call.parent}, {"project_id", floating.at("project_id")}});
  const std::string port = text(doc, "internal_port_id");
  if (!floating.at("port_id").is_null() ||
      (call.visible(Type::port, port) && call.draft.has(Type::floating_ip, "port_id", port)))
    return conflict("PortHasBindingFloatingIP",
                    "The floating IP is associated with a port, or the port with a floating IP.");
  const bool keeps_address =
      !forwarding.changes("internal_port_id") || forwarding.given.contains("internal_ip_address");
  KILN_TRY_ASSIGN(
      const FloatingTarget target,
      find_floating_target(call, floating, port, keeps_address ? text(doc, "internal_ip_address") : "",
                           "internal_port_id", "internal_ip_address"));
  doc["internal_ip_address"] = target.address;
  KILN_TRY(check_for_duplicates(call, forwarding));
  floating["router_id"] = target.router;
  call.revise(Type::floating_ip, std::move(floating));
  return {};
}

Outcome<> release_port_forwarding(Call& call, const Json& forwarding) {
  const Object* const parent = call.draft.get(Type::floating_ip, text(forwarding, "floatingip_id"));
  if (parent == nullptr) return {};
  Json floating = parent->doc;
  if (call.draft.find(Type::port_forwarding, "floatingip_id", parent->id()).size() == 1)
    floating["router_id"] = nullptr;
  call.revise(Type::floating_ip, std::move(floating));
  return {};
}

void add_port_forwarding_rows(Call& call, const Object* /*before*/, const Object* after, RowSet& rows) {
  if (after == nullptr) return;
  const Json& doc = after->doc;
  const Object* const floating = call.draft.get(Type::floating_ip, text(doc, "floatingip_id"));
  const Object* const router =
      floating == nullptr ? nullptr : call.draft.get(Type::router, text(floating->doc, "router_id"));
  if (router == nullptr) return rows.keep_rows("its floating IP or router is missing");
  const TextMap vips{
      {fmt::format("{}:{}", text(floating->doc, "floating_ip_address"), number(doc, "external_port")),
       fmt::format("{}:{}", text(doc, "internal_ip_address"), number(doc, "internal_port"))}};
  rows.add_main(*after,
                {{"vips", is_port_gone(call, text(doc, "internal_port_id")) ? TextMap() : vips},
                 {"protocol", text(doc, "protocol")}},
                {{"name", "port-forwarding-" + after->id()}});
  // The address may be in a subnet of the external network in which the router has none.
  rows.set_keys(after->row, "options", {{"neighbor_responder", "all"}});
  std::set<Uuid> switches;
  for (const Object* port : ports_of_router(call, router->id(), kInterfaceOwner))
    if (const Object* network = call.draft.get(Type::network, text(port->doc, "network_id"));
        network != nullptr && network->is_writable())
      switches.insert(network->row);
  const Store& store = call.draft.store();
  rows.set_holders(switch_load_balancers(), after->row, switches,
                   store.holders_of(switch_load_balancers(), after->row));
  rows.set_holders(router_load_balancers(), after->row, {router->row},
                   store.holders_of(router_load_balancers(), after->row));
}

}  // namespace

void drop_port_forwardings(Call& call, const std::string& port, const Json& fixed_ips) {
  for (const Object* forwarding : call.draft.find(Type::port_forwarding, "internal_port_id", port))
    if (std::ranges::count(ip_texts_in(fixed_ips), text(forwarding->doc, "internal_ip_address")) == 0)
      static_cast<void>(release_and_erase(call, Type::port_forwarding, forwarding->doc));
}

Handlers port_forwarding_handlers() {
  return {.check = check_port_forwarding,
          .release = release_port_forwarding,

          .add_rows = add_port_forwarding_rows};
}

}  // namespace kiln::serve
