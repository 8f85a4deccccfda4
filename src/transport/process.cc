#include "transport/process.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/readable_pipe.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/writable_pipe.hpp>
#include <boost/asio/write.hpp>
#include <boost/process/v2/process.hpp>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <system_error>
#include <utility>

#include "base/number.h"
#include "base/text.h"
#include "base/write_all.h"
#include "transport/shell.h"

namespace kiln::transport {
namespace {

namespace asio = boost::asio;
namespace process = boost::process::v2;

/// A descriptor that closes itself.
class Descriptor {
 public:
  explicit Descriptor(int fd) : fd_(fd) {}
  ~Descriptor() { reset(); }
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  int get() const { return fd_; }
  int release() { return std::exchange(fd_, -1); }
  void reset(int fd = -1) {
    if (fd_ >= 0) ::close(fd_);
    fd_ = fd;
  }

 private:
  int fd_;
};

Result<std::string> program_path(const std::string& name) {
  if (name.find('/') != std::string::npos) return name;
  const char* const path = std::getenv("PATH");
  for (const std::string& folder :
       split(path ? path : "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin", ':')) {
    std::string candidate = (folder.empty() ? "." : folder) + '/' + name;
    if (::access(candidate.c_str(), X_OK) == 0) return candidate;
  }
  return fail(ErrorCode::not_found, "the program `" + name + "` was not found on the local machine");
}

std::unexpected<Error> cannot_start(const std::string& name, const std::exception& error) {
  const auto* const refused = dynamic_cast<const boost::system::system_error*>(&error);
  const bool missing = refused && refused->code() == boost::system::errc::no_such_file_or_directory;
  return fail(missing ? ErrorCode::not_found : ErrorCode::failed,
              "cannot start `" + name + "`: " + (refused ? refused->code().message() : error.what()));
}

int exit_code_of(int native) {
  return WIFEXITED(native) ? WEXITSTATUS(native) : 128 + WTERMSIG(native);
}

/// Whoever says more says it for ever.
constexpr std::size_t kMostOutput = std::size_t{128} << 20;
constexpr std::size_t kMostErrors = std::size_t{4} << 20;

Error too_much(std::size_t most) {
  return {ErrorCode::failed, "the response is larger than " + std::to_string(most >> 20) + " MiB"};
}

/// Boost's launchers fork: all of a large process, or by vfork(2) in a way that other threads do not live
/// through.
process::process spawn(asio::io_context& context, const std::string& program,
                       const std::vector<std::string>& arguments, const Hidden& hidden,
                       const Streams& streams) {
  const std::expected<pid_t, int> child = start_child(program, arguments, hidden, streams);
  if (!child) throw boost::system::system_error(child.error(), boost::system::system_category());
  return process::process(context.get_executor(), *child);
}

struct Pipe {
  Descriptor read{-1};
  Descriptor write{-1};
};

/// Both ends close on exec, so that only the child they are for gets one.
bool open_pipe(Pipe& pipe) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return false;
  pipe.read.reset(ends[0]);
  pipe.write.reset(ends[1]);
  return true;
}

std::unexpected<Error> no_pipe() {
  return fail(ErrorCode::failed, "cannot create a pipe: " + std::generic_category().message(errno));
}

Error late(const std::string& name, Duration timeout) {
  return {ErrorCode::timed_out,
          '`' + name + "` did not finish within " + std::to_string(timeout.count()) + " ms"};
}

/// Waits for a child's end, and for the end of what it says, until the time is up.
class Wait {
 public:
  Wait(asio::io_context& context, process::process& child, Duration timeout)
      : context_(context), child_(child), timer_(context, timeout), timeout_(timeout) {}

  void collect(asio::readable_pipe& pipe, std::string& text, std::size_t most) {
    ++pending_;
    asio::async_read(pipe, asio::dynamic_buffer(text, most), [this, most](const auto& error, std::size_t) {
      if (!error) return give_up(too_much(most));  // there is more than `text` may hold
      one_less();
    });
  }

  /// An error: the child was killed. What a child leaves behind may hold our pipes open: it is not waited
  /// for.
  Result<int> run(const std::string& name) {
    timer_.async_wait([this, &name](const auto& error) {
      if (error) return;
      if (ended_) return context_.stop();
      give_up(late(name, timeout_));
    });
    ++pending_;
    child_.async_wait([this](const auto&, int) {
      ended_ = true;
      if (why_) return context_.stop();
      one_less();
    });
    context_.run();
    if (why_) return std::unexpected(*why_);
    return exit_code_of(child_.native_exit_code());
  }

 private:
  void one_less() {
    if (--pending_ == 0) timer_.cancel();
  }
  void give_up(Error why) {
    if (!why_) why_ = std::move(why);
    if (ended_) return context_.stop();
    boost::system::error_code ignored;
    child_.terminate(ignored);
  }

