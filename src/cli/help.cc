#include "cli/help.h"

#include <fmt/format.h>

#include <utility>

#include "base/text.h"
#include "render/line.h"

namespace kiln::cli {
namespace {

const char* heading_of(CommandGroup group) {
  switch (group) {
    case CommandGroup::inspect:
      return "Inspect";
    case CommandGroup::change:
      return "Change the deployment";
    case CommandGroup::set_up:
      return "Set up";
    case CommandGroup::other:
      break;
  }
  return "Other";
}

std::string options_text(const std::vector<OptionSpec>& options) {
  std::string text;
  for (const OptionSpec& option : options) {
    const std::vector<std::string> names = split(option.names, ',');
    std::string shown = names.size() == 1 ? "    " + names.front() : join(names, ", ");
    if (*option.value != '\0') shown += ' ' + std::string(option.value);
    if (shown.size() > 23) text += "  " + std::exchange(shown, "") + '\n';
    text += render::hanging(fmt::format("  {:<23} ", shown), option.doc, {});
  }
  return text;
}

}  // namespace

std::string usage_of(const CommandSpec& command) {
  const std::string files = command.takes_files        ? " [FILE…]"
                            : command.takes_command    ? " -- COMMAND…"
                            : command.may_take_command ? " [-- COMMAND…]"
                                                       : "";
  const std::string word = *command.word == '\0' ? "" : " [" + std::string(command.word) + ']';
  const std::string first = command.takes_step          ? " RESOURCE|STEP|SLUG"
                            : command.takes_backup      ? " DIR"
                            : command.takes_command     ? " NODE"
                            : *command.verbs != '\0'    ? ' ' + std::string(command.verbs)
                            : *command.operands != '\0' ? ' ' + std::string(command.operands)
                                                        : "";
  const std::string words = *command.words == '\0' ? "" : " [" + std::string(command.words) + "…]";
  return fmt::format("kiln {} [options]{}{}{}{}{}", command.name, first, words,
                     command.takes_file ? " [FILE]" : "", command.takes_run ? " [RUN]" : "", word + files);
}

std::string help_text() {
  std::string text =
      "kiln: deploy and maintain OVN from a TOML configuration\n\n"
      "usage: kiln COMMAND [options] [FILE]\n";
  std::string group;
  std::size_t listed = 0;
  for (const CommandSpec& command : command_table()) {
    const char* const heading = listed++ < kMainCommands ? "Main commands" : heading_of(command.group);
    if (std::exchange(group, heading) != heading) text += fmt::format("\n{}:\n", heading);
    text += render::hanging(fmt::format("  {:<10} ", command.name), command.summary, {});
  }
  text += "\nGlobal options:\n" + options_text(common_options());
  return text +
         "\nFILE is the configuration (default: kiln.toml in the current directory).\n"
         "Choose what a command reads with --local, --live or --sandbox, and its output\n"
         "with --format or --json.\n"
         "Run `kiln COMMAND --help` for details. `man kiln` lists the exit codes.\n\n"
         "Example: kiln plan site.toml && kiln apply site.toml\n";
}

std::string help_text(const CommandSpec& command) {
  std::string text =
      fmt::format("kiln {}: {}\n\nusage: {}\n", command.name, command.summary, usage_of(command));
  for (const std::string& paragraph : split(command.detail, '\n'))
    if (!paragraph.empty()) text += '\n' + render::hanging("", paragraph, {});
  if (!command.options.empty()) text += "\nOptions:\n" + options_text(command.options);
  text += "\nGlobal options:\n" + options_text(common_options());
  return text + fmt::format("\nExample: {}\n", command.example);
}

}  // namespace kiln::cli
