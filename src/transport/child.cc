#include "transport/child.h"

#include <spawn.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>

namespace kiln::transport {
namespace {

std::vector<char*> environment_without(const Hidden& hidden) {
  std::vector<char*> environment;
  for (char** variable = ::environ; *variable; ++variable) {
    const std::string_view text = *variable;
    const std::string_view name = text.substr(0, text.find('='));
    if (!name.starts_with("KILN_") && std::ranges::find(hidden, name) == hidden.end())
      environment.push_back(*variable);
  }
  environment.push_back(nullptr);
  return environment;
}

}  // namespace

std::expected<pid_t, int> start_child(const std::string& program, std::vector<std::string> arguments,
                                      const Hidden& hidden, const Streams& streams) {
  std::vector<char*> words;
  for (std::string& argument : arguments) words.push_back(argument.data());
  words.push_back(nullptr);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  posix_spawn_file_actions_t actions;
  int error = ::posix_spawn_file_actions_init(&actions);
  int next = STDIN_FILENO;
  for (const int stream : streams)
    if (error == 0) error = ::posix_spawn_file_actions_adddup2(&actions, stream, next++);
  if (error == 0) error = ::posix_spawn_file_actions_addclosefrom_np(&actions, next);
  pid_t child = 0;
  if (error == 0)
    error = ::posix_spawn(&child, program.c_str(), &actions, &attributes, words.data(),
                          environment_without(hidden).data());
  ::posix_spawn_file_actions_destroy(&actions);
  ::posix_spawnattr_destroy(&attributes);
  if (error != 0) return std::unexpected(error);
  return child;
}

}  // namespace kiln::transport
