#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "transport/child.h"

namespace kiln::transport {

/// How a child process ended.
struct Ended {
  int exit_code = 0;  ///< 128 + signal if it was killed
  std::string output;
  std::string errors;
};

/// Runs a program to its end, in a process group of its own: no shell, `input` on its stdin. timed_out: it
/// was killed. failed: so it was, as it said more than 128 MiB. not_found: no such program. The caller
/// ignores SIGPIPE.
Result<Ended> run_process(const std::vector<std::string>& arguments, const std::string& input,
                          Duration timeout, const Hidden& hidden = {});

/// Why a shell that has just been started has failed: one of its outputs leads elsewhere.
inline constexpr const char* kHalfHeard = "only one of the shell's stdout and stderr reaches kiln";

/// How long a script may take, in total and without any output. A plain duration limits only the total.
struct Timeouts {
  Timeouts(Duration limit) : total(limit), idle(limit) {}
  Timeouts(Duration total_limit, Duration idle_limit) : total(total_limit), idle(idle_limit) {}

  Duration total;
  Duration idle;
};

/// A program that leads to a shell on its stdin (sh -s, here or at the other end of ssh) and runs one script
/// after the other. What was said before the first, as by a login's start-up files, is no script's answer.
/// Killed and reaped when it goes. One thread at a time.
///
/// What it runs ends with it, and with the connection to it: only a script that nobody may give up on
/// (`given_up` is null) goes on then, for 15 minutes at most.
///
/// Errors of its scripts leave it dead. timed_out: it was killed, because the time was up or `given_up` was
/// set (null: never). failed: so it was, as it said more than 128 MiB. unreachable: it has ended by itself,
/// with these last words.
class Shell {
 public:
  static Result<std::unique_ptr<Shell>> start(const std::vector<std::string>& arguments,
                                              const Hidden& hidden = {});
  virtual ~Shell() = default;

  /// What it says before it runs scripts; waits for that if nobody has yet.
  virtual Result<std::string> greeting(Duration timeout, const std::atomic<bool>* given_up = nullptr) = 0;
  /// Runs a script in a subshell, its stdin /dev/null; the shell has read all of it before it does anything.
  virtual Result<Ended> run(const std::string& script, Timeouts timeouts,
                            const std::atomic<bool>* given_up = nullptr) = 0;
  /// The same of a script that prints a line with a number, and then at most as many bytes: these go to the
  /// descriptor as they come, and none to Ended::output.
  virtual Result<Ended> run_into(const std::string& script, int output_descriptor, Duration timeout) = 0;
  /// Its last script, which sets "$@": this command takes the shell's place. Returns our end of the socket
  /// that is its stdin and stdout; the caller closes it.
  virtual Result<int> hand_over(const std::string& script, Duration timeout) = 0;

  /// Whether it takes another script, as far as is known here.
  virtual bool alive() = 0;
  /// Kills it, and waits for nothing: of many that are to go, none waits for the one before it.
  virtual void hang_up() = 0;
};

}  // namespace kiln::transport
