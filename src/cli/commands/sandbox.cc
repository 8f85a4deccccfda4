#include "sandbox/sandbox.h"

#include <fmt/format.h>

#include "base/quote.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/testbeds.h"
#include "config/load.h"
#include "sandbox/fetch.h"
#include "sandbox/start.h"

namespace kiln::cli {
namespace {

/// The release that --ovn or [packages] `ovn` asks for, or "". Nothing if the configuration is invalid.
std::optional<std::string> wanted_release(const Arguments& arguments, const World& world, Screen& screen) {
  if (arguments.file == Arguments{}.file && !world.files.is_there(arguments.file)) return arguments.release;
  const config::Loaded loaded = config::load(arguments.file, world.files);
  if (loaded.desired) return arguments.release.empty() ? loaded.desired->packages.ovn : arguments.release;
  screen.findings(loaded.diags, loaded.sources);
  return std::nullopt;
}

ExitCode sandbox_fetch(const std::string& release, const World& world, Screen& screen) {
  const auto fetched = sandbox::fetch(release, world.environment, [&](const std::string& step) {
    if (screen.progress_mode() != render::ProgressMode::quiet) screen.talk(step + '\n');
  });
  if (!fetched) return screen.fail(ExitCode::failed, fetched.error().text());
  screen.result(fetched->bin.empty()
                    ? fmt::format("OVN {} is already installed\n", fetched->version)
                    : fmt::format("OVN {} is ready in {}\n", fetched->version, fetched->bin));
  return ExitCode::done;
}

ExitCode sandbox_up(const std::string& release, const Arguments& arguments, const World& world,
                    Screen& screen) {
  Result<sandbox::Sandbox> running = sandbox::open(sandbox::directory_for(arguments.file, world.environment));
  const bool was_running = running && running->has_running_daemon();
  const std::string file = arguments.file == Arguments{}.file ? "" : ' ' + quote(arguments.file);
  if (was_running) {
    Result<> usable = running->check();
    if (usable && !sandbox::is_of_release(running->version, arguments.release))
      usable = fail(ErrorCode::failed, "the sandbox is already running with OVN " + running->version);
    if (!usable)
      return screen.fail(ExitCode::failed, usable.error().text(),
                         "stop it first with `kiln sandbox down" + file + '`');
  } else {
    const auto ovn = choose_installation(release, arguments, world, screen);
    if (!ovn) return screen.fail(ExitCode::failed, ovn.error().text());
    running = sandbox::start_detached(arguments.file, *ovn, world.environment);
    if (!running) return screen.fail(ExitCode::failed, running.error().text());
  }
  screen.result(fmt::format(
      "the sandbox is {0}running in {1} (OVN {2})\n\nNext:\n  kiln apply --sandbox{3}\n"
      "  eval \"$(kiln sandbox env{3})\"   # for ovn-nbctl and ovn-trace\n  kiln sandbox down{3}\n",
      was_running ? "already " : "", running->directory, running->version, file));
  return ExitCode::done;
}

ExitCode sandbox_run(const std::string& release, const Arguments& arguments, const World& world,
                     Screen& screen) {
  const auto ovn = choose_installation(release, arguments, world, screen);
  if (!ovn) return screen.fail(ExitCode::failed, ovn.error().text());
  const auto temporary = sandbox::start_temporary(*ovn, world.environment);
  if (!temporary) return screen.fail(ExitCode::failed, temporary.error().text());
  sandbox::Variables variables = temporary->sandbox.variables(world.environment("PATH"));
  variables["KILN_SANDBOX"] = temporary->sandbox.directory;
  const Result<int> code = sandbox::run_in_foreground(arguments.remote, variables);
  if (!code) return screen.fail(ExitCode::failed, code.error().text());
  const Result<> intact = temporary->sandbox.check();
  if (!intact) screen.error(intact.error().text(), "");
  return *code == 0 && !intact ? ExitCode::failed : static_cast<ExitCode>(*code);
}

ExitCode use_sandbox(const Arguments& arguments, const World& world, Screen& screen) {
  // `down FILE` never stops the sandbox of a neighbouring file.
  const bool only_its_own = arguments.word == "down" && arguments.file != Arguments{}.file;
  const Result<sandbox::Sandbox> found =
      only_its_own ? sandbox::open(sandbox::directory_for(arguments.file, world.environment))
                   : sandbox::find(arguments.file, world.environment);
  if (!found && found.error().code() == ErrorCode::not_found && arguments.word == "down") {
    screen.result("no sandbox runs for " + arguments.file + '\n');
    return ExitCode::done;
  }
  if (!found) return screen.fail(ExitCode::failed, found.error().text());
  const Result<> done = arguments.word == "down" ? found->stop() : found->check();
  if (!done) return screen.fail(ExitCode::failed, done.error().text());
  std::string text;
  if (arguments.word == "env")
    for (const auto& [name, value] : found->variables(world.environment("PATH")))
      text += "export " + name + '=' + quote(value) + '\n';
  else if (arguments.word == "down")
    text = "stopped and removed the sandbox in " + found->directory + '\n';
  else
    text = fmt::format("the sandbox is running in {} (OVN {})\n", found->directory, found->version);
  screen.result(text);
  return ExitCode::done;
}

ExitCode run_sandbox(const Arguments& arguments, World& world, Screen& screen) {
  if ((arguments.word == "run") == arguments.remote.empty())
    return screen.fail(ExitCode::usage, arguments.remote.empty()
                                            ? "`kiln sandbox run` needs `--` and a command"
                                            : "only `kiln sandbox run` takes a command");
  if (arguments.word != "up" && arguments.word != "run" && arguments.word != "fetch")
    return use_sandbox(arguments, world, screen);
  const std::optional<std::string> release = wanted_release(arguments, world, screen);
  if (!release) return ExitCode::invalid;
  if (arguments.word == "fetch") return sandbox_fetch(*release, world, screen);
  return (arguments.word == "up" ? sandbox_up : sandbox_run)(*release, arguments, world, screen);
}

}  // namespace

CommandSpec sandbox_command() {
  return {
      .name = "sandbox",
      .group = CommandGroup::set_up,
      .summary = "run a private OVN on this machine, without root",
      .detail =
          "`up` starts both databases, ovn-northd and one chassis with a dummy datapath, in a private "
          "directory. Add --sandbox to plan, apply, status or destroy to use it instead of the hosts. Each "
          "configuration file has its own sandbox.\n\n"
          "`env` prints the shell variables for ovn-nbctl, ovn-trace and the other tools. `status` checks "
          "that all daemons run. `down` stops the sandbox and deletes its data.\n\n"
          "`run` starts a temporary sandbox, runs COMMAND with those variables, removes the sandbox, and "
          "exits with the command's exit code.\n\n"
          "The sandbox uses the installed OVN. If there is none, `fetch` downloads the distribution's "
          "packages with apt and unpacks them into ~/.cache/kiln. It installs nothing.",
      .example = "kiln sandbox run -- kiln apply --sandbox --auto-approve",
      .takes_file = true,
      .options = {kOvn},
      .verbs = "up|env|status|down|run|fetch",
      .may_take_command = true,
      .why_no_sandbox = "it always works on the sandbox",
      .run = run_sandbox};
}

}  // namespace kiln::cli
