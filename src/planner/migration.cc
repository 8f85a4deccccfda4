#include "planner/migration.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/uuid.h"
#include "model/relay.h"
#include "ovsdb/operation.h"
#include "planner/batch_title.h"
#include "planner/covers.h"
#include "resources/bgp/bgp.h"

namespace kiln::planner {
namespace {

/// The current form of a step, or null. After an interrupted run there are several, so this prefers the
/// closest. Only the first of them is made from the live facts, and so names the files of the running kiln.
const Step* find_counterpart(const Step& step, const std::vector<Step>& current) {
  const Step* found = nullptr;
  for (const Step& other : current)
    if (other.id == step.id && other.risk == step.risk && (found == nullptr || other.title == step.title))
      found = &other;
  return found;
}

/// Up to c8faa6a0, a new bridge had no risk even if its interface had an address.
void add_bridge_risk(Step& step, const std::vector<Step>& current) {
  if (!step.id.starts_with("bridge/") || !step.title.starts_with("create ") ||
      find_counterpart(step, current) != nullptr)
    return;
  for (const Step& other : current)
    if (other.id == step.id && other.title == step.title) step.risk = std::max(step.risk, other.risk);
}

/// c310742 did not try a handshake before it removed a CA.
void add_handshake_guards(Step& step, const Step& current) {
  const auto is_handshake = [](const Gate& guard) {
    return std::holds_alternative<HandshakeSucceeds>(guard.condition);
  };
  if (step.guards.empty())
    std::ranges::copy_if(current.guards, std::back_inserter(step.guards), is_handshake);
}

/// Up to be525148, a chassis that was stopped kept its flows.
void delete_flows_at_stop(Step& step, const Step& current) {
  for (const Action& action : current.actions)
    if (std::holds_alternative<StopChassis>(action))
      std::ranges::replace(step.actions, Action(UnitAction{"ovn-controller.service", UnitVerb::stop}),
                           action);
}

/// Up to be525148, a physical network followed its NIC to another bridge only in a later step.
void move_mappings_with_port(Step& step, const Step& current) {
  if ((!step.id.starts_with("bridge/") && !step.id.starts_with("chassis-options/")) || step.actions.empty() ||
      current.actions.empty())
    return;
  auto* saved = std::get_if<Transact>(&step.actions.front());
  const auto* wanted = std::get_if<Transact>(&current.actions.front());
  const auto* last = wanted == nullptr ? nullptr : std::get_if<ovsdb::Mutate>(&wanted->transaction.back());
  if (saved != nullptr && last != nullptr && last->table == "Open_vSwitch" && !last->where.empty() &&
      saved->transaction.size() + 1 == wanted->transaction.size())
    saved->transaction.emplace_back(*last);
}

/// Up to be525148, the unit of a bridge needed its port, and only a change of its address had a guard. The
/// step takes its current form if that writes the same rows.
void update_bridge_step(Step& step, const Step& current) {
  const auto rows_of = [](const Step& one) {
    std::vector<Action> actions = one.actions;
    std::erase_if(actions, [](const Action& action) { return !std::holds_alternative<Transact>(action); });
    return actions;
  };
  const bool changes_unit = std::ranges::count(step.actions, Action(DaemonReload{})) > 0;
  if (!step.id.starts_with("bridge/") || rows_of(step) != rows_of(current) ||
      (!changes_unit && current.armed() == nullptr))
    return;
  step.title = current.title;
  step.risk = current.risk;
  step.actions = current.actions;
  if (step.pool.empty()) step.pool = current.pool;
}

bool changes_program_copy(const Action& action) {
  std::string_view path;
  if (const auto* copy = std::get_if<CopyFile>(&action)) path = copy->path;
  if (const auto* mode = std::get_if<SetMode>(&action)) path = mode->path;
  if (const auto* removal = std::get_if<RemoveFile>(&action)) path = removal->path;
  return path.starts_with("/usr/local/lib/kiln-");
}

/// The provider and the podman plug-in are copies of kiln, and the one that saved the plan may be gone.
void use_running_program(std::vector<Action>& saved, const std::vector<Action>& current) {
  const auto place = std::ranges::find_if(saved, changes_program_copy) - saved.begin();
  std::erase_if(saved, changes_program_copy);
  std::ranges::copy_if(current, std::inserter(saved, saved.begin() + place), changes_program_copy);
}

/// The configuration of a BGP daemon without the settings that were added after c310742.
std::string without_failover_settings(std::string text) {
  for (const std::string_view added :
       {"import filter { if krt_source = 84 then preference = 200; accept; }; ", "  graceful restart off;\n",
        " bgp graceful-restart-disable\n", "scan time 2; "})
    for (auto at = text.find(added); at != std::string::npos; at = text.find(added))
      text.erase(at, added.size());
  return text;
}

void add_failover_settings(Step& step, const Step& current) {
  for (Action& action : step.actions)
    for (const Action& other : current.actions) {
      auto* saved = std::get_if<ConfigureBgp>(&action);
      const auto* wanted = std::get_if<ConfigureBgp>(&other);
      if (saved != nullptr && wanted != nullptr &&
          without_failover_settings(saved->content) == without_failover_settings(wanted->content))
        saved->content = wanted->content;
    }
}

/// A relay's unit without the status columns that c8faa6a0 lacked, and without the digest that depends on
/// them.
std::string without_relay_status(std::string text) {
  const auto erase_all = [&](std::string_view from, const char* following) {
    for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + 1))
      text.erase(at, text.find_first_not_of(following, at + from.size()) - at);
  };
  erase_all(
      R"(,"is_connected":{"type":"boolean","ephemeral":true},)"
      R"("status":{"type":{"key":"string","value":"string","min":0,"max":"unlimited"},"ephemeral":true})",
      "");
  erase_all("listener-", "0123456789abcdef");
  return text;
}

