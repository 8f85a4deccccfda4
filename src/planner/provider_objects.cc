#include "planner/provider_objects.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/address_pool.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/provider_files.h"
#include "model/bgp.h"
#include "network/ports.h"
#include "ovsdb/optional_row.h"
#include "planner/changes.h"
#include "resources/nb/api_sequence.h"
#include "resources/nb/rows.h"
#include "resources/provider/gateways.h"
#include "resources/provider/object_name.h"
#include "resources/provider/provider.h"
#include "resources/steps.h"
#include "serve/applied.h"
#include "serve/reconcile.h"

namespace kiln::planner {
namespace {

using resources::PublishedSettings;
using serve::Json;
using serve::member;

constexpr const char* kSwitchAttribute = "switch ";

const ovsdb::Row* settings_row(const Facts& facts) {
  return resources::find_row(resources::rows_seen(facts, catalog::dns()), PublishedSettings::row_uuid());
}

/// An empty object if there are none.
Json settings_in(const std::optional<PublishedSettings>& published) {
  return published ? Json::parse(published->text) : Json::object();
}

std::string switch_attribute(const std::string& mark) {
  return kSwitchAttribute + mark.substr(mark.find('/') + 1);
}

/// "203.0.113.0/24 via 203.0.113.1 with DHCP, pool 203.0.113.10-203.0.113.99"
std::string subnet_text(const Json& subnet) {
  std::string line = serve::text(subnet, "cidr");
  if (const std::string& gateway = serve::text(subnet, "gateway_ip"); !gateway.empty())
    line += " via " + gateway;
  if (const std::string& mode = serve::text(subnet, "ipv6_address_mode"); !mode.empty())
    line += " in " + mode;
  if (serve::flag(subnet, "enable_dhcp")) line += " with DHCP";
  for (const Json& pool : member(subnet, "allocation_pools"))
    line += ", pool " + serve::text(pool, "start") + '-' + serve::text(pool, "end");
  return line;
}

/// What clients of the API see of each switch, and the version of the rows.
State state_of(const Json& settings) {
  State state;
  for (const auto& [mark, network] : member(settings, "networks").items()) {
    std::vector<std::string> parts;
    for (const Json& subnet : member(network, "subnets")) parts.push_back(subnet_text(subnet));
    parts.push_back(fmt::format("MTU {}", serve::number(network, "mtu")));
    for (const char* key : {"shared", "external"})
      if (serve::flag(network, key)) parts.emplace_back(key);
    state[switch_attribute(mark)] = join(parts, ", ");
  }
  if (serve::flag(settings, serve::kAppliedKey))
    state[resources::kProviderDefaults] = std::to_string(serve::number(settings, serve::kDefaultsKey));
  return state;
}

/// The changes of switches that state_of() does not show.
State hidden_changes(const Json& published, const Json& next) {
  static const TextMap kNames{{"id", "id"},
                              {"dhcp_marks", "DHCP option sets"},
                              {"digest", "DHCP options or physical network"},
                              {"reserved", "addresses of NAT and load balancers"}};
  State changes;
  for (const auto& [mark, network] : member(next, "networks").items()) {
    const Json& earlier = member(member(published, "networks"), mark);
    if (earlier.is_null() || member(earlier, "subnets") != member(network, "subnets")) continue;
    std::vector<std::string> names;
    for (const auto& [key, name] : kNames)
      if (member(earlier, key) != member(network, key)) names.push_back(name);
    if (!names.empty()) changes["changed in " + switch_attribute(mark)] = join(names, ", ");
  }
  return changes;
}

/// Both are results of state_of().
bool has_all_switches(const State& seen, const State& wanted) {
  return std::ranges::all_of(wanted, [&](const auto& one) {
    return !one.first.starts_with(kSwitchAttribute) ||
           (seen.contains(one.first) && seen.at(one.first) == one.second);
  });
}

/// A busy server would fail the guards. It corrects what they would have caught, because the settings change.
/// Only the record of an object cannot be computed again, so its guards stay.
void add_without_guards(ovsdb::Transaction corrections, ovsdb::Transaction& to) {
  std::set<std::optional<Uuid>> records;
  for (const ovsdb::Operation& operation : corrections)
    if (const auto* const update = std::get_if<ovsdb::Update>(&operation);
        update != nullptr && column(update->row, "external_ids").find(serve::kRecordKey) != nullptr)
      records.insert(rows::uuid_in(update->where));
  for (ovsdb::Operation& operation : corrections) {
    ovsdb::make_row_optional(operation);
    if (const auto* const wait = std::get_if<ovsdb::Wait>(&operation);
        wait == nullptr || records.contains(rows::uuid_in(wait->where)))
      to.push_back(std::move(operation));
  }
}

/// The live rows, with the changes that the provider's rows depend on.
struct RowsToFollow {
  std::list<ovsdb::Transaction> transactions;
  rows::Overlay rows;
  std::vector<resources::Need> needs;