  asio::io_context& context_;
  process::process& child_;
  asio::steady_timer timer_;
  Duration timeout_;
  int pending_ = 0;
  bool ended_ = false;
  std::optional<Error> why_;
};

/// A shell's first marks are written one after the other.
constexpr Duration kApart{3000};

/// A start-up file may read a line of what is meant for the shell.
constexpr const char* kForOthers = "\n";

/// Between two looks whether somebody has given up.
constexpr Duration kAskAgain{100};

/// What no output has by chance.
std::string new_mark() {
  std::random_device device;
  std::string mark = "kiln";
  for (int i = 0; i < 4; ++i) mark += '-' + std::to_string(device());
  return mark;
}

/// Takes what a shell says, as it comes: true once it has all that it waits for.
using Take = std::function<Result<bool>(std::string_view bytes)>;

/// Everything up to `last`, and with it.
Take up_to(std::string last, std::string& text, std::size_t most) {
  return [last = std::move(last), &text, most](std::string_view bytes) -> Result<bool> {
    if (text.size() + bytes.size() > most) return std::unexpected(too_much(most));
    const std::size_t from = text.size() - std::min(text.size(), last.size());
    text += bytes;
    return text.find(last, from) != std::string::npos;
  };
}

/// A line with a number, and at most as many bytes, which go to a descriptor; then, in `text`, the line that
/// ends in `last`, which no byte before it is taken for.
class Pour {
 public:
  Pour(int descriptor, std::string last, std::string& text)
      : descriptor_(descriptor), last_(std::move(last)), text_(text) {}

  Result<bool> operator()(std::string_view bytes) {
    held_ += bytes;
    if (!left_ && !take_number()) return false;
    const std::size_t last = held_.find(last_);
    const bool ends = last != std::string::npos;
    const std::size_t ours = ends ? held_.rfind('\n', last) : held_.size() - std::min(held_.size(), tail());
    if (ours == std::string::npos || ours > *left_)
      return fail(ErrorCode::failed, "the host sent more data than it announced");
    if (!write_all(descriptor_, std::string_view(held_).substr(0, ours)))
      return fail(ErrorCode::failed, "cannot write the received data on the local machine: " +
                                         std::generic_category().message(errno));
    *left_ -= ours;
    held_.erase(0, ours);
    if (ends) text_ = std::move(held_);
    return ends;
  }

 private:
  /// A newline and an exit code may stand before `last_`.
  std::size_t tail() const { return last_.size() + 4; }

  /// A script that fails before it has said the number says none: then nothing is to come.
  bool take_number() {
    const std::size_t end = held_.find('\n');
    if (end == std::string::npos && held_.size() < tail()) return false;
    const auto number = number_in<std::size_t>(std::string_view(held_).substr(0, end));
    left_ = number.value_or(0);
    if (number) held_.erase(0, end + 1);
    return true;
  }

  int descriptor_;
  std::string last_;
  std::string& text_;
  std::string held_;
  std::optional<std::size_t> left_;
};

/// So long a script goes on that may not be cut: apt-get waits for others, and for slow mirrors.
constexpr int kLongest_s = 900;

/// Its descriptors stay open from script to script; after each, both outputs have a line with the mark.
class RunningShell : public Shell {
  using Protocol = asio::local::stream_protocol;

  /// One script: outlives it, as handlers may come later.
  struct Turn {
    std::string input;
    Ended ended;
    int reading = 2;
    bool lost = false;
    bool late = false;
    bool received = false;         ///< output has arrived since the timer was started
    bool goes_on = false;          ///< without us, too
    std::optional<Error> refused;  ///< why no more of it is read
    bool whole() const { return reading == 0 && !lost; }
  };

 public:
  RunningShell(const std::string& program, const std::vector<std::string>& arguments, const Hidden& hidden,
               Descriptor& ours, const Descriptor& theirs, Pipe& errors)
      : name_(arguments.front()),
        socket_(context_, Protocol(), ours.release()),
        errors_(context_, errors.read.release()),
        child_(
            spawn(context_, program, arguments, hidden, {theirs.get(), theirs.get(), errors.write.get()})) {
    child_.async_wait([this](const auto&, int) { ended_ = true; });
  }
  ~RunningShell() override { end(); }

  Result<std::string> greeting(Duration timeout, const std::atomic<bool>* given_up) override {
    if (!greeting_) {
      const auto turn = std::make_shared<Turn>();
      turn->input = std::string(kForOthers) + shell::environment + shell::farewell + marks("0");
      KILN_TRY_ASSIGN(Ended first, answer(turn, {}, timeout, given_up));
      greeting_ = std::move(first.output);
    }
    return *greeting_;
  }

