#include "survey/port_list.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "engine/engine.h"
#include "engine/observation/addresses.h"
#include "health/live_network.h"
#include "model/fact.h"
#include "model/run_input.h"
#include "model/spec.h"
#include "network/host_settings.h"
#include "network/model.h"
#include "network/ports.h"
#include "network/translations.h"
#include "pki/digest.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/resources.h"
#include "resources/rows/owned.h"

namespace kiln::survey {
namespace {

using network::Row;

std::vector<std::string> ip_texts(const Row& port) {
  std::vector<std::string> texts;
  for (const Ip& ip : network::ips_of(port)) texts.push_back(ip.text());
  return texts;
}

/// The DNS domain of each switch.
std::map<std::string, std::string> dns_domains(const Desired& desired) {
  Desired scratch;
  Diags reported_at_load;
  config::Expansion expansion(scratch, reported_at_load);
  std::map<std::string, std::string> domains;
  for (const auto& [name, on] : desired.rows_of(catalog::logical_switch()))
    domains[name] = config::dns_domain_of(expansion, on);
  return domains;
}

/// Describes ports from the configuration alone.
class ConfiguredPorts {
 public:
  explicit ConfiguredPorts(const Desired& desired) : model_(desired), domains_(dns_domains(desired)) {
    for (const auto& [name, workload] : desired.workloads) workloads_[workload.port] = &workload;
    for (const auto& [name, group] : desired.rows_of(catalog::port_group()))
      if (!group.generated)
        for (const std::string& port : group.texts("ports")) groups_[port].push_back(name);
    for (const Row& set : model_.all(catalog::dns()))
      for (const auto& [name, addresses] : set.map("records")) {
        for (const Prefix& one : network::addresses_in_option(addresses))
          names_.emplace(std::pair(&set, one.address.text()), name);
        if (name.ends_with(".arpa")) canonical_.insert(addresses);
      }
  }

  const network::Model& model() const { return model_; }

  ListedPort describe(const Row& row) {
    ListedPort port;
    port.key = row.label();
    port.name = row.name();
    port.on = row.parent->label();
    port.mac = network::mac_of(row);
    port.ips = ip_texts(row);
    port.groups = row.spec()->texts("security-groups");
    std::ranges::copy(groups_[port.key], std::back_inserter(port.groups));
    std::ranges::sort(port.groups);
    const WorkloadSpec* workload = workloads_[port.key];
    if (workload != nullptr) port.node = workload->node;
    if (workload != nullptr && !workload->has_namespace()) port.attached_on = workload->node;
    port.link = port.attached_on.empty() ? "tap" + pki::sha256(port.name).substr(0, 11) : workload->attach;
    port.settings = settings_of(row);
    port.dns_name = dns_name_of(row, port);
    for (const Ip& ip : ips_of(row))
      for (const network::Translation* nat : model_.translations().to(ip))
        if (nat->is_nat() && nat->row->text("type") == "dnat_and_snat" &&
            (model_.ports_with(ip).size() == 1 || model_.share_router(*row.parent, *nat->row->parent)))
          port.floating_ips.push_back(nat->outer.text());
    return port;
  }

 private:
  /// Of several names, one that a subnet gives the port is preferred.
  std::string dns_name_of(const Row& row, const ListedPort& port) const {
    std::string found;
    if (port.ips.empty()) return found;
    for (const Row* set : model_.references(*row.parent, "dns-records"))
      for (auto [name, end] = names_.equal_range({set, port.ips.front()}); name != end; ++name) {
        if (set->spec()->generated && canonical_.contains(name->second)) return name->second;
        if (found.empty()) found = name->second;
      }
    return found;
  }

  network::HostSettings settings_of(const Row& row) {
    const std::string on = row.parent->label();
    network::HostSettings host = hosts_.try_emplace(on, model_, *row.parent).first->second.settings_of(row);
    // Without DHCP, no row has the domain that kiln derives.
    if (host.search_domains.empty() && !domains_.at(on).empty()) host.search_domains = {domains_.at(on)};
    return host;
  }

  network::Model model_;
  std::map<std::string, network::SwitchHosts> hosts_;  ///< by switch
  std::map<std::string, std::string> domains_;
  std::map<std::string, const WorkloadSpec*> workloads_;  ///< by port
  std::set<std::string> canonical_;                       ///< the names that reverse lookups give
  std::map<std::string, std::vector<std::string>> groups_;
  std::multimap<std::pair<const Row*, std::string>, std::string> names_;  ///< by record set and address
};

void add_live_state(const resources::Context& context, const Row& wanted, ListedPort& port) {
  port.state = PortState::pending;
  const std::optional<Uuid> uuid = resources::row_of(context, *wanted.spec());
  if (!uuid) return;
  const Row live(*wanted.kind, resources::rows_seen(context.facts, *wanted.kind)->rows().at(*uuid));
  if (network::is_dynamic(wanted)) {
    port.mac = network::mac_of(live);
    port.ips = ip_texts(live);
  }
  if (const health::Bindings& bindings = health::live_bindings(context);
      bindings && bindings->contains(live.name()))
    port.node = bindings->at(live.name());
  if (live.name() != port.name ||
      !std::ranges::is_permutation(network::address_entries(live), network::address_entries(wanted)))
    return;
  port.state = live.column("up").as_bool().value_or(false) ? PortState::up : PortState::down;
  if (!live.flag("enabled")) port.state = PortState::disabled;
}

}  // namespace

std::string_view to_string(PortState state) {
  switch (state) {
    case PortState::unknown:
      return "unknown";
    case PortState::pending:
      return "pending";
    case PortState::disabled:
      return "disabled";
    case PortState::down:
      return "down";
    case PortState::up:
      return "up";
  }
  std::unreachable();
}

Result<Facts> observe_ports(RunInput& desired, engine::Precedence precedence, engine::Seams& seams,
                            const engine::Limits& limits, Diags& diags) {
  std::vector<Probe> probes = engine::address_probes();
  std::ranges::move(health::binding_probes(), std::back_inserter(probes));
  Facts facts = engine::observe(desired, probes, seams, limits);
  for (const Probe& probe : engine::address_probes())
    if (const auto why = facts.cause(probe.host, probe.look))
      return fail(ErrorCode::unreachable, "cannot read the northbound database: " + *why);
  engine::keep_addresses(desired, facts, diags, precedence);
  return facts;
}

std::vector<ListedPort> list_ports(const RunInput& desired, const Facts* facts) {
  const resources::Placement placement = resources::widest(desired);
  std::optional<resources::Context> context;
  if (facts != nullptr) context.emplace(desired, placement, *facts);
  ConfiguredPorts configured(desired);
  std::vector<ListedPort> ports;
  for (const Row& row : configured.model().all(catalog::logical_switch_port())) {
    if (!network::is_host_port(row) || (row.spec()->generated && row.text("type") != "virtual")) continue;
    ListedPort& port = ports.emplace_back(configured.describe(row));
    if (context) add_live_state(*context, row, port);
  }
  std::ranges::sort(ports, natural_less, &ListedPort::key);
  return ports;
}

}  // namespace kiln::survey
