#include "serve/settings_keeper.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "base/visible_text.h"
#include "serve/gateway_guard.h"
#include "serve/identity/secrets.h"
#include "serve/reconcile.h"

namespace kiln::serve {
namespace {

constexpr Duration kKeeperInterval{250};
/// Long enough for a server to restart, or to find a new leader.
constexpr Duration kAbandonedAfter{5000};
/// Long enough for a new BFD session and the claim of a gateway.
constexpr Duration kTrialLength{10000};
constexpr const char* kAdviceAfterTrial = "; repair their tunnels, then run `kiln provider sync`";

std::string lock_of_settings(const std::string& text) {
  return "kiln_api_" + keyed_digest("settings", text).substr(0, 32);
}

/// A node that missed an apply must not undo it when it comes back.
bool is_outdated(const Store& store) {
  const std::int64_t written = store.own_settings().written;
  return written != 0 && store.published() && store.published()->written > written;
}

bool has_other_settings(const Store& store) {
  return store.published() && store.published()->text != store.proposal();
}

Outcome<Answer> publish_settings(const Draft& draft, bool is_starting) {
  const Store& store = draft.store();
  const std::optional<PublishedSettings>& published = store.published();
  // The apply has published this server's new files already. A node that missed it must know them for newer.
  if (const std::int64_t written = store.own_settings().written;
      published && !has_other_settings(store) && written > published->written)
    return Answer{.response = {}, .transaction = {PublishedSettings::confirm(written)}};
  if (published ? is_outdated(store) || !has_other_settings(store)
                : !has_objects(store) && (!is_starting || store.settings().declared.empty()))
    return Answer{};
  return Answer{.response = {}, .transaction = {store.publication(true)}};
}

void log_differences(const std::vector<Difference>& differences, const Log& log) {
  constexpr std::size_t kMostLogged = 100;
  for (std::size_t at = 0; at < std::min(differences.size(), kMostLogged); ++at) {
    const Difference& one = differences[at];
    if (!one.changes.empty())
      log(visible_text("corrected " + one.subject() + ": " + join(one.changes, "; ")));
    if (!one.obstacle.empty()) log(visible_text("cannot correct " + one.subject() + ": " + one.obstacle));
  }
  if (differences.size() > kMostLogged)
    log("and " + count_of(differences.size() - kMostLogged, "more object", "more objects"));
}

}  // namespace

SettingsKeeper::SettingsKeeper(Northbound& northbound, Databases databases,
                               std::function<std::optional<Settings>()> reload, Log log)
    : northbound_(northbound),
      databases_(std::move(databases)),
      reload_(std::move(reload)),
      log_(std::move(log)) {}

void SettingsKeeper::start() {
  northbound_.exclusively([&](Store& store, ovsdb::Replica& replica) {
    replica.hold_lock(lock_of_settings(store.proposal()));
    dhcp_changes_ = store.declared_dhcp_changes();
    if (is_outdated(store) && has_other_settings(store))
      log_("the other servers have a newer configuration, so this one follows it; run `kiln apply`");
  });
  try_to_reconcile();
  thread_ = std::jthread([this](const std::stop_token& stop) { keep(stop); });
}

bool SettingsKeeper::take_reload() {
  std::optional<Settings> changed = reload_ ? reload_() : std::nullopt;
  if (changed)
    northbound_.exclusively([&](const Store& /*store*/, const ovsdb::Replica& /*replica*/) {
      northbound_.replace_settings(std::move(*changed));
    });
  return changed.has_value();
}

void SettingsKeeper::keep_gateways(const network::ProviderGateways& gateways) {
  northbound_.exclusively([&](const Store& store, const ovsdb::Replica& /*replica*/) {
    const Settings& own = store.own_settings();
    const PublishedSettings kept = PublishedSettings{.text = own.shared}.with_gateways(gateways);
    northbound_.replace_settings(own.with_shared(kept.text).value_or(own));
  });
}

void SettingsKeeper::judge_gateways() {
  Trial trial;
  northbound_.exclusively([&](const Store& store, const ovsdb::Replica& /*replica*/) {
    if (!is_outdated(store)) trial.changes = gateway_changes(store);
    // Without any nodes, the gateways stay as they are.
    if (store.published()) trial.previous = store.settings().gateways;
  });
  std::erase_if(trial.changes, [](const GatewayChange& one) { return one.active == ""; });
  if (trial.changes.empty()) return;
  for (const GatewayChange& change : trial.changes)
    for (const auto& [name, priority] : change.next) trial.chassis.insert(name);
  const std::string why =
      trial.chassis == failed_chassis_
          ? std::string("no chassis held a gateway when the new ones were tried") + kAdviceAfterTrial
          : why_gateways_stay(trial.changes, probe_chassis(databases_, trial.chassis, stop_));
  // The probe may have taken long.
  if (!is_starting_ && take_reload()) return judge_gateways();
  if (!why.empty()) {
    log_(visible_text("keeping the previous gateway nodes: " + why));
    return keep_gateways(trial.previous);
  }
  trial.end = std::chrono::steady_clock::now() + kTrialLength;
  trial_ = std::move(trial);
}

bool SettingsKeeper::undoes_trial() {
  if (!trial_ || std::chrono::steady_clock::now() < trial_->end) return false;
  Trial trial = *std::exchange(trial_, std::nullopt);
  northbound_.exclusively([&](const Store& store, const ovsdb::Replica& /*replica*/) {
    // Settings that a person has applied since then stay.
    const bool is_own = store.published() && store.published()->is_from_server && !has_other_settings(store);
    std::erase_if(trial.changes, [&](const GatewayChange& one) {
      return !is_own || !one.may_have_guests || hosting_chassis(store, one.port) != "";
    });
  });
  if (trial.changes.empty()) return false;
  log_(visible_text("returning to the previous gateway nodes: no chassis holds the gateway of " +
                    trial.changes.front().subject + kAdviceAfterTrial));
  failed_chassis_ = trial.chassis;
  if (const GatewayChange& first = trial.changes.front(); trial.previous.candidates(first.physnet).empty())
    for (const auto& [name, priority] : first.now) trial.previous.listed.push_back(name);
  keep_gateways(trial.previous);
  return true;
}

Outcome<> SettingsKeeper::publish_and_reconcile() {
  if (must_judge_) judge_gateways();
  must_judge_ = false;
  if (must_publish_) {
    KILN_TRY(northbound_.write(
        guarded([&](const Draft& draft) { return publish_settings(draft, is_starting_); })));
  }
  must_publish_ = is_starting_ = false;
  std::vector<Difference> differences;
  KILN_TRY(northbound_.write(guarded([&](const Draft& draft) -> Outcome<Answer> {
    KILN_TRY_ASSIGN(Reconciliation found, reconcile(draft.store(), true));
    differences = std::move(found.differences);
    settings_changes_ = draft.store().settings_changes();
    // Objects without published settings would pass for those of the first release.
    if (!found.transaction.empty() && !draft.store().published())
      found.transaction.push_back(draft.store().publication(true));
    return Answer{.response = {}, .transaction = std::move(found.transaction)};
  })));
  log_differences(differences, log_);
  return {};
}

void SettingsKeeper::try_to_reconcile() {
  due_.reset();
  const Outcome<> done = publish_and_reconcile();
  if (done) return;
  log_("cannot reconcile the rows: " + done.error().message);
  due_ = std::chrono::steady_clock::now() + kDatabaseTimeout;
}

bool SettingsKeeper::is_abandoned() {
  bool is_free = false;
  northbound_.exclusively([&](Store& store, ovsdb::Replica& replica) {
    is_free = has_other_settings(store) && store.published()->is_from_server && !is_outdated(store) &&
              replica.is_lock_free(lock_of_settings(store.published()->text)).value_or(false);
  });
  const Instant now = std::chrono::steady_clock::now();
  abandoned_since_ = is_free ? std::optional(abandoned_since_.value_or(now)) : std::nullopt;
  return abandoned_since_ && now >= *abandoned_since_ + kAbandonedAfter;
}

void SettingsKeeper::follow_database() {
  northbound_.exclusively([&](const Store& store, ovsdb::Replica& replica) {
    replica.hold_lock(lock_of_settings(store.proposal()));
    const Instant now = std::chrono::steady_clock::now();
    // An apply corrects the ports that use these rows. This is for one that was interrupted.
    if (std::exchange(dhcp_changes_, store.declared_dhcp_changes()) != store.declared_dhcp_changes())
      due_ = now + kAbandonedAfter;
    // A request may have overtaken the plan of an apply.
    if (settings_changes_.exchange(store.settings_changes()) != store.settings_changes()) due_ = now;
  });
}

void SettingsKeeper::keep(const std::stop_token& stop) {
  stop_ = stop;
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any stopped;
  while (!stopped.wait_for(lock, stop, kKeeperInterval, [&] { return stop.stop_requested(); }))
    survive(log_, "keeping the settings", [&] {
      const bool has_new_settings = take_reload() || (!due_ && is_abandoned());
      const bool is_needed = has_new_settings || undoes_trial();
      must_judge_ = must_judge_ || has_new_settings;
      must_publish_ = must_publish_ || is_needed;
      follow_database();
      if (is_needed || (due_ && std::chrono::steady_clock::now() >= *due_)) try_to_reconcile();
    });
}

}  // namespace kiln::serve
