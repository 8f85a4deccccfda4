#include "transport/remote_transport.h"

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "ovsdb/dump.h"
#include "ovsdb/leader.h"
#include "pki/digest.h"
#include "transport/database_link.h"
#include "transport/through.h"

namespace kiln::transport {
namespace {

/// Well below 1 s, the shortest inactivity probe that ovsdb-server accepts.
constexpr Duration kKeepAliveInterval{250};
constexpr int kLeaderChanges = 3;
/// How long an open connection may take to confirm that it still leads to the leader.
constexpr Duration kConfirmTimeout{10000};

/// ovsdb-server answers a write on a read-only connection with "not allowed".
Error explain_refusal(Error error) {
  if (error.code() != ErrorCode::denied) return error;
  return {ErrorCode::denied,
          "the connection is read-only (" + error.text() + "): connect to a remote that allows writes"};
}

/// One external database.
struct RemoteDatabase {
  struct Channel {
    std::mutex mutex;
    DatabaseLink link;
  };

  RemoteDatabase(Database which, const Desired& desired)
      : name(schema_name(which)),
        remotes(parsed_remotes(desired.remote(which))),
        tls(tls_files_of(desired.remote(which))),
        finder(remotes, tls, name),
        rows{{}, {which, [this](Duration timeout) { return finder.connect(timeout); }, desired.key_scope()}},
        lease{{},
              {which, [this](Duration timeout) { return finder.connect(timeout); }, desired.key_scope()}} {}

  /// Runs `work` once the link is confirmed to lead to the leader, and again if the leader changes meanwhile.
  template <typename Work>
  auto on_leader(Channel& channel, Duration timeout, Work work) -> decltype(work(DatabaseSeen{})) {
    for (int attempt = 0;; ++attempt) {
      KILN_TRY_ASSIGN(ovsdb::Client* const client, channel.link.client(timeout));
      const Result<DatabaseSeen> status = client->status(name, std::min(timeout, kConfirmTimeout));
      const Result<> leads = status ? finder.check(*status) : std::unexpected(status.error());
      auto result = leads ? work(*status) : std::unexpected(leads.error());
      if (result || (leads && result.error().code() != ErrorCode::unreachable)) return result;
      channel.link.close();
      if (attempt == kLeaderChanges) return result;
    }
  }

  const std::string name;
  const std::vector<ovsdb::Remote> remotes;
  const ovsdb::TlsFiles tls;
  ovsdb::LeaderFinder finder;
  Channel rows;
  Channel lease;  ///< a connection of its own, so that a renewal never waits for a large read
};

class RemoteTransport : public Through {
 public:
  RemoteTransport(std::unique_ptr<Transport> hosts, const Desired& desired, FileIo& files)
      : Through(*hosts), hosts_(std::move(hosts)), files_(files) {
    for (const Database database : kClustered)
      if (!desired.remote(database).remotes.empty()) databases_.try_emplace(database, database, desired);
    keep_alive_ = std::thread([this] { keep_alive(); });
  }
  ~RemoteTransport() override {
    {
      const std::lock_guard lock(end_mutex_);
      ended_ = true;
    }
    end_.notify_one();
    keep_alive_.join();
  }

  Facts look(const HostName& host, const std::vector<Look>& looks, Duration timeout) override {
    if (host != kCluster && !is_remote(host)) return hosts_->look(host, looks, timeout);
    looks_ += looks.size();
    Facts facts;
    std::map<Database, std::vector<RowsLook>> rows;
    for (const Look& look : looks) {
      const auto* const server = std::get_if<DatabaseLook>(&look);
      const auto* const table = std::get_if<RowsLook>(&look);
      if (server)
        facts.set({host, look}, status_of(host, server->database, timeout));
      else if (table && host == kCluster)
        rows[table->database].push_back(*table);
      else
        facts.set({host, look}, Unknown{"kiln cannot inspect the host of an external database"});
    }
    for (const auto& [database, tables] : rows) facts.merge(read(database, tables, timeout));
    return facts;
  }

  Result<Outcome> act(const HostName& host, const Action& action, Duration timeout) override {
    if (host != kCluster) return hosts_->act(host, action, timeout);
    const auto* const transact = std::get_if<Transact>(&action);
    if (!transact || transact->database != Database::northbound)
      return fail(ErrorCode::denied, "in an external OVN, kiln changes only rows of the northbound database");
    ++mutations_;
    RemoteDatabase::Channel& channel = databases_.at(Database::northbound).rows;
    const std::lock_guard lock(channel.mutex);
    KILN_TRY(channel.link.client(timeout));
    const auto results = channel.link.transact(transact->transaction, fence_, timeout, interrupted_);
    Result<Outcome> outcome = channel.link.outcome_of(transact->transaction, results, timeout, interrupted_);
    return outcome ? outcome : std::unexpected(explain_refusal(outcome.error()));
  }

  Result<std::string> swap_lease(const HostName& host, LeasePlace place, const std::string& expected,
                                 const std::string& wanted, Duration timeout) override {
    if (host != kCluster) return hosts_->swap_lease(host, place, expected, wanted, timeout);
    RemoteDatabase& database = databases_.at(Database::northbound);
    const std::lock_guard lock(database.lease.mutex);
    return database.on_leader(database.lease, timeout, [&](const DatabaseSeen&) {
      Result<std::string> now = database.lease.link.swap_lease(expected, wanted, timeout);
      return now ? now : std::unexpected(explain_refusal(now.error()));
    });
  }

