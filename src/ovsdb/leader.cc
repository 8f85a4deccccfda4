#include "ovsdb/leader.h"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <optional>
#include <set>
#include <thread>
#include <utility>

#include "base/text.h"

namespace kiln::ovsdb {
namespace {

/// How long one remote has to connect and answer.
constexpr Duration kMemberTimeout{4000};
/// How long the first search waits for an election. With ovsdb-server's default timer, one takes up to 2 s.
constexpr Duration kFirstSearch{3000};
/// How long the other remotes may still answer after one has claimed to lead.
constexpr Duration kGraceForOthers{250};
constexpr Duration kSearchInterval{200};

bool is_clustered(const DatabaseStatus& status) {
  return status.model == "clustered";
}

bool claims_to_lead(const MemberReport& report) {
  return report.status && report.status->connected && report.status->leader;
}

Error explained(const Error& error, const Remote& remote, const std::string& database, Client& client) {
  if (error.code() == ErrorCode::not_found) {
    std::vector<std::string> others =
        client.list_databases(kMemberTimeout).value_or(std::vector<std::string>{});
    std::erase(others, "_Server");
    return {ErrorCode::failed, "this server has " + (others.empty() ? "no database" : join(others, " and ")) +
                                   " instead of " + database + ": check the address and the port"};
  }
  if (error.code() == ErrorCode::malformed)
    return {ErrorCode::failed, "this is not an OVSDB server: check the address and the port"};
  if (error.code() == ErrorCode::unreachable && remote.method == Remote::Method::tcp)
    return {error.code(), error.text() + ": check the port, and use `ssl:` if it requires TLS"};
  return error;
}

MemberReport ask_until(const Remote& remote, const TlsFiles& tls, const std::string& database,
                       const Deadline& deadline, const std::atomic<bool>* cancelled) {
  auto client = Client::connect(remote, tls, deadline);
  if (!client) return {remote, std::unexpected(client.error()), nullptr};
  Result<DatabaseStatus> status = (*client)->status(database, deadline.left(), cancelled);
  if (!status)
    return {remote, std::unexpected(explained(status.error(), remote, database, **client)), nullptr};
  return {remote, std::move(status), std::move(*client)};
}

std::string why_not_leader(const MemberReport& report) {
  if (!report.status) return report.status.error().text();
  if (report.status->model == "relay") return "it is a relay";
  return report.status->connected ? "it is a follower" : "it is not connected to a majority of its cluster";
}

}  // namespace

MemberReport ask_member(const Remote& remote, const TlsFiles& tls, const std::string& database,
                        Duration timeout) {
  return ask_until(remote, tls, database, Deadline(std::min(timeout, kMemberTimeout)), nullptr);
}

LeaderFinder::LeaderFinder(std::vector<Remote> remotes, TlsFiles tls, std::string database)
    : remotes_(std::move(remotes)), tls_(std::move(tls)), database_(std::move(database)) {}

Result<> LeaderFinder::check(const DatabaseStatus& status) {
  if (!status.connected || !status.leader) return fail(ErrorCode::unreachable, "it is no longer the leader");
  const std::lock_guard lock(mutex_);
  if (!cluster_id_.empty() && status.cluster_id != cluster_id_)
    return fail(ErrorCode::unreachable, "it is not a member of the cluster " + cluster_id_);
  if (status.index < highest_index_)
    return fail(ErrorCode::unreachable, "it is stale: its log ends at index " + std::to_string(status.index) +
                                            ", but the cluster has reached " +
                                            std::to_string(highest_index_));
  cluster_id_ = status.cluster_id;
  highest_index_ = status.index;
  return {};
}

bool LeaderFinder::accept_other_history() {
  const std::lock_guard lock(mutex_);
  if (!std::exchange(saw_other_history_, false)) return false;
  cluster_id_.clear();
  highest_index_ = 0;
  return true;
}

/// Asks all remotes at once, so that one that is down does not delay the others.
std::vector<MemberReport> LeaderFinder::ask_all(Duration timeout) {
  std::vector<std::optional<MemberReport>> answers(remotes_.size());
  std::mutex mutex;
  std::condition_variable answered;
  std::atomic<bool> cancelled = false;
  const Deadline deadline(timeout, &cancelled);
  std::vector<std::thread> threads;
  for (std::size_t at = 0; at < remotes_.size(); ++at)
    threads.emplace_back([&, at] {
      MemberReport report = ask_until(remotes_[at], tls_, database_, deadline, &cancelled);
      const std::lock_guard lock(mutex);
      answers[at] = std::move(report);
      answered.notify_one();
    });
  {
    const auto all = [&] {
      return std::ranges::all_of(answers, [](const auto& one) { return one.has_value(); });
    };
    const auto leads = [](const auto& one) { return one && claims_to_lead(*one); };
    std::unique_lock lock(mutex);
    answered.wait(lock, [&] { return all() || std::ranges::any_of(answers, leads); });
    answered.wait_for(lock, kGraceForOthers, all);
  }
  cancelled = true;
  for (std::thread& thread : threads) thread.join();
  std::vector<MemberReport> reports;
  for (auto& answer : answers) reports.push_back(std::move(*answer));
  return reports;
}

Result<std::unique_ptr<Client>> LeaderFinder::choose(std::vector<MemberReport>& reports, Duration timeout) {
  std::set<std::string> clusters;
  std::int64_t index = 0;
  for (const MemberReport& report : reports) {
    if (!report.status || report.status->model == "relay") continue;
    if (report.status->connected || !report.status->cluster_id.empty())
      clusters.insert(report.status->cluster_id);
    index = std::max(index, report.status->index);
  }
  {
    const std::lock_guard lock(mutex_);
    saw_other_history_ = clusters.size() == 1 && std::ranges::any_of(reports, claims_to_lead) &&
                         !cluster_id_.empty() && (!clusters.contains(cluster_id_) || index < highest_index_);
  }
  if (clusters.size() > 1)
    return fail(ErrorCode::failed, "the remotes of " + database_ +
                                       " belong to different clusters: list only the members of one cluster");
  {
    const std::lock_guard lock(mutex_);
    if (cluster_id_.empty() || clusters.contains(cluster_id_))
      highest_index_ = std::max(highest_index_, index);
  }
  for (MemberReport& report : reports) {
    if (!claims_to_lead(report)) continue;
    // Asked again, because the others may have reported an index that the leader reached after its answer.
    report.status = report.client->status(database_, timeout);
    if (!report.status) continue;
    const Result<> current = check(*report.status);
    if (current) return std::move(report.client);
    report.status = std::unexpected(current.error());
  }
  return std::unexpected(no_leader(reports));
}

Error LeaderFinder::no_leader(const std::vector<MemberReport>& reports) const {
  // Remotes with the same problem share one sentence.
  std::vector<std::pair<std::string, std::vector<std::string>>> problems;
  for (const MemberReport& report : reports) {
    const std::string why = why_not_leader(report);
    auto same = std::ranges::find(problems, why, [](const auto& problem) { return problem.first; });
    if (same == problems.end()) same = problems.insert(same, {why, {}});
    same->second.push_back(report.remote.text());
  }
  std::vector<std::string> parts;
  for (const auto& [why, remotes] : problems) parts.push_back(join(remotes, ", ") + ": " + why);
  const auto any = [&](auto is) {
    return std::ranges::any_of(reports,
                               [&](const MemberReport& one) { return one.status && is(*one.status); });
  };
  if (any([](const DatabaseStatus& status) { return status.connected; }))
    return {ErrorCode::unreachable,
            "cannot reach the leader of " + database_ + " (" + join(parts, "; ") +
                "): list every member of the cluster, and check that it has a quorum"};
  if (any(is_clustered))
    return {ErrorCode::unreachable,
            database_ + " has no quorum (" + join(parts, "; ") + "): start a majority of its members"};
  return {ErrorCode::unreachable, "cannot connect to " + database_ + ": " + join(parts, "; ")};
}

Result<std::unique_ptr<Client>> LeaderFinder::connect(Duration timeout) {
  const bool had_leader = [&] {
    const std::lock_guard lock(mutex_);
    return had_leader_;
  }();
  const Deadline deadline(had_leader ? timeout : std::min(timeout, kFirstSearch));
  // A server that has answered before may be busy with a large transaction.
  const Duration each = std::min(timeout, had_leader ? 2 * kMemberTimeout : kMemberTimeout);
  for (;;) {
    std::vector<MemberReport> reports = ask_all(each);
    const bool in_cluster = std::ranges::any_of(
        reports, [](const MemberReport& report) { return report.status && is_clustered(*report.status); });
    auto leader = choose(reports, each);
    const bool may_recover =
        !leader && leader.error().code() == ErrorCode::unreachable && (had_leader || in_cluster);
    if (!may_recover || deadline.left() < kSearchInterval) {
      const std::lock_guard lock(mutex_);
      had_leader_ = leader.has_value();
      saw_other_history_ = saw_other_history_ && !leader;
      return leader;
    }
    std::this_thread::sleep_for(kSearchInterval);
  }
}

}  // namespace kiln::ovsdb
