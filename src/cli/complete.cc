#include "cli/complete.h"

#include <algorithm>
#include <map>
#include <optional>

#include "base/text.h"
#include "cli/options.h"
#include "cli/session.h"
#include "config/load.h"
#include "engine/history/journal_read.h"
#include "model/service.h"
#include "model/slugs.h"
#include "planfile/saved_plan.h"
#include "render/line.h"

namespace kiln::cli {
namespace {

struct Candidate {
  std::string word;
  std::string about;
};
using Candidates = std::vector<Candidate>;

/// What the words before the one that was begun say.
struct Before {
  const CommandSpec* command = nullptr;
  const OptionSpec* open = nullptr;  ///< its value comes next
  std::size_t arguments = 0;         ///< that are no option, behind the command
  std::string file = "kiln.toml";
};

bool is_file(const std::string& word) {
  return word.ends_with(".toml") || word.find('/') != std::string::npos;
}

Before read_words(const std::vector<std::string>& words) {
  Before before;
  for (const std::string& word : words) {
    if (before.open != nullptr) {
      before.open = nullptr;
    } else if (word.starts_with('-')) {
      const OptionSpec* const option = find_option(before.command, word);
      if (option != nullptr && option->takes_value() && word.find('=') == std::string::npos)
        before.open = option;
    } else if (before.command == nullptr) {
      before.command = find_command(word);
    } else {
      ++before.arguments;
      if (is_file(word)) before.file = word;
    }
  }
  return before;
}

Candidates commands() {
  Candidates found;
  for (const CommandSpec& command : command_table()) found.push_back({command.name, command.summary});
  return found;
}

Candidates options(const CommandSpec* command) {
  Candidates found;
  const auto add = [&](const std::vector<OptionSpec>& specs) {
    for (const OptionSpec& option : specs)
      for (const std::string& name : split(option.names, ',')) found.push_back({name, option.doc});
  };
  if (command != nullptr) add(command->options);
  add(common_options());
  return found;
}

Candidates nodes(const Before& before, const World& world) {
  Candidates found;
  const config::Loaded loaded = config::load(before.file, world.files);
  if (!loaded.desired) return found;
  for (const NodeSpec* node : loaded.desired->nodes_in_file_order())
    found.push_back({node->name, node->address});
  return found;
}

Candidates daemons(const Before&, const World&) {
  Candidates found;
  for (const DaemonKind& daemon : daemon_kinds())
    found.push_back({std::string(daemon.name), std::string(daemon.service) + " service"});
  return found;
}

/// Of findings, and of the saved plans that are here.
Candidates steps(const Before&, const World& world) {
  Candidates found;
  for (const SlugPage& page : slug_pages())
    found.push_back({std::string(page.slug), std::string(page.cause)});
  for (const std::string& path : world.files.match("*.plan")) {
    const Result<std::string> text = world.files.read(path);
    const auto saved = text ? planfile::read_saved_plan(*text) : fail(text.error(), "");
    if (!saved) continue;
    for (const Change& change : saved->plan.changes)
      found.push_back({change.id.text(), path + ": " + std::string(to_string(change.verb))});
    for (const Step& step : saved->plan.steps) found.push_back({step.id, path + ": " + step.title});
  }
  return found;
}

/// Newest first.
Candidates runs(const Before& before, const World& world) {
  Candidates found;
  const config::Loaded loaded = config::load(before.file, world.files);
  if (!loaded.desired) return found;
  const Result<std::string> journal = read_journal_of(*loaded.desired, world);
  if (!journal) return found;
  for (const engine::PastRun& run : engine::read_journal(*journal).runs)
    found.insert(found.begin(), {run.run, run.at + ' ' + run.command});
  return found;
}

/// What may stand where help says `kind`: "NODE|DAEMON", or "status|break", which are words themselves.
Candidates of_kind(const std::string& kind, const Before& before, const World& world) {
  using Find = Candidates (*)(const Before&, const World&);
  static const std::map<std::string, Find> looked_up{
      {"NODE", nodes},
      {"DAEMON", daemons},
      {"STEP", steps},
      {"RUN", runs},
      {"COMMAND", [](const Before&, const World&) { return commands(); }}};
  static const std::map<std::string, std::vector<std::string>> words{
      {"WHEN", {"auto", "always", "never"}},
      {"FORM", {"text", "json", "github", "sarif"}},
      {"FORMAT", {"dot", "mermaid"}},
      {"STYLE", {"auto", "lines", "actions", "json"}},
      {"DB", {"nb", "sb"}},
      {"MODE", {"self-signed", "provided"}},
      {"SHELL", {"bash", "zsh", "fish"}}};
  Candidates found;
  for (const std::string& one : split(kind, '|')) {
    if (const auto look = looked_up.find(one); look != looked_up.end()) {
      const Candidates more = look->second(before, world);
      found.insert(found.end(), more.begin(), more.end());
    } else if (const auto fixed = words.find(one); fixed != words.end()) {
      for (const std::string& word : fixed->second) found.push_back({word, ""});
    } else if (!one.empty() && one.front() >= 'a') {
      found.push_back({one, ""});
    }
  }
  return found;
}

/// What help calls the argument that comes next, or "".
std::string argument_of(const Before& before) {
  const CommandSpec& command = *before.command;
  if (*command.words != '\0') return command.words;
  if (command.takes_run) return "RUN";
  if (before.arguments > 0) return "";
  if (command.takes_command) return "NODE";
  return command.takes_step ? "STEP" : *command.verbs != '\0' ? command.verbs : command.word;
}

Candidates candidates(const Before& before, const std::string& begun, const World& world) {
  if (before.open != nullptr && before.open->value == std::string_view("OUTPUT"))
    return of_kind(before.command->formats, before, world);
  if (before.open != nullptr) return of_kind(before.open->value, before, world);
  if (begun.starts_with('-')) return options(before.command);
  return before.command == nullptr ? commands() : of_kind(argument_of(before), before, world);
}

}  // namespace

std::string completions(const std::vector<std::string>& words, const World& world) {
  if (words.empty()) return {};
  std::string begun = words.back();
  Before before = read_words({words.begin(), words.end() - 1});
  std::string name;  // "--node=" of a word that has both
  if (const std::size_t equals = begun.find('='); begun.starts_with("--") && equals != std::string::npos) {
    before.open = find_option(before.command, begun);
    if (before.open == nullptr) return {};
    name = begun.substr(0, equals + 1);
    begun.erase(0, equals + 1);
  }
  std::string text;
  for (const Candidate& candidate : candidates(before, begun, world))
    if (candidate.word.starts_with(begun))
      text += name + candidate.word + '\t' + render::one_line(candidate.about) + '\n';
  return text;
}

}  // namespace kiln::cli
