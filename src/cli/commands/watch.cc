#include "render/watch.h"

#include "cli/commands/commands.h"
#include "cli/interrupt.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "engine/watch/pass.h"
#include "render/report_text.h"
#include "survey/support.h"

namespace kiln::cli {
namespace {

/// `shown` receives the text of each commit that is loaded, for the diagnostics that quote it.
engine::Watcher watcher_of(Wanted& shown, const Arguments& arguments, World& world, Screen& screen) {
  const auto load = [&](const std::string& commit, int defaults_version) -> Result<RunInput> {
    Arguments at = arguments;
    at.revision = commit;
    at.defaults_version = defaults_version;
    std::optional<Wanted> wanted = load_wanted(at, world, screen);
    if (!wanted) return fail(ErrorCode::failed, screen.take_error());
    shown.sources = std::move(wanted->sources);
    return std::move(wanted->desired);
  };
  const auto give_way = [&] {
    if (!stop_notice().empty()) return;
    ask_to_stop();
    screen.talk("another run is waiting for the lock: stopping after the running steps\n");
  };
  const auto write_metrics = [&](const RunInput& desired, const engine::Watched& watched,
                                 const engine::WatchMemory& memory) {
    Session session(desired, world, arguments, screen);
    const survey::Status status = survey::read_status(desired, session.seams(), session.limits());
    const survey::Trust trust = survey::read_trust(desired, session.seams(), session.limits());
    return world.files.write(desired.watch.metrics_file,
                             render::watched_metrics(watched, memory, status, trust, world.clock.now()),
                             0644);
  };
  return {
      .file = arguments.file,
      .allowed_signers = arguments.allowed_signers,
      .open_session =
          [&](const Desired& of) { return std::make_unique<Session>(of, world, arguments, screen); },
      .load = load,
      .take_error = [&] { return screen.take_error(); },
      .give_way = give_way,
      .summarise = render::last_sentence,
      .remove_secrets =
          [&](const std::string& text) {
            return survey::Scrubber(shown.desired, world.files).scrubbed(text);
          },
      .to_json = [&](const engine::Watched& pass) { return render::watched_json(pass, world.clock.now()); },
      .write_metrics = write_metrics};
}

ExitCode run_watch(Wanted& checkout, const Arguments& arguments, World& world, Screen& screen) {
  screen.hold({});  // only the warnings about the watched commit are checked against the live rows
  Terminal terminal(checkout, arguments, world, screen);
  const engine::Watched watched =
      engine::watch_once(checkout.desired, watcher_of(checkout, arguments, world, screen), terminal);
  screen.result([&] { return render::watched_text(watched, screen.out_style()); },
                [&] { return render::watched_json(watched, world.clock.now()); });
  return watched.result() == "ok"       ? ExitCode::done
         : watched.result() == "failed" ? ExitCode::failed
                                        : ExitCode::pending;
}

}  // namespace

CommandSpec watch_command() {
  return {.name = kWatchCommand,
          .group = CommandGroup::change,
          .summary = "fetch from git, then repair or report drift",
          .detail =
              "Runs one pass of pull mode. Start it from a timer, in a dedicated git clone. It compares "
              "the hosts with the last applied commit and makes the changes that the key `watch.apply` "
              "permits. It reports state changes to [notify] and writes metrics.\n\n"
              "If several watchers run, only one is active and the others stand by. Exits with 2 if "
              "changes or problems remain that need an operator.",
          .example = "kiln watch /srv/ovn/kiln.toml",
          .takes_file = true,
          .options = {kAllowedSigners, kOnFailedCheck},
          .sources = "live",
          .formats = "text|json",
          .why_no_sandbox = "it follows the last applied commit, and a sandbox records none",
          .run = with_wanted<run_watch>};
}

}  // namespace kiln::cli
