#include "cli/program.h"

#include <pwd.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <system_error>

#include "cli/interrupt.h"
#include "cli/portable.h"
#include "cli/run.h"
#include "transport/ssh_transport.h"

namespace kiln::cli {
namespace {

std::string environment(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value == nullptr ? "" : value;
}

unsigned mode_of(const std::string& path) {
  struct stat status{};
  return ::stat(path.c_str(), &status) == 0 ? status.st_mode & 07777U : 0644U;
}

Duration own_cpu() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const auto ms = [](const timeval& time) { return Duration(time.tv_sec * 1000 + time.tv_usec / 1000); };
  return ms(usage.ru_utime) + ms(usage.ru_stime);
}

/// Secrets pass through this process: no core dumps and no ptrace(2) by others of the same user. A reader
/// that goes away is an error of write(2), not the end.
void harden() {
  prctl(PR_SET_DUMPABLE, 0);
  std::signal(SIGPIPE, SIG_IGN);
}

/// Freeing the rows of a large deployment one by one takes a tenth as long as planning them.
void keep_until_exit(std::shared_ptr<const void> data) {
  static auto* const kept = new std::vector<std::shared_ptr<const void>>();
  kept->push_back(std::move(data));
}

/// The folder of `path`, or the nearest one above that is there.
std::filesystem::path folder_above(const std::string& path) {
  std::error_code error;
  std::filesystem::path folder = std::filesystem::absolute(path, error).parent_path();
  while (!std::filesystem::exists(folder, error) && folder.has_relative_path()) folder = folder.parent_path();
  return folder;
}

}  // namespace

Output output_of(std::ostream& stream, int descriptor) {
  constexpr std::size_t kEnough = 1'000'000;
  if (isatty(descriptor) != 1) return {stream, false, kEnough};
  Output output{stream, true};
  winsize size{};
  if (ioctl(descriptor, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) output.width = size.ws_col;
  return output;
}

void find_home() {
  // NOLINTBEGIN(concurrency-mt-unsafe): there is one thread.
  if (!environment("HOME").empty()) return;
  const passwd* const user = getpwuid(getuid());
  if (user != nullptr && user->pw_dir != nullptr) setenv("HOME", user->pw_dir, 1);
  // NOLINTEND(concurrency-mt-unsafe)
}

Result<> may_write(const std::string& path) {
  const auto refused = [&] {
    return fail(ErrorCode::denied, "cannot write `" + path + "`: " + std::generic_category().message(errno));
  };
  if (std::filesystem::is_directory(path)) {
    errno = EISDIR;
    return refused();
  }
  std::string trial = (folder_above(path) / ".kiln-XXXXXX").string();
  const int descriptor = mkstemp(trial.data());
  if (descriptor < 0) return refused();
  const std::string block(4096, '\n');  // as much as a first file takes
  const ssize_t written = write(descriptor, block.data(), block.size());
  const Result<> result = written == static_cast<ssize_t>(block.size()) ? Result<>() : refused();
  close(descriptor);
  unlink(trial.c_str());
  return result;
}

int program(int argc, char** argv) {
  harden();
  isolate_portable_libraries();
  find_home();
  SystemFileIo files;
  const SystemClock clock;
  SystemRandom random;
  World world{.out = output_of(std::cout, STDOUT_FILENO),
              .err = output_of(std::cerr, STDERR_FILENO),
              .in = std::cin,
              .in_terminal = isatty(STDIN_FILENO) == 1,
              .wait_for_input = wait_for_input,
              .environment = environment,
              .files = files,
              .mode_of = mode_of,
              .may_write = may_write,
              .clock = clock,
              .random = random,
              .make_transport =
                  [&](const Desired& desired, transport::Signer& signer, FileIo& local_files) {
                    return transport::make_transport(desired, signer, local_files, clock, random);
                  },
              .own_cpu = own_cpu,
              .discard = keep_until_exit};
  return static_cast<int>(run(std::vector<std::string>(argv + 1, argv + argc), world));
}

}  // namespace kiln::cli