  Result<DatabaseCopy> copy_database(const HostName& host, Database which, const std::string& path,
                                     Duration timeout) override {
    if (host != kCluster) return hosts_->copy_database(host, which, path, timeout);
    const auto found = databases_.find(which);
    if (found == databases_.end()) return fail(ErrorCode::not_found, "the configuration has no [southbound]");
    RemoteDatabase& database = found->second;
    const std::lock_guard lock(database.rows.mutex);
    const auto copy = [&](const DatabaseSeen&) -> Result<ovsdb::Dump> {
      KILN_TRY_ASSIGN(ovsdb::Client* const client, database.rows.link.client(kConfirmTimeout));
      return ovsdb::dump(*client, database.name, timeout);
    };
    KILN_TRY_ASSIGN(const ovsdb::Dump dump, database.on_leader(database.rows, 2 * kConfirmTimeout, copy));
    KILN_TRY(files_.write(path, dump.content, 0600));
    return DatabaseCopy{dump.schema_version, pki::sha256(dump.content), std::ssize(dump.content)};
  }

  Result<Ended> run(const HostName& host, const std::string& script, Duration timeout) override {
    return hosts_->run(host, script, timeout);
  }

  void give_up_on(const std::atomic<bool>* interrupted) override {
    interrupted_ = interrupted;
    hosts_->give_up_on(interrupted);
  }

  void carry(const std::optional<Fence>& fence) override {
    fence_ = fence;
    hosts_->carry(fence);
  }

  Counters counters() const override {
    Counters all = hosts_->counters();
    all.looks += looks_;
    all.mutations += mutations_;
    return all;
  }

 private:
  bool is_remote(const HostName& host) const {
    return std::ranges::any_of(databases_, [&](const auto& named) {
      return std::ranges::count(named.second.remotes, host, &ovsdb::Remote::text) > 0;
    });
  }

  Fact status_of(const HostName& host, Database which, Duration timeout) {
    const auto found = databases_.find(which);
    if (found == databases_.end()) return Absent{};
    RemoteDatabase& database = found->second;
    const auto as_fact = [](const Result<DatabaseSeen>& status) {
      return status ? Fact(Seen(*status)) : Fact(Unknown{status.error().text()});
    };
    const auto remote = std::ranges::find(database.remotes, host, &ovsdb::Remote::text);
    if (remote != database.remotes.end())
      return as_fact(ovsdb::ask_member(*remote, database.tls, database.name, timeout).status);
    const std::lock_guard lock(database.rows.mutex);
    return as_fact(database.on_leader(
        database.rows, timeout, [](const DatabaseSeen& status) { return Result<DatabaseSeen>(status); }));
  }

  Facts read(Database which, const std::vector<RowsLook>& looks, Duration timeout) {
    Fact instead = Absent{};
    if (const auto found = databases_.find(which); found != databases_.end()) {
      RemoteDatabase& database = found->second;
      const std::lock_guard lock(database.rows.mutex);
      Result<Facts> facts = database.on_leader(database.rows, timeout, [&](const DatabaseSeen&) {
        return database.rows.link.read(kCluster, looks, timeout);
      });
      if (facts) return std::move(*facts);
      instead = Unknown{facts.error().text()};
    }
    Facts facts;
    for (const RowsLook& look : looks) facts.set({kCluster, look}, instead);
    return facts;
  }

  /// The server drops a client that does not answer its probes, as while kiln plans or waits for approval.
  void keep_alive() {
    std::unique_lock waiting(end_mutex_);
    while (!end_.wait_for(waiting, kKeepAliveInterval, [this] { return ended_; }))
      for (auto& [which, database] : databases_)
        for (RemoteDatabase::Channel* const channel : {&database.rows, &database.lease})
          if (const std::unique_lock idle(channel->mutex, std::try_to_lock); idle) channel->link.keep_alive();
  }

  std::unique_ptr<Transport> hosts_;
  FileIo& files_;
  std::map<Database, RemoteDatabase> databases_;
  std::optional<Fence> fence_;
  const std::atomic<bool>* interrupted_ = nullptr;
  std::atomic<std::uint64_t> looks_{0};
  std::atomic<std::uint64_t> mutations_{0};
  std::mutex end_mutex_;
  std::condition_variable end_;
  bool ended_ = false;
  std::thread keep_alive_;
};

}  // namespace

std::vector<ovsdb::Remote> parsed_remotes(const RemoteSpec& spec) {
  std::vector<ovsdb::Remote> remotes;
  for (const std::string& text : spec.remotes)
    if (const auto remote = ovsdb::Remote::parse(text)) remotes.push_back(*remote);
  return remotes;
}

ovsdb::TlsFiles tls_files_of(const RemoteSpec& spec) {
  return {spec.private_key, spec.certificate, spec.ca_cert};
}

std::unique_ptr<Transport> with_remote_databases(std::unique_ptr<Transport> hosts, const Desired& desired,
                                                 FileIo& files) {
  return std::make_unique<RemoteTransport>(std::move(hosts), desired, files);
}

}  // namespace kiln::transport
