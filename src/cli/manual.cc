#include "cli/manual.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <vector>

#include "base/text.h"
#include "cli/help.h"

namespace kiln::cli {
namespace {

/// Text in roff: backslashes and hyphens are literal, and no line begins with a request.
std::string roff(std::string_view text) {
  std::string safe;
  for (const char c : text) {
    if (c == '\\')
      safe += "\\e";
    else if (c == '-')
      safe += "\\-";
    else if ((c == '.' || c == '\'') && (safe.empty() || safe.back() == '\n'))
      safe += std::string("\\&") + c;
    else
      safe += c;
  }
  return safe;
}

std::string upper(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return std::toupper(c); });
  return text;
}

std::string header(const std::string& name, std::string_view summary) {
  return fmt::format(".TH {} 1 \"\" kiln\n.SH NAME\n{} \\- {}\n", upper(name), roff(name), roff(summary));
}

std::string options_in_roff(const std::vector<OptionSpec>& options) {
  std::string text;
  for (const OptionSpec& option : options) {
    const std::string value = *option.value == '\0' ? "" : fmt::format(" \\fI{}\\fR", roff(option.value));
    text += fmt::format(".TP\n\\fB{}\\fR{}\n{}\n", roff(join(split(option.names, ','), ", ")), value,
                        roff(option.doc));
  }
  return text;
}

std::string exit_codes_in_roff() {
  std::string text = ".SH EXIT STATUS\n";
  for (const ExitMeaning& exit : exit_meanings())
    text += fmt::format(".TP\n.B {}\n{}\n", exit.code, roff(exit.meaning));
  return text;
}

std::string options_in_markdown(const std::vector<OptionSpec>& options) {
  std::string text = "| Option | Description |\n|---|---|\n";
  for (const OptionSpec& option : options) {
    const std::string value = *option.value == '\0' ? "" : std::string(" ") + option.value;
    text += fmt::format("| `{}{}` | {} |\n", join(split(option.names, ','), "`, `"), value, option.doc);
  }
  return text;
}

std::string command_table_in_markdown() {
  std::string text = "| Command | Description |\n|---|---|\n";
  for (const CommandSpec& command : command_table())
    text += fmt::format("| [`kiln {0}`](#kiln-{0}) | {1} |\n", command.name, command.summary);
  return text;
}

std::string shared_options_in_markdown() {
  std::string text;
  for (const char* const option : {"--local", "--live", "--sandbox", "--json"}) {
    std::vector<std::string> names;
    for (const CommandSpec& command : command_table())
      if (find_option(&command, option) != nullptr) names.push_back(fmt::format("`{}`", command.name));
    text += fmt::format("- These commands accept `{}`: {}.\n", option, join(names, ", "));
  }
  return text +
         "\nA command with `--json` also accepts `--format json`, `--format text` and `--json-into`. "
         "The JSON on stdout is the result, or [the error](../guides/pipelines.md#output).\n";
}

std::string capitalised(const std::string& text) {
  return upper(text.substr(0, 1)) + text.substr(1);
}

}  // namespace

std::string man_page() {
  std::string text = header("kiln", "deploy and maintain OVN from a TOML configuration");
  text += ".SH SYNOPSIS\n.B kiln\n\\fICOMMAND\\fR [options] [\\fIFILE\\fR]\n.SH COMMANDS\n";
  for (const CommandSpec& command : command_table())
    text += fmt::format(".TP\n\\fBkiln\\-{}\\fR(1)\n{}\n", command.name, roff(command.summary));
  return text + ".SH GLOBAL OPTIONS\n" + options_in_roff(common_options()) + exit_codes_in_roff();
}

std::string man_page(const CommandSpec& command) {
  std::string text = header("kiln-" + std::string(command.name), command.summary);
  text += fmt::format(".SH SYNOPSIS\n{}\n", roff(usage_of(command)));
  if (*command.detail != '\0') text += fmt::format(".SH DESCRIPTION\n{}\n", roff(command.detail));
  text += ".SH OPTIONS\n" + options_in_roff(command.options) + options_in_roff(common_options());
  text += fmt::format(".SH EXAMPLES\n.nf\n{}\n.fi\n", roff(command.example));
  return text + ".SH SEE ALSO\n.BR kiln (1)\nlists the exit codes.\n";
}

std::string commands_reference() {
  std::string text =
      "# Commands\n\n<!-- Generated from src/cli/commands. Do not edit. -->\n\n" +
      command_table_in_markdown() +
      "\nFILE is the configuration (default: `kiln.toml` in the current directory). Results go to stdout. "
      "Progress, prompts and errors go to stderr.\n\n" +
      shared_options_in_markdown() + "\n## Exit codes\n\n| Code | Meaning |\n|---|---|\n";
  for (const ExitMeaning& exit : exit_meanings())
    text += fmt::format("| {} | {} |\n", exit.code, exit.meaning);
  text += "\n`kiln exec` exits with the code of the remote command instead.\n\n## Global options\n\n" +
          options_in_markdown(common_options());
  for (const CommandSpec& command : command_table()) {
    text += fmt::format("\n## kiln {}\n\n{}.\n\n```text\n{}\n```\n", command.name,
                        capitalised(command.summary), usage_of(command));
    if (*command.detail != '\0') text += fmt::format("\n{}\n", command.detail);
    if (!command.options.empty()) text += '\n' + options_in_markdown(command.options);
    text += fmt::format("\nExample: `{}`\n", command.example);
  }
  return text;
}

}  // namespace kiln::cli
