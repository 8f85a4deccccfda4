#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <string>
#include <thread>
#include <vector>

#include "ovsdb/replica.h"
#include "serve/writer.h"

namespace kiln::serve {

/// The provider's replica of the northbound database. One thread follows the database and another writes. Any
/// thread may read.
class Northbound {
 public:
  Northbound(const Settings& settings, std::vector<ovsdb::Remote> remotes, ovsdb::TlsFiles tls, Log log);

  /// Reads the database, and follows it from then on.
  Result<> start();
  bool is_connected() const { return store_.is_current; }
  std::uint64_t lost_races() const { return writer_.lost_races(); }

  // These run `work`, and do not send its transaction.

  /// Waits until the replica has everything that was committed before the call.
  Outcome<Answer> read(const Work& work);
  /// Does not wait. Returns nothing if the replica is in use, or may lack a change.
  std::optional<Outcome<Answer>> try_read(const Work& work);
  /// Takes the replica as it is. Returns nothing without a connection.
  std::optional<Outcome<Answer>> read_possibly_stale(const Work& work);

  /// Runs the work on the current rows, commits its transaction, and calls `done`, usually on another thread.
  void start_write(Work work, Completion::Callback done);
  Outcome<Response> write(const Work& work);
  /// Runs `work` while no other thread uses the replica or changes the store. If it throws, the store is read
  /// again.
  void exclusively(const std::function<void(Store&, ovsdb::Replica&)>& work);
  /// Only within exclusively().
  void replace_settings(Settings settings);

  /// Finishes the writes that have been started, and refuses later ones.
  void stop_writing();

 private:
  /// Keeps readers out while it changes.
  struct LockedStore : Store {
    LockedStore(const Settings& settings, Log to) : Store(settings), log(std::move(to)) {}
    void begin_update() override;
    void end_update() override;
    void connection_lost() override;
    /// Requests do not wait for a database that has been away for long.
    bool is_long_gone() const;

    const Log log;
    std::atomic<Instant> lost_at = Instant();
    std::shared_mutex mutex;
    std::unique_lock<std::shared_mutex> updating{mutex, std::defer_lock};  ///< for the holder of `turn_`
    std::mutex gate;  ///< held while an update waits, because `mutex` would let new readers in forever
    std::atomic<bool> is_current = false;
  };

  bool use_replica(const char* job, const std::function<void()>& work);
  void follow(const std::stop_token& stop);
  void start_finishing_migrations();
  void run_writes(const std::stop_token& stop);
  bool take_turn(std::unique_lock<std::timed_mutex>& turn);

  ovsdb::LeaderFinder finder_;
  LockedStore store_;
  std::timed_mutex turn_;  ///< guards replica_; its holder may read store_ without the other lock
  ovsdb::Replica replica_;
  Writer writer_;

  std::mutex queue_;  ///< guards the next four
  bool has_stopped_ = false;
  std::vector<Write> incoming_;
  Instant wanted_;     ///< when the latest read() began
  Instant confirmed_;  ///< a copy of Writer::confirmed()
  std::condition_variable_any has_work_;
  std::condition_variable has_caught_up_;

  std::atomic<Instant> next_finish_ = Instant();  ///< of migrations; the end of time while one is under way
  std::jthread follower_;
  std::jthread writing_;
};

}  // namespace kiln::serve
