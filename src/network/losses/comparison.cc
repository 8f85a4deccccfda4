#include "network/losses/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <tuple>

#include "base/plural.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "network/ports.h"

namespace kiln::network {
namespace {

/// Whom the last router of a way asks for.
Ip last_hop_of(const Way& way, const Ip& destination) {
  return way.routes.empty() ? destination : way.routes.back()->next_hop.value_or(destination);
}

}  // namespace

Comparison::Comparison(const Version& earlier, const Version& later_version, const Usage& given)
    : before(earlier), after(later_version), usage(given) {
  std::set<const RowKind*> kinds;
  for (const RowKind* kind : catalog::row_kinds())
    for (const Row& old : before.model.all(*kind))
      if (const Row* now = later(old); now == nullptr || now->columns != old.columns ||
                                       (old.parent && old.parent->uuid != now->parent->uuid)) {
        for (const Row* row = &old; row != nullptr; row = row->parent)
          if (changed_.insert(row).second) kinds.insert(row->kind);
      }
  add_referrers(kinds);
  have_chassis_changed_ = !usage.stopped.empty() || !usage.interrupted.empty() ||
                          std::ranges::any_of(before.environment.chassis, [&](const auto& named) {
                            const Chassis& next = after.environment.chassis.at(named.first);
                            return named.second.physnets != next.physnets ||
                                   named.second.diverted != next.diverted ||
                                   named.second.exists != next.exists;
                          });
}

/// Groups and DNS records are compared by themselves, because they change with every new port.
void Comparison::add_referrers(const std::set<const RowKind*>& kinds) {
  std::set<const RowKind*> more;
  for (const RowKind* kind : catalog::row_kinds())
    for (const RowKey& key : kind->keys) {
      if (!key.refers_to || !kinds.contains(&key.refers_to()) || kind == &catalog::port_group() ||
          &key.refers_to() == &catalog::dns())
        continue;
      for (const Row& old : before.model.all(*kind))
        if (std::ranges::any_of(before.model.references(old, key.field.name),
                                [&](const Row* target) { return changed_.contains(target); }))
          for (const Row* row = &old; row != nullptr; row = row->parent)
            if (changed_.insert(row).second) more.insert(row->kind);
    }
  if (!more.empty()) add_referrers(more);
}

bool Comparison::creates(const RowKind& kind) {
  const auto [known, is_new] = creates_.try_emplace(&kind);
  if (is_new)
    known->second = std::ranges::any_of(
        after.model.all(kind), [&](const Row& now) { return before.model.find(kind, now.uuid) == nullptr; });
  return known->second;
}

std::vector<Region*> Comparison::changed_regions() {
  std::vector<Region*> regions;
  std::set<const Region*> seen;
  for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_switch()})
    for (const Row& old : before.model.all(*kind))
      if (have_chassis_changed_ || changed_.contains(&old))
        if (Region& region = region_of(old); region.is_in_use && seen.insert(&region).second)
          regions.push_back(&region);
  return regions;
}

Region& Comparison::region_of(const Row& old) {
  if (const auto known = region_of_.find(&old); known != region_of_.end()) return *known->second;
  Region& region = regions_.emplace_back();
  region.members = connected_to(before.model, old);
  for (const Row* member : region.members) {
    region_of_.emplace(member, &region);
    if (member->kind == &catalog::logical_switch())
      region.is_in_use = region.is_in_use || has_guest(*member);
    else
      for (const Gateway& gateway : gateways_of(before.model, *member))
        region.is_in_use = region.is_in_use || usage.active_chassis(gateway) != "";
  }
  return region;
}

std::optional<Guest> Comparison::guest_on(const Row& old) const {
  if (!is_host_port(old) || old.text("type") == "localport" || !old.flag("enabled")) return std::nullopt;
  std::optional<Guest> guest = usage.guest_on(old);
  return guest && is_for_bgp(*old.parent) ? std::nullopt : guest;
}

bool Comparison::has_guest(const Row& old_switch) {
  const auto [known, is_new] = has_guest_.try_emplace(&old_switch);
  if (is_new)
    known->second = std::ranges::any_of(before.model.children(old_switch, catalog::logical_switch_port()),
                                        [&](const Row& port) { return guest_on(port).has_value(); });
  return known->second;
}

const Row* Comparison::next_port(const Row& old, const Guest& guest) const {
  const Row* same = later(old);
  if (same != nullptr && (guest.is_replugged || same->name() == old.name())) return same;
  return after.model.named(*old.kind, old.name());
}