void add_relay_status(Step& step, const Step& current) {
  for (Action& action : step.actions)
    for (const Action& other : current.actions) {
      auto* saved = std::get_if<WriteFile>(&action);
      const auto* wanted = std::get_if<WriteFile>(&other);
      if (saved != nullptr && wanted != nullptr && saved->path.ends_with(kRelayUnit) &&
          without_relay_status(saved->content) == without_relay_status(wanted->content))
        saved->content = wanted->content;
    }
}

void update_links_script(Step& step, const Step& current) {
  for (const Action& action : current.actions)
    if (const auto* file = std::get_if<WriteFile>(&action);
        file != nullptr && file->path == resources::kBgpLinksPath)
      std::ranges::replace(
          step.actions,
          Action(WriteFile{file->path, resources::earlier_links_script(file->content), file->mode}), action);
}

std::optional<Uuid> row_selected_by(const auto& operation) {
  return operation.where.empty() ? std::nullopt : operation.where.front().value.as_uuid();
}

/// Calls `use` with the row and the value, for each map of DHCP or port options that the operation writes.
void for_written_options(auto& operation, const auto& use) {
  const auto has_dhcp = [](const std::string& table) {
    return table == "DHCP_Options" || table == "Logical_Switch_Port";
  };
  if (auto* insert = std::get_if<ovsdb::Insert>(&operation); insert && has_dhcp(insert->table))
    if (const auto options = insert->row.find("options"); options != insert->row.end())
      use(insert->uuid, options->second);
  if (auto* mutate = std::get_if<ovsdb::Mutate>(&operation); mutate && has_dhcp(mutate->table))
    for (auto& mutation : mutate->mutations)
      if (mutation.column == "options" && mutation.mutator == "insert")
        use(row_selected_by(*mutate), mutation.value);
}

/// Updates saved transactions from the current ones.
class RowMigration {
 public:
  explicit RowMigration(const std::vector<Step>& current) {
    for (const Step& step : current)
      for (const Action& action : step.actions)
        if (const auto* transact = std::get_if<Transact>(&action))
          for (const ovsdb::Operation& operation : transact->transaction) remember(operation);
  }

  /// c310742 wrote DHCP strings without quotes and lists without braces, and OVN ignored them.
  void quote_options(ovsdb::Transaction& transaction) {
    const auto quote = [&](const RowId& row, ovsdb::Value& value) {
      Options options = value.as_string_map();
      for (auto& [key, text] : options)
        if (const std::string& wanted = options_[row][key]; only_adds_quotes(text, wanted)) text = wanted;
      if (options != value.as_string_map()) value = ovsdb::Value::string_map(options);
    };
    for (ovsdb::Operation& operation : transaction) for_written_options(operation, quote);
  }

