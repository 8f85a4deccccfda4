#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cli/exit_code.h"
#include "cli/init_answers.h"
#include "model/database.h"
#include "model/defaults.h"
#include "model/spec.h"
#include "render/diag_formats.h"
#include "render/plan_markdown.h"
#include "render/style.h"

namespace kiln::cli {

struct ProviderArguments {
  std::string user;
  std::string name = "kiln";  ///< in the engine
  std::string engine;
  std::string engine_user;
  std::string engine_ca;
  SecretReference engine_password;
};

struct DropsArguments {
  std::vector<std::string> ports;
  std::vector<std::string> groups;
  std::vector<std::string> rules;
  std::vector<std::string> addresses;
  std::vector<std::string> logs;  ///< local files to read instead of the nodes
};

struct VifArguments {
  std::string mac;
  std::string vm_id;
};

/// The command line, understood.
struct Arguments {
  std::string command;  ///< its name
  std::string file = "kiln.toml";
  std::vector<std::string> files;                   ///< of a command that takes several; if none, `file`
  std::string step;                                 ///< to explain; or a finding's slug
  std::string word;                                 ///< the shell of completion, the command of man
  std::string out;                                  ///< where plan saves what it made, or ""
  std::string json_into;                            ///< where the result goes as JSON, or ""
  std::string metrics_file;                         ///< where doctor writes its metrics, or ""
  std::size_t most_bytes = render::kMarkdownBytes;  ///< of Markdown
  std::string format;                               ///< of --format, or ""
  std::string graph;                                ///< "dot", "mermaid" or ""
  std::string router;                               ///< graph: the one to draw, or ""
  std::string revision;                     ///< of git: the files are read as they are there, if not ""
  int defaults_version = kCurrentDefaults;  ///< that the files are expanded with
  std::string allowed_signers;              ///< beside those of [git], or ""
  std::string run;                          ///< of the journal: the first digits of its id, or "" for all
  std::string cluster;                      ///< to destroy or restore, said by its name
  std::string backup;                       ///< to restore: its folder
  std::string folder = "backups";           ///< where backups are made
  std::optional<Database> database;         ///< the one that is meant, or all
  std::vector<std::string> nodes;           ///< plan and apply are about these only; if none, all
  std::vector<std::string> excluded;        ///< and about none of these
  bool renewals = false;                    ///< and about nothing but certificates that are renewed
  std::vector<std::string> forgotten;       ///< of recover: ids of servers that are of no node
  std::string survivor;                     ///< of backup: the node whose file is copied, or ""
  InitAnswers init;                         ///< of import too: the hosts are its nodes
  std::string from;                         ///< of import: "microovn", or "" for hosts
  std::string tree;                         ///< of import: the folder with what was recorded
  std::vector<std::string> words;           ///< of logs: nodes and daemons
  std::string since;                        ///< of logs a time, as it was written; of plan a commit
  std::vector<std::string> remote;          ///< of exec: the command
  std::size_t lines = 0;                    ///< of logs; 0: not said
  std::size_t newest = 20;
  std::size_t keep = 0;  ///< of backup; 0: all
  std::string age_file;  ///< of backup its recipients, of restore an identity; or ""
  bool drill = false;
  std::size_t allow_delete = 0;  ///< so many deletions are meant
  std::string reason;            ///< why a lease is broken
  int lock_timeout_s = 0;        ///< how long another run is waited for
  int host_timeout_s = 30;       ///< how long `history` waits for a central node
  render::DiagFormat diagnostics = render::DiagFormat::text;
  render::ColorChoice color = render::ColorChoice::automatic;
  std::string progress;  ///< "" where it is not said
  std::size_t parallelism = 16;
  bool quiet = false;
  bool verbose = false;
  bool full = false;  ///< plan, show, apply: no list of changes is cut
  bool json = false;
  bool detailed_exitcode = false;
  bool auto_approve = false;
  bool purge = false;
  std::vector<std::string> empty_includes;   ///< patterns that are meant to match no file
  std::vector<std::string> convert_without;  ///< apply: nodes that an upgrade leaves behind
  std::vector<std::string> without;          ///< ca: nodes that are not waited for
  bool new_authority = false;                ///< apply: what hosts trust is replaced
  bool new_database = false;                 ///< apply: one that is lost for good is made anew
  std::string on_failed_check;               ///< overrides the key in [safety]
  std::vector<std::string> allowed_losses;   ///< patterns for subjects
  bool allow_older = false;                  ///< apply: a newer commit has been applied, and that is known
  bool require_clean = false;                ///< the files are as they are in the commit
  bool check = false;                        ///< fmt, provider sync: change nothing
  bool force = false;                        ///< init: replace the file
  bool network = false;                      ///< init: write a logical network without nodes
  bool follow = false;
  bool local = false;                 ///< --local was given
  bool sandbox = false;               ///< use the sandbox instead of the configured hosts or remotes
  std::string release;                ///< sandbox: the OVN release, or ""
  RemoteSpec northbound;              ///< import: the database to read, with paths as they were typed
  std::vector<std::string> operands;  ///< one for each word of CommandSpec::operands
  std::vector<std::string> down;      ///< test, trace: nodes whose chassis is stopped
  std::vector<std::string> checks;    ///< test: patterns for the names of the checks to run
  bool ipv4 = false;                  ///< trace
  bool ipv6 = false;                  ///< trace
  bool exhaustive = false;            ///< test: no probe stands for others that end at the same place
  std::string junit;                  ///< test: where the JUnit report goes, or ""
  bool live = false;                  ///< --live was given
  bool reachability = false;          ///< plan: list the traffic that changes
  bool no_reachability = false;       ///< report: leave out the matrix
  std::vector<std::string> listen;    ///< serve: overrides [provider], as do the next two unless empty
  std::string auth;
  std::string compat;
  std::string networks;  ///< serve: a file that replaces what the configuration says about its networks
  DropsArguments drops;
  ProviderArguments provider;
  bool clouds_yaml = false;  ///< provider env
  bool show_password = false;
  VifArguments vif;
  bool vdsm = false;      ///< vif: run as a hook of vdsm
  bool with_api = false;  ///< import: include the objects of the network provider
  bool pin = false;       ///< ports: write the pins file
  bool help = false;
};

/// There is nothing to run: a text for stdout (help that was asked for) or stderr, and the exit code.
struct Answer {
  std::string text;
  bool on_stderr = false;
  ExitCode code = ExitCode::done;
};

/// `words`: the command line without the program's name. What users of other tools write is understood:
/// `--version`, `help plan`, and long options with one hyphen.
std::variant<Arguments, Answer> parse_arguments(const std::vector<std::string>& words);

}  // namespace kiln::cli