bool Comparison::arrives(const Way& way) const {
  const Row* const port = way.end.port;
  if (way.is_dead() ||
      (!way.why.empty() && way.end.kind == Neighbour::Kind::unknown && !way.routes.empty()) ||
      way.stuck_at != nullptr)
    return false;
  if (port == nullptr || port->kind != &catalog::logical_switch_port() || !is_host_port(*port)) return true;
  if (port == after.model.find(*port->kind, port->uuid) && usage.workload_ports.contains(port->label()))
    return true;
  const auto is_bound = [&](const Row* old) { return old != nullptr && guest_on(*old); };
  return is_bound(before.model.find(*port->kind, port->uuid)) ||
         is_bound(before.model.named(*port->kind, port->name()));
}

bool Comparison::is_untried(const Row& router, const Ip& hop, const Neighbour& neighbour) {
  const Row* const old = before.model.find(*router.kind, router.uuid);
  if (neighbour.kind != Neighbour::Kind::outside || old == nullptr) return false;
  for (const RowKind* kind : {&catalog::static_route(), &catalog::router_policy()})
    for (const Row& rule : before.model.children(*old, *kind))
      if (std::ranges::count(old_ways.next_hops(rule), hop, &std::pair<const Row*, Ip>::second) > 0)
        return false;
  return true;
}

std::vector<std::pair<Ip, const Row*>> Comparison::guests_in(const Region& region, const Prefix& network,
                                                             bool wants_all) {
  std::vector<std::pair<Ip, const Row*>> samples;
  std::set<const Row*> unsampled(region.members.begin(), region.members.end());
  const auto take = [&](const Ip& ip, const Row& old) {
    const std::optional<Guest> guest =
        unsampled.contains(old.parent) && !cut_off.contains(&old) ? guest_on(old) : std::nullopt;
    if (const Row* now = guest ? next_port(old, *guest) : nullptr;
        now != nullptr && std::ranges::count(ips_of(*now), ip) > 0) {
      samples.emplace_back(ip, &old);
      if (!wants_all) unsampled.erase(old.parent);
    }
  };
  if (network.length > 0) {
    for (const auto& [ip, old] : before.model.ports_in(network)) take(ip, *old);
    return samples;
  }
  // Most ports are in other regions.
  for (const Row* on : region.members)
    for (const Row& old : on->kind == &catalog::logical_switch()
                              ? before.model.children(*on, catalog::logical_switch_port())
                              : std::span<const Row>())
      if (const std::optional<Ip> ip =
              unsampled.contains(on) ? first_ip(old, network.address.v6) : std::nullopt)
        take(*ip, old);
  return samples;
}

std::optional<LostWay> Comparison::lost_way(const Row& old, const Row& now, const Prefix& network,
                                            Others others) {
  const auto compare = [&](const Ip& ip, const Row* guest) -> std::optional<LostWay> {
    // Without BFD, a router also uses a dead one of several equal routes.
    const auto is_cut = [&](const Way& way) {
      if (way.stuck_at != nullptr || way.routes.empty()) return way.is_dead();
      const RoutingTable::Entry& last = *way.routes.back();
      if (last.row == nullptr || !last.next_hop || last.row->is_set("bfd")) return false;
      // A new next hop may take a network that was unused, but not the default route.
      return way.is_dead() || (last.prefix.length <= 1 && way.why.empty() &&
                               (!arrives(way) || is_untried(*last.row->parent, *last.next_hop, way.end)));
    };
    std::vector<Way> worked = old_ways.from(old, ip);
    const bool was_cut = std::ranges::any_of(worked, is_cut);
    std::erase_if(worked, [&](const Way& way) {
      return way.routes.empty() || !arrives(way) ||
             (guest != nullptr && way.end.kind == Neighbour::Kind::outside);
    });
    if (worked.empty()) return std::nullopt;
    const std::vector<Way> ways = new_ways.from(now, ip);
    const auto is_as_good = [&](const Way& way) {
      const auto is_same = [&](const Way& one) { return last_hop_of(one, ip) == last_hop_of(way, ip); };
      // A route that discards is a filter.
      return way.is_discarded() || (guest == nullptr && others == Others::need_any_way && !is_cut(way)) ||
             (arrives(way) && std::ranges::any_of(worked, is_same));
    };
    const auto cut = was_cut ? ways.end() : std::ranges::find_if(ways, is_cut);
    if (cut == ways.end() && std::ranges::any_of(ways, is_as_good)) return std::nullopt;
    const Ip hop = last_hop_of(worked.front(), ip);
    const std::string target = guest != nullptr ? port_subject(*guest) : cidr_text(network);
    const Way& way = cut == ways.end() ? ways.front() : *cut;
    return LostWay{
        .what = hop == ip ? "its route to " + target : "its next hop " + hop.text(),
        .cause = way.why.empty()
                     ? fmt::format("packets for {} go to {}{}", target, last_hop_of(way, ip).text(),
                                   !arrives(way)       ? ", whose port is not bound"
                                   : cut == ways.end() ? " instead"
                                                       : ", and kiln cannot see whether it answers")
                     : fmt::format("packets for {} are dropped, because {}", target, way.why),
        .port = worked.front().routes.front()->port};
  };
  for (const auto& [ip, port] : guests_in(region_of(old), network))
    if (std::optional<LostWay> lost = compare(ip, port)) return lost;
  return others == Others::ignored ? std::nullopt : compare(network.network().address, nullptr);
}

