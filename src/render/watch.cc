#include "render/watch.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "base/time_span.h"
#include "render/gauges.h"
#include "render/line.h"

namespace kiln::render {
namespace {

/// One for each reason: a host that is off has many resources.
std::vector<std::string> left_lines(const std::vector<engine::Judged>& left) {
  constexpr std::size_t kNamedLeft = 3;
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const engine::Judged& one : left)
    by_reason[fmt::format(" ({}): {}", to_string(one.of), one.why_not)].push_back(one.change.id.text());
  std::vector<std::string> lines;
  for (auto& [reason, ids] : by_reason) {
    const std::string more =
        ids.size() > kNamedLeft ? fmt::format(" and {} more", ids.size() - kNamedLeft) : "";
    ids.resize(std::min(ids.size(), kNamedLeft));
    lines.push_back(join(ids, ", ") + more + reason);
  }
  return lines;
}

void add_raft(const survey::Status& status, Gauges& gauges) {
  const auto each_member = [&](const auto& value_of) {
    for (const survey::DatabaseClusterStatus& database : status.databases)
      for (const survey::MemberStatus& member : database.members)
        if (const std::optional<std::int64_t> value = value_of(member);
            value && member.role != "unknown" &&
            std::ranges::count(status.nodes, member.node, &survey::NodeStatus::name) > 0)
          gauges.add(*value, {{"database", database.name}, {"node", member.node}});
  };
  gauges.begin("raft_leader", "1 if the member is the RAFT leader.");
  each_member([](const survey::MemberStatus& member) { return member.role == "leader"; });
  gauges.begin("raft_lag_entries", "Number of log entries by which the member lags behind the leader.");
  each_member([](const survey::MemberStatus& member) { return member.lag; });
}

}  // namespace

std::string watched_text(const engine::Watched& watched, const Style& style) {
  constexpr std::size_t kMostTold = 20;
  std::string text;
  const auto add = [&](const char* word, const auto& things, const auto& told) {
    for (std::size_t at = 0; at < std::min(things.size(), kMostTold); ++at)
      text += hanging(word, one_line(told(things[at])), style);
    if (things.size() > kMostTold) text += fmt::format("{}{} more\n", word, things.size() - kMostTold);
  };
  add("applied: ", watched.applied, std::identity());
  if (watched.left) add("not applied: ", left_lines(*watched.left), std::identity());
  add("health problem: ", watched.troubles,
      [](const Finding& trouble) { return to_text(trouble) + "; fix: " + trouble.fix; });
  add("note: ", watched.notes, std::identity());
  add("error: ", watched.errors, std::identity());
  return text + fmt::format("{}: {}{}{}\n", watched.cluster, watched.result(),
                            watched.commit.empty() ? "" : " at commit " + watched.commit,
                            watched.in_charge.empty()
                                ? ""
                                : "; " + one_line(watched.in_charge) + " is the active watcher");
}

std::string watched_metrics(const engine::Watched& watched, const engine::WatchMemory& memory,
                            const survey::Status& status, const survey::Trust& trust, TimePoint now) {
  Gauges gauges("kiln_", {{"cluster", watched.cluster}});
  gauges.begin("watch_last_run_timestamp_seconds", "Unix time at which the last watch run ended.");
  gauges.add_unix_time(now);
  gauges.begin("watch_result", "1 for the result of the last watch run, 0 for the other results.");
  for (const char* result : {"ok", "attention", "failed"})
    gauges.add(watched.result() == result, {{"result", result}});
  gauges.begin("watch_in_charge", "1 if this is the active watcher, 0 if another watcher is active.");
  gauges.add(!watched.stands_by());
  gauges.begin("watch_applied_changes", "Number of changes that the last watch run applied.");
  gauges.add(std::ssize(watched.applied));
  gauges.begin("plan_timestamp_seconds", "Unix time at which the last plan was created.");
  if (const auto at = read_utc(memory.planned_at)) gauges.add_unix_time(*at);
  gauges.begin("pending_changes", "Number of changes that are not applied yet, by class.");
  for (const engine::ChangeClass of : engine::kChangeClasses)
    if (watched.left)
      gauges.add(std::ranges::count(*watched.left, of, &engine::Judged::of),
                 {{"class", std::string(to_string(of))}});
  gauges.begin("node_up", "1 if the node is reachable.");
  for (const survey::NodeStatus& node : status.nodes) gauges.add(node.reachable, {{"node", node.name}});
  gauges.begin("certificate_days_left",
               "Days until the certificate expires: the served certificate for a server, otherwise the "
               "certificate file.");
  for (const survey::CertificateInUse& one : trust.certificates)
    if (one.shown_until ||
        (one.served == survey::CertificateInUse::Served::nowhere && one.status.problem.empty()))
      gauges.add(one.shown_until ? std::chrono::floor<std::chrono::days>(*one.shown_until - now).count()
                                 : one.status.days_left,
                 {{"name", one.status.name}, {"node", one.status.node}});
  add_raft(status, gauges);
  return gauges.text();
}

}  // namespace kiln::render