  RowsToFollow(const resources::Context& context, const resources::Resources& all, const HeldChanges& held,
               Random& random)
      : rows(resources::northbound_rows(context.facts)) {
    const ResourceId gateways = resources::provider_gateways_id(context.desired.cluster.name);
    needs = {{resources::listener_id(Database::northbound), "the northbound database must exist first"},
             {gateways, "the gateways of the network provider move first"}};
    std::set<ResourceId> localnets;
    for (const network::Row& on : resources::live_model(context).all(catalog::logical_switch()))
      for (const network::Row* port : resources::live_model(context).localnets_of(on))
        localnets.insert({port->kind->name, std::string(port->marked_key())});
    for (const auto& [key, port] : context.desired.rows_of(catalog::logical_switch_port()))
      if (port.text("type") == "localnet") localnets.insert(resources::row_id(port));
    for (const auto& resource : all)
      if (resource->id().kind == catalog::logical_switch().name &&
          (resource->wanted() || !held.contains(resource->id())))
        add(*resource, context.facts, random);
    // A DHCP option set is deleted only after the provider's ports have left it.
    for (const auto& resource : all)
      if (const ResourceId& id = resource->id();
          localnets.contains(id) || id == gateways ||
          (id.kind == catalog::dhcp_options().name && resource->wanted()))
        add(*resource, context.facts, random);
  }

  void add(const resources::Resource& resource, const Facts& facts, Random& random) {
    const Change change = change_of(resource, facts);
    if (change.verb == Verb::none || change.verb == Verb::defer) return;
    resources::Steps steps = resource.steps(change, facts, random);
    if (!steps) return;
    for (Step& step : *steps)
      for (Action& action : step.actions)
        if (auto* const transact = std::get_if<Transact>(&action))
          rows.apply(transactions.emplace_back(std::move(transact->transaction)));
    needs.push_back({change.id, "the rows of the network provider depend on it"});
  }

  std::map<Uuid, serve::SwitchMarks> switches(const Facts& facts) const {
    const auto mark = [](const ovsdb::Row* row) {
      return row == nullptr ? "" : column(*row, "external_ids").at(kOwnerKey).value_or("");
    };
    std::map<Uuid, serve::SwitchMarks> marks;
    for (const auto& [uuid, row] : rows.rows(catalog::logical_switch().table))
      marks[uuid] = {mark(resources::find_row(resources::rows_seen(facts, catalog::logical_switch()), uuid)),
                     mark(row)};
    return marks;
  }
};

class ProviderObjectsResource : public resources::Resource {
 public:
  /// `published` is the text of `record`, parsed. `follow` is called only if the rows are known.
  ProviderObjectsResource(const resources::Context& context, const std::function<RowsToFollow()>& follow,
                          const PublishedSettings& record, const Json& published)
      : Resource(resources::provider_rows_id(context.desired.cluster.name), kCluster,
                 context.desired.provider.places.self) {
    if (const auto why = resources::why_unknown(context.facts, store_probes()))
      seen_ = Unknown{*why};
    else if (const Result<> compared = compare(context, follow(), record, published); !compared)
      seen_ = resources::Foreign{compared.error().text(), Reason::not_possible};
  }

  std::vector<Probe> probes() const override { return store_probes(); }
  std::optional<State> wanted() const override { return wanted_; }
  resources::Observation observe(const Facts& /*facts*/) const override { return seen_; }

  resources::Steps steps(const Change& change, const Facts& /*facts*/, Random& /*random*/) const override {
    Step step = resources::make_step(
        change, "write",
        objects_ > 0
            ? "update the rows of " + count_of(objects_, "object", "objects") + " of the network provider"
        : wanted_ ? "describe the switches to the network provider"
                  : "delete the settings of the network provider");
    step.actions.emplace_back(Transact{Database::northbound, transaction_});
    step.risk = objects_ > 0 ? Risk::data_plane : Risk::none;
    return resources::only(std::move(step));
  }