const std::string& Comparison::problem_of(const Version& version, const Row& row) {
  const auto [known, is_new] = problems_.try_emplace(&version);
  if (is_new)
    for (const RowFinding& finding : version.report().findings)
      if (!finding.problem.empty() && finding.verdict == Verdict::broken)
        known->second.emplace(finding.row, finding.problem);
  return known->second[&row];
}

std::string Comparison::port_subject(const Row& old) const {
  return old.marked_key().empty() ? usage.name_of(*old.parent) + '/' + usage.name_of(old) : old.label();
}

Loss& Comparison::lose(const Row& old_port, std::string what, std::string cause, const Row* also) {
  Loss& loss = lose(port_subject(old_port), std::move(what), std::move(cause));
  if (guest_on(old_port).value_or(Guest{}).is_seen)
    loss.paths.push_back({old_port.uuid, (also == nullptr ? old_port : *also).uuid});
  return loss;
}

Loss& Comparison::lose(std::string subject, std::string what, std::string cause, std::vector<Uuid> path) {
  Loss& loss = found.all.emplace_back(Loss{std::move(subject), std::move(what), std::move(cause)});
  if (!path.empty()) loss.paths.push_back(std::move(path));
  return loss;
}

void Comparison::list(const std::string& start, const std::string& noun, std::string name) {
  impacts_[{start, noun}].push_back(std::move(name));
}

Losses Comparison::take() && {
  std::ranges::stable_sort(found.all, natural_less, &Loss::subject);
  std::set<std::pair<std::string, std::string>> seen;
  std::erase_if(found.all, [&](const Loss& loss) { return !seen.emplace(loss.subject, loss.loses).second; });
  for (auto& [effect, names] : impacts_) {
    std::ranges::sort(names, natural_less);
    names.erase(std::ranges::unique(names).begin(), names.end());
    const auto& [start, noun] = effect;
    found.impacts.push_back({start + ' ' + count_of(names.size(), noun, plural_of(noun)), std::move(names)});
  }
  return std::move(found);
}

std::set<std::string> physical_networks_of(const Model& model, const Row& on) {
  std::set<std::string> networks;
  for (const Row* port : model.localnets_of(on))
    if (port->flag("enabled") && std::ranges::count(address_entries(*port), "unknown") > 0)
      networks.insert(physnet_of(*port) +
                      (vlan_of(*port) == 0 ? "" : fmt::format(", VLAN {}", vlan_of(*port))));
  return networks;
}

bool is_mapped(const Version& version, const Row& on, const std::string& chassis) {
  const std::vector<const Row*>& localnets = version.model.localnets_of(on);
  const auto maps = [&](const auto& named) {
    const std::optional<std::set<std::string>>& mapped = named.second.physnets;
    return std::ranges::any_of(localnets, [&](const Row* port) {
      return (!mapped || mapped->contains(physnet_of(*port))) && named.second.diverting_link(*port).empty();
    });
  };
  const Environment& known = version.environment;
  const auto found = known.chassis.find(chassis);
  if (localnets.empty() || found != known.chassis.end()) return localnets.empty() || maps(*found);
  return !known.has_all_chassis || std::ranges::any_of(known.chassis, maps);
}

std::string why_unmapped(const Version& version, const Row& on, const std::string& chassis) {
  const Row& port = *version.model.localnets_of(on).front();
  for (const auto& [name, one] : version.environment.chassis)
    if (const std::string link = one.diverting_link(port);
        !link.empty() && (chassis.empty() || name == chassis))
      return fmt::format("the VLAN link {} on {} takes the frames of VLAN {}", link, name, vlan_of(port));
  return fmt::format("physnet {} is not mapped to a bridge on {}", physnet_of(port),
                     chassis.empty() ? "any chassis" : chassis);
}

Losses find_losses(const Version& before, const Version& after, const Usage& usage) {
  Comparison comparison(before, after, usage);
  for (const auto add : {add_node_losses, add_port_losses, add_name_losses, add_filter_losses,
                         add_router_losses, add_translation_losses, add_shared_address_losses})
    add(comparison);
  return std::move(comparison).take();
}

}  // namespace kiln::network
