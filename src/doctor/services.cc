#include "doctor/checks.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/text.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "doctor/checks.h"
#include "doctor/doctor.h"
#include "engine/checking/check_record.h"
#include "engine/provider/rows.h"
#include "health/live_network.h"
#include "health/live_vips.h"
#include "health/service_warnings.h"
#include "model/finding.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/filters.h"
#include "network/host_settings.h"
#include "network/model.h"
#include "network/ports.h"
#include "network/recipes/security_acls.h"
#include "network/row.h"
#include "network/rules.h"
#include "network/translations.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "rows/owner.h"

namespace kiln::doctor {
namespace {

void add_each(Health severity, const std::vector<Finding>& findings, Examination& found) {
  for (const Finding& finding : findings) found.add(severity, finding.resource.text(), finding);
}

/// For the routers and ports that users of the provider have disabled, and for unused floating IPs.
void note_disabled_objects(const resources::Context& context, Examination& found) {
  const network::Model& model = resources::live_model(context);
  std::vector<std::string> disabled;
  std::vector<std::string> unused;
  for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_switch_port()})
    for (const network::Row& row : model.all(*kind)) {
      if (row.manager() != network::Manager::provider || row.flag("enabled")) continue;
      // The port of a floating IP only reserves its address.
      if (!rows::mark_of(*row.columns)->contains(":floatingip/"))
        disabled.push_back(visible_text(health::provider_subject(row)));
      else if (const std::string address = row.column("external_ids").at(network::kAllocatedKey).value_or("");
               model.translations().from(Ip::parse(address).value_or(Ip())).empty())
        unused.push_back(address);
    }
  if (!disabled.empty())
    found.notes.push_back("no traffic passes, because admin_state_up is false for it or its network: " +
                          names_in_short(disabled));
  if (!unused.empty())
    found.notes.push_back("floating IPs that are associated with no port: " +
                          visible_text(names_in_short(unused)));
}

/// For the provider's ports that have a floating IP, but admit no connection through it.
void note_closed_ports(const resources::Context& context, Examination& found) {
  const network::Model& model = resources::live_model(context);
  std::set<const network::Row*> filtered;
  std::set<const network::Row*> open;
  for (const network::Row& group : model.all(catalog::port_group())) {
    std::set<std::set<const network::Row*>*> joins;
    for (const network::Row& acl : model.children(group, catalog::acl())) {
      const std::string& match = acl.text("match");
      if (acl.text("direction") != "to-lport") continue;
      // An address set stands for the members of a group. OVN's own services have a source port, or are
      // routers.
      const bool admits = allows(acl);
      if (admits &&
          (match.contains('$') || match.contains("udp.src") || match.contains(network::kRouterReplies)))
        continue;
      joins.insert(admits ? &open : &filtered);
    }
    for (std::set<const network::Row*>* ports : joins)
      for (const network::Row* port : model.references(group, "ports")) ports->insert(port);
  }
  const auto is_floating = [&](const Ip& ip) {
    return std::ranges::any_of(model.translations().to(ip), &network::Translation::is_nat);
  };
  std::vector<std::string> closed;
  std::vector<std::string> down;
  for (const network::Row& port : model.all(catalog::logical_switch_port())) {
    if (port.manager() != network::Manager::provider || !port.flag("enabled") || !port.text("type").empty() ||
        std::ranges::none_of(network::ips_of(port), is_floating))
      continue;
    if (port.column("up").as_bool() != true)
      down.push_back(visible_text(health::provider_subject(port)));
    else if (filtered.contains(&port) && !open.contains(&port))
      closed.push_back(visible_text(health::provider_subject(port)));
  }
  if (!down.empty())
    found.notes.push_back("ports with a floating IP that have no interface on the br-int of any chassis: " +
                          names_in_short(down));
  if (!closed.empty())
    found.notes.push_back("ports with a floating IP whose security groups admit nothing from outside: " +
                          names_in_short(closed));
}

/// The addresses of a port of the provider. That of a router lists them only in `external_ids`.
std::vector<Ip> provider_addresses_of(const network::Row& port) {
  std::vector<Ip> addresses = network::ips_of(port);
  for (const Ip& ip : network::allocated_ips(port)) addresses.push_back(ip);
  return addresses;
}

