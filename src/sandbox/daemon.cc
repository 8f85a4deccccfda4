#include "sandbox/daemon.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/file.h>
#include <sys/wait.h>
#include <unistd.h>

#include <sys/prctl.h>
#include <array>
#include <cerrno>
#include <csignal>
#include <optional>
#include <system_error>
#include <utility>

namespace kiln::sandbox {
namespace {

/// The daemons may create a file while the directory is being removed, so the removal is repeated.
constexpr const char* kGroupLeader = R"(trap '' HUP INT TERM
read -r word
[ "$word" != detach ] || exit 0
for attempt in 1 2 3 4 5; do rm -rf -- "$1" && break; done
kill -s KILL 0)";

std::unexpected<Error> system_failure(const std::string& doing, int number) {
  return fail(number == ENOENT ? ErrorCode::not_found : ErrorCode::failed,
              doing + ": " + std::generic_category().message(number));
}

std::vector<std::string> assignments(const Variables& variables) {
  std::vector<std::string> environment;
  for (const auto& [name, value] : variables) environment.push_back(name + '=' + value);
  return environment;
}

std::vector<char*> pointers(std::vector<std::string>& texts) {
  std::vector<char*> list;
  list.reserve(texts.size() + 1);
  for (std::string& text : texts) list.push_back(text.data());
  list.push_back(nullptr);
  return list;
}

/// The process group and the streams of a daemon.
struct Background {
  pid_t group;  ///< 0: a new one
  int input;    ///< -1: /dev/null
  int output;   ///< -1: /dev/null
};

Result<pid_t> spawn_process(std::vector<std::string> command, const Variables& variables,
                            const Background& background) {
  std::vector<std::string> environment = assignments(variables);
  posix_spawn_file_actions_t files;
  posix_spawnattr_t attributes;
  posix_spawn_file_actions_init(&files);
  posix_spawnattr_init(&attributes);
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigaddset(&signals, SIGPIPE);  // kiln ignores it
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes, static_cast<short>(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF |
                                                           POSIX_SPAWN_SETPGROUP));
  posix_spawnattr_setpgroup(&attributes, background.group);
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    const int source = stream == STDIN_FILENO ? background.input : background.output;
    if (source < 0)
      posix_spawn_file_actions_addopen(&files, stream, "/dev/null", O_RDWR, 0);
    else
      posix_spawn_file_actions_adddup2(&files, source, stream);
  }
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawn_file_actions_addchdir_np(&files, "/");
  pid_t child = 0;
  const int error = ::posix_spawnp(&child, command.front().c_str(), &files, &attributes,
                                   pointers(command).data(), pointers(environment).data());
  posix_spawn_file_actions_destroy(&files);
  posix_spawnattr_destroy(&attributes);
  if (error != 0) return system_failure("cannot start `" + command.front() + '`', error);
  return child;
}

int wait_for_exit(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

}  // namespace

Result<ProcessGroup> ProcessGroup::start(const std::string& directory) {
  std::array<int, 2> pipe{};
  if (::pipe2(pipe.data(), O_CLOEXEC) != 0) return system_failure("cannot create a pipe", errno);
  const Result<pid_t> leader = spawn_process({"/bin/sh", "-c", kGroupLeader, "kiln-sandbox", directory},
                                             {{"PATH", "/usr/bin:/bin"}}, Background{0, pipe[0], -1});
  ::close(pipe[0]);
  if (leader) return ProcessGroup(*leader, pipe[1]);
  ::close(pipe[1]);
  return std::unexpected(leader.error());
}

ProcessGroup::ProcessGroup(ProcessGroup&& other) noexcept
    : leader_(other.leader_),
      lifeline_(std::exchange(other.lifeline_, -1)),
      daemons_(std::move(other.daemons_)) {}

ProcessGroup::~ProcessGroup() {
  if (lifeline_ < 0) return;
  for (const pid_t daemon : daemons_) ::kill(daemon, SIGKILL);
  for (const pid_t daemon : daemons_) wait_for_exit(daemon);
  ::close(lifeline_);
  wait_for_exit(leader_);
}

Result<> ProcessGroup::spawn(const std::vector<std::string>& command, const Variables& variables,
                             const std::string& log) {
  const int file = ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (file < 0) return system_failure("cannot create `" + log + '`', errno);
  const Result<pid_t> daemon = ::flock(file, LOCK_EX) == 0
                                   ? spawn_process(command, variables, Background{leader_, -1, file})
                                   : system_failure("cannot lock `" + log + '`', errno);
  ::close(file);
  if (!daemon) return std::unexpected(daemon.error());
  daemons_.push_back(*daemon);
  return {};
}

Result<> ProcessGroup::detach() {
  const std::string word = "detach\n";
  if (::write(lifeline_, word.data(), word.size()) != std::ssize(word))
    return system_failure("cannot detach the sandbox", errno);
  ::close(std::exchange(lifeline_, -1));
  wait_for_exit(leader_);
  return {};
}

bool is_running(const std::string& log) {
  const int file = ::open(log.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  const bool is_locked = ::flock(file, LOCK_SH | LOCK_NB) != 0;
  ::close(file);
  return is_locked;
}

Result<int> run_in_foreground(const std::vector<std::string>& command, const Variables& variables) {
  Variables all = variables;
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const std::string text = *entry; text.contains('='))
      all.try_emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
  // env(1) searches the new PATH for the program.
  std::vector<std::string> words{"/usr/bin/env", "--"};
  words.insert(words.end(), command.begin(), command.end());
  std::vector<std::string> environment = assignments(all);
  const std::vector<char*> argv = pointers(words);
  const std::vector<char*> envp = pointers(environment);
  const pid_t parent = ::getpid();
  // posix_spawn(3) cannot make the command end when kiln is killed.
  const pid_t child = ::fork();
  if (child < 0) return system_failure("cannot start `" + command.front() + '`', errno);
  if (child == 0) {
    constexpr int kCannotRun = 127;
    static_cast<void>(::signal(SIGPIPE, SIG_DFL));  // kiln ignores it
    if (::prctl(PR_SET_PDEATHSIG, SIGTERM) == 0 && ::getppid() == parent)
      ::execve(argv.front(), argv.data(), envp.data());
    ::_exit(kCannotRun);
  }
  return wait_for_exit(child);
}

}  // namespace kiln::sandbox
