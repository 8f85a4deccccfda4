#include <fmt/format.h>

#include <algorithm>
#include <istream>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/shared_options.h"
#include "cli/terminal.h"
#include "engine/credentials/authority_store.h"
#include "engine/credentials/pending_rotation.h"
#include "model/silence.h"
#include "render/certificates.h"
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
                         : fmt::format("{}\nSHA-256   {}\nserial    {}\nexpires   in {} days\ndirectory {}\n",
                                       authority.subject, authority.fingerprint, authority.serial,
                                       authority.days_left, desired.ca.dir);
  if (trust.rotates) text += "the rotation to this CA is unfinished: run `kiln apply` to resume\n";
  if (!trust.elsewhere.empty()) text += trust.elsewhere + '\n';
  screen.progress().clear_for_result();
  screen.result([&] { return text; },
                [&] {
                  nlohmann::json json = render::certificate_json(authority);
                  json["format_version"] = "1.0";
                  json["rotates"] = trust.rotates;
                  json["elsewhere"] = trust.elsewhere;
                  return json_text(json);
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
  const RunInput& desired = wanted.desired;
  const bool begins = !trust.rotates && trust.elsewhere.empty();
  if (begins && !desired.ca.is_kilns())
    return screen.fail(
        ExitCode::gate_closed,
        "`[ca] mode` is " + desired.ca.mode + ": put ca.pem" +
            (desired.ca.is_external() ? "" : " and ca.key") + " of the new CA into " + desired.ca.dir +
            " first. If you only renewed the CA certificate and kept its key, run `kiln apply` instead",
        kUnchanged);
  if (begins && std::ranges::any_of(trust.silent, [&](const auto& node) {
        return !desired.options.rotate_without.contains(node.first);
      })) {
    for (const std::string& silent : told_together(trust.silent)) screen.error(silent, "");
    return screen.fail(
        ExitCode::gate_closed,
        "unreachable nodes would be disconnected by the rotation: make them reachable, or skip them with "
        "--without NODE",
        kUnchanged);
  }
  wanted.desired.options.new_authority = true;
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
  if (!changed) return screen.fail(ExitCode::failed, changed.error().text(), "no host was changed");
  screen.result(
      [&] {
        return *changed ? "the CA is now in " + ca.dir + '\n'
                        : "the CA is already in " + ca.dir + "; nothing was changed\n";
      },
      [&] { return json_text({{"format_version", "1.0"}, {"dir", ca.dir}, {"changed", *changed}}); });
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
  if (ca.mode != "provided" || world.in_terminal)
    return screen.fail(ExitCode::usage,
                       "set `mode = \"provided\"` in [ca], then run: cat chain.pem key.pem | kiln ca set",
                       kUnchanged);
  std::string pem(std::size_t{1} << 20, '\0');
  pem.resize(static_cast<std::size_t>(world.in.read(pem.data(), std::ssize(pem)).gcount()));
  const Result<bool> changed = engine::AuthorityStore(ca, world.files, world.random, world.clock)
                                   .set(Secret(std::move(pem)), wanted.desired);
  audit("set_custom_ca", changed, wanted.desired, arguments, world, screen);
  wanted.desired.options.new_authority = true;
  if (changed && arguments.auto_approve) return bring_hosts(wanted, "ca set", arguments, world, screen);
  // Nobody can be asked by what has brought the key.
  const ExitCode code = tell_of_folder(changed, ca, screen);
  if (changed == true)
    screen.talk("if the hosts trust a different CA, run `kiln ca rotate` to switch them to this one\n");
  return code;
}

ExitCode run_ca(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  const bool is_local = arguments.word == "init" || (arguments.word == "set" && !arguments.auto_approve);
  if (const std::string why =
          why_wrong_source(arguments, is_local, "`init`, or `set` without --auto-approve");
      !why.empty())
    return screen.fail(ExitCode::usage, why);
  if (arguments.word == "set") return set_authority(wanted, arguments, world, screen);
  if (const CaSpec& ca = wanted.desired.ca; arguments.word == "init") {
    engine::AuthorityStore store(ca, world.files, world.random, world.clock);
    const Result<bool> made = store.create({wanted.desired.cluster.name, ca.lifetime_days});
    audit("create_ca", made, wanted.desired, arguments, world, screen);
    if (made == true) screen.talk(new_ca_reminder(ca));
    return tell_of_folder(made, ca, screen);
  }
  Session session(wanted.desired, world, arguments, screen);
  const survey::Trust trust = survey::read_trust(wanted.desired, session.seams(), session.limits());
  return arguments.word == "show" ? show(trust, wanted.desired, screen)
                                  : rotate(trust, wanted, arguments, world, screen);
}

}  // namespace

CommandSpec ca_command() {
  return {.name = "ca",
          .group = CommandGroup::change,
          .summary = "show, create or replace the certificate authority (CA)",
          .detail =
              "`show` prints the CA that the hosts trust and how long it is valid.\n\n"
              "`rotate` replaces the CA without restarting any daemon. First every host trusts both CAs, "
              "then every daemon gets a certificate from the new CA, and then the hosts stop trusting the "
              "old CA. If it is interrupted, run it again to resume. The old files stay in `[ca] dir` as "
              "ca.pem.kept-1 and ca.key.kept-1.\n\n"
              "`init` creates a self-signed CA now. Otherwise the first apply creates it.\n\n"
              "`set` reads your own certificate chain and key from stdin, checks them and stores them in "
              "`[ca] dir`. With --auto-approve, it also applies the change to the hosts.",
          .example = "kiln ca rotate",
          .takes_file = true,
          .options = {kAutoApprove,
                      {"--without", "NODE",
                       "rotate without this node, which then loses its connections; repeatable", nullptr,
                       take_nodes<&Arguments::without>, true},
                      kLockTimeout,
                      kDiagnostics},
          .sources = "live|local",
          .formats = "text|json",
          .verbs = "show|rotate|init|set",
          .needs_nodes = true,
          .why_no_sandbox = kWorksOnCertificates,
          .run = with_wanted<run_ca>};
}

}  // namespace kiln::cli
