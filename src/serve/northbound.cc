#include "serve/northbound.h"

#include <chrono>
#include <future>
#include <utility>

#include "model/database.h"
#include "serve/networking/migration.h"

namespace kiln::serve {
namespace {

constexpr Duration kFollowInterval{20};

}  // namespace

void Northbound::LockedStore::begin_update() {
  const std::lock_guard closed(gate);
  updating.lock();
}

void Northbound::LockedStore::end_update() {
  Store::end_update();
  const bool is_back = !is_current.exchange(true) && lost_at.load() != Instant();
  updating.unlock();
  if (is_back) log("the northbound database is back");
}

void Northbound::LockedStore::connection_lost() {
  if (!is_current) return;
  lost_at = std::chrono::steady_clock::now();
  is_current = false;
  log("lost the connection to the northbound database");
}

bool Northbound::LockedStore::is_long_gone() const {
  return !is_current && std::chrono::steady_clock::now() > lost_at.load() + kDatabaseTimeout;
}

Northbound::Northbound(const Settings& settings, std::vector<ovsdb::Remote> remotes, ovsdb::TlsFiles tls,
                       Log log)
    : finder_(std::move(remotes), std::move(tls), std::string(schema_name(Database::northbound))),
      store_(settings, std::move(log)),
      replica_(finder_, std::string(schema_name(Database::northbound)), Store::monitored(), store_),
      writer_(replica_, store_, store_.is_current) {}

/// The caller holds `turn_`. An exception may leave the store half updated, so no request sees it until all
/// rows have been read again.
bool Northbound::use_replica(const char* job, const std::function<void()>& work) {
  if (survive(store_.log, job, work)) return true;
  replica_.start_over();
  if (store_.updating) store_.updating.unlock();
  return false;
}

Result<> Northbound::start() {
  Result<> read = fail(ErrorCode::failed, "cannot read the northbound database");
  use_replica("reading the database", [&] { read = replica_.read_updates(); });
  KILN_TRY(read);
  follower_ = std::jthread([this](const std::stop_token& stop) { follow(stop); });
  writing_ = std::jthread([this](const std::stop_token& stop) { run_writes(stop); });
  return {};
}

void Northbound::start_finishing_migrations() {
  if (std::chrono::steady_clock::now() < next_finish_.load()) return;
  if (const std::shared_lock reading(store_.mutex); store_.released_ports().empty()) return;
  next_finish_ = Instant::max();
  start_write(guarded(finish_migrations), [this](const Outcome<Response>& outcome) {
    if (!outcome) store_.log("cannot finish the migration of a port: " + outcome.error().message);
    next_finish_ = std::chrono::steady_clock::now() + (outcome ? kFollowInterval : kDatabaseTimeout);
  });
}

void Northbound::follow(const std::stop_token& stop) {
  std::string last_error;
  while (!stop.stop_requested()) {
    std::this_thread::sleep_for(last_error.empty() ? kFollowInterval : 10 * kFollowInterval);
    survive(store_.log, "finishing migrations", [&] { start_finishing_migrations(); });
    const std::unique_lock turn(turn_, std::try_to_lock);
    if (!turn) continue;  // the writer reads the updates
    Result<> read = fail(ErrorCode::failed, "reading the northbound database again");
    use_replica("following the database", [&] { read = replica_.read_updates(); });
    const std::string error = read ? "" : read.error().text();
    if (!read && error != last_error) store_.log(error);
    last_error = error;
    if (!read && finder_.accept_other_history())
      store_.log("the northbound database has been recreated or restored; reading it again");
  }
}

std::optional<Outcome<Answer>> Northbound::try_read(const Work& work) {
  const std::unique_lock turn(turn_, std::try_to_lock);
  if (!turn || !replica_.is_current() || writer_.another_server_is_busy()) return std::nullopt;
  return work(Draft(store_));
}

std::optional<Outcome<Answer>> Northbound::read_possibly_stale(const Work& work) {
  std::unique_lock gate(store_.gate);
  const std::shared_lock reading(store_.mutex);
  gate.unlock();
  if (!store_.is_current) return std::nullopt;
  return work(Draft(store_));
}

Outcome<Answer> Northbound::read(const Work& work) {
  const ovsdb::Deadline deadline(kDatabaseTimeout);
  for (;;) {
    if (store_.is_long_gone()) return database_unavailable();
    std::unique_lock lock(queue_);
    const Instant now = wanted_ = std::chrono::steady_clock::now();
    has_work_.notify_one();
    if (!has_caught_up_.wait_for(lock, deadline.left(), [&] { return confirmed_ >= now; }))
      return database_unavailable();
    lock.unlock();
    if (std::optional<Outcome<Answer>> answer = read_possibly_stale(work)) return std::move(*answer);
  }
}

void Northbound::start_write(Work work, Completion::Callback done) {
  Write write{.work = std::move(work), .done = {store_.log, std::move(done)}};
  std::unique_lock lock(queue_);
  if (has_stopped_ || store_.is_long_gone()) {
    lock.unlock();
    return write.done(database_unavailable());
  }
  incoming_.push_back(std::move(write));
  has_work_.notify_one();
}

Outcome<Response> Northbound::write(const Work& work) {
  std::promise<Outcome<Response>> promise;
  std::future<Outcome<Response>> future = promise.get_future();
  start_write(work, [promise = std::move(promise)](Outcome<Response> outcome) mutable {
    promise.set_value(std::move(outcome));
  });
  return future.get();
}

void Northbound::exclusively(const std::function<void(Store&, ovsdb::Replica&)>& work) {
  const std::lock_guard turn(turn_);
  use_replica("keeping the settings", [&] { work(store_, replica_); });
}

void Northbound::replace_settings(Settings settings) {
  store_.begin_update();
  store_.set_own_settings(std::move(settings));
  store_.updating.unlock();
}

void Northbound::stop_writing() {
  {
    const std::lock_guard lock(queue_);
    has_stopped_ = true;
  }
  writing_ = {};
}

/// Only the follower reconnects, because that may take longer than a request may wait.
bool Northbound::take_turn(std::unique_lock<std::timed_mutex>& turn) {
  if (!turn.try_lock_for(kFollowInterval)) return false;
  if (store_.is_current) return true;
  turn.unlock();
  std::this_thread::sleep_for(kFollowInterval);
  return false;
}

void Northbound::run_writes(const std::stop_token& stop) {
  std::unique_lock turn(turn_, std::defer_lock);
  for (;;) {
    if (turn && !writer_.awaits_reply()) turn.unlock();
    std::unique_lock lock(queue_);
    confirmed_ = writer_.confirmed();
    has_caught_up_.notify_all();
    has_work_.wait(lock, stop,
                   [&] { return !incoming_.empty() || !writer_.is_idle() || wanted_ > confirmed_; });
    for (Write& write : incoming_) writer_.add(std::move(write));
    incoming_.clear();
    lock.unlock();
    if (writer_.is_idle() && stop.stop_requested()) return;
    if (!turn && !take_turn(turn))
      writer_.expire();
    else if (!use_replica("writing to the database",
                          [&] { writer_.is_idle() ? writer_.catch_up() : writer_.step(); }))
      writer_.abandon_sent();
  }
}

}  // namespace kiln::serve
