#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/error.h"
#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "config/pins_file.h"
#include "config/sugar/kept_addresses.h"
#include "engine/observation/addresses.h"
#include "model/fact.h"
#include "model/pins.h"
#include "render/ports/port_inventories.h"
#include "render/ports/port_list.h"
#include "survey/port_list.h"

namespace kiln::cli {
namespace {

using survey::ListedPort;

std::string take_port(Arguments& arguments, const std::string& value) {
  arguments.words.push_back(value);
  return value.empty() ? "the port is missing" : "";
}

std::string conflict_of_options(const Arguments& arguments) {
  if (arguments.check && !arguments.pin) return "--check compares the pins, so it needs --pin";
  if (arguments.pin && !arguments.check && !arguments.revision.empty())
    return "--pin writes to the work tree, so it cannot be used with --rev";
  if (arguments.pin && !arguments.words.empty())
    return "--pin records every port, so it cannot be used with --port";
  return "";
}

Result<> select_ports(const Arguments& arguments, std::vector<ListedPort>& ports) {
  if (arguments.words.empty()) return {};
  std::vector<std::string> keys;
  keys.reserve(ports.size());
  for (const ListedPort& port : ports) keys.push_back(port.key);
  for (const std::string& key : arguments.words) {
    if (std::ranges::count(keys, key) > 0) continue;
    const std::vector<std::string> near = near_names(key, keys);
    return fail(ErrorCode::not_found,
                "--port: no port `" + key + "` in " + arguments.file +
                    (near.empty() ? "; write SWITCH/PORT" : "; did you mean `" + near.front() + "`?"));
  }
  std::erase_if(ports,
                [&](const ListedPort& port) { return std::ranges::count(arguments.words, port.key) == 0; });
  // A guest's first interface is that of the first --port.
  if (arguments.format == "cloud-init" || arguments.format == "incus")
    std::ranges::sort(ports, {},
                      [&](const ListedPort& port) { return std::ranges::find(arguments.words, port.key); });
  return {};
}

/// Comments, layout and line endings of the file play no part.
bool check_pins(const Wanted& wanted, const Arguments& arguments, Screen& screen) {
  const Desired& desired = wanted.desired;
  if (config::pins_text(desired.pins ? *desired.pins : Pins()) ==
      config::pins_text(config::make_pins(desired)))
    return true;
  const std::string path = config::pins_path(arguments.file);
  if (!arguments.json && arguments.format.empty()) screen.result(path + '\n');
  screen.error(path + " has missing or stale pins", "run `kiln ports --pin`, and commit the file");
  return false;
}

Result<> write_pins(const Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  const std::string path = config::pins_path(arguments.file);
  const Pins pins = config::make_pins(wanted.desired);
  std::size_t count = 0;
  for (const auto& [kind, own] : pins.by_kind) count += own.size();
  const std::string text = config::pins_text(pins);
  const auto before = wanted.sources.find(path);
  if (before != wanted.sources.end() && before->second == text) {
    screen.talk(path + " is up to date\n");
    return {};
  }
  KILN_TRY(world.files.write(path, text, before == wanted.sources.end() ? 0644 : world.mode_of(path)));
  screen.talk("wrote " + count_of(count, "pin", "pins") + " to " + path +
              ": commit it with the configuration\n");
  if (arguments.local && wanted.desired.mode() != Mode::offline)
    screen.talk("warning: the new pins may differ from the live addresses; without --local, they match\n");
  return {};
}

std::string ports_text(const std::vector<ListedPort>& ports, const Arguments& arguments,
                       const Screen& screen) {
  const std::string& format = arguments.format;
  if (format == "csv") return render::ports_csv(ports);
  if (format == "hosts") return render::ports_hosts(ports);
  if (format == "ansible") return render::ports_ansible(ports);
  if (format == "cloud-init") return render::ports_cloud_init(ports, !arguments.words.empty());
  if (format == "incus") return render::ports_incus(ports);
  return render::ports_table(ports, screen.out_style());
}

ExitCode run_ports(const Arguments& arguments, World& world, Screen& screen) {
  const auto stop = [&](const std::string& text, const char* state, ExitCode code) {
    screen.error(text, state);
    return code;
  };
  if (const std::string conflict = conflict_of_options(arguments); !conflict.empty())
    return stop(conflict, "", ExitCode::usage);
  std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  std::optional<Facts> facts;
  if (!arguments.local && wanted->desired.mode() != Mode::offline) {
    Session session(wanted->desired, world, arguments, screen);
    Diags conflicts;
    Result<Facts> read = survey::observe_ports(
        wanted->desired, arguments.pin ? engine::Precedence::live : engine::Precedence::pins, session.seams(),
        session.limits(), conflicts);
    if (!read)
      return stop(read.error().text(),
                  arguments.pin ? "no pins were written" : "--local lists the ports without it",
                  ExitCode::failed);
    screen.findings(conflicts, wanted->sources);
    if (conflicts.has_errors()) return ExitCode::invalid;
    facts = std::move(*read);
  }
  if (arguments.check && !check_pins(*wanted, arguments, screen)) return ExitCode::invalid;
  if (const Result<> written =
          arguments.pin && !arguments.check ? write_pins(*wanted, arguments, world, screen) : Result<>();
      !written)
    return stop(written.error().text(), "no pins were written", ExitCode::failed);
  const bool lists = !arguments.pin || arguments.json || !arguments.format.empty();
  if (!lists && arguments.json_into.empty()) return ExitCode::done;
  std::vector<ListedPort> ports = survey::list_ports(wanted->desired, facts ? &*facts : nullptr);
  if (const Result<> selected = select_ports(arguments, ports); !selected)
    return stop(selected.error().text(), "", ExitCode::usage);
  if (arguments.format == "incus" && arguments.words.empty() && ports.size() > 1)
    screen.talk(
        "warning: these are the devices of one instance with every port; choose its ports with --port\n");
  for (const ListedPort& port : ports)
    if (arguments.format == "incus" && port.attached_on.empty())
      screen.talk(render::unattached_warning(port));
  screen.result([&] { return lists ? ports_text(ports, arguments, screen) : ""; },
                [&] { return render::ports_json(wanted->desired.cluster.name, ports); });
  return ExitCode::done;
}

}  // namespace

CommandSpec ports_command() {
  return {
      .name = "ports",
      .group = CommandGroup::inspect,
      .summary = "list ports with their addresses, or pin those addresses",
      .detail =
          "Lists each configured port with its MAC address, IP addresses, DNS name, groups, floating IP, "
          "node and state. The addresses that kiln chose are read from the northbound database.\n\n"
          "--pin writes those addresses to NAME.pins beside NAME.toml. Commit that file: offline tests, "
          "a revert and a rebuild then all use the same addresses.",
      .example = "kiln ports --format ansible > inventory",
      .takes_file = true,
      .options = {{"--port", "SWITCH/PORT", "list only this port; repeatable", nullptr, take_port, true},
                  {"--pin", "", "write the allocated and derived addresses to NAME.pins", &Arguments::pin},
                  {"--check", "", "with --pin: write nothing; exit with 3 if pins are missing or stale",
                   &Arguments::check},
                  kRevision},
      .sources = "live|local|sandbox",
      .formats = "text|table|csv|hosts|ansible|cloud-init|incus|json",
      .run = run_ports};
}

}  // namespace kiln::cli
