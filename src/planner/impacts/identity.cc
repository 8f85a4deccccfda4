#include "planner/impacts/identity.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/state.h"
#include "network/host_settings.h"
#include "network/model.h"
#include "network/ports.h"
#include "planner/impacts/parts.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/rows/owned.h"

namespace kiln::planner {
namespace {

using network::Row;

std::string quoted_values(const std::vector<Ip>& ips) {
  std::vector<std::string> texts;
  texts.reserve(ips.size());
  for (const Ip& ip : ips) texts.push_back('"' + ip.text() + '"');
  return texts.size() == 1 ? texts.front() : '[' + join(texts, ", ") + ']';
}

std::string to_keep(const char* key, const std::string& value, const Row& row) {
  return fmt::format(" (to keep it, set {} = {} in {} {})", key, value, row.kind->one, row.label());
}

bool has_all(const std::vector<Ip>& ips, const std::vector<Ip>& of) {
  return std::ranges::all_of(of, [&](const Ip& ip) { return std::ranges::count(ips, ip) > 0; });
}

bool has_mac(const Row& port, const std::string& mac) {
  return std::ranges::count(network::addresses_of(port), parse_mac(mac), &network::PortAddress::mac) > 0;
}

/// kiln does not change an interface that a hypervisor has added to Open vSwitch.
bool is_plugged_by_owner(const WorkloadSpec& workload, const Facts& facts) {
  const auto* rows = facts.seen<RowsSeen>(workload.node, resources::interfaces_look());
  if (workload.has_namespace() || rows == nullptr) return false;
  const auto named = rows->names().find(workload.link());
  return named != rows->names().end() &&
         ovsdb::column(rows->rows().at(named->second), "external_ids").find(kOwnerKey) == nullptr;
}

class IdentityChanges {
 public:
  explicit IdentityChanges(const resources::Context& context)
      : context_(context), live_(resources::live_model(context)), wanted_(context.desired) {
    for (const auto& [name, workload] : context.desired.workloads)
      if (!is_plugged_by_owner(workload, context.facts)) attached_.insert(workload.port);
  }

  void add(const Change& change) {
    const RowKind& kind = *catalog::find_row_kind(change.id.kind);
    const Row* wanted = wanted_.find(kind, change.id.name);
    const Row* live = wanted == nullptr ? live_.find(kind, change.id.name) : live_row_of(*wanted);
    if (live == nullptr) return;
    if (&kind == &catalog::logical_router_port())
      compare_gateway(*live);
    else if (wanted != nullptr)
      compare_port(*live, *wanted);
  }

  void report(std::vector<Impact>& impacts) && {
    std::vector<std::string> gateways;
    gateways.reserve(gateways_.size());
    for (auto& [port, text] : gateways_) gateways.push_back(std::move(text));
    const auto add = [&](const char* start, std::vector<std::string> names) {
      add_impact(impacts, start, "bound port", "bound ports", std::move(names));
    };
    add("the plan renames, and so disconnects,", std::move(names_));
    add("the plan changes the MAC address of", std::move(macs_));
    add("the plan changes the IP address of", std::move(ips_));
    add("the plan changes the gateway of", std::move(gateways));
    add_impact(impacts, "the plan changes the MAC address of", "router port on a physical network",
               "router ports on physical networks", std::move(uplinks_));
  }

 private:
  const Row* live_row_of(const Row& wanted) const {
    const std::optional<Uuid> uuid = resources::row_of(context_, *wanted.spec());
    return uuid ? live_.find(*wanted.kind, *uuid) : nullptr;
  }

  void compare_port(const Row& live, const Row& wanted) {
    const std::string port = bound_port_text(context_, *live.columns);
    if (port.empty()) return;
    if (live.name() != wanted.name() && !attached_.contains(wanted.label()))
      names_.push_back(port + to_keep("name", '"' + live.name() + '"', wanted));
    compare_dhcp_gateway(live, wanted, port);
    if (live.parent != live_row_of(*wanted.parent)) compare_switches(live, wanted, port);
    const bool has_entries = !network::address_entries(wanted).empty();
    if (network::is_dynamic(wanted) || (has_entries && network::addresses_of(wanted).empty())) return;
    const bool has_shorthands = wanted.spec()->derives_mac || wanted.is_written("mac") || !has_entries;
    const auto advice = [&](const char* key, const std::string& value) {
      return port + (has_shorthands ? to_keep(key, value, wanted)
                                    : fmt::format(" (to keep it, leave {} in `addresses` of port {})", value,
                                                  wanted.label()));
    };
    if (const std::string mac = network::mac_of(live); !mac.empty() && !has_mac(wanted, mac))
      macs_.push_back(advice("mac", '"' + mac + '"'));
    if (const std::vector<Ip> ips = network::ips_of(live); !has_all(network::ips_of(wanted), ips))
      ips_.push_back(advice("ip", quoted_values(ips)));
  }

