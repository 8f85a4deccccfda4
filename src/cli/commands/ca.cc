#include <fmt/format.h>

#include <algorithm>
#include <istream>
#include <nlohmann/json.hpp>

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "engine/authority_store.h"
#include "engine/pending_rotation.h"
#include "model/silence.h"
#include "render/certificates.h"
#include "render/json_text.h"
#include "survey/certificates.h"

namespace kiln::cli {
namespace {

const survey::CertificateStatus& authority_of(const survey::Trust& trust) {
  return std::ranges::find(
             trust.certificates, kController,
             [](const survey::CertificateInUse& certificate) { return certificate.status.node; })
      ->status;
}

ExitCode show(const survey::Trust& trust, const Desired& desired, Screen& screen) {
  const survey::CertificateStatus& authority = authority_of(trust);
  std::string text = authority.serial.empty()
                         ? authority.problem + '\n'
                         : fmt::format("{}\nSHA-256   {}\nserial    {}\nleft      {} days\nin        {}\n",
                                       authority.subject, authority.fingerprint, authority.serial,
                                       authority.days_left, desired.ca.dir);
  if (trust.rotates) text += "the hosts are on their way to it: `kiln apply` goes on\n";
  if (!trust.elsewhere.empty()) text += trust.elsewhere + '\n';
  screen.progress().clear_for_result();
  screen.result([&] { return text; },
                [&] {
                  nlohmann::json json = render::certificate_json(authority);
                  json["format_version"] = "1.0";
                  json["rotates"] = trust.rotates;
                  json["elsewhere"] = trust.elsewhere;
                  return render::json_text(json);
                });
  const bool well = authority.problem.empty() && authority.days_left >= 0 && trust.elsewhere.empty();
  return well ? ExitCode::done : ExitCode::failed;
}

std::string kept_note(const CaSpec& ca) {
  return "the previous CA is archived in " + ca.dir + ", in the newest ca.pem.kept-* and ca.key.kept-* files";
}

/// An apply, and what has become of each certificate.
ExitCode bring_hosts(const Wanted& wanted, const char* command, const Arguments& arguments, World& world,
                     Screen& screen) {
  const ExitCode code = converge(wanted, command, arguments, world, screen);
  if (arguments.json || (code != ExitCode::done && code != ExitCode::partly)) return code;
  Session session(wanted.desired, world, arguments, screen);
  const survey::Trust trust = survey::read_trust(wanted.desired, session.seams(), session.limits());
  screen.progress().clear_for_result();
  screen.result('\n' +
                render::certificates_text(trust.certificates, trust, screen.out_style(), arguments.verbose));
  return code;
}

/// From here an apply with --new-authority does all; what is killed before it has done so is gone on with by
/// this command, too.
ExitCode rotate(const survey::Trust& trust, Wanted& wanted, const Arguments& arguments, World& world,
                Screen& screen) {
  const Desired& desired = wanted.desired;
  const bool begins = !trust.rotates && trust.elsewhere.empty();
  if (begins && !desired.ca.is_kilns()) {
    screen.error("`[ca] mode` is " + desired.ca.mode + ": put ca.pem" +
                     (desired.ca.is_external() ? "" : " and ca.key") + " of the new authority into " +
                     desired.ca.dir + " first; a longer certificate of the same key takes only `kiln apply`",
                 "nothing was changed");
    return ExitCode::gate_closed;
  }
  if (begins && std::ranges::any_of(trust.silent, [&](const auto& node) {
        return !desired.rotate_without.contains(node.first);
      })) {
    for (const std::string& silent : told_together(trust.silent)) screen.error(silent, "");
    screen.error("who does not answer would be cut off: bring it back, or go on --without NODE",
                 "nothing was changed");
    return ExitCode::gate_closed;
  }
  wanted.desired.new_authority = true;
  if (!begins) return bring_hosts(wanted, "ca rotate", arguments, world, screen);
  engine::PendingRotation files(desired.ca, world.files, world.random, world.clock);
  World rotating = world.with_files(files);
  const ExitCode code = bring_hosts(wanted, "ca rotate", arguments, rotating, screen);
  if (const Result<bool> archived = files.finish(); !archived)
    screen.error(archived.error().text(), kept_note(desired.ca));
  else if (*archived)
    screen.talk(kept_note(desired.ca) + "; commit the new ca.pem and ca.key\n");
  return code;
}

/// `changed`: whether [ca] dir is another now.
ExitCode tell_of_folder(const Result<bool>& changed, const CaSpec& ca, Screen& screen) {
  if (!changed) {
    screen.error(changed.error().text(), "no host was changed");
    return ExitCode::failed;
  }
  screen.result(
      [&] {
        return "the authority is in " + ca.dir + (*changed ? " now\n" : " already; nothing was changed\n");
      },
      [&] { return render::json_text({{"format_version", "1.0"}, {"dir", ca.dir}, {"changed", *changed}}); });
  return ExitCode::done;
}

void audit(const char* action, const Result<bool>& changed, const Desired& desired,
           const Arguments& arguments, World& world, Screen& screen) {
  if (changed != false)
    Session(desired, world, arguments, screen)
        .audit(engine::authority_event(action, desired.cluster.name, changed ? "" : "refused"));
}

ExitCode set_authority(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  const CaSpec& ca = wanted.desired.ca;
  if (ca.mode != "provided" || world.in_terminal) {
    screen.error("write `mode = \"provided\"` in [ca], and then: cat chain.pem key.pem | kiln ca set",
                 "nothing was changed");
    return ExitCode::usage;
  }
  std::string pem(std::size_t{1} << 20, '\0');
  pem.resize(static_cast<std::size_t>(world.in.read(pem.data(), std::ssize(pem)).gcount()));
  const Result<bool> changed = engine::AuthorityStore(ca, world.files, world.random, world.clock)
                                   .set(Secret(std::move(pem)), wanted.desired);
  audit("set_custom_ca", changed, wanted.desired, arguments, world, screen);
  wanted.desired.new_authority = true;
  if (changed && arguments.auto_approve) return bring_hosts(wanted, "ca set", arguments, world, screen);
  // Nobody can be asked by what has brought the key.
  const ExitCode code = tell_of_folder(changed, ca, screen);
  if (changed == true) screen.talk("`kiln ca rotate` brings hosts to it that trust another one\n");
  return code;
}

ExitCode run_ca(const Arguments& arguments, World& world, Screen& screen) {
  std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  if (arguments.word == "set") return set_authority(*wanted, arguments, world, screen);
  if (const CaSpec& ca = wanted->desired.ca; arguments.word == "init") {
    engine::AuthorityStore store(ca, world.files, world.random, world.clock);
    const Result<bool> made = store.create({wanted->desired.cluster.name, ca.lifetime_days});
    audit("create_ca", made, wanted->desired, arguments, world, screen);
    return tell_of_folder(made, ca, screen);
  }
  Session session(wanted->desired, world, arguments, screen);
  const survey::Trust trust = survey::read_trust(wanted->desired, session.seams(), session.limits());
  return arguments.word == "show" ? show(trust, wanted->desired, screen)
                                  : rotate(trust, *wanted, arguments, world, screen);
}

}  // namespace

CommandSpec ca_command() {
  return {.name = "ca",
          .group = "Change",
          .summary = "show the certificate authority, or replace it while everything runs",
          .detail =
              "`show` tells which authority the hosts trust, and how long it is valid. `rotate` makes a\n"
              "new one: first every host trusts both, then all daemons get certificates of the new one,\n"
              "then the old one is forgotten; no daemon is restarted. Killed anywhere, the same command\n"
              "goes on. What was in `[ca] dir` is kept there, as ca.pem.kept-1 and ca.key.kept-1.\n"
              "`init` makes a self-signed one before the first apply would. `set` reads chain and key of\n"
              "your own from stdin, checks them and puts them there; with --auto-approve it applies, too.",
          .example = "kiln ca rotate",
          .takes_file = true,
          .options = {kAutoApprove,
                      {"--without", "NODE", "do not wait for this one, which is cut off then; repeatable",
                       nullptr, take_nodes<&Arguments::without>, true},
                      kLockTimeout,
                      kDiagnostics,
                      kJson,
                      kJsonInto},
          .verbs = "show|rotate|init|set",
          .run = run_ca};
}

}  // namespace kiln::cli