 private:
  Result<> compare(const resources::Context& context, RowsToFollow planned, const PublishedSettings& record,
                   const Json& published) {
    const Facts& facts = context.facts;
    needs_ = std::move(planned.needs);
    const Desired& desired = context.desired;
    const bool has_table =
        (desired.simulated_hosts ? *desired.simulated_hosts : desired).provider.is_configured();
    Json keys = Json::parse(config::provider_networks(desired, true));
    Json networks = std::exchange(keys["networks"], Json::object());
    KILN_TRY_ASSIGN(const serve::Settings own, provider_settings(desired, facts, serve::to_text(keys)));
    const Json next =
        serve::settings_for_apply(own, std::move(networks), published, planned.switches(facts), has_table);
    // Without the table, the keys are those of the servers, which may publish others.
    const PublishedSettings applied{.text = serve::to_text(next),
                                    .written = record.written,
                                    .is_from_server = record.is_from_server && !has_table};
    publish(applied, published, next, facts);
    const bool was_applied = serve::flag(published, serve::kAppliedKey);
    const bool changes_rows = !planned.transactions.empty();
    const bool may_correct = next != published || changes_rows || context.options.destroys;
    // The settings were applied for a [provider] table that is gone, and no server has published its own.
    const bool is_left_over = !has_table && !applied.is_from_server && was_applied;
    if (has_provider_rows(facts) && (may_correct || is_left_over)) {
      planned.rows.apply(planned.transactions.emplace_back(transaction_));
      serve::Store store(own.with_shared(applied.text).value_or(own), serve::Store::Purpose::inspection);
      fill_store(store, facts, planned.rows);
      if (may_correct) KILN_TRY(add_corrections(store));
      if (serve::has_objects(store)) return {};
    }
    // Without objects, an upgrade needs no change: the settings are those that a server has, or will publish.
    const bool is_idle = !changes_rows && !was_applied;
    const auto* const seen = std::get_if<State>(&seen_);
    if (is_idle && seen != nullptr && serve::number(published, serve::kDefaultsKey) >= kCurrentDefaults &&
        has_all_switches(*seen, *wanted_))
      wanted_ = *seen;
    const bool has_no_switches = next["networks"].empty();
    const bool is_emptied =
        has_no_switches && (context.options.destroys || !member(published, "networks").empty());
    if (seen == nullptr ? is_idle || has_no_switches : is_left_over || is_emptied) {
      wanted_.reset();
      transaction_ = {ovsdb::Delete{catalog::dns().table, ovsdb::by_uuid(PublishedSettings::row_uuid())}};
    }
    return {};
  }

  /// `next` is the text of `applied`, parsed.
  void publish(const PublishedSettings& applied, const Json& published, const Json& next,
               const Facts& facts) {
    const ovsdb::Row* const row = settings_row(facts);
    if (row != nullptr) seen_ = state_of(published);
    wanted_ = state_of(next);
    if (serve::flag(published, serve::kAppliedKey)) wanted_->merge(hidden_changes(published, next));
    transaction_ = {applied.write(row)};
    if (resources::find_row(resources::rows_seen(facts, catalog::dns()), resources::api_sequence::row_uuid()))
      transaction_.emplace_back(
          resources::api_sequence::replace(fmt::format("apply-{:x}", stable_number(applied.text)), false));
  }

  Result<> add_corrections(const serve::Store& store) {
    serve::Outcome<serve::Reconciliation> found = serve::reconcile(store, true);
    if (!found) return fail(ErrorCode::failed, found.error().message);
    if (found->is_blocked)
      return fail(ErrorCode::failed,
                  found->differences.front().subject() + ": " + found->differences.front().obstacle);
    std::map<std::string, std::vector<std::string>> changes;
    for (const serve::Difference& one : found->differences)
      for (const std::string& change : one.changes) changes[one.subject()].push_back(change);
    objects_ = changes.size();
    for (const auto& [subject, lines] : changes) wanted_->emplace(subject, join(lines, "; "));
    add_without_guards(std::move(found->transaction), transaction_);
    return {};
  }