  /// For a port that moves to another switch.
  void compare_switches(const Row& live, const Row& wanted, const std::string& port) {
    for (const network::Link& link : live_.links_of(*live.parent))
      if (const std::optional<std::string> advice = gateway_advice(*link.router_port, *wanted.parent))
        gateways_[live.uuid] =
            port + (wanted_switch(*live.parent) == nullptr && live_row_of(*wanted.parent) == nullptr
                        ? to_keep("moved", '"' + live.parent->label() + '"', *wanted.parent)
                        : *advice);
  }

  /// The gateway of a switch without a router is known only from DHCP.
  void compare_dhcp_gateway(const Row& live, const Row& wanted, const std::string& port) {
    const Row* before = live_.reference(live, "dhcpv4-options");
    const Row* after = wanted_.reference(wanted, "dhcpv4-options");
    if (before == nullptr || after == nullptr || !after->spec()->generated) return;
    const std::optional<Ip> gateway = dhcp_offer(*before).router;
    if (gateway && gateway != dhcp_offer(*after).router)
      gateways_.emplace(live.uuid, port + to_keep("gateway", quoted_values({*gateway}), *wanted.parent));
  }

  /// The switches of the configuration, by their live rows.
  const Row* wanted_switch(const Row& live) {
    if (switches_.empty())
      for (const Row& on : wanted_.all(catalog::logical_switch())) switches_.emplace(live_row_of(on), &on);
    const auto found = switches_.find(&live);
    return found == switches_.end() ? nullptr : found->second;
  }

  void compare_gateway(const Row& live) {
    for (const network::Link& link : live_.links_of(*live.parent)) {
      const Row* on = link.router_port == &live ? wanted_switch(*link.on) : nullptr;
      const std::optional<std::string> advice = on == nullptr ? std::nullopt : gateway_advice(live, *on);
      if (!advice) continue;
      for (const Row& port : live_.children(*link.on, catalog::logical_switch_port()))
        if (const std::string text = bound_port_text(context_, *port.columns); !text.empty())
          gateways_[port.uuid] = text + *advice;
    }
  }

  /// Nothing if the switch keeps a gateway with the addresses of this live router port.
  std::optional<std::string> gateway_advice(const Row& live, const Row& on) {
    const std::vector<Ip> ips = network::ips_of(live);
    const std::string mac = network::mac_of(live);
    const std::vector<network::Link>& links = wanted_.links_of(on);
    for (const network::Link& link : links) {
      if (!has_all(network::ips_of(*link.router_port), ips)) continue;
      if (has_mac(*link.router_port, mac)) return std::nullopt;
      std::string advice = to_keep("mac", '"' + mac + '"', *link.router_port);
      if (!wanted_.localnets_of(on).empty()) uplinks_.push_back(live.name() + advice);
      return advice;
    }
    if (links.empty()) return " (switch " + on.label() + " loses its router)";
    if (on.is_written("subnet")) return to_keep("gateway", quoted_values(ips), on);
    return fmt::format(" (to keep it, leave {} in `networks` of router port {})", quoted_values(ips),
                       live.label());
  }

  const resources::Context& context_;
  const network::Model& live_;
  network::Model wanted_;
  std::set<std::string> attached_;  ///< the ports of workloads, whose interfaces kiln updates
  std::map<const Row*, const Row*> switches_;
  std::vector<std::string> names_;
  std::vector<std::string> macs_;
  std::vector<std::string> ips_;
  std::map<Uuid, std::string> gateways_;  ///< by port
  std::vector<std::string> uplinks_;
};

}  // namespace

bool may_change_identity(const Change& change) {
  if (change.id.kind == catalog::logical_router_port().name)
    return change.verb == Verb::remove ||
           (change.verb == Verb::update && (change.touches("mac") || change.touches("networks")));
  return change.verb == Verb::update && change.id.kind == catalog::logical_switch_port().name &&
         (change.touches("name") || change.touches("addresses") || change.touches("dhcpv4_options") ||
          change.touches(catalog::logical_switch_port().on));
}

void add_identity_impacts(const Plan& plan, const resources::Context& context, std::vector<Impact>& impacts) {
  std::optional<IdentityChanges> changes;
  for (const Change& change : plan.changes) {
    if (!may_change_identity(change)) continue;
    if (!changes) changes.emplace(context);
    changes->add(change);
  }
  if (changes) std::move(*changes).report(impacts);
}

}  // namespace kiln::planner
