#include "cli/session.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/text.h"
#include "checks/guard.h"
#include "checks/testbed/deployment.h"
#include "cli/interrupt.h"
#include "cli/options.h"
#include "cli/sandbox_target.h"
#include "cli/version.h"
#include "config/checks/identities.h"
#include "config/checks/remotes.h"
#include "config/git/git_checkout.h"
#include "config/git/git_files.h"
#include "config/git/git_revision.h"
#include "config/git/git_squash.h"
#include "config/include.h"
#include "config/load.h"
#include "engine/history/journal_read.h"
#include "engine/history/remembered.h"
#include "engine/observation/former_nodes.h"
#include "engine/safety/safeguards.h"
#include "engine/safety/signature.h"
#include "health/networks.h"
#include "model/revision.h"
#include "model/silence.h"
#include "pki/digest.h"
#include "resources/nb/deployment.h"

namespace kiln::cli {
namespace {

engine::Machine machine_of(const Desired& desired, World& world, Screen& screen) {
  const render::ProgressMode mode = screen.progress_mode();
  const auto passed = std::make_shared<checks::PassedChecks>();
  return {.files = world.files,
          .clock = world.clock,
          .random = world.random,
          .make_transport =
              [&world](const Desired& of, transport::Signer& signer) {
                return world.make_transport(of, signer, world.files);
              },
          .listen =
              [mode] {
                return mode == render::ProgressMode::json
                           ? std::make_unique<Interrupts>()
                           : std::make_unique<Interrupts>(mode == render::ProgressMode::live);
              },
          .journal = journal_of(desired, world),
          .version = kiln_version(),
          .history = history_of(desired, world, screen),
          .traffic =
              [&world, passed](const RunInput& input, const engine::Unavailable& unavailable,
                               engine::Seams& seams, const engine::Limits& limits,
                               std::vector<StepReport>& reports) {
                checks::check_deployment(input, unavailable, seams, limits, world.environment,
                                         std::exchange(*passed, {}), reports);
              },
          .simulate =
              [&world, passed](const Desired& of, const std::vector<std::size_t>& positions,
                               const engine::LiveRows& rows) {
                return checks::check_copy(of, positions, rows, world.environment, *passed);
              },
          .guard =
              [&world](const Desired& of, const engine::GuardedChange& change) {
                return checks::guard_checks(of, change, world.environment);
              }};
}

std::vector<Span> assumed_endpoints(const Desired& desired) {
  std::set<Span> places;
  for (const Assumption& one : desired.assumptions)
    if (one.row.kind.empty()) places.insert(one.place);
  return {places.begin(), places.end()};
}

/// Refuses a configuration that is not a clean commit if --require-clean is given, or in a pipeline if the
/// configuration has a [git] table. In other pipelines it warns, and engine::check_committed() decides.
Result<> check_clean(const Desired& desired, const Arguments& arguments, const World& world, Screen& screen) {
  const bool dirty = is_dirty(desired.revision);
  if (!dirty && !desired.revision.empty()) return {};
  const bool pipeline = is_pipeline_apply(arguments, world);
  const bool required = arguments.require_clean || (pipeline && desired.git.places.self.known());
  const std::string differs = "the configuration has uncommitted changes (" + desired.revision + ')';
  if (required)
    return fail(ErrorCode::denied, dirty ? differs + ": commit them, or use --rev HEAD"
                                         : "a clean commit is required, but `" + desired.files.front() +
                                               "` is not in a git commit: commit it to a repository");
  if (pipeline && dirty) screen.talk("warning: " + differs + "; --require-clean makes this an error\n");
  return {};
}

}  // namespace

Session::Session(const Desired& desired, World& world, const Arguments& arguments, Screen& screen)
    : engine::Session(desired, machine_of(desired, world, screen), screen.progress(),
                      {.parallel_hosts = arguments.parallelism}) {
  if (screen.progress_mode() == render::ProgressMode::quiet) return;
  ticks_ = std::make_unique<engine::Repeated>(std::chrono::seconds(1), [&world, &screen] {
    screen.progress().tick(world.clock.now(), stop_notice());
  });
}

bool is_pipeline_apply(const Arguments& arguments, const World& world) {
  return arguments.command == "apply" && world.environment("CI") == "true";
}

std::optional<engine::Refusal> check_saved_commit(const Desired& desired, const Arguments& arguments,
                                                  const World& world, Session& session, Screen& screen) {
  if (is_committed(desired.revision)) return std::nullopt;
  if (!check_clean(desired, arguments, world, screen))
    return engine::Refusal{
        engine::Ending::invalid,
        "the plan was not created from a clean commit: commit the configuration and plan again"};
  if (!is_pipeline_apply(arguments, world)) return std::nullopt;
  return engine::check_committed(desired, engine::observe(desired, resources::commit_probes(desired),
                                                          session.seams(), session.limits()));
}

Result<std::string> journal_of(const Desired& desired, const World& world) {
  if (desired.mode() == Mode::sandbox) return engine::journal_path(desired.cluster.name, desired.sandbox);
  std::string state_home = world.environment("XDG_STATE_HOME");
  const std::string home = world.environment("HOME");
  if (state_home.empty() && home.empty())
    return fail(ErrorCode::failed, "cannot locate the journal: set HOME or XDG_STATE_HOME");
  if (state_home.empty()) state_home = home + "/.local/state";
  return engine::journal_path(desired.cluster.name, state_home);
}

Result<std::string> read_journal_of(const Desired& desired, const World& world) {
  KILN_TRY_ASSIGN(const std::string path, journal_of(desired, world));
  return world.files.read(path);
}

namespace {

bool changes_hosts(const Arguments& arguments) {
  if (arguments.command == "certs") return !arguments.words.empty() && arguments.words.front() == "reissue";
  return find_command(arguments.command)->group == CommandGroup::change && arguments.command != "lock" &&
         arguments.word != "show";
}

/// The state to report after an early error. A command that never changes hosts has none.
std::string state_after_refusal(const Arguments& arguments) {
  return changes_hosts(arguments) ? "nothing was changed" : "";
}

/// Whether the nodes that --node and --exclude name are in the file.
bool scope_fits(const Desired& desired, const Arguments& arguments, Screen& screen) {
  std::vector<std::string> known;
  for (const auto& [name, node] : desired.nodes) known.push_back(name);
  for (const auto& [name, node] : desired.dead) known.push_back(name);
  for (const auto* names :
       {&arguments.nodes, &arguments.excluded, &arguments.convert_without, &arguments.without})
    for (const std::string& name : *names) {
      if (std::ranges::find(known, name) != known.end()) continue;
      const std::vector<std::string> near = near_names(name, known);
      screen.error(arguments.sandbox ? no_node_in_sandbox(name)
                                     : "no node `" + name + "` in " + arguments.file +
                                           (near.empty() ? "" : "; did you mean `" + near.front() + "`?"),
                   state_after_refusal(arguments));
      return false;
    }
  return true;
}

/// It reads the file and what was written down on this machine, and asks no host.
bool stays_here(const Arguments& arguments) {
  const std::string& command = arguments.command;
  return command == "validate" || command == "history" || command == "sudoers" || command == "test" ||
         (command == "provider" && arguments.word != "sync") ||
         (command == "trace" && !reads_live_rows(arguments));
}

/// Reports `no-nodes` if the command needs nodes or a database, and the configuration names none.
void check_target(const Desired& desired, const Arguments& arguments, Diags& diags) {
  if (!arguments.drops.logs.empty()) return;
  if (find_command(arguments.command)->needs_nodes && desired.nodes.empty() && desired.dead.empty())
    diags
        .error("no-nodes", desired.cluster.places.self,
               "`kiln " + arguments.command + "` works on hosts, but the configuration has no nodes")
        .help = arguments.command == "drops" ? "use --log with the logs of ovn-controller, or --sandbox"
                                             : "use this command with a configuration that has [nodes]";
  else if (arguments.live || (!arguments.local && !stays_here(arguments) && arguments.command != "graph" &&
                              arguments.command != "ports"))
    config::require_target(desired, diags);
}

/// Whether the command works although the logical networks have errors. `kiln watch` takes only its own
/// settings from the checkout, and loads the commit to apply by its revision.
bool works_without_networks(const Arguments& arguments) {
  return arguments.renewals || (arguments.command == kWatchCommand && arguments.revision.empty()) ||
         (arguments.command == "status" && arguments.format != "html") ||
         std::set<std::string>{"backup", "certs", "exec", "history", "lock", "logs", "vif"}.contains(
             arguments.command);
}

/// All but those that are asked for by name, and are of no use by halves.
bool heeds_pauses(const std::string& command) {
  return !std::set<std::string>{"destroy", "recover", "support", "sudoers", "trust"}.contains(command);
}

/// Whether the user asked for a check that needs the commit. HEAD counts too, because the file with [git] may
/// be missing from the work tree.
bool asks_for_git_guard(const Desired& desired, const Arguments& arguments) {
  if (arguments.require_clean || !arguments.allowed_signers.empty() || arguments.command == kWatchCommand ||
      desired.git.places.self.known())
    return true;
  const Result<config::FilesOfCommit> head = config::files_of_commit(arguments.file, "HEAD");
  if (!head) return false;
  Diags ignored;
  const config::Document committed = config::read_document(arguments.file, *head->files, ignored);
  return committed.root && committed.root->find("git");
}

/// Records the commit of the files. A failure to determine it is a warning, unless a git guard was asked for
/// and the command changes hosts or approves a change.
Result<> note_revision(Desired& desired, const Arguments& arguments, const Result<std::string>& revision,
                       Screen& screen) {
  if (revision) {
    desired.revision = *revision;
    return {};
  }
  // Without the files that a sparse checkout omits, a plan would delete their objects.
  const bool is_incomplete =
      revision.error().code() == ErrorCode::precondition && !works_without_networks(arguments);
  if ((arguments.command == "validate" || arguments.command == "plan" || changes_hosts(arguments)) &&
      (is_incomplete || asks_for_git_guard(desired, arguments)))
    return std::unexpected(revision.error());
  screen.talk("warning: " + revision.error().text() + '\n');
  // With a readable HEAD, an outdated checkout is still detected.
  const auto head = config::find_commit(arguments.file, "HEAD");
  desired.revision = head ? head->id.substr(0, 12) + kDirtySuffix : "";
  return {};
}

/// Whoever only looks at the hosts needs none, nor who plans what is not committed yet.
bool needs_signature(const Desired& desired, const Arguments& arguments) {
  if (arguments.command == "plan" || arguments.command == "validate")
    return !arguments.out.empty() || !arguments.allowed_signers.empty() || is_committed(desired.revision);
  if (arguments.command == kWatchCommand) return !arguments.revision.empty();  // its checkout is trusted
  return changes_hosts(arguments);
}

/// A commit that is named cannot say for itself that it needs none: the checkout has a say.
Result<> check_signers(const Desired& desired, const Arguments& arguments, const World& world) {
  if (!needs_signature(desired, arguments)) return {};
  KILN_TRY(engine::check_signature(desired, {arguments.allowed_signers, {}, {}}));
  if (arguments.revision.empty()) return engine::check_signature(desired, desired.git);
  KILN_TRY_ASSIGN(const GitSpec trusted, engine::signers_of_checkout(arguments.file, world.files));
  return engine::check_signature(desired, trusted.wants_signature() ? trusted : desired.git);
}

Result<> check_git(Desired& desired, const Arguments& arguments, const Result<std::string>& revision,
                   const World& world, Screen& screen) {
  KILN_TRY(note_revision(desired, arguments, revision, screen));
  KILN_TRY(check_clean(desired, arguments, world, screen));
  return check_signers(desired, arguments, world);
}

}  // namespace

std::optional<Wanted> load_wanted(const Arguments& arguments, World& world, Screen& screen) {
  config::FilesOfCommit commit;
  if (!arguments.revision.empty()) {
    auto found = config::files_of_commit(arguments.file, arguments.revision);
    if (!found) {
      screen.error(found.error().text(), state_after_refusal(arguments));
      return std::nullopt;
    }
    commit = std::move(*found);
  }
  const config::Checkout checkout(world.files);
  const FileIo& documents = commit.files ? *commit.files : static_cast<const FileIo&>(checkout);
  config::Loaded loaded =
      works_without_networks(arguments)
          ? config::load_despite_networks(arguments.file, world.files, documents)
          : config::load(arguments.file, world.files, documents, arguments.defaults_version);
  if (loaded.desired && !arguments.sandbox) check_target(*loaded.desired, arguments, loaded.diags);
  if (loaded.desired && !arguments.local && !arguments.sandbox && !stays_here(arguments))
    config::check_identities(*loaded.desired, world.files, loaded.diags);
  const bool good = !loaded.diags.has_errors() && loaded.desired;
  // These commands may find that a name which validation warns about exists in the deployment.
  const bool may_confirm =
      (arguments.command == "plan" || arguments.command == "apply" || arguments.command == "status" ||
       arguments.command == "doctor" || arguments.command == kWatchCommand) &&
      std::ranges::any_of(loaded.diags.all(), health::may_be_confirmed, &Diag::slug);
  const bool more_may_come =
      good && (may_confirm || screen.findings_for_programs()) && arguments.command != "validate";
  screen.hold(std::move(loaded.diags));
  // These commands look up the endpoints of checks in the live rows themselves.
  if (good && (arguments.command == "verify" || reads_live_rows(arguments)))
    screen.withdraw(assumed_endpoints(*loaded.desired));
  if (!more_may_come) screen.findings({}, loaded.sources);
  if (!good) return std::nullopt;
  if (!loaded.desired->network_errors.empty())
    screen.talk("warning: the logical networks have errors and are ignored; run `kiln validate`\n");
  if (!arguments.on_failed_check.empty()) loaded.desired->safety.on_failed_check = arguments.on_failed_check;
  std::optional<Desired> whole;
  if (arguments.sandbox) {
    whole = direct_at_sandbox(*loaded.desired, arguments.file, world, screen,
                              arguments.command == "verify" || arguments.command == "trace");
    if (!whole) return std::nullopt;
  }
  if (!scope_fits(*loaded.desired, arguments, screen)) return std::nullopt;
  const Result<std::string> revision =
      commit.files ? Result<std::string>(commit.commit) : checkout.revision();
  // A sandbox is for trying changes that are not committed yet, in any order.
  if (const Result<> allowed =
          arguments.sandbox ? Result<>() : check_git(*loaded.desired, arguments, revision, world, screen);
      !allowed) {
    screen.error(allowed.error().text(), state_after_refusal(arguments));
    return std::nullopt;
  }
  for (const auto& [path, text] : loaded.sources) loaded.desired->digests[path] = pki::sha256(text);
  RunInput desired(std::move(*loaded.desired));
  desired.options.scope = {arguments.nodes, arguments.excluded, arguments.renewals};
  if (heeds_pauses(arguments.command))
    desired.heed_pauses(world.clock.now());
  else
    desired.pauses.clear();
  desired.options.purge = arguments.purge;
  desired.options.new_authority = arguments.new_authority;
  desired.options.new_database = arguments.new_database;
  desired.options.rotate_without.insert(arguments.without.begin(), arguments.without.end());
  desired.options.allow_older = arguments.allow_older;
  desired.options.allowed_losses = arguments.allowed_losses;
  desired.options.convert_without.insert(arguments.convert_without.begin(), arguments.convert_without.end());
  for (const std::string& pattern : arguments.empty_includes)
    desired.options.allowed_empty_includes.insert(config::normal_pattern(pattern));
  return Wanted{std::move(desired), std::move(loaded.sources), std::move(whole)};
}

engine::HistorySource history_of(const Desired& desired, const World& world, Screen& screen) {
  const auto read = std::make_shared<std::optional<engine::PastRuns>>();
  const auto past = [read, path = journal_of(desired, world), &files = world.files,
                     &screen]() -> const engine::PastRuns& {
    if (!*read) {
      const Result<std::string> journal = path ? files.read(*path) : path;
      *read = journal ? engine::read_journal(*journal) : engine::PastRuns{};
      // Without it a database that was lost looks like one that never was.
      if (!journal && journal.error().code() != ErrorCode::not_found)
        screen.talk(
            "warning: the journal is unreadable, so the databases and nodes of earlier runs are unknown: " +
            journal.error().text() + '\n');
    }
    return **read;
  };
  return {
      .members = [past] { return engine::remembered_members(past()); },
      .last_nodes = [past] { return engine::remembered_nodes(past()); },
      .way_to_former = [past, defaults = desired.ssh](const std::string& node,
                                                      const std::string& address) -> std::optional<SshSpec> {
        const auto way = engine::remembered_way(past(), node, address);
        return way ? engine::ssh_of(*way, defaults) : std::nullopt;
      },
      .descent =
          [files = std::make_shared<const std::vector<std::string>>(desired.files), ours = desired.revision](
              const std::string& applied) { return config::descent_from_applied(*files, ours, applied); }};
}

Answers answers_of(const Desired& desired, const Facts& facts) {
  Answers answers{desired.nodes.size(), {}};
  for (const auto& [name, why] : silent_nodes(desired, facts)) answers.silent.push_back(name);
  return answers;
}

}  // namespace kiln::cli