  /// c310742 did not check that a row has no unmanaged children when it is deleted.
  void guard_deletions(ovsdb::Transaction& transaction) {
    ovsdb::Transaction guarded;
    for (ovsdb::Operation& operation : transaction) {
      if (const auto* wait = std::get_if<ovsdb::Wait>(&operation))
        std::erase(waits_[row_selected_by(*wait)], operation);
      if (const auto* deletion = std::get_if<ovsdb::Delete>(&operation);
          deletion && row_selected_by(*deletion))
        std::ranges::copy(waits_[row_selected_by(*deletion)], std::back_inserter(guarded));
      guarded.push_back(std::move(operation));
    }
    transaction = std::move(guarded);
  }

  /// c310742 added a new port to its groups only with the changes of those groups.
  void join_groups(Transact& transact) {
    ovsdb::Transaction missing;
    const Action saved = transact;
    for (const ovsdb::Operation& operation : transact.transaction)
      if (const auto* insert = std::get_if<ovsdb::Insert>(&operation); insert && insert->uuid)
        for (const ovsdb::Operation& join : joins_[insert->uuid])
          if (!covers(saved, Transact{transact.database, {join}})) missing.push_back(join);
    std::ranges::move(missing, std::back_inserter(transact.transaction));
  }

 private:
  using RowId = std::optional<Uuid>;
  using Options = std::map<std::string, std::string>;

  void remember(const ovsdb::Operation& operation) {
    for_written_options(operation, [&](const RowId& row, const ovsdb::Value& value) {
      options_[row].merge(value.as_string_map());
    });
    const auto add_once = [&](ovsdb::Transaction& known) {
      if (std::ranges::count(known, operation) == 0) known.push_back(operation);
    };
    if (const auto* wait = std::get_if<ovsdb::Wait>(&operation)) add_once(waits_[row_selected_by(*wait)]);
    if (const auto* mutate = std::get_if<ovsdb::Mutate>(&operation);
        mutate && mutate->table == "Port_Group" && mutate->mutations.size() == 1)
      if (const ovsdb::Mutation& only = mutate->mutations.front();
          only.column == "ports" && only.mutator == "insert")
        add_once(joins_[only.value.as_uuid()]);
  }

  std::map<RowId, Options> options_;
  std::map<RowId, ovsdb::Transaction> waits_;
  std::map<RowId, ovsdb::Transaction> joins_;  ///< by port
};

Transact* only_transaction(Step& step) {
  return step.actions.size() == 1 ? std::get_if<Transact>(&step.actions.front()) : nullptr;
}

}  // namespace

bool only_adds_quotes(const std::string& stored, const std::string& wanted) {
  return wanted == '"' + stored + '"' || wanted == '{' + stored + '}';
}

void add_option_writes(Step& step, const std::vector<Step>& current) {
  Transact* saved = only_transaction(step);
  for (Step fresh : current)
    if (const Transact* wanted = only_transaction(fresh); saved != nullptr && wanted != nullptr)
      for (const ovsdb::Operation& operation : wanted->transaction)
        for_written_options(operation, [&](const auto& /*row*/, const auto& /*options*/) {
          if (std::ranges::count(saved->transaction, operation) == 0) saved->transaction.push_back(operation);
        });
}

void migrate_step(Step& step, const std::vector<Step>& current, const std::vector<Change>& changes) {
  add_bridge_risk(step, current);
  if (const Step* counterpart = find_counterpart(step, current)) {
    step.title = counterpart->title;
    add_handshake_guards(step, *counterpart);
    use_running_program(step.actions, std::ranges::find(current, step.id, &Step::id)->actions);
    add_failover_settings(step, *counterpart);
    update_links_script(step, *counterpart);
    add_relay_status(step, *counterpart);
    delete_flows_at_stop(step, *counterpart);
    move_mappings_with_port(step, *counterpart);
  }
  if (const auto live = std::ranges::find(current, step.id, &Step::id); live != current.end())
    update_bridge_step(step, *live);
  else if (step.id.starts_with("bridge/") && std::ranges::any_of(current, [&](const Step& one) {
             return one.armed() != nullptr && one.id.ends_with(":rows") && step.id.ends_with(":address");
           }))
    step.actions.clear();  // the guarded step before it has them now
  Transact* transact = only_transaction(step);
  if (transact == nullptr) return;
  RowMigration rows(current);
  rows.quote_options(transact->transaction);
  rows.join_groups(*transact);
  rows.guard_deletions(transact->transaction);
  if (step.resources.size() > 1 && !is_batch_title(step.title, *transact, step.resources, changes))
    step.title = batch_title(step.resources, changes);
}

}  // namespace kiln::planner
