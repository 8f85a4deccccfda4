#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "ovsdb/replica.h"
#include "serve/call.h"
#include "serve/defects.h"

namespace kiln::serve {

/// A function of the objects. It may run several times.
using Work = std::function<Outcome<Answer>(Draft draft)>;
/// nlohmann/json reports a missing key by an exception. That is a defect, and must not end the other
/// requests.
Work guarded(Work work);

using Instant = std::chrono::steady_clock::time_point;

/// Long enough for the election of a leader with the default timer of one second.
inline constexpr Duration kDatabaseTimeout{10000};

Refusal database_unavailable(const std::string& why = "is not available");

/// A request that may change the database.
struct Write {
  Work work;
  Completion done;
  Instant arrived = std::chrono::steady_clock::now();
  ovsdb::Deadline deadline{kDatabaseTimeout};
  std::vector<Answer> in_doubt = {};  ///< earlier attempts whose reply was lost
  int lost_races = 0;
  bool runs_alone = false;
  Duration took{0};  ///< the last attempt
};

/// Commits the transactions of requests, and repeats those that another writer has overtaken.
///
/// Each transaction compares a mark in one row and replaces it with a new one. That orders the writes of all
/// servers, so each request is validated against the state that it changes. The creation of a port does not
/// wait for the reply to the previous one: it expects that one's mark, and so fails if that one has failed.
class Writer {
 public:
  /// `is_connected` tells whether the replica has its connection.
  Writer(ovsdb::Replica& replica, Store& store, const std::atomic<bool>& is_connected);

  void add(Write write) { waiting_.push_back(std::move(write)); }
  /// Sends what can be sent, and then handles some replies. The caller must have the replica to itself until
  /// awaits_reply() is false.
  void step();
  /// Reads what the database has committed so far. No reply may be outstanding.
  void catch_up();
  /// Without a connection: refuses the requests that have waited too long.
  void expire();
  /// After an exception: gives up the requests that have been sent. The replica must start over.
  void abandon_sent() { sent_.clear(); }

  /// True if another server has written a moment ago. Its next change may then be confirmed to a client
  /// before it arrives here. After a pause, a server makes sure that its change has been sent out before it
  /// confirms it.
  bool another_server_is_busy();

  bool awaits_reply() const { return !sent_.empty(); }
  bool is_idle() const { return sent_.empty() && waiting_.empty(); }
  /// The store has every transaction that was committed before this time.
  Instant confirmed() const { return confirmed_; }
  std::uint64_t lost_races() const { return lost_races_; }

 private:
  struct Sent {
    Write write;
    Answer answer;
    std::string mark;
    Instant time;
    Result<std::string> id;
  };

  bool may_send(const Write& write) const;
  void start(Write write);
  void send(Write write, Answer answer);
  void expect(PendingPort& port, const ovsdb::Transaction& transaction);
  void finish(Sent sent, const Result<>& committed);
  void repeat(Write write);
  std::string sequence_value(const char* key) const;
  bool another_server_waits() const;
  void ask_for_turn(Duration needed);
  void give_way();

  ovsdb::Replica& replica_;
  Store& store_;
  const std::atomic<bool>& is_connected_;
  const std::string name_;  ///< tells this server from the others
  std::uint64_t transactions_ = 0;
  std::deque<Write> waiting_;
  std::deque<Sent> sent_;
  Instant confirmed_;
  Instant own_write_;    ///< when this server last wrote
  Instant other_write_;  ///< when it last found a new mark of another server
  std::string seen_mark_;
  std::atomic<std::uint64_t> lost_races_ = 0;
};

}  // namespace kiln::serve
