#include "survey/support.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "cli/version.h"
#include "doctor/doctor.h"
#include "engine/tools.h"
#include "render/doctor_text.h"
#include "render/status/status_document.h"
#include "sandbox/sandbox.h"

namespace kiln::cli {
namespace {

TextMap collect_from_sandbox(const std::string& directory, const FileIo& files) {
  constexpr std::size_t kMostOfLog = 2'000'000;  // as from a node
  std::vector<std::string> names{"manifest"};
  for (const std::string daemon : sandbox::kDaemons) names.push_back(daemon + ".log");
  TextMap texts;
  for (const std::string& name : names) {
    const Result<std::string> text = files.read(directory + '/' + name);
    texts["sandbox/" + name] =
        text ? text->substr(text->size() - std::min(text->size(), kMostOfLog)) : text.error().text() + '\n';
  }
  return texts;
}

TextMap support_texts(const Wanted& wanted, Session& session, const World& world) {
  const RunInput& desired = wanted.desired;
  const render::Style wide{.width = 200};
  TextMap texts = wanted.whole ? collect_from_sandbox(desired.sandbox, world.files)
                               : survey::collect_from_nodes(desired, session.seams(), session.limits());
  texts["status.txt"] =
      render::status_text(doctor::read_status(desired, session.seams(), session.limits()), wide, true);
  texts["doctor.txt"] =
      render::doctor_text(doctor::examine(desired, session.seams(), session.limits()), wide);
  texts["version.txt"] = "kiln " + std::string(kiln_version()) + '\n';
  for (const auto& [path, text] : wanted.sources)
    texts["file.txt"] += "# " + path + ' ' + desired.revision + '\n' + text + '\n';
  const Result<std::string> journal = read_journal_of(desired, world);
  texts["journal.txt"] = journal ? *journal : journal.error().text() + '\n';
  return texts;
}

Result<> pack_support(const TextMap& texts, const std::string& to, const Desired& desired, FileIo& files) {
  const survey::Scrubber scrubber(desired, files);
  const engine::Tools tools(desired);
  for (const auto& [name, text] : texts) KILN_TRY(tools.put("kiln-support/" + name, scrubber.scrubbed(text)));
  KILN_TRY_ASSIGN(const std::string folder, tools.path("."));
  KILN_TRY(tools.run({"tar", "-czf", folder + "/all", "-C", folder, "kiln-support"}));
  KILN_TRY_ASSIGN(const std::string archive, files.read(folder + "/all"));
  return files.write(to, archive, 0600);
}

ExitCode run_support(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  std::string time = format_utc(world.clock.now());
  std::erase(time, ':');  // tar(1) would take what is before it for a host
  const std::string to = arguments.out.empty()
                             ? "kiln-support-" + wanted.desired.cluster.name + '-' + time + ".tar.gz"
                             : arguments.out;
  Session session(wanted.desired, world, arguments, screen);
  Result<> done = world.may_write(to);
  // Only the whole configuration names the secrets to remove.
  const Desired& whole = wanted.whole ? *wanted.whole : static_cast<const Desired&>(wanted.desired);
  if (done) done = pack_support(support_texts(wanted, session, world), to, whole, world.files);
  if (!done) return screen.fail(ExitCode::failed, done.error().text(), "no archive was written");
  screen.result("wrote " + to + "\nIt contains names, addresses and logs: review it before you send it.\n");
  return ExitCode::done;
}

}  // namespace

CommandSpec support_command() {
  return {.name = "support",
          .group = CommandGroup::inspect,
          .summary = "collect a support bundle",
          .detail =
              "Writes one archive with the output of status and doctor, the configuration, the journal, "
              "and each node's versions, state, settings and logs. Keys, passwords and the secrets from "
              "variables and files are left out.",
          .example = "kiln support -o edge.tar.gz",
          .takes_file = true,
          .options = {{"-o,--out", "FILE", "the archive to write (default: kiln-support-CLUSTER-TIME.tar.gz)",
                       nullptr, take_new_file<&Arguments::out>},
                      {"--node", "NODE", "collect logs and state from this node only; repeatable", nullptr,
                       take_nodes<&Arguments::nodes>, true}},
          .sources = "live|sandbox",
          .needs_nodes = true,
          .run = with_wanted<run_support>};
}

}  // namespace kiln::cli
