#include <fmt/format.h>

#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "engine/observation/former_nodes.h"
#include "engine/observation/observe.h"
#include "engine/safety/lease.h"
#include "engine/safety/turn.h"
#include "resources/nb/roster.h"

namespace kiln::cli {
namespace {

struct Seen {
  std::string name;
  std::string text;
  std::string unknown;
};

/// Of one place: who has it, or had it last.
std::string told(const std::string& text, const std::vector<Lease>& everywhere) {
  if (text.empty()) return "free";
  const Result<Lease> lease = read_lease(text);
  if (!lease) return lease.error().text();
  if (lease->format > kLeftFormat)
    return fmt::format("written by kiln {}, in format {}", lease->kiln, lease->format);
  if (lease->held && engine::has_ended(*lease, everywhere))
    return fmt::format("left behind by {}, a run that has ended (token {})", lease->holder(),
                       lease->fence.token);
  if (lease->held)
    return fmt::format("held by {} (token {}, renewed {} times)", lease->holder(), lease->fence.token,
                       lease->renewed);
  if (!lease->reason.empty())
    return fmt::format("free (token {}, broken by {}@{}: {})", lease->fence.token, lease->user, lease->host,
                       lease->reason);
  return fmt::format("free (token {}, last holder: {})", lease->fence.token, lease->holder());
}

ExitCode show(const Desired& desired, Session& session, Screen& screen) {
  std::vector<Probe> probes = engine::lease_probes(desired);
  probes.push_back({kCluster, resources::roster_look()});
  const Facts facts = engine::observe(desired, probes, session.seams(), session.limits());
  std::vector<Seen> places;
  bool any = false;
  for (const auto& [name, node] : desired.nodes) {
    const FileLook look{kLeasePath};
    const auto unknown = facts.unknown(name, look);
    any = any || !unknown;
    places.push_back({name, engine::lease_text(facts.seen<FileSeen>(name, look)), unknown.value_or("")});
  }
  if (const auto why = facts.unknown(kCluster, resources::roster_look()))
    places.push_back({"northbound", "", *why});
  else if (resources::global_ids(facts) || desired.connects_directly())
    places.push_back({"northbound", engine::seen_lease(desired, kCluster, facts), ""});
  if (desired.connects_directly() && facts.seen(kCluster, resources::roster_look())) any = true;
  std::vector<Lease> everywhere;
  for (const Seen& place : places)
    if (const auto lease = read_lease(place.text)) everywhere.push_back(*lease);
  std::string text;
  for (const Seen& place : places)
    text += fmt::format("{:<12} {}\n", place.name,
                        place.unknown.empty() ? told(place.text, everywhere) : "unknown: " + place.unknown);
  screen.result(text);
  return any ? ExitCode::done : ExitCode::failed;
}

/// Takes it from whoever has it and gives it back, with the reason for them.
ExitCode break_lease(const Desired& desired, const Arguments& arguments, Session& session, Screen& screen,
                     Terminal& terminal) {
  engine::LeaseSelf self = session.self("lock break");
  self.reason = arguments.reason;
  const auto refusal = session.take_lease(std::move(self), desired, Duration{0}, {}, true);
  if (refusal) return terminal.end(engine::refusal_of(*refusal));
  const std::vector<std::string> left = session.lease()->not_reached();
  std::vector<std::string> places;
  if (!session.lease()->claimed().empty()) places.push_back("on " + join(session.lease()->claimed(), ", "));
  if (session.lease()->in_northbound()) places.emplace_back("in the northbound database");
  screen.talk("lock broken " + join(places, " and ") + ": the previous holder can make no more changes" +
              (left.empty() ? "" : " there") + '\n');
  for (const std::string& place : left)
    screen.talk("lock not broken on " + place + "; run `kiln lock break` again when it is reachable\n");
  return left.empty() ? ExitCode::done : ExitCode::partly;
}

ExitCode run_lock(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  Session session(wanted.desired, world, arguments, screen);
  // A run that takes a node out of the deployment has a claim there, too.
  const RunInput desired = engine::find_former_nodes(wanted.desired, session.seams(), session.limits());
  if (arguments.word == "status") return show(desired, session, screen);
  if (arguments.reason.empty())
    return screen.fail(ExitCode::usage, "--reason is missing: the reason is shown to the holder of the lock",
                       kUnchanged);
  // Another deployment's turn is nobody's to end.
  const Result<engine::Planned> planned = engine::plan(desired, session.seams(), session.limits());
  if (planned)
    for (const Diag& diag : planned->diags.all())
      if (diag.slug == "host-of-another-deployment" || diag.slug == "two-deployments")
        return screen.fail(ExitCode::gate_closed, diag.message, kUnchanged);
  Terminal terminal(wanted, arguments, world, screen);
  return break_lease(desired, arguments, session, screen, terminal);
}

}  // namespace

CommandSpec lock_command() {
  return {.name = "lock",
          .group = CommandGroup::change,
          .summary = "show or break the deployment lock",
          .detail =
              "Only one run at a time may change a deployment. A second run exits with 6.\n\n"
              "`status` shows who holds the lock on each host and in the northbound database.\n\n"
              "`break` releases the lock by force. An action that the holder has already started on a host "
              "finishes, but the host rejects the holder's further actions.",
          .example = "kiln lock break --reason \"ann is on holiday\" kiln.toml",
          .takes_file = true,
          .options = {{"--reason", "TEXT", "why you break the lock; required for `break`", nullptr,
                       take_text<&Arguments::reason>},
                      kDiagnostics},
          .sources = "live|sandbox",
          .verbs = "status|break",
          .run = with_wanted<run_lock>};
}

}  // namespace kiln::cli