  resources::Observation seen_ = Absent{};
  std::optional<State> wanted_ = State();
  ovsdb::Transaction transaction_;
  std::size_t objects_ = 0;
};

bool is_in_a_subnet(const Json& settings, const network::Row& on, const Ip& ip) {
  const std::string mark = on.column("external_ids").at(kOwnerKey).value_or("");
  return std::ranges::any_of(
      member(member(member(settings, "networks"), mark), "subnets"),
      [&](const Json& one) { return IpRange::hosts_of(serve::prefix_in(one, "cidr")).contains(ip); });
}

}  // namespace

void add_provider_objects(const resources::Context& context, resources::Resources& resources,
                          const HeldChanges& held, Random& random) {
  const Desired& desired = context.desired;
  if (!manages_rows(desired, context.placement) || !desired.network_errors.empty()) return;
  const std::optional<PublishedSettings> record = PublishedSettings::read(settings_row(context.facts));
  const Json published = settings_in(record);
  bool is_responsible = desired.provider.is_configured();
  for (const auto& [mark, network] : member(published, "networks").items())
    is_responsible = is_responsible || read_owner_mark(desired.cluster.name, mark);
  const bool is_upgrade = !serve::flag(published, serve::kAppliedKey) ||
                          serve::number(published, serve::kDefaultsKey) < kCurrentDefaults;
  if (is_responsible && !(is_upgrade && context.options.leaves_upgrades))
    resources.push_back(std::make_unique<ProviderObjectsResource>(
        context, [&] { return RowsToFollow(context, resources, held, random); },
        record.value_or(PublishedSettings()), published));
}

HeldChanges deferred_switches(const Plan& plan) {
  HeldChanges held;
  for (const Change& change : plan.changes)
    if (change.verb == Verb::defer && change.id.kind == catalog::logical_switch().name)
      held.emplace(change.id, Hindrance(change.reason, change.why));
  return held;
}

std::vector<Loss> stranded_addresses(const resources::Context& context, const network::Model& after) {
  const network::Row* const planned = after.find(catalog::dns(), PublishedSettings::row_uuid());
  if (planned == nullptr || planned->columns == settings_row(context.facts)) return {};
  const Json now = settings_in(PublishedSettings::read(settings_row(context.facts)));
  const Json next = settings_in(PublishedSettings::read(planned->columns));
  std::vector<Loss> losses;
  for (const network::Row& port : resources::live_model(context).all(catalog::logical_switch_port())) {
    const network::Row* const later = after.find(*port.kind, port.uuid);
    if (port.manager() != network::Manager::provider || port.parent == nullptr || later == nullptr) continue;
    // The ports of routers and floating IPs have only allocated addresses.
    const std::vector<Ip> held = network::allocated_ips(port);
    std::vector<Ip> ips = network::ips_of(port);
    ips.insert(ips.end(), held.begin(), held.end());
    for (const Ip& ip : std::set(ips.begin(), ips.end()))
      if (is_in_a_subnet(now, *port.parent, ip) && !is_in_a_subnet(next, *later->parent, ip))
        losses.push_back(
            {held.empty() ? port.parent->label() + '/' + resources::name_for_people(port) : ip.text(),
             held.empty() ? "the subnet of its address " + ip.text() : "its subnet",
             "no subnet of the switch will have this address of the API",
             "keep a subnet that has it, or first move or delete the object through the API",
             Loss::Status::refused});
  }
  return losses;
}

Result<serve::Settings> provider_settings(const Desired& desired, const Facts& facts,
                                          const std::string& networks) {
  const auto published =
      desired.provider.places.has("compat") ? std::nullopt : PublishedSettings::read(settings_row(facts));
  ProviderSpec provider = desired.provider;
  // `kiln serve --compat` may have set it.
  if (published) provider.compat = published->compat();
  if (desired.mode() == Mode::sandbox) config::fit_to_sandbox(provider);
  KILN_TRY_ASSIGN(serve::Settings settings, serve::Settings::from(provider, networks));
  return published && !provider.is_configured() ? settings.with_shared(published->text).value_or(settings)
                                                : settings;
}

bool only_upgrades_provider(const Change& change) {
  return change.id.kind == resources::kProviderObjectsKind && change.touches(resources::kProviderDefaults) &&
         std::ranges::none_of(change.attributes, [](const AttributeChange& one) {
           return one.path.starts_with(kSwitchAttribute) && one.from && one.to;
         });
}

std::vector<Probe> store_probes() {
  std::vector<Probe> probes;
  for (const RowKind* kind : serve::Store::row_kinds())
    probes.push_back({kCluster, resources::look_of(*kind)});
  return probes;
}

bool has_provider_rows(const Facts& facts) {
  return std::ranges::any_of(serve::Store::row_kinds(), [&](const RowKind* kind) {
    const RowsSeen* const seen = resources::rows_seen(facts, *kind);
    if (seen == nullptr) return false;
    const auto first = seen->marks().lower_bound(kApiOwner);
    return first != seen->marks().end() && first->first.starts_with(kApiOwner);
  });
}

void fill_store(serve::Store& store, const Facts& facts, const rows::Overlay& rows) {
  ovsdb::Schema schema;
  for (const RowKind* kind : store.kinds())
    if (const RowsSeen* const seen = resources::rows_seen(facts, *kind))
      for (const std::string& column : resources::look_of(*kind).columns)
        if (std::ranges::count(seen->lacking().columns, column) == 0) schema.tables[kind->table][column] = {};
  store.reset(schema);
  for (const auto& [table, columns] : schema.tables)
    for (const auto& [uuid, row] : rows.rows(table)) store.put(table, uuid, *row);
  // The database deletes a member that has left its group.
  for (const auto& [uuid, row] : rows.rows(catalog::ha_chassis().table))
    if (store.parents_of(catalog::ha_chassis(), uuid).empty()) store.erase(catalog::ha_chassis().table, uuid);
  store.end_update();
}

}  // namespace kiln::planner