/// For the subnets of routers whose DHCP announces a gateway that no port has. On a physical network, the
/// gateway may be outside OVN.
void warn_of_missing_gateways(const resources::Context& context, Examination& found) {
  const network::Model& model = resources::live_model(context);
  for (const network::Row& on : model.all(catalog::logical_switch())) {
    if (on.manager() != network::Manager::provider || !model.localnets_of(on).empty()) continue;
    std::set<Ip> held;
    std::vector<std::vector<Ip>> interfaces;
    std::set<std::pair<std::string, std::optional<Ip>>> announced;
    for (const network::Row& port : model.children(on, catalog::logical_switch_port())) {
      const std::vector<Ip> addresses = provider_addresses_of(port);
      held.insert(addresses.begin(), addresses.end());
      if (port.text("type") == "router") interfaces.push_back(addresses);
      if (const network::Row* const dhcp = model.reference(port, "dhcpv4-options"))
        announced.emplace(dhcp->text("cidr"), network::dhcp_offer(*dhcp).router);
    }
    for (const auto& [cidr, gateway] : announced) {
      const Prefix subnet = Prefix::parse(cidr).value_or(Prefix{});
      const auto is_attached = [&](const std::vector<Ip>& own) {
        return own.empty() || std::ranges::any_of(own, [&](const Ip& ip) { return subnet.contains(ip); });
      };
      if (gateway && !held.contains(*gateway) && std::ranges::any_of(interfaces, is_attached))
        found.warn(visible_text(health::provider_subject(on)),
                   "subnet " + subnet.text() + " has a router, but no port has the gateway " +
                       gateway->text() + " that DHCP announces",
                   "add this address to fixed_ips of the router's port, or change gateway_ip of the subnet");
    }
  }
}

}  // namespace

void note_idle_floating_ips(const Patient& patient, Examination& found) {
  const network::Model& model = resources::live_model(patient.context);
  std::vector<std::string> idle;
  for (const network::Translation& one : model.translations().all())
    if (one.is_nat() && one.row->manager() == network::Manager::configuration && !one.inner.empty())
      for (const network::Row* port : model.ports_with(one.inner.front().ip))
        if (port->text("type").empty() && model.share_router(*port->parent, *one.row->parent) &&
            port->column("up").as_bool() != true)
          idle.push_back(one.outer.ip.text() + " (" + port->label() + ')');
  if (!idle.empty())
    found.notes.push_back("floating IPs whose port is down: " + visible_text(names_in_short(idle)));
}

void judge_guests(const Patient& patient, Examination& found) {
  found.passed = "every attached interface is up";
  for (const auto& [name, workload] : patient.desired().workloads)
    if (!workload.has_namespace()) note_unknown(patient, workload.node, HostLook{}, found);
  add_each(Health::warn, health::guest_warnings(patient.context), found);
}

void judge_load_balancers(const Patient& patient, Examination& found) {
  const std::vector<health::LiveVip> vips = health::live_vips(patient.context, patient.now);
  found.passed = count_of(vips.size(), "VIP has a backend that is", "VIPs have backends that are") +
                 " online, or not known to be down";
  add_each(Health::warn, health::vip_warnings(vips), found);
  std::vector<std::string> offline;
  for (const health::LiveVip& vip : vips)
    for (const health::LiveBackend& backend : vip.backends)
      if (backend.state == health::LiveBackend::State::offline)
        offline.push_back(backend.address + " of " + vip.name);
  if (!offline.empty())
    found.notes.push_back("backends that fail their health check: " + names_in_short(offline));
  if (std::string unchecked = health::unchecked_vips(patient.context, vips); !unchecked.empty())
    found.add(Health::unknown, kSubject, std::move(unchecked), kGiveAccess);
}

void judge_checks(const Patient& patient, Examination& found) {
  using State = engine::CheckRecord::Entry::State;
  const auto record = engine::CheckRecord::in(patient.facts(), patient.desired());
  found.passed = "no check failed when it was last run; `kiln verify` runs them now";
  add_each(Health::fail, troubles_of_checks(record, State::failed), found);
  add_each(Health::warn, troubles_of_checks(record, State::undecided), found);
}

void warn_by_rule(void (*rule)(network::Report&), const Patient& patient, Examination& found) {
  network::Report report(resources::live_model(patient.context));
  rule(report);
  for (const network::RowFinding& finding : report.findings)
    if (!finding.problem.empty())
      found.warn(visible_text(health::provider_subject(*finding.row)), visible_text(finding.problem),
                 finding.remedy);
    else if (const network::Row& holder = finding.row->parent ? *finding.row->parent : *finding.row;
             holder.manager() != network::Manager::other)
      found.warn(visible_text(health::provider_subject(holder)), visible_text(finding.evidence), finding.fix);
}

void judge_overrides(const Patient& patient, Examination& found) {
  warn_by_rule(network::check_overrides, patient, found);
}

void judge_provider_rows(const Patient& patient, Examination& found) {
  found.passed = "the rows of the network provider match its objects";
  if (!patient.desired().network_errors.empty()) return;  // it would compare with the wrong networks
  const auto differences = engine::find_provider_row_troubles(patient.desired(), patient.facts());
  if (!differences) found.unknown("OVN_Northbound", differences.error().text());
  for (const Finding& difference : differences.value_or(std::vector<Finding>()))
    if (difference.severity == Health::pass)
      found.notes.push_back(difference.evidence + "; " + difference.fix);
    else
      found.add(Health::fail, "provider", difference);
  warn_of_missing_gateways(patient.context, found);
  note_disabled_objects(patient.context, found);
  note_closed_ports(patient.context, found);
}

}  // namespace kiln::doctor
