#include "cli/run.h"

#include <ostream>

#include "base/text.h"
#include "cli/arguments.h"
#include "cli/complete.h"
#include "cli/options.h"
#include "cli/sandbox_target.h"
#include "cli/screen.h"
#include "render/error_json.h"

namespace kiln::cli {
namespace {

/// For a command line that could not be parsed.
bool asks_for_json(const std::vector<std::string>& words) {
  const std::string line = ' ' + join(words, " ") + ' ';
  return line.contains(" --json ") || line.contains(" --format json ") || line.contains(" --format=json ");
}

}  // namespace

ExitCode run(const std::vector<std::string>& words, World& world) {
  if (!words.empty() && words.front() == kCompleteCommand) {
    world.out.stream << completions({words.begin() + 1, words.end()}, world) << std::flush;
    return ExitCode::done;
  }
  const auto parsed = parse_arguments(words);
  if (const auto* answer = std::get_if<Answer>(&parsed)) {
    (answer->on_stderr ? world.err : world.out).stream << answer->text << std::flush;
    if (answer->on_stderr && asks_for_json(words))
      world.out.stream << render::error_json(
                              {static_cast<int>(answer->code), std::string(trim(answer->text)), "", {}})
                       << std::flush;
    return answer->code;
  }
  const auto& arguments = std::get<Arguments>(parsed);
  Screen screen(world, arguments);
  const CommandSpec& spec = *find_command(arguments.command);
  const auto command = spec.run;
  const ExitCode code =
      screen.end(arguments.sandbox && !spec.starts_sandbox ? run_on_sandbox(command, arguments, world, screen)
                                                           : command(arguments, world, screen));
  if (world.out.stream.good()) return code;
  screen.error("the result could not be written to stdout", "");  // a full disk, a closed pipe
  return code == ExitCode::done ? ExitCode::failed : code;
}

}  // namespace kiln::cli
