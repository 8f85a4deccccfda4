#include "resources/program_copy.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "base/text.h"

namespace kiln::resources {

std::string program_copy_command(const std::string& directory) {
  return fmt::format("{0}/ld.so --library-path {0} {0}/kiln", directory);
}

std::vector<Action> program_copy_actions(const std::string& directory,
                                         std::map<std::string, std::string> digests,
                                         const TextSeen* program) {
  std::vector<Action> actions;
  for (const std::string& line : split(program == nullptr ? "" : program->text, '\n')) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < 3) continue;
    const std::string path = directory + '/' + words[1];
    if (const auto copy = digests.extract(path); copy && copy.mapped() == words[0]) continue;
    actions.emplace_back(CopyFile{path, line.substr(words[0].size() + words[1].size() + 2), words[0]});
    if (words[1] == "ld.so") actions.emplace_back(SetMode{path, 0755, "root"});
  }
  for (const auto& [path, digest] : digests)
    if (path.starts_with(directory + '/')) actions.emplace_back(RemoveFile{path});
  return actions;
}

ProgramCopy::ProgramCopy(const std::string& directory, const std::map<std::string, std::string>& digests,
                         const TextSeen* program, bool leaves_upgrade)
    : actions(program_copy_actions(directory, digests, program)) {
  const auto has = [&](const std::string& path) {
    return digests.contains(path) && !digests.at(path).empty();
  };
  const auto copies_kiln = [&](const Action& action) {
    const auto* const copy = std::get_if<CopyFile>(&action);
    return copy != nullptr && copy->path == directory + "/kiln";
  };
  is_another_build =
      has(directory + "/kiln") && has(directory + "/ld.so") && std::ranges::any_of(actions, copies_kiln);
  if (!is_another_build || !leaves_upgrade) return;
  actions.clear();
  is_another_build = false;
}

void ProgramCopy::add_seen(State& state) const {
  state[kProgramAttribute] = std::string(actions.empty() ? "current" : "differs");
  if (is_another_build) state[kBuildAttribute] = std::string("another build of kiln");
}

bool only_replaces_build(const Change& change) {
  return change.attributes.size() == 2 && change.touches(kProgramAttribute) &&
         change.touches(kBuildAttribute);
}

}  // namespace kiln::resources
