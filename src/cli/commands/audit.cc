#include "render/audit.h"

#include <algorithm>

#include "base/text.h"
#include "catalog/catalog.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/remote_options.h"
#include "cli/sandbox_target.h"
#include "cli/shared_options.h"
#include "ovsdb/database_file.h"
#include "ovsdb/leader.h"
#include "render/diag.h"
#include "render/diag_formats.h"

namespace kiln::cli {
namespace {

Result<ovsdb::DatabaseContent> read_audited_file(const std::string& path, const FileIo& files) {
  // A device may have no end, so the start of anything that is not a pipe is read first.
  const Result<std::string> start = files.read_start(path, 16, FileIo::Takes::regular_files);
  if (!start && files.is_there(path) && !path.starts_with("/dev/fd/") && path != "/dev/stdin")
    return std::unexpected(start.error());
  KILN_TRY_ASSIGN(const std::string content,
                  start && !start->starts_with("OVSDB ") ? start : files.read(path));
  Result<ovsdb::DatabaseContent> database = ovsdb::read_database_file(content);
  if (!database) return fail(ErrorCode::malformed, "cannot audit " + path + ": " + database.error().text());
  if (database->name != schema_name(Database::northbound))
    return fail(ErrorCode::malformed, "cannot audit " + path + ": it holds " + database->name +
                                          "; give the file of the northbound database, usually ovnnb_db.db");
  return database;
}

Result<ovsdb::DatabaseContent> read_audited_remote(const RemoteSpec& spec) {
  constexpr Duration kConnectTimeout{20'000};
  constexpr Duration kReadTimeout{600'000};
  const std::string name(schema_name(Database::northbound));
  // Any member will do: an audit needs a consistent copy, and not the newest one.
  std::vector<std::string> errors;
  for (const std::string& text : spec.remotes) {
    const ovsdb::Remote remote = *ovsdb::Remote::parse(text);
    const ovsdb::MemberReport member =
        ask_member(remote, {spec.private_key, spec.certificate, spec.ca_cert}, name, kConnectTimeout);
    if (!member.status || !member.status->connected) {
      errors.push_back(remote.text() + ": " +
                       (member.status ? "it is not connected to its cluster" : member.status.error().text()));
      continue;
    }
    ovsdb::TableColumns columns{{"NB_Global", {}}};
    for (const RowKind* kind : catalog::row_kinds()) columns[kind->table] = {};
    KILN_TRY_ASSIGN(ovsdb::Snapshot snapshot, member.client->read(name, columns, kReadTimeout));
    return ovsdb::DatabaseContent{name, member.status->schema_version, std::move(snapshot.tables)};
  }
  return fail(ErrorCode::unreachable, "cannot read the northbound database: " + join(errors, "; "));
}

std::string why_no_audit(const Arguments& arguments) {
  const RemoteSpec& remote = arguments.northbound;
  if (int{!remote.remotes.empty()} + int{!arguments.word.empty()} + int{arguments.sandbox} != 1)
    return "give either one database file, --northbound REMOTE or --sandbox";
  if (ovsdb::Remote::parse(arguments.word)) return "to audit a remote, write --northbound " + arguments.word;
  if (std::string why = why_wrong_source(arguments, remote.remotes.empty(), "a database file"); !why.empty())
    return why;
  if (remote.remotes.empty() && !(remote.private_key + remote.certificate + remote.ca_cert).empty())
    return "the TLS options need --northbound";
  return why_tls_files_are_missing(remote);
}

ExitCode run_audit(const Arguments& arguments, World& world, Screen& screen) {
  if (const std::string why = why_no_audit(arguments); !why.empty()) return screen.fail(ExitCode::usage, why);
  const Result<RemoteSpec> remote = northbound_to_read(arguments, world);
  if (!remote) return screen.fail(ExitCode::failed, remote.error().text());
  const bool of_file = remote->remotes.empty();
  const auto database = std::make_shared<const Result<ovsdb::DatabaseContent>>(
      of_file ? read_audited_file(arguments.word, world.files) : read_audited_remote(*remote));
  if (!*database) return screen.fail(ExitCode::failed, database->error().text());
  world.discard(database);
  network::Audit audit = network::audit((*database)->tables);
  audit.source = of_file ? arguments.word : join(remote->remotes, ",");
  audit.schema_version = (*database)->schema_version;
  const auto text = [&] {
    if (!screen.findings_for_programs()) return render::audit_text(audit, screen.out_style(), arguments.full);
    return render::render_diags(render::audit_diags(audit), {}, arguments.diagnostics, false, audit.source);
  };
  screen.result(text, [&] { return render::audit_json(audit); });
  return audit.count(Health::fail) == 0 ? ExitCode::done : ExitCode::check_failed;
}

}  // namespace

CommandSpec audit_command() {
  return {.name = "audit",
          .group = CommandGroup::inspect,
          .summary = "like `validate`, but for the rows of any northbound database",
          .detail =
              "Checks every row of a northbound database, whichever program manages it, for mistakes such as "
              "duplicate addresses, ACLs that OVN ignores or that never apply, and unused rows. It needs no "
              "configuration and writes nothing.\n\n"
              "FILE is a copy of a standalone or clustered database file. With --sandbox, it is the "
              "configuration of the sandbox. --live needs --northbound.\n\n"
              "Exits with 0 if there is no error, with 2 "
              "if there are errors, and with 1 if the database cannot be read.",
          .example = "kiln audit /var/lib/ovn/ovnnb_db.db",
          .options = {{"--northbound", "REMOTE",
                       "read this database instead of a file; separate several remotes with commas", nullptr,
                       take_northbound},
                      kPrivateKey,
                      kCertificate,
                      kCaCert,
                      {"--full", "", "list every finding and row", &Arguments::full},
                      kDiagnostics},
          .sources = "local|live|sandbox",
          .formats = "text|json|github|sarif",
          .word = "FILE",
          .run = run_audit};
}

}  // namespace kiln::cli
