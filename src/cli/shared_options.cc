#include "cli/shared_options.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.h"
#include "cli/option_values.h"

namespace kiln::cli {
namespace {

constexpr auto kSources = std::to_array<OptionSpec>(
    {{"--local", "", "use only local files, and contact no host or remote", &Arguments::local},
     {"--live", "", "use the running deployment", &Arguments::live},
     {"--sandbox", "", "use the local sandbox, and contact no host or remote", &Arguments::sandbox}});

/// A copy that lives as long as the table of commands.
const char* lasting(const std::string& doc) {
  static std::set<std::string> docs;
  return docs.insert(doc).first->c_str();
}

}  // namespace

void add_shared_options(CommandSpec& command) {
  const std::vector<std::string> sources = split(command.sources, '|');
  for (const std::string& name : sources) {
    OptionSpec option =
        *std::ranges::find_if(kSources, [&](const auto& one) { return one.names == "--" + name; });
    if (name == sources.front()) option.doc = lasting(option.doc + std::string(" (default)"));
    command.options.push_back(option);
  }
  std::vector<std::string> formats = split(command.formats, '|');
  if (formats.empty()) return;
  formats.front() += " (default)";
  command.options.push_back({"--format", "OUTPUT", lasting("output format: " + join(formats, ", ")), nullptr,
                             take_text<&Arguments::format>});
  if (std::ranges::count(formats, "json") == 0) return;
  command.options.push_back({"--json", "", "the same as --format json", &Arguments::json});
  command.options.push_back({"--json-into", "FILE", "also write the result to FILE as JSON", nullptr,
                             take_new_file<&Arguments::json_into>});
}

const CommandSpec& command_to_run(const CommandSpec& typed, const Arguments& arguments) {
  const std::string_view name = typed.name;
  if (name == "test" && (arguments.live || arguments.sandbox)) return *find_command("verify");
  return name == "verify" && arguments.local ? *find_command("test") : typed;
}

std::string resolve_shared_options(const CommandSpec& command, Arguments& arguments) {
  std::vector<std::string> sources;
  for (const OptionSpec& source : kSources)
    if (arguments.*source.flag) sources.emplace_back(source.names);
  if (arguments.sandbox) std::erase(sources, command.beside_sandbox);
  if (sources.size() > 1) return sources[0] + " cannot be used with " + sources[1];

  const std::vector<std::string> formats = split(command.formats, '|');
  const std::string format = arguments.format.empty() && arguments.json ? "json" : arguments.format;
  if (format.empty() || formats.empty()) return "";
  if (const std::string wrong = one_of(format, formats); !wrong.empty()) return "--format: " + wrong;
  // Scripts rely on --json overriding these formats, and --diagnostics.
  constexpr auto kOverridden = std::to_array<std::string_view>({"json", "text", "markdown", "html", "sarif"});
  if (arguments.json && std::ranges::count(kOverridden, format) == 0)
    return "--json cannot be used with --format " + format;
  arguments.json = arguments.json || format == "json";
  // Where findings are the result, --format and --diagnostics choose the same thing.
  if (std::ranges::count(formats, "sarif") > 0 &&
      (arguments.json || arguments.diagnostics == render::DiagFormat::text))
    take_diagnostics(arguments, arguments.json ? "json" : format);
  return "";
}

std::string why_wrong_source(const Arguments& arguments, bool is_local, const std::string& local_form) {
  if (arguments.local && !is_local) return "--local works only with " + local_form;
  return arguments.live && is_local ? "--live cannot be used with " + local_form : "";
}

}  // namespace kiln::cli
