#include "survey/certificates.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "base/json_text.h"
#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "render/certificates.h"

namespace kiln::cli {
namespace {

using survey::CertificateInUse;
using Certificates = std::vector<CertificateInUse>;

constexpr const char* kReissue = "reissue";

/// Those that `words` name, by node or by name; an error names the first word that means none. `all` and
/// nothing are all.
Result<Certificates> choose(const Certificates& certificates, const std::vector<std::string>& words) {
  std::set<std::string> known_nodes;
  std::set<std::string> known;
  for (const CertificateInUse& certificate : certificates) {
    known_nodes.insert(certificate.status.node);
    known.insert({certificate.status.node, certificate.status.name});
  }
  std::set<std::string> nodes;
  std::set<std::string> names;
  for (const std::string& word : words) {
    if (word == "all") continue;
    if (!known.contains(word))
      return fail(ErrorCode::not_found,
                  fmt::format("`{}` is neither a certificate nor a node that has one; choose from {}", word,
                              join({known.begin(), known.end()}, ", ")));
    (known_nodes.contains(word) ? nodes : names).insert(word);
  }
  Certificates chosen;
  for (const CertificateInUse& certificate : certificates)
    if ((nodes.empty() || nodes.contains(certificate.status.node)) &&
        (names.empty() || names.contains(certificate.status.name)))
      chosen.push_back(certificate);
  if (chosen.empty())
    return fail(ErrorCode::not_found,
                fmt::format("{} {} no certificate for {}", join({nodes.begin(), nodes.end()}, ", "),
                            nodes.size() == 1 ? "has" : "have", join({names.begin(), names.end()}, ", ")));
  return chosen;
}

ExitCode show(const Certificates& chosen, const survey::Trust& trust, const Arguments& arguments,
              Screen& screen) {
  screen.progress().clear_for_result();
  screen.result(
      [&] { return render::certificates_text(chosen, trust, screen.out_style(), arguments.verbose); },
      [&] { return json_text(render::certificates_json(chosen)); });
  return std::ranges::all_of(chosen, &CertificateInUse::well) ? ExitCode::done : ExitCode::failed;
}

survey::Trust read(const Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  Session session(wanted.desired, world, arguments, screen);
  return survey::read_trust(wanted.desired, session.seams(), session.limits());
}

/// The plan is about these certificates alone, and what is shown at the end about what they have become.
ExitCode reissue(const Certificates& chosen, const std::vector<std::string>& words, Wanted& wanted,
                 const Arguments& arguments, World& world, Screen& screen) {
  std::set<std::string> nodes;
  for (const CertificateInUse& certificate : chosen) {
    if (certificate.status.node == kController) continue;
    nodes.insert(certificate.status.node);
    wanted.desired.options.reissued.insert(certificate.status.fingerprint);
  }
  if (nodes.empty())
    return screen.fail(ExitCode::usage,
                       "the CA certificate cannot be reissued: replace it with `kiln ca rotate`", kUnchanged);
  wanted.desired.options.scope.renewals = true;
  wanted.desired.options.scope.only = {nodes.begin(), nodes.end()};
  const ExitCode code = converge(wanted, "certs reissue", arguments, world, screen);
  if (arguments.json) return code;
  const survey::Trust trust = read(wanted, arguments, world, screen);
  screen.talk("\n");
  const ExitCode shown =
      show(choose(trust.certificates, words).value_or(Certificates{}), trust, arguments, screen);
  return code == ExitCode::done ? shown : code;
}

ExitCode run_certs(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  std::vector<std::string> words = arguments.words;
  const bool is_reissue = !words.empty() && words.front() == kReissue;
  if (is_reissue) words.erase(words.begin());
  words.insert(words.end(), arguments.nodes.begin(), arguments.nodes.end());
  if (is_reissue && words.empty())
    return screen.fail(ExitCode::usage,
                       "name the certificates to reissue: a node, a certificate such as ovn-northd, or `all`",
                       kUnchanged);
  const survey::Trust trust = read(wanted, arguments, world, screen);
  const Result<Certificates> chosen = choose(trust.certificates, words);
  if (!chosen) return screen.fail(ExitCode::usage, chosen.error().text(), kUnchanged);
  return is_reissue ? reissue(*chosen, words, wanted, arguments, world, screen)
                    : show(*chosen, trust, arguments, screen);
}

}  // namespace

CommandSpec certs_command() {
  return {.name = "certs",
          .group = CommandGroup::change,
          .summary = "list certificates, or reissue them",
          .detail =
              "Lists the certificates of the CA and of each daemon, with expiry and serial number. Also "
              "checks that each server presents the certificate that is on its disk. Exits with 1 "
              "if a certificate has expired, is unreadable or is not the one that the server presents.\n\n"
              "Give node names or certificate names to list only those. FILE must end in .toml or contain "
              "a slash.\n\n"
              "`kiln certs reissue` replaces the named certificates (or `all`) and their keys, even if "
              "they are not due for renewal. It restarts nothing, drops no connection and changes nothing "
              "else.",
          .example = "kiln certs reissue n2 ovn-northd",
          .takes_file = true,
          .options = {kOnlyNode, kAutoApprove, kLockTimeout, kDiagnostics},
          .sources = "live",
          .formats = "text|json",
          .words = "reissue|NODE|NAME",
          .needs_nodes = true,
          .why_no_sandbox = kWorksOnCertificates,
          .run = with_wanted<run_certs>};
}

}  // namespace kiln::cli
