#include "cli/manual.h"

#include "base/text.h"
#include "cli/commands/commands.h"

namespace kiln::cli {
namespace {

ExitCode run_completion(const Arguments& arguments, World& /*world*/, Screen& screen) {
  const std::string script = completion_script(arguments.word);
  if (script.empty())
    return screen.fail(ExitCode::usage, arguments.word.empty()
                                            ? "SHELL is missing: bash, zsh or fish"
                                            : "`" + arguments.word + "` is not one of bash, zsh, fish");
  screen.result(script);
  return ExitCode::done;
}

ExitCode run_man(const Arguments& arguments, World& /*world*/, Screen& screen) {
  if (arguments.word.empty()) {
    screen.result(man_page());
    return ExitCode::done;
  }
  const CommandSpec* const command = find_command(arguments.word);
  if (command == nullptr)
    return screen.fail(ExitCode::usage,
                       "there is no command `" + arguments.word + "`; `kiln --help` lists them");
  screen.result(man_page(*command));
  return ExitCode::done;
}

}  // namespace

CommandSpec completion_command() {
  return {.name = "completion",
          .group = CommandGroup::other,
          .summary = "print a shell completion script",
          .detail =
              "SHELL is bash, zsh or fish. The script completes commands, options, nodes, daemons, run ids "
              "and the names of error messages. For a saved plan (`*.plan`), it also completes resource ids "
              "and step ids. Completion contacts no "
              "host.",
          .example = "source <(kiln completion bash)",
          .word = "SHELL",
          .why_no_sandbox = kReadsNoDeployment,
          .run = run_completion};
}

CommandSpec man_command() {
  return {.name = "man",
          .group = CommandGroup::other,
          .summary = "print a man page",
          .detail =
              "Prints the man page of COMMAND. Without COMMAND, prints the main page, which lists the exit "
              "codes.",
          .example = "kiln man plan | man -l -",
          .word = "COMMAND",
          .why_no_sandbox = kReadsNoDeployment,
          .run = run_man};
}

}  // namespace kiln::cli
