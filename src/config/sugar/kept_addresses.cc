#include "config/sugar/kept_addresses.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "config/pins_file.h"
#include "config/sugar/wiring.h"
#include "model/bgp.h"
#include "model/pins.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/model.h"
#include "network/ports.h"

namespace kiln::config {
namespace {

/// No host sees the MAC addresses of the links between routers that peerings and BGP generate.
bool is_worth_a_pin(const RowSpec& row) {
  if (row.kind == &catalog::logical_router_port() && row.generated)
    return !row.origin.empty() && !row.text("switch").empty();
  return row.derives_mac || !row.allocated.empty();
}

void report_kept_mac(const std::string& mac, const network::Row& keeper, const network::Row& other,
                     Diags& diags) {
  Diag& diag = diags.error(
      "duplicate-mac", other.place(other.is_written("mac") ? "mac" : "addresses"),
      fmt::format("{} belongs to {}, but {} would get it too", mac, keeper.subject(), other.subject()));
  diag.notes.push_back({.text = "the port that has it is defined here", .span = keeper.place()});
  diag.help = "use another address";
}

/// Returns false after an error.
bool check_pinned_rows(const Desired& desired, const LiveAddresses& live, Diags& diags) {
  const KeptAddresses kept(desired, live);
  const std::size_t before = diags.size();
  for (const PinTable& table : kPinTables)
    for (const auto& [key, row] : desired.rows_of(table.kind())) {
      const Pin* pin = row.derives_mac ? kept.find_pin(row) : nullptr;
      if (const ResourceId* keeper = pin == nullptr ? nullptr : kept.keeper_of(row, *pin))
        diags
            .error("duplicate-mac", pin->place,
                   fmt::format("{} is pinned for {} `{}`, but `{}` has kept it since a rename", pin->mac,
                               row.kind->one, key, keeper->name))
            .help = "run `kiln ports --pin` to update the pins";
    }
  return diags.size() == before;
}

}  // namespace

std::string derived_mac(const std::string& cluster, const RowKind& kind, const std::string& name) {
  return stable_mac(cluster, &kind == &catalog::logical_switch() ? "dhcp." + name : name);
}

KeptAddresses::KeptAddresses(const Desired& desired, const LiveAddresses& live)
    : desired_(desired), live_(live), former_keys_(desired) {
  for (const auto& [id, mac] : live.macs) taken_.insert(mac);
  if (!desired.pins) return;
  for (const auto& [id, mac] : live.macs) keepers_.emplace(mac, &id);
  for (const auto& [kind, pins] : desired.pins->by_kind)
    for (const auto& [key, pin] : pins) taken_.insert(pin.mac);
}

const Pin* KeptAddresses::find_pin(const RowSpec& row) const {
  const Pin* pin = written_pin(row);
  return pin != nullptr && live_.overrides_pins && keeper_of(row, *pin) != nullptr ? nullptr : pin;
}

const ResourceId* KeptAddresses::keeper_of(const RowSpec& row, const Pin& pin) const {
  const auto own = live_.macs.find({.kind = row.kind->name, .name = row.key()});
  if (own != live_.macs.end() && own->second == pin.mac) return nullptr;
  for (auto [keeper, end] = keepers_.equal_range(pin.mac); keeper != end; ++keeper) {
    const ResourceId& id = *keeper->second;
    const RowSpec* other = desired_.find(*catalog::find_row_kind(id.kind), id.name);
    const Pin* instead = other == nullptr || live_.overrides_pins ? nullptr : written_pin(*other);
    if (instead == nullptr || instead->mac.empty()) return &id;
  }
  return nullptr;
}

const Pin* KeptAddresses::written_pin(const RowSpec& row) const {
  if (!desired_.pins) return nullptr;
  const auto pins = desired_.pins->by_kind.find(row.kind->name);
  if (pins == desired_.pins->by_kind.end()) return nullptr;
  if (const auto own = pins->second.find(row.key()); own != pins->second.end()) return &own->second;
  for (const std::string& key : former_keys_.of(row))
    if (const auto former = pins->second.find(key); former != pins->second.end()) return &former->second;
  return nullptr;
}

std::string KeptAddresses::mac_for(const RowSpec& row) const {
  return choose_mac(row, derived_mac(desired_.cluster.name, *row.kind, row.row_name()));
}

std::string KeptAddresses::assign_mac(RowSpec& row) const {
  const std::string derived = derived_mac(desired_.cluster.name, *row.kind, row.row_name());
  std::string mac = choose_mac(row, derived);
  row.derives_mac = true;
  row.allocated = mac == derived ? "" : mac;
  return mac;
}

std::string KeptAddresses::choose_mac(const RowSpec& row, std::string derived) const {
  if (taken_.empty()) return derived;
  const Pin* pin = find_pin(row);
  const bool is_pinned = pin != nullptr && !pin->mac.empty();
  if (const auto kept = live_.macs.find({.kind = row.kind->name, .name = row.key()});
      kept != live_.macs.end() && (!is_pinned || live_.overrides_pins))
    return kept->second;
  if (is_pinned) return pin->mac;
  for (int turn = 2; taken_.contains(derived); ++turn)
    derived = derived_mac(desired_.cluster.name, *row.kind, fmt::format("{} {}", row.row_name(), turn));
  return derived;
}

void assign_router_macs(Desired& desired, const LiveAddresses& live) {
  Rows& ports = desired.rows[catalog::logical_router_port().name].change();
  if (ports.empty()) return;
  const KeptAddresses kept(desired, live);
  for (auto& [key, port] : ports) {
    if (!port.derives_mac && !port.text("mac").empty()) continue;
    port["mac"] = kept.assign_mac(port);
    if (const Pin* pin = kept.find_pin(port)) port.places.keys["mac"] = pin->place;
  }
}

void check_kept_macs(const Desired& desired, const LiveAddresses& live, Diags& diags) {
  if (live.macs.empty() || (desired.pins && !check_pinned_rows(desired, live, diags))) return;
  const network::Model model(desired);
  for (const network::Row& on : model.all(catalog::logical_switch())) {
    std::map<std::string, const network::Row*> keepers;
    std::multimap<std::string, const network::Row*> others;
    const auto add = [&](const network::Row& port) {
      const std::string mac = network::mac_of(port);
      const auto kept = live.macs.find({.kind = port.kind->name, .name = port.label()});
      if (kept != live.macs.end() && kept->second == mac)
        keepers.emplace(mac, &port);
      else
        others.emplace(mac, &port);
    };
    for (const network::Row& port : model.children(on, catalog::logical_switch_port())) add(port);
    for (const network::Link& link : model.links_of(on)) add(*link.router_port);
    for (const auto& [mac, keeper] : keepers)
      if (const auto other = others.find(mac); other != others.end())
        report_kept_mac(mac, *keeper, *other->second, diags);
  }
}

Pins make_pins(const Desired& desired) {
  Pins pins;
  for (const PinTable& table : kPinTables)
    for (const auto& [key, row] : desired.rows_of(table.kind())) {
      if (!is_worth_a_pin(row)) continue;
      const network::Allocation allocation = network::allocation_of(row);
      Pin& pin = pins.by_kind[row.kind->name][key] = {.mac = std::string(allocation.mac)};
      if (row.derives_mac && pin.mac.empty())
        pin.mac = derived_mac(desired.cluster.name, *row.kind, row.row_name());
      for (const std::string& text : split(allocation.ips, ' ')) pin.ips.push_back(valid_ip(text));
    }
  return pins;
}

void check_stale_pins(const Desired& desired, Diags& diags) {
  constexpr std::size_t kMostWarnings = 10;
  if (!desired.pins) return;
  const LiveAddresses none;
  const KeptAddresses kept(desired, none);
  std::set<const Pin*> used;
  for (const PinTable& table : kPinTables)
    for (const auto& [key, row] : desired.rows_of(table.kind())) used.insert(kept.find_pin(row));
  std::map<Span, std::string> stale;
  for (const auto& [kind, pins] : desired.pins->by_kind)
    for (const auto& [key, pin] : pins)
      if (!used.contains(&pin))
        stale.emplace(pin.place, fmt::format("{} {}", catalog::find_row_kind(kind)->one, in_backticks(key)));
  std::size_t shown = 0;
  for (const auto& [place, subject] : stale) {
    Diag& diag = diags.warning("stale-pin", place, subject + " has a pin, but is not in the configuration");
    diag.help = "run `kiln ports --pin` to update the pins; after a rename, set `moved` first";
    ++shown;
    if (shown < kMostWarnings || shown == stale.size()) continue;
    diag.message += " (and " + count_of(stale.size() - shown, "more stale pin)", "more stale pins)");
    break;
  }
}

}  // namespace kiln::config
