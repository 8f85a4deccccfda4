#include "engine/safety/address_guard.h"

#include <algorithm>
#include <tuple>

#include "base/text.h"
#include "network/rules.h"
#include "resources/nb/api_sequence.h"
#include "resources/nb/rows.h"
#include "rows/edit.h"

namespace kiln::engine {
namespace {

constexpr int kMostRaces = 50;

bool is_shared(const Desired& desired) {
  return !desired.provider.shared_networks.empty() || !desired.provider.external_networks.empty();
}

const Transact* northbound_write(const Action& action) {
  const auto* transact = std::get_if<Transact>(&action);
  return transact != nullptr && transact->database == Database::northbound ? transact : nullptr;
}

bool may_give_address(const ovsdb::Row& changes) {
  return std::ranges::any_of(changes, [](const auto& change) {
    return change.first != "port_security" && !change.first.starts_with("dhcp") &&
           (change.first != "enabled" || change.second.as_bool().value_or(true));
  });
}

/// The row whose addresses the operation writes. A new switch port is left out: it shows in its switch.
std::optional<std::pair<const RowKind*, Uuid>> readdressed_by(const ovsdb::Operation& operation) {
  const auto* insert = std::get_if<ovsdb::Insert>(&operation);
  const auto* update = std::get_if<ovsdb::Update>(&operation);
  if (insert == nullptr && (update == nullptr || !may_give_address(update->row))) return std::nullopt;
  const std::optional<Uuid> uuid = insert != nullptr ? insert->uuid : rows::uuid_in(update->where);
  for (const RowKind* kind :
       {&catalog::logical_switch_port(), &catalog::logical_router_port(), &catalog::nat()})
    if (uuid && kind->table == (insert != nullptr ? insert->table : update->table) &&
        (insert == nullptr || kind != &catalog::logical_switch_port()))
      return std::pair(kind, *uuid);
  return std::nullopt;
}

/// The conflicts between a managed row and another manager's, by address and rows.
std::map<std::tuple<std::string, Uuid, Uuid>, std::string> conflicts_in(const network::Model& model) {
  network::Report report(model);
  check_port_addresses(report);
  check_router_addresses(report);
  std::map<std::tuple<std::string, Uuid, Uuid>, std::string> conflicts;
  for (const network::RowFinding& finding : report.findings)
    if (finding.row->manager() != finding.other->manager() && finding.severity == Health::fail)
      conflicts[{finding.detail, std::min(finding.row->uuid, finding.other->uuid),
                 std::max(finding.row->uuid, finding.other->uuid)}] = finding.evidence;
  return conflicts;
}

}  // namespace

AddressGuard::AddressGuard(const Seams& seams, const Plan& plan, const Desired& desired, const Facts& facts)
    : Through(seams.transport), desired_(desired), random_(seams.random) {
  std::vector<std::pair<const RowKind*, Uuid>> written;
  for (const Step& step : plan.steps)
    for (const Action& action : step.actions)
      if (const Transact* transact = northbound_write(action)) {
        pending_.push_back(&transact->transaction);
        for (const ovsdb::Operation& operation : transact->transaction)
          if (const auto row = readdressed_by(operation)) written.push_back(*row);
      }
  const auto claims_switch = [&](const ovsdb::Transaction* one) { return !claims_of(*one).switches.empty(); };
  const network::Model live(resources::northbound_rows(facts), &desired);
  const auto is_bridged = [&](const network::Row& on) { return !live.localnets_of(on).empty(); };
  const std::span<const network::Row> existing = live.all(catalog::logical_switch());
  if ((!written.empty() || std::ranges::any_of(pending_, claims_switch)) &&
      (is_shared(desired) || (!existing.empty() && !written.empty()) ||
       std::ranges::any_of(existing, is_bridged))) {
    rows::Overlay rows = resources::northbound_rows(facts);
    for (const ovsdb::Transaction* transaction : pending_) rows.apply(*transaction);
    const network::Model planned(std::move(rows), &desired);
    for (const network::Row& on : planned.all(catalog::logical_switch()))
      if (const auto& segment = planned.segment_of(on); segment.size() > 1) {
        segment_of_[on.uuid] = segment.front()->uuid;
        segments_[segment.front()->uuid].insert(on.uuid);
      }
    for (const auto& [kind, uuid] : written) {
      const network::Row* row = planned.find(*kind, uuid);
      if (row == nullptr) continue;
      if (kind == &catalog::logical_switch_port()) switches_of_row_[uuid].insert(row->parent->uuid);
      for (const network::Link& link : planned.links_of(*row->parent))
        if (kind == &catalog::nat() || link.router_port == row) switches_of_row_[uuid].insert(link.on->uuid);
    }
  }
  std::set<Uuid> claimed;
  for (const ovsdb::Transaction* transaction : pending_) claimed.merge(claims_of(*transaction).switches);
  read(live, claimed);
}

AddressGuard::Claims AddressGuard::claims_of(const ovsdb::Transaction& transaction) const {
  Claims claims;
  for (const ovsdb::Operation& operation : transaction) {
    if (const auto row = readdressed_by(operation); row && switches_of_row_.contains(row->second)) {
      const std::set<Uuid>& switches = switches_of_row_.at(row->second);
      claims.switches.insert(switches.begin(), switches.end());
      claims.keeps_ports = true;
    }
    const auto* mutate = std::get_if<ovsdb::Mutate>(&operation);
    if (mutate == nullptr || mutate->table != catalog::logical_switch().table) continue;
    for (const ovsdb::Mutation& mutation : mutate->mutations)
      if (const auto uuid = rows::uuid_in(mutate->where);
          uuid && mutation.column == "ports" && mutation.mutator == "insert")
        claims.switches.insert(*uuid);
  }
  std::set<Uuid> segments;
  for (const Uuid& on : claims.switches)
    if (segment_of_.contains(on)) segments.insert(segment_of_.at(on));
  for (const Uuid& first : segments)
    claims.switches.insert(segments_.at(first).begin(), segments_.at(first).end());
  claims.keeps_ports = claims.keeps_ports || !segments.empty();
  return claims;
}

void AddressGuard::read(const network::Model& model, const std::set<Uuid>& switches) {
  has_provider_ = model.find(catalog::dns(), resources::api_sequence::row_uuid()) != nullptr;
  for (const Uuid& uuid : switches) {
    switches_.erase(uuid);
    const network::Row* on = model.find(catalog::logical_switch(), uuid);
    if (on == nullptr) continue;
    Switch& known = switches_[uuid] = {{{"ports", on->column("ports")}}, {}};
    for (const network::Row& port : model.children(*on, catalog::logical_switch_port()))
      if (port.manager() != network::Manager::configuration)
        known.of_unmanaged.emplace_back(
            rows::unchanged(port.kind->table, port.uuid, *port.columns, network::address_columns(port)));
    // The provider's routers get no address without a port on the switch.
    for (const network::Link& link : model.links_of(*on))
      for (const network::Row* row : {&link.router(), link.router_port})
        if (row->manager() == network::Manager::other)
          known.of_unmanaged.emplace_back(
              rows::unchanged(row->kind->table, row->uuid, *row->columns, network::address_columns(*row)));
  }
}

void AddressGuard::note_written(const ovsdb::Transaction& transaction) {
  const auto is_it = [&](const ovsdb::Transaction* one) {
    return one == &transaction || *one == transaction;
  };
  if (const auto done = std::ranges::find_if(pending_, is_it); done != pending_.end()) pending_.erase(done);
  const std::string_view table = catalog::logical_switch().table;
  for (const ovsdb::Operation& operation : transaction) {
    // Only the provider can use a switch so soon after it was created.
    if (const auto* insert = std::get_if<ovsdb::Insert>(&operation);
        insert != nullptr && insert->table == table && insert->uuid && is_shared(desired_))
      switches_[*insert->uuid].row["ports"] = column(insert->row, "ports");
    const auto* mutate = std::get_if<ovsdb::Mutate>(&operation);
    const auto uuid =
        mutate != nullptr && mutate->table == table ? rows::uuid_in(mutate->where) : std::nullopt;
    if (!uuid || !switches_.contains(*uuid)) continue;
    ovsdb::Value& ports = switches_.at(*uuid).row["ports"];
    for (const ovsdb::Mutation& mutation : mutate->mutations)
      if (mutation.column == "ports") ports = ovsdb::mutated(ports, mutation).value_or(ports);
  }
}

Transact AddressGuard::guarded(const Transact& transact, const Claims& claims, bool had_turn) {
  Transact result = transact;
  ovsdb::Transaction guards;
  for (const Uuid& uuid : claims.switches)
    if (const auto known = switches_.find(uuid); known != switches_.end()) {
      guards.emplace_back(
          rows::unchanged(catalog::logical_switch().table, uuid, known->second.row, {"ports"}));
      std::ranges::copy(known->second.of_unmanaged, std::back_inserter(guards));
    }
  if (has_provider_ && (claims.keeps_ports || had_turn))
    result.transaction.emplace_back(
        resources::api_sequence::replace("apply-" + hexadecimal(random_.bytes(8)), had_turn));
  else if (claims.keeps_ports)
    guards.emplace_back(ovsdb::Wait{resources::api_sequence::kTable,
                                    ovsdb::by_uuid(resources::api_sequence::row_uuid()),
                                    {"external_ids"},
                                    true,
                                    {}});
  result.transaction.insert(result.transaction.begin(), guards.begin(), guards.end());
  return result;
}

/// Returns false if nothing that is guarded has changed.
Result<bool> AddressGuard::read_again(const HostName& host, const Claims& claims, Duration timeout) {
  std::vector<Look> looks;
  for (const RowKind* kind :
       {&catalog::logical_switch(), &catalog::logical_switch_port(), &catalog::logical_router(),
        &catalog::logical_router_port(), &catalog::nat(), &catalog::dns()})
    looks.emplace_back(resources::look_of(*kind));
  const Facts answers = look(host, looks, timeout);
  Facts facts;
  for (const Look& one : looks) {
    if (const auto why = answers.unknown(host, one)) return fail(ErrorCode::unreachable, *why);
    facts.set({kCluster, one}, answers.at({host, one}));
  }
  const network::Model live(resources::northbound_rows(facts), &desired_);
  rows::Overlay rows = resources::northbound_rows(facts);
  // The rows that are read now are also the basis of the later transactions.
  for (const ovsdb::Transaction* transaction : pending_) rows.apply(*transaction);
  const auto existing = conflicts_in(live);
  for (const auto& [rows_of_conflict, message] : conflicts_in(network::Model(std::move(rows), &desired_)))
    if (!existing.contains(rows_of_conflict))
      return fail(ErrorCode::failed,
                  "another writer has taken an address since the plan was made, so nothing of "
                  "this step was written: " +
                      message);
  const std::pair before(switches_, has_provider_);
  read(live, claims.switches);
  return before != std::pair(switches_, has_provider_);
}

Result<transport::Outcome> AddressGuard::act(const HostName& host, const Action& action, Duration timeout) {
  const Transact* transact = northbound_write(action);
  if (transact == nullptr) return Through::act(host, action, timeout);
  const std::lock_guard lock(mutex_);
  const Claims claims = claims_of(transact->transaction);
  const bool is_guarded =
      std::ranges::any_of(claims.switches, [&](const Uuid& on) { return switches_.contains(on); });
  for (int races = 0;; ++races) {
    const bool had_turn = races > 1;
    Result<transport::Outcome> outcome =
        is_guarded ? Through::act(host, guarded(*transact, claims, had_turn), timeout)
                   : Through::act(host, action, timeout);
    if (outcome) note_written(transact->transaction);
    if (outcome || !is_guarded || outcome.error().code() != ErrorCode::failed || races == kMostRaces)
      return outcome;
    // A busy provider would win every race.
    if (races > 0 && has_provider_)
      KILN_TRY(Through::act(host,
                            Transact{Database::northbound,
                                     {resources::api_sequence::ask_for_turn("apply", Duration{250 * races})}},
                            timeout));
    KILN_TRY_ASSIGN(const bool has_changed, read_again(host, claims, timeout));
    // The provider may have created a port and deleted it again.
    if (!has_changed && (!has_provider_ || races >= 4)) return outcome;
  }
}

}  // namespace kiln::engine