  Result<Ended> run(const std::string& script, Timeouts timeouts,
                    const std::atomic<bool>* given_up) override {
    if (!greeting_) KILN_TRY(greeting(timeouts.idle, given_up));
    return run_next(script, {}, timeouts, given_up);
  }

  Result<Ended> run_into(const std::string& script, int output_descriptor, Duration timeout) override {
    if (!greeting_) KILN_TRY(greeting(timeout, nullptr));
    return run_next(script, output_descriptor, timeout, nullptr);
  }

  Result<int> hand_over(const std::string& script, Duration timeout) override {
    const auto turn = std::make_shared<Turn>();
    // The shell has read all of it when it says the mark, and takes nothing of what is sent then.
    turn->input = std::string(kForOthers) + "{\n" + script + "\nprintf '\\n%s\\n' " + mark_ +
                  "\nprintf '\\n%s\\n' " + mark_ + " >&2\nexec \"$@\" 2>/dev/null\n}\n";
    KILN_TRY(converse(turn, up_to('\n' + mark_ + '\n', turn->ended.output, kMostOutput), timeout, nullptr));
    boost::system::error_code error;
    socket_.native_non_blocking(false, error);
    const int descriptor = error ? -1 : socket_.release(error);
    if (error) return fail(ErrorCode::failed, "cannot hand over a connection: " + error.message());
    return descriptor;
  }

  bool alive() override {
    context_.restart();
    context_.poll();
    return !ended_;
  }

  void hang_up() override {
    if (!ended_) kill_group();
  }

 private:
  Result<Ended> run_next(const std::string& script, std::optional<int> output_descriptor, Timeouts timeouts,
                         const std::atomic<bool>* given_up) {
    const auto turn = std::make_shared<Turn>();
    turn->goes_on = !given_up && !output_descriptor;
    // Beside the shell, which reads on, and so sees the end of its stdin. What it had begun before has ended.
    turn->input = "wait\nkiln_left=" + std::to_string(turn->goes_on ? kLongest_s : 0) +
                  "\n{ trap : TERM\n(\n" + script + "\n) </dev/null\n" + marks("$?") + "} &\n";
    return answer(turn, output_descriptor, timeouts, given_up);
  }

  /// What the shell prints on both outputs at a script's end.
  std::string marks(const std::string& code) const {
    return "printf '\\n%d %s\\n' " + code + ' ' + mark_ + "\nprintf '\\n%s\\n' " + mark_ + " >&2\n";
  }

  Result<Ended> answer(const std::shared_ptr<Turn>& turn, std::optional<int> output_descriptor,
                       Timeouts timeouts, const std::atomic<bool>* given_up) {
    const std::string last = ' ' + mark_ + '\n';
    std::string& output = turn->ended.output;
    const Result<> whole = converse(
        turn,
        output_descriptor ? Take(Pour(*output_descriptor, last, output)) : up_to(last, output, kMostOutput),
        timeouts, given_up);
    if (whole) return parted(std::move(turn->ended));
    // A login that is refused says so to people: nologin(8), on its output.
    if (greeting_ || output.empty() || whole.error().code() != ErrorCode::unreachable)
      return std::unexpected(whole.error());
    return fail(ErrorCode::unreachable, turn->ended.errors + '\n' + output);
  }

  /// Sends the turn's input, and reads until `output` has all, and the errors have their mark.
  Result<> converse(const std::shared_ptr<Turn>& turn, Take output, Timeouts timeouts,
                    const std::atomic<bool>* given_up) {
    const auto deadline = asio::steady_timer::clock_type::now() + timeouts.total;
    asio::steady_timer timer(context_);
    const auto restart_timer = [&] {
      timer.expires_at(std::min(deadline, asio::steady_timer::clock_type::now() + timeouts.idle));
      timer.async_wait([turn](const auto& error) { turn->late |= !error; });
    };
    restart_timer();
    read(socket_, output_chunk_, turn, std::move(output));
    read(errors_, errors_chunk_, turn, up_to('\n' + mark_ + '\n', turn->ended.errors, kMostErrors));
    asio::async_write(socket_, asio::buffer(turn->input), [turn](const auto&, std::size_t) {});
    context_.restart();
    asio::steady_timer apart(context_);
    bool half = false;
    while (!turn->whole() && !turn->refused && !turn->late && !ended_ && !(given_up && *given_up)) {
      if (given_up)
        context_.run_one_for(kAskAgain);
      else
        context_.run_one();
      if (std::exchange(turn->received, false)) restart_timer();
      if (greeting_ || half || turn->reading != 1) continue;
      half = true;
      apart.expires_after(kApart);
      apart.async_wait([turn](const auto& error) {
        if (!error) turn->refused = Error(ErrorCode::failed, kHalfHeard);
      });
    }
    context_.poll();  // what it has said before it ended
    if (turn->whole()) return {};
    const bool by_itself = ended_;
    if (turn->goes_on && !by_itself && name_ != "ssh")
      leave();
    else
      end();
    if (turn->refused) return std::unexpected(*turn->refused);
    if (by_itself) return fail(ErrorCode::unreachable, turn->ended.errors);
    if (!turn->late || timer.expiry() == deadline) return std::unexpected(late(name_, timeouts.total));
    return fail(ErrorCode::timed_out,
                '`' + name_ + "` sent nothing for " + std::to_string(timeouts.idle.count()) + " ms");
  }

