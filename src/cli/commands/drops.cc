#include "render/drops/drops.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "base/error.h"
#include "base/ip.h"
#include "cli/commands/commands.h"
#include "cli/log_since.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "drops/collect.h"
#include "model/id.h"

namespace kiln::cli {
namespace {

template <std::vector<std::string> DropsArguments::* kMember>
std::string take_drops_value(Arguments& arguments, const std::string& value) {
  (arguments.drops.*kMember).push_back(value);
  return value.empty() ? "the value is empty" : "";
}

std::string take_drops_address(Arguments& arguments, const std::string& value) {
  arguments.drops.addresses.push_back(value);
  return Prefix::parse(value) ? "" : "`" + value + "` is neither an IP address nor a network";
}

std::string why_no_drops(const Arguments& arguments) {
  if (!arguments.nodes.empty() && arguments.sandbox) return no_node_in_sandbox(arguments.nodes.front());
  if (!arguments.nodes.empty() && !arguments.drops.logs.empty())
    return "--log replaces the logs of the nodes, so it cannot be used with --node";
  return "";
}

/// The files of --log. One that is given twice, or is a rotated copy of another, is read only once.
Result<std::vector<drops::LocalLog>> local_logs(const std::vector<std::string>& names) {
  std::vector<drops::LocalLog> given;
  for (const std::string& name : names) {
    std::error_code error;
    const std::filesystem::path path = std::filesystem::canonical(name, error);
    if (error || !std::filesystem::is_regular_file(path, error))
      return fail(ErrorCode::not_found, "--log: cannot read `" + name +
                                            "`: " + (error ? error.message() : "it is not a regular file"));
    given.push_back({name, path.string()});
  }
  std::ranges::stable_sort(given, {}, &drops::LocalLog::path);
  std::vector<drops::LocalLog> logs;
  for (const drops::LocalLog& log : given) {
    const auto includes_it = [&](const drops::LocalLog& other) {
      if (!log.path.starts_with(other.path)) return false;
      const std::string rest = log.path.substr(other.path.size());
      return rest.empty() ||
             (rest.find_first_of(".-") == 0 && rest.find_first_of("0123456789") == 1 && !rest.contains('/'));
    };
    if (std::ranges::none_of(logs, includes_it)) logs.push_back(log);
  }
  return logs;
}

ExitCode run_drops(const Arguments& arguments, World& world, Screen& screen) {
  const auto refuse = [&](const std::string& why) {
    screen.error(why, "");
    return ExitCode::usage;
  };
  if (const std::string why = why_no_drops(arguments); !why.empty()) return refuse(why);
  const DropsArguments& given = arguments.drops;
  const auto files = local_logs(given.logs);
  if (!files) return refuse(files.error().text());
  std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;

  drops::Request request{
      .since_ms = *log_since(arguments.since.empty() ? "24h" : arguments.since, world.clock.now()),
      .filter = {.ports = given.ports, .groups = given.groups, .rules = given.rules},
      .nodes = arguments.nodes,
      .files = *files};
  for (const std::string& text : given.addresses) request.filter.addresses.push_back(*Prefix::parse(text));
  if (arguments.sandbox && request.files.empty())
    request.files = {{kSandboxChassis, wanted->desired.sandbox + "/ovn-controller.log", true}};

  Session session(wanted->desired, world, arguments, screen);
  const auto summary = drops::collect(wanted->desired, request, session.seams(), session.limits());
  if (!summary) return refuse(summary.error().text());
  screen.result(
      [&] {
        return arguments.format == "toml" ? render::drops_toml(*summary)
                                          : render::drops_text(*summary, screen.out_style(), arguments.full);
      },
      [&] { return render::drops_json(wanted->desired.cluster.name, *summary); });
  return summary->is_complete() ? ExitCode::done : ExitCode::failed;
}

}  // namespace

CommandSpec drops_command() {
  return {
      .name = "drops",
      .group = CommandGroup::inspect,
      .summary = "summarise the packets that security groups and ACLs dropped",
      .detail =
          "Reads the logs of every chassis, also the rotated ones, and counts the logged drops by rule, "
          "source line, port and flow. Only security groups and ACLs with `log = true` log their drops. For "
          "a security group in audit mode, it also prints the rules that would admit the logged traffic; "
          "--format toml prints only those.\n\n"
          "The names of rules and ports come from the northbound database, so kiln also queries it with "
          "--log.\n\n"
          "A packet must match every kind of filter that you give, and one value of each kind.\n\n"
          "Exits with 1 if the result is incomplete, for example because a node is unreachable.",
      .example = "kiln drops --since 1h --group db",
      .takes_file = true,
      .options =
          {{"--since", "TIME",
            "count packets newer than a duration (15m, 3d) or a time (2026-11-21T21:10Z); default: 24h",
            nullptr, take_log_since},
           {"--port", "SWITCH/PORT", "only packets from or to this port; repeatable", nullptr,
            take_drops_value<&DropsArguments::ports>, true},
           {"--group", "GROUP", "only the rules of this security group or port group; repeatable", nullptr,
            take_drops_value<&DropsArguments::groups>, true},
           {"--rule", "RULE", "only this rule, such as web/ingress.drop; repeatable", nullptr,
            take_drops_value<&DropsArguments::rules>, true},
           {"--address", "ADDRESS",
            "only packets from or to this IP address or network, or the targets that it is translated to; "
            "repeatable",
            nullptr, take_drops_address, true},
           kOnlyNode,
           {"--log", "FILE",
            "read this log of ovn-controller and its rotated copies, not the logs of the nodes; repeatable",
            nullptr, take_drops_value<&DropsArguments::logs>, true},
           {"--full", "", "list every row, not only the first 20 of each table", &Arguments::full}},
      .sources = "live|sandbox",
      .formats = "text|json|toml",
      .needs_nodes = true,
      .run = run_drops};
}

}  // namespace kiln::cli
