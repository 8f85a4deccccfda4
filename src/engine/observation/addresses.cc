#include "engine/observation/addresses.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/sugar/kept_addresses.h"
#include "config/sugar/shorthands.h"
#include "engine/engine.h"
#include "engine/observation/observe.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/run_input.h"
#include "network/address_owners.h"
#include "network/model.h"
#include "network/ports.h"
#include "network/recipes/subnet_options.h"
#include "network/translations.h"
#include "ovsdb/prefetch.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/placement.h"
#include "resources/resources.h"
#include "resources/rows/hold.h"
#include "resources/rows/owned.h"

namespace kiln::engine {
namespace {

/// The record survives a manual edit of `addresses`. A port without one had written addresses until now.
std::vector<Ip> kept_ips(const ovsdb::Row& columns) {
  const network::Row port(catalog::logical_switch_port(), columns);
  std::vector<Ip> ips = allocated_ips(port);
  std::ranges::copy(ips_of(port), std::back_inserter(ips));
  return ips;
}

/// The addresses of the other switches on the same physical network and VLAN.
void add_ips_of_segment(const network::Model& model, const network::Row& on, const std::optional<Uuid>& own,
                        std::set<Ip>& ips) {
  const auto localnet = std::ranges::find_if(model.special_ports(), [&](const network::Row* port) {
    return physnet_of(*port) == on.text("physnet") && vlan_of(*port) == on.number("vlan").value_or(0);
  });
  if (localnet == model.special_ports().end()) return;
  for (const network::AddressUse& use : address_owners(model, *(*localnet)->parent))
    if (use.on->uuid != own && !use.is_mac()) ips.insert(use.ip());
  for (const network::Row* other : model.segment_of(*(*localnet)->parent))
    for (const network::Link& link :
         other->uuid == own ? std::vector<network::Link>() : model.links_of(*other))
      for (const network::Translation& vip : vips_on(model, link.router())) ips.insert(vip.outer.ip);
}

void add_live_ips(const resources::Context& context, config::LiveAddresses& live) {
  const ovsdb::Table& switches = resources::rows_seen(context.facts, catalog::logical_switch())->rows();
  const ovsdb::Table& ports = resources::rows_seen(context.facts, catalog::logical_switch_port())->rows();
  for (const auto& [name, on] : context.desired.rows_of(catalog::logical_switch())) {
    const std::optional<Uuid> uuid = resources::row_of(context, on);
    if (!on.text("physnet").empty())
      add_ips_of_segment(resources::live_model(context), on, uuid, live.on_switch[name]);
    if (!uuid) continue;
    for (const Uuid& member : ovsdb::column(switches.at(*uuid), "ports").as_uuids())
      if (const auto port = ports.find(member); port != ports.end())
        for (const Ip& ip : kept_ips(port->second)) live.on_switch[name].insert(ip);
  }
  for (const auto& [key, port] : context.desired.rows_of(catalog::logical_switch_port())) {
    if (network::allocation_of(port).ips.empty()) continue;
    if (const std::optional<Uuid> uuid = resources::row_of(context, port))
      live.of_port[key] = kept_ips(ports.at(*uuid));
  }
}

/// The MAC address that a row keeps, or "" if that is the one of its name and `spec` has it already. Any
/// other address in a row that is neither renamed nor adopted is drift.
std::string kept_mac(const Desired& desired, const RowSpec& spec, const ovsdb::Row& columns,
                     bool has_own_mark) {
  const auto valid = [](const std::string& mac) { return config::is_normal(Format::mac, mac) ? mac : ""; };
  if (const std::string* record = ovsdb::column(columns, "external_ids").find(network::kKeptMacKey))
    return valid(*record);
  const std::string name = ovsdb::text_in(columns, "name");
  const bool is_settled = has_own_mark && name == spec.row_name();
  if (is_settled && network::allocation_of(spec).mac.empty()) return "";
  if (is_settled || spec.kind == &catalog::logical_switch())
    return config::derived_mac(desired.cluster.name, *spec.kind, name);
  return valid(network::mac_of(network::Row(*spec.kind, columns)));
}

/// A router port that replaces another as the gateway of a switch takes over its MAC address, which the hosts
/// on that switch have cached.
std::string mac_of_replaced_gateway(const resources::Context& context, const RowSpec& port) {
  const RowSpec* on = context.desired.find(catalog::logical_switch(), port.text("switch"));
  const auto& unwanted = resources::rows_in(context, *port.kind).unwanted;
  const std::optional<Uuid> uuid =
      on == nullptr || unwanted.empty() ? std::nullopt : resources::row_of(context, *on);
  if (!uuid) return "";
  const network::Model& model = resources::live_model(context);
  const std::vector<Ip> ips = network::ips_of(port);
  for (const network::Link& link : model.links_of(*model.find(*on->kind, *uuid))) {
    const network::Row& old = *link.router_port;
    if (unwanted.contains(std::string(old.marked_key())) &&
        std::ranges::find_first_of(ips, network::ips_of(old)) != ips.end())
      return network::mac_of(old);
  }
  return "";
}

void add_live_macs(const resources::Context& context, const RowKind& kind, config::LiveAddresses& live) {
  if (context.desired.defaults_version == kFirstDefaults) return;  // such a saved plan keeps no MAC address
  const auto& in_place = resources::rows_in(context, kind).in_place;
  std::size_t next = 0;
  for (const auto& [key, spec] : context.desired.rows_of(kind)) {
    const ovsdb::Row* own = nullptr;
    if (next < in_place.size() && in_place.at(next).spec == &spec) {
      if (spec.derives_mac) ovsdb::prefetch_at(in_place, next, [](const auto& each) { return each.row; });
      own = in_place.at(next++).row;
    }
    if (!spec.derives_mac) continue;
    std::string mac;
    if (own != nullptr)
      mac = kept_mac(context.desired, spec, *own, true);
    else if (const std::optional<Uuid> uuid = resources::row_of(context, spec))
      mac =
          kept_mac(context.desired, spec, resources::rows_seen(context.facts, kind)->rows().at(*uuid), false);
    else if (&kind == &catalog::logical_router_port())
      mac = mac_of_replaced_gateway(context, spec);
    if (!mac.empty()) live.macs.emplace(ResourceId{.kind = kind.name, .name = key}, std::move(mac));
  }
}

std::array<const RowKind*, 4> addressed_kinds() {
  return {&catalog::logical_switch(), &catalog::logical_switch_port(), &catalog::logical_router(),
          &catalog::logical_router_port()};
}

/// By generated set of DNS records: those that protected ports have in its live row.
std::map<std::string, TextMap> names_of_protected_ports(const resources::Context& context) {
  std::map<std::string, TextMap> names;
  std::set<std::string> words;
  for (const Uuid& port : resources::protected_ports(context))
    for (const Ip& ip : ips_of(*resources::live_model(context).find(catalog::logical_switch_port(), port)))
      words.insert({ip.text(), network::reverse_dns_name(ip)});
  if (words.empty()) return names;
  for (const auto& [key, zone] : context.desired.rows_of(catalog::dns()))
    if (const network::Row* live =
            zone.generated ? resources::live_model(context).find(*zone.kind, key) : nullptr)
      for (const auto& [name, value] : live->map("records"))
        if (words.contains(name) || words.contains(value.substr(0, value.find(' '))))
          names[key][name] = value;
  return names;
}

}  // namespace

std::vector<Probe> address_probes() {
  std::vector<Probe> probes;
  for (const RowKind* kind : addressed_kinds()) probes.push_back({kCluster, resources::look_of(*kind)});
  return probes;
}

void keep_addresses(RunInput& desired, const Facts& facts, Diags& diags, Precedence precedence) {
  const bool has_shorthands = desired.unexpanded || desired.sources;
  if (!has_shorthands && desired.rows_of(catalog::logical_router_port()).empty()) return;
  for (const RowKind* kind : addressed_kinds())
    if (resources::rows_seen(facts, *kind) == nullptr) return;
  std::map<std::string, TextMap> names;
  config::LiveAddresses live{.overrides_pins = precedence == Precedence::live};
  {
    const resources::Placement placement = resources::widest(desired);
    const resources::Context context(desired, placement, facts);
    names = names_of_protected_ports(context);
    if (desired.unexpanded) add_live_ips(context, live);
    add_live_macs(context, catalog::logical_router_port(), live);
    if (has_shorthands)
      for (const RowKind* kind : {&catalog::logical_switch(), &catalog::logical_switch_port()})
        add_live_macs(context, *kind, live);
  }
  config::keep_live_addresses(desired, live, diags);
  for (auto& [zone, records] : names)
    std::get<TextMap>(desired.row(catalog::dns(), zone)["records"]).merge(records);
}

RunInput with_kept_addresses(RunInput desired, Seams& seams, const Limits& limits) {
  if (!desired.unexpanded && !desired.sources) return desired;
  const Facts facts = observe(desired, address_probes(), seams, limits);
  Diags reported_by_plan;
  keep_addresses(desired, facts, reported_by_plan);
  return desired;
}

}  // namespace kiln::engine
