#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "cli/arguments.h"

/// Every command and option, described once: parsing, help and suggestions come from here.

namespace kiln::cli {

class Screen;
struct World;

struct OptionSpec {
  const char* names;  ///< "-q,--quiet"
  const char* value;  ///< what help calls its value, or "" for a flag
  const char* doc;
  bool Arguments::* flag = nullptr;
  /// For an option with a value: takes it, or says what is wrong with it.
  std::string (*take)(Arguments&, const std::string& value) = nullptr;
  bool repeatable = false;

  bool takes_value() const { return *value != '\0'; }
};

/// A heading in the help. The commands of `change` also need a known and trusted commit.
enum class CommandGroup { inspect, change, set_up, other };

inline constexpr const char* kWorksOnHosts = "it works on hosts, and a sandbox has none";
inline constexpr const char* kWorksOnCertificates = "a sandbox has no certificates";
inline constexpr const char* kReadsNoDeployment = "it reads no deployment";

struct CommandSpec {
  const char* name;
  CommandGroup group;
  const char* summary;      ///< one line
  const char* detail = "";  ///< the rest of its own help; empty lines separate paragraphs
  const char* example;
  bool takes_file = false;
  std::vector<OptionSpec> options = {};  ///< its own; command_table() adds those of shared_options.h
  const char* sources = "";         ///< "live|local|sandbox": each is a flag, and the first is the default
  const char* formats = "";         ///< "text|json": the values of --format, and the first is the default
  const char* beside_sandbox = "";  ///< the flag of another source that may be combined with --sandbox
  bool takes_step = false;          ///< before the file
  bool takes_run = false;           ///< after or instead of the file, told apart by its form
  const char* word = "";            ///< what help calls the only argument, if it is neither
  bool takes_files = false;
  const char* words = "";     ///< what help calls any number of words before the file, told apart by its form
  bool takes_backup = false;  ///< a folder before the file
  bool needs_database = false;    ///< --db has to be given
  const char* verbs = "";         ///< "status|break": one of them has to come before the file
  bool takes_command = false;     ///< behind `--`, and a node before the file
  bool may_take_command = false;  ///< an optional one after `--`
  bool needs_nodes = false;       ///< it works only on hosts
  const char* operands = "";      ///< "FROM TO": required arguments before the file
  bool starts_sandbox = false;    ///< with --sandbox, it needs none to be running
  /// Why the command has no --sandbox. Every command has either that option or this reason.
  const char* why_no_sandbox = "";
  ExitCode (*run)(const Arguments& arguments, World& world, Screen& screen);
};

inline constexpr std::size_t kMainCommands = 6;
/// In the order of the help: the main commands, and then the others by group.
const std::vector<CommandSpec>& command_table();
/// Options that every command has.
const std::vector<OptionSpec>& common_options();

/// What a command's exit status means, for help and manuals.
struct ExitMeaning {
  int code;
  const char* meaning;
};
const std::vector<ExitMeaning>& exit_meanings();

/// Null if there is no such command.
const CommandSpec* find_command(const std::string& name);
/// The option that `word` begins with ("-o", "--out=site.plan"), of the command if there is one, or of every
/// command; null if there is none.
const OptionSpec* find_option(const CommandSpec* command, const std::string& word);

}  // namespace kiln::cli