  template <typename Stream>
  static void read(Stream& stream, std::vector<char>& chunk, const std::shared_ptr<Turn>& turn, Take take) {
    stream.async_read_some(asio::buffer(chunk), [&stream, &chunk, turn, take = std::move(take)](
                                                    const auto& error, std::size_t count) mutable {
      if (error) {
        turn->lost = true;
        return;
      }
      turn->received = true;
      const Result<bool> all = take({chunk.data(), count});
      if (!all)
        turn->refused = all.error();
      else if (*all)
        --turn->reading;
      else
        read(stream, chunk, turn, std::move(take));
    });
  }

  Result<Ended> parted(Ended ended) const {
    ended.errors.resize(ended.errors.find('\n' + mark_ + '\n'));
    std::string& output = ended.output;
    output.resize(output.find(' ' + mark_ + '\n'));
    const std::size_t line = output.rfind('\n');
    const char* const end = output.data() + output.size();
    if (line == std::string::npos ||
        std::from_chars(output.data() + line + 1, end, ended.exit_code).ptr != end)
      return fail(ErrorCode::failed, '`' + name_ + "` did not report the script's exit status");
    output.resize(line);
    return ended;
  }

  /// With what it has started on this machine. A shell that is somebody else's, by sudo, is told by the end
  /// of its stdin.
  void end() {
    if (ended_) return;
    boost::system::error_code ignored;
    socket_.close(ignored);
    kill_group();
    child_.wait(ignored);
    ended_ = true;
  }

  void kill_group() { ::kill(-child_.id(), SIGKILL); }

  /// To the farewell of a shell on this machine. (Elsewhere it is the connection's end that leads to it.)
  void leave() {
    boost::system::error_code ignored;
    socket_.close(ignored);
    child_.detach();
    ended_ = true;
  }

  std::string name_;
  std::string mark_ = new_mark();
  std::optional<std::string> greeting_;
  asio::io_context context_;
  Protocol::socket socket_;  ///< its stdin and stdout
  asio::readable_pipe errors_;
  std::vector<char> output_chunk_ = std::vector<char>(65536);
  std::vector<char> errors_chunk_ = std::vector<char>(4096);
  process::process child_;
  bool ended_ = false;
};

}  // namespace

Result<Ended> run_process(const std::vector<std::string>& arguments, const std::string& input,
                          Duration timeout, const Hidden& hidden) {
  KILN_TRY_ASSIGN(const std::string program, program_path(arguments.front()));
  Pipe in;
  Pipe out;
  Pipe errors;
  if (!open_pipe(in) || !open_pipe(out) || !open_pipe(errors)) return no_pipe();
  try {
    asio::io_context context;
    asio::writable_pipe to_child(context, in.write.release());
    asio::readable_pipe from_child(context, out.read.release());
    asio::readable_pipe said(context, errors.read.release());
    process::process child =
        spawn(context, program, arguments, hidden, {in.read.get(), out.write.get(), errors.write.get()});
    in.read.reset();
    out.write.reset();
    errors.write.reset();
    Ended ended;
    Wait wait(context, child, timeout);
    wait.collect(from_child, ended.output, kMostOutput);
    wait.collect(said, ended.errors, kMostErrors);
    asio::async_write(to_child, asio::buffer(input), [&](const auto&, std::size_t) { to_child.close(); });
    KILN_TRY_ASSIGN(ended.exit_code, wait.run(arguments.front()));
    return ended;
  } catch (const std::exception& error) {
    return cannot_start(arguments.front(), error);
  }
}

Result<std::unique_ptr<Shell>> Shell::start(const std::vector<std::string>& arguments, const Hidden& hidden) {
  KILN_TRY_ASSIGN(const std::string program, program_path(arguments.front()));
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return no_pipe();
  Descriptor ours(ends[0]);
  const Descriptor theirs(ends[1]);
  Pipe errors;
  if (!open_pipe(errors)) return no_pipe();
  try {
    return std::make_unique<RunningShell>(program, arguments, hidden, ours, theirs, errors);
  } catch (const std::exception& error) {
    return cannot_start(arguments.front(), error);
  }
}

}  // namespace kiln::transport
