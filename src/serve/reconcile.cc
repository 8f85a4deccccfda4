#include "serve/reconcile.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "serve/networking/dhcp_exceptions.h"
#include "serve/networking/owner_rows.h"
#include "serve/networking/security_groups.h"

namespace kiln::serve {
namespace {

/// A call keeps every object that it reads, so each is used for only so many.
constexpr std::size_t kOwnersOfCall = 256;

/// All owners but the closed groups.
std::set<Draft::Id> all_owners(const Store& store) {
  std::set<Draft::Id> owners;
  for (const Resource& resource : all_resources()) {
    const std::string prefix = mark_for(resource.type, "");
    for (const RowKind* kind : store.kinds())
      for (const Uuid& uuid : store.marked_with_prefix(*kind, prefix))
        owners.emplace(resource.type, rows::mark_of(*store.row(*kind, uuid))->substr(prefix.size()));
  }
  std::erase_if(owners, [](const Draft::Id& owner) {
    return !Uuid::parse(owner.second) && !network_of_dhcp_exceptions(owner);
  });
  for (const Uuid& network : store.rows_with(Type::network))
    owners.insert(dhcp_exceptions_owner(network.text()));
  // The option would stop the first migration after a takeover.
  if (!store.settings().provider.requested_chassis)
    for (const auto& [uuid, row] : store.rows_of(catalog::logical_switch_port()))
      if (rows::mark_of(row) == nullptr && ovsdb::column(row, "options").find("requested-chassis") != nullptr)
        if (const std::optional<Object> port = store.load(Type::port, uuid); port && port->is_writable())
          owners.emplace(Type::port, port->id());
  return owners;
}

/// True if the row that should hold the object's record exists, whatever is in it.
bool has_main_row(const Store& store, const Draft::Id& owner) {
  const RowKind& kind = resource_of(owner.first).kind;
  return store.row(kind, Uuid::parse(owner.second).value_or(Uuid{})) != nullptr ||
         (owner.first == Type::port && !store.named(kind, owner.second).empty());
}

/// `ovsdb-client restore` gives all rows new UUIDs. Their objects then seem deleted, but no record may be
/// lost.
std::optional<Difference> renumbered_object(const Store& store) {
  for (const Type type : {Type::network, Type::subnet, Type::router, Type::security_group})
    for (const Resource& resource = resource_of(type);
         const Uuid& uuid : store.marked_with_prefix(resource.kind, mark_for(type, "")))
      if (const std::optional<Json> record = read_record(type, *store.row(resource.kind, uuid));
          record && Uuid::parse(text(*record, "id")) && !has_main_row(store, {type, text(*record, "id")}))
        return Difference{resource.one,
                          text(*record, "id"),
                          text(*record, "name"),
                          {},
                          "its row has another UUID than its id, so no row of the provider is corrected; "
                          "restore the backup with `kiln restore`"};
  return std::nullopt;
}

/// oVirt's provider may have deleted the localnet port, or someone else by mistake.
bool forgets_physnet(const Store& store, const Object& network) {
  constexpr const char* kAttribute = "provider:physical_network";
  const std::optional<Json> record =
      read_record(Type::network, store.columns_of(catalog::logical_switch(), network.row));
  return record && !member(*record, kAttribute).is_null() && member(network.doc, kAttribute).is_null();
}

class Reconciler {
 public:
  Reconciler(const Store& store, bool is_unattended)
      : store_(store), is_unattended_(is_unattended), plan_(store) {}

  Outcome<Reconciliation> run() && {
    if (std::optional<Difference> object = renumbered_object(store_))
      return Reconciliation{.differences = {std::move(*object)}, .transaction = {}, .is_blocked = true};
    for (const Draft::Id& owner : all_owners(store_)) compare(owner);
    for (const auto& [uuid, name] : closed_groups(store_)) compare({Type::security_group, name});
    KILN_TRY_ASSIGN(ovsdb::Transaction transaction, std::move(plan_).transaction());
    return Reconciliation{.differences = std::move(differences_), .transaction = std::move(transaction)};
  }

 private:
  Call& next_call() {
    if (!call_ || ++compared_ % kOwnersOfCall == 0)
      call_.emplace(Call{
          .draft = Draft(store_), .settings = store_.settings(), .caller = {}, .now = {}, .random = random_});
    return *call_;
  }

  void compare(const Draft::Id& owner) {
    Call& call = next_call();
    const std::optional<std::string> network = network_of_dhcp_exceptions(owner);
    const Draft::Id shown = network ? Draft::Id{Type::network, *network} : owner;
    const Object* const object = call.draft.get(shown.first, shown.second);
    RowChanges changes;
    if (object == nullptr && has_main_row(store_, shown)) {
      if (network) return;
      changes.obstacle = "its record in external_ids:kiln-api is damaged, or is from a newer kiln";
    } else if (network || object == nullptr || object->is_writable()) {
      changes = changes_of(call, owner, plan_);
      changes.drop_if_impossible(store_);
    }
    if (is_unattended_ && owner.first == Type::network && object != nullptr &&
        forgets_physnet(store_, *object))
      changes = {
          {}, {}, {}, "only `kiln provider sync` makes this change: " + join(changes.describe(store_), "; ")};
    if (changes.empty() && changes.obstacle.empty()) return;
    differences_.push_back({.kind = resource_of(shown.first).one,
                            .id = shown.second,
                            .name = object == nullptr ? "" : text(object->doc, "name"),
                            .changes = changes.describe(store_),
                            .obstacle = changes.obstacle});
    plan_.add(std::move(changes));
  }

  const Store& store_;
  const bool is_unattended_;
  SystemRandom random_;
  std::optional<Call> call_;
  std::size_t compared_ = 0;
  RowPlan plan_;
  std::vector<Difference> differences_;
};

}  // namespace

Outcome<Reconciliation> reconcile(const Store& store, bool is_unattended) {
  return Reconciler(store, is_unattended).run();
}

Outcome<Reconciliation> reconcile_with_current_defaults(Store& store) {
  if (store.settings().defaults >= kCurrentDefaults) return reconcile(store);
  KILN_TRY_ASSIGN(const Reconciliation earlier, reconcile(store));
  std::set<std::string> damaged;
  for (const Difference& one : earlier.differences) damaged.insert(one.id);
  store.use_current_defaults();
  KILN_TRY_ASSIGN(Reconciliation found, reconcile(store));
  for (Difference& one : found.differences) one.is_outdated = !damaged.contains(one.id);
  return found;
}

}  // namespace kiln::serve
