#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "catalog/catalog.h"
#include "network/losses/comparison.h"
#include "network/ports.h"
#include "network/translations.h"

// What a floating IP, forward or VIP loses, and who loses the sole use of an address.

namespace kiln::network {
namespace {

/// True if OVN checks the backend through a port that does not exist.
bool fails_health_check(const Model& model, const Translation& vip, const ServiceAddress& backend) {
  if (vip.is_nat()) return false;
  const BackendMapping mapping = read_backend_mapping(vip.row->entry("ip-port-mappings", backend.host()));
  return !mapping.port.empty() && !mapping.is_remote && model.port_named(mapping.port) == nullptr &&
         std::ranges::any_of(model.children(*vip.row, catalog::health_check()),
                             [&](const Row& check) { return check.text("vip") == vip.name; });
}

bool has_target(const Comparison& comparison, Ways& ways, const Row& holder, const Translation& translation) {
  return std::ranges::any_of(translation.inner, [&](const ServiceAddress& inner) {
    return !fails_health_check(ways.model(), translation, inner) &&
           std::ranges::any_of(ways.from(holder, inner.ip), [&](const Way& way) {
             // A default route does not lead to a port that is yet to be created.
             const bool is_missing =
                 way.end.port == nullptr && !comparison.after.model.ports_with(inner.ip).empty();
             return way.end.kind != Neighbour::Kind::router && !is_missing && comparison.arrives(way);
           });
  });
}

/// The switches and routers on which a translation of the earlier version may be used.
std::vector<const Row*> users_of_translation(Comparison& comparison, const Translation& translation) {
  std::vector<const Row*> holders;
  for (const Row* holder : comparison.before.model.translations().holders_of(*translation.row))
    if (holder->kind == &catalog::logical_switch()
            ? comparison.has_guest(*holder)
            : holder->flag("enabled") && comparison.region_of(*holder).is_in_use)
      holders.push_back(holder);
  std::ranges::sort(holders, {}, [](const Row* row) {
    return std::pair(row->kind != &catalog::logical_router(), row->uuid);
  });
  return holders;
}

bool is_working(Comparison& comparison, const Translation& translation,
                const std::vector<const Row*>& holders) {
  return comparison.problem_of(comparison.before, *translation.row).empty() &&
         std::ranges::any_of(holders, [&](const Row* one) {
           return has_target(comparison, comparison.old_ways, *one, translation);
         });
}

void compare_translation(Comparison& to, const Translation& old) {
  const std::vector<const Row*> holders = users_of_translation(to, old);
  if (!is_working(to, old, holders)) return;
  const Translations& index = to.after.model.translations();
  Translations::List same = index.from(old.outer.ip);
  std::erase_if(same, [&](const Translation* one) { return !one->covers(old.protocol, old.outer.port); });
  const std::string service = old.outer.port == 0 ? ""
                                                  : " for " + std::string(to_string(old.protocol)) + '/' +
                                                        std::to_string(old.outer.port);
  const auto lose = [&](const std::string& what, std::string cause) {
    to.lose(old.outer.ip.text(), what + service, std::move(cause), {old.row->uuid});
  };
  if (same.empty())
    return lose("its last target",
                "the plan removes it from " + (old.is_nat() ? *old.row->parent : *old.row).subject());
  const auto applies = [&](const Row& holder) {
    return std::ranges::any_of(same, [&](const Translation* one) {
      return one->row->parent == &holder || index.holds(&holder, *one->row);
    });
  };
  for (const Row* holder : holders)
    if (const Row* now = to.later(*holder);
        now != nullptr && !is_for_bgp(*now) && !applies(*now) &&
        (now->kind == &catalog::logical_switch() || !to.after.model.links_of(*now).empty()) &&
        std::ranges::none_of(to.after.model.links_of(*now),
                             [&](const Link& link) { return applies(link.router()); }))
      return lose("its clients on " + holder->subject(),
                  "that " + std::string(holder->kind->one) + " no longer translates it");
  std::string problem;
  for (const Translation* now : same) {
    problem = to.problem_of(to.after, *now->row);
    for (const Row* holder : problem.empty() ? index.holders_of(*now->row) : std::set<const Row*>())
      if (has_target(to, to.new_ways, *holder, *now)) return;
  }
  // A target that has lost its gateway or address is named already.
  const auto is_cut_off = [&](const ServiceAddress& inner) {
    return std::ranges::any_of(to.before.model.ports_with(inner.ip),
                               [&](const Row* port) { return to.cut_off.contains(port); });
  };
  if (!problem.empty() || same.front()->inner != old.inner || std::ranges::none_of(old.inner, is_cut_off))
    lose("its last target", problem.empty() ? "it no longer leads to a bound port" : problem);
}

/// True if the row of the earlier version has the address, or the VIP, that a finding is about.
bool had_address(const Row& old, const RowFinding& finding) {
  const std::optional<ServiceAddress> address = ServiceAddress::parse(finding.detail);
  if (!address) return parse_mac(finding.detail) == parse_mac(mac_of(old));
  return std::ranges::count(ips_of(old), address->ip) > 0;
}

void lose_sole_use(Comparison& to, const Row& old, const RowFinding& finding) {
  const std::string what = "sole use of " + finding.detail;
  if (old.kind == &catalog::logical_switch_port()) {
    if (to.guest_on(old) && had_address(old, finding)) to.lose(old, what, finding.evidence);
  } else if (old.kind == &catalog::logical_router_port()) {
    if (to.region_of(*old.parent).is_in_use && had_address(old, finding))
      to.lose(to.router_subject(*old.parent), what, finding.evidence, {old.uuid});
  } else if (const std::optional<ServiceAddress> address = ServiceAddress::parse(finding.detail)) {
    for (const Translation* one : to.before.model.translations().from(address->ip))
      if (one->row == &old && is_working(to, *one, users_of_translation(to, *one)))
        to.lose(address->ip.text(), "sole use of its address", finding.evidence, {old.uuid});
  }
}

}  // namespace

void add_translation_losses(Comparison& comparison) {
  std::set<const Row*> rows;
  for (const Region* region : comparison.changed_regions())
    for (const Row* member : region->members) {
      for (const Row* balancer : comparison.before.model.load_balancers_of(*member)) rows.insert(balancer);
      if (member->kind == &catalog::logical_router())
        for (const auto& [external, rule] : comparison.before.model.nat_of(*member)) rows.insert(rule);
    }
  if (rows.empty() || comparison.changed().empty()) return;
  for (const Translation& old : comparison.before.model.translations().all())
    if (rows.contains(old.row)) compare_translation(comparison, old);
}

void add_shared_address_losses(Comparison& comparison) {
  const auto is_conflict = [](const RowFinding& one) {
    return one.other != nullptr &&
           (one.slug == "duplicate-ip" || one.slug == "duplicate-mac" || one.slug == "vip-hides-address");
  };
  if (comparison.before.model.all(catalog::logical_switch()).empty()) return;
  std::set<std::pair<std::string, Uuid>> shared;
  for (const RowFinding& finding : comparison.before.report().findings)
    if (is_conflict(finding))
      for (const Row* row : {finding.row, finding.other}) shared.emplace(finding.detail, row->uuid);
  for (const RowFinding& finding : comparison.after.report().findings)
    for (const Row* now : {finding.row, finding.other})
      if (is_conflict(finding) && !shared.contains({finding.detail, now->uuid}))
        if (const Row* old = comparison.before.model.find(*now->kind, now->uuid))
          lose_sole_use(comparison, *old, finding);
}

}  // namespace kiln::network
