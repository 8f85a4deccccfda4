#include "render/logs.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <set>

#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/interrupt.h"
#include "cli/log_since.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "engine/execution/runner.h"
#include "model/logging.h"
#include "model/silence.h"
#include "sandbox/logs.h"

namespace kiln::cli {
namespace {

constexpr std::size_t kMostLines = 10'000;

std::string take_lines(Arguments& arguments, const std::string& value) {
  return take_number(arguments.lines, value, kMostLines);
}

/// Which daemons of which nodes are asked for.
struct Chosen {
  std::set<std::string> nodes;
  std::set<std::string> daemons;
};

std::string without_suffix(std::string_view unit) {
  return std::string(unit.substr(0, unit.rfind('.')));
}

/// The word is its name, that of its unit, or of the service that it belongs to.
bool means(const std::string& word, const DaemonKind& daemon) {
  return word == daemon.name || word == daemon.service || word == daemon.unit ||
         word == without_suffix(daemon.unit);
}

std::vector<std::string> known_words(const Desired& desired) {
  std::set<std::string> words;
  for (const auto& [name, node] : desired.nodes) words.insert(name);
  for (const DaemonKind& daemon : daemon_kinds())
    words.insert({std::string(daemon.name), std::string(daemon.service), without_suffix(daemon.unit)});
  return {words.begin(), words.end()};
}

/// What `words` mean; an error names the first that means nothing.
Result<Chosen> choose(const std::vector<std::string>& words, const Desired& desired) {
  Chosen chosen;
  for (const std::string& word : words) {
    if (desired.nodes.contains(word)) {
      chosen.nodes.insert(word);
      continue;
    }
    bool known = false;
    for (const DaemonKind& daemon : daemon_kinds())
      if (means(word, daemon)) {
        chosen.daemons.emplace(daemon.name);
        known = true;
      }
    if (known) continue;
    const std::vector<std::string> near = near_names(word, known_words(desired));
    std::vector<std::string> names;
    for (const DaemonKind& daemon : daemon_kinds()) names.emplace_back(daemon.name);
    return fail(ErrorCode::not_found, fmt::format("`{}` is neither a configured node nor a daemon; {}", word,
                                                  near.empty() ? "the daemons are " + join(names, ", ")
                                                               : "did you mean `" + near.front() + "`?"));
  }
  if (desired.mode() != Mode::sandbox) return chosen;
  for (const std::string& name : chosen.daemons)
    if (find_daemon(name)->file.empty())
      return fail(ErrorCode::not_found, "a sandbox has no log of a " + name);
  if (chosen.daemons.empty())
    for (const DaemonKind& daemon : logged_daemons()) chosen.daemons.insert(daemon.name);
  return chosen;
}

/// With nothing said: every daemon of every node. A node may have been what the file no longer makes it, so
/// that all are asked for; of what was never there nothing comes.
std::vector<survey::HostLog> logs_of(const Chosen& chosen, const Desired& desired, std::int64_t since_ms,
                                     std::size_t most) {
  std::vector<std::string> daemons;
  for (const DaemonKind& daemon : daemon_kinds())
    if (chosen.daemons.empty() || chosen.daemons.contains(std::string(daemon.name)))
      daemons.emplace_back(daemon.name);
  std::vector<survey::HostLog> hosts;
  if (desired.mode() == Mode::sandbox)
    hosts.emplace_back(kSandboxChassis, daemons, since_ms, static_cast<int>(most));
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (chosen.nodes.empty() || chosen.nodes.contains(node->name))
      hosts.emplace_back(node->name, daemons, since_ms, static_cast<int>(most));
  return hosts;
}

render::LogColumns columns_of(const std::vector<survey::HostLog>& hosts, const Chosen& chosen) {
  render::LogColumns columns;
  for (const survey::HostLog& host : hosts) columns.node = std::max(columns.node, host.node().size());
  for (const DaemonKind& daemon : daemon_kinds())
    if (chosen.daemons.empty() || chosen.daemons.contains(std::string(daemon.name)))
      columns.daemon = std::max(columns.daemon, daemon.name.size());
  return columns;
}

void show_lines(const survey::LogLines& come, const render::LogColumns& columns, Screen& screen) {
  for (const std::string& problem : told_together(come.problems)) screen.error(problem, "");
  for (const HostName& host : come.back) screen.talk("kiln: " + host + " is reachable again\n");
  const auto all_lines = [&](bool as_json) {
    std::string text;
    for (const survey::LogLine& line : come.lines)
      text += as_json ? render::log_json(line) : render::log_text(line, columns, screen.out_style());
    return text;
  };
  if (!come.lines.empty()) screen.result([&] { return all_lines(false); }, [&] { return all_lines(true); });
}

void keep_newest(survey::LogLines& come, std::size_t most) {
  if (come.lines.size() > most)
    come.lines.erase(come.lines.begin(), come.lines.end() - static_cast<std::ptrdiff_t>(most));
}

ExitCode run_logs(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  if (arguments.follow && !arguments.json_into.empty())
    return screen.fail(ExitCode::usage, "--json-into cannot be used with --follow; use --json");
  const RunInput& desired = wanted.desired;
  for (const std::string& word : arguments.words)
    if (wanted.whole && wanted.whole->nodes.contains(word))
      return screen.fail(ExitCode::usage, no_node_in_sandbox(word));
  const Result<Chosen> chosen = choose(arguments.words, desired);
  if (!chosen) return screen.fail(ExitCode::usage, chosen.error().text());
  const std::int64_t since_ms = arguments.since.empty() ? 0 : *log_since(arguments.since, world.clock.now());
  // All of a span of time, unless so many lines are asked for.
  constexpr std::size_t kNewest = 100;
  const std::size_t most = arguments.lines > 0 ? arguments.lines : since_ms > 0 ? kMostLines : kNewest;

  Session session(desired, world, arguments, screen);
  sandbox::SandboxLogs sandbox_logs(desired.sandbox);
  engine::Seams seams{arguments.sandbox ? sandbox_logs : session.seams().transport, world.clock, world.random,
                      session.seams().events};
  std::vector<survey::HostLog> hosts = logs_of(*chosen, desired, since_ms, most);
  const render::LogColumns columns = columns_of(hosts, *chosen);
  engine::ThreadRunner runner;
  survey::LogLines first = survey::read_logs(hosts, seams, session.limits(), runner);
  keep_newest(first, most);
  show_lines(first, columns, screen);
  if (!arguments.follow) return first.problems.empty() ? ExitCode::done : ExitCode::failed;

  const Interrupts interrupts(false);
  engine::ThreadWaiter waiter;
  survey::follow_logs(hosts, seams, session.limits(), waiter, interrupts.asked(),
                      [&](const survey::LogLines& come) {
                        show_lines(come, columns, screen);
                        return world.out.stream.good();
                      });
  return ExitCode::done;
}

}  // namespace

CommandSpec logs_command() {
  return {
      .name = "logs",
      .group = CommandGroup::inspect,
      .summary = "show the daemon logs of all nodes, merged by time",
      .detail =
          "Reads the systemd journals and the log files of the daemons. Give nodes or daemons to show "
          "only those.\n\n"
          "DAEMON is nb, sb, ovn-northd, ovn-controller, ovsdb-server, ovs-vswitchd, provider or relay. "
          "You can also give a systemd unit or a service: central, chassis or switch. FILE must end in "
          ".toml or contain a slash.\n\n"
          "The JSON has one object per log line. Without --follow, exits with 1 if a host is unreachable.",
      .example = "kiln logs n2 ovn-controller -f",
      .takes_file = true,
      .options = {{"-f,--follow", "", "keep printing new lines until interrupted", &Arguments::follow},
                  {"--since", "TIME",
                   "show only lines newer than a duration (90s, 15m, 2h, 3d) or a time (2026-11-21T21:10Z)",
                   nullptr, take_log_since},
                  {"-n,--lines", "N", "show the newest N lines (default: 100, or 10000 with --since)",
                   nullptr, take_lines}},
      .sources = "live|sandbox",
      .formats = "text|json",
      .words = "NODE|DAEMON",
      .needs_nodes = true,
      .run = with_wanted<run_logs>};
}

}  // namespace kiln::cli
