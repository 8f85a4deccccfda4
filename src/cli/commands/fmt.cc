#include <istream>
#include <iterator>

#include "base/text.h"
#include "cli/commands/commands.h"
#include "config/syntax/layout.h"
#include "render/diag.h"

namespace kiln::cli {
namespace {

/// What became of one file.
enum class Outcome { same, different, unreadable };

std::optional<std::string> lay_out(const std::string& name, const std::string& text, Screen& screen) {
  Diags diags;
  std::optional<std::string> laid_out = config::lay_out(name, text, diags);
  if (!laid_out)
    screen.talk(
        render::render_diags(diags, {{name, std::string(without_bom(text))}}, screen.err_style().color));
  return laid_out;
}

Outcome format_input(const Arguments& arguments, World& world, Screen& screen) {
  const std::string text(std::istreambuf_iterator<char>(world.in), {});
  const auto laid_out = lay_out("<stdin>", text, screen);
  if (!laid_out) return Outcome::unreadable;
  if (!arguments.check) screen.result(*laid_out);
  if (arguments.check && *laid_out != text) screen.result("<stdin>\n");
  return *laid_out == text ? Outcome::same : Outcome::different;
}

/// The text as git checks it out with core.autocrlf=true.
std::string with_crlf(const std::string& text) {
  std::string converted;
  for (const char c : text) {
    if (c == '\n' && !converted.ends_with('\r')) converted += '\r';
    converted += c;
  }
  return converted;
}

Outcome format_file(const std::string& file, const Arguments& arguments, World& world, Screen& screen) {
  const Result<std::string> text = world.files.read(file);
  if (!text) {
    screen.error(text.error().text(), "");
    return Outcome::unreadable;
  }
  const auto laid_out = lay_out(file, *text, screen);
  if (!laid_out) return Outcome::unreadable;
  if (*laid_out == *text || with_crlf(*laid_out) == *text) return Outcome::same;
  if (!arguments.check) {
    const Result<> written = world.files.write(file, *laid_out, world.mode_of(file));
    if (!written) {
      screen.error(written.error().text(), file + " was not changed");
      return Outcome::unreadable;
    }
  }
  screen.result(file + '\n');
  return Outcome::different;
}

ExitCode run_fmt(const Arguments& arguments, World& world, Screen& screen) {
  const std::vector<std::string> files =
      arguments.files.empty() ? std::vector<std::string>{arguments.file} : arguments.files;
  ExitCode code = ExitCode::done;
  for (const std::string& file : files) {
    const Outcome outcome =
        file == "-" ? format_input(arguments, world, screen) : format_file(file, arguments, world, screen);
    if (outcome == Outcome::unreadable || (outcome == Outcome::different && arguments.check))
      code = ExitCode::invalid;
  }
  return code;
}

}  // namespace

CommandSpec fmt_command() {
  return {
      .name = "fmt",
      .group = CommandGroup::set_up,
      .summary = "format configuration files",
      .detail =
          "Normalises spaces, blank lines and quotes. Never changes the meaning, the order or the "
          "comments. Prints the names of the files that changed. A file that is not valid TOML is "
          "reported and left unchanged.\n\n"
          "If FILE is `-`, reads stdin and writes to stdout.",
      .example = "kiln fmt --check kiln.toml nodes/*.toml",
      .options = {{"--check", "", "change nothing; exit with 3 if anything would change", &Arguments::check}},
      .takes_files = true,
      .why_no_sandbox = kReadsNoDeployment,
      .run = run_fmt};
}

}  // namespace kiln::cli
