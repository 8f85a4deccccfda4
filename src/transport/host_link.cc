#include "transport/host_link.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "base/quote.h"
#include "base/text.h"
#include "transport/login_throttle.h"
#include "transport/pinned_host_key.h"
#include "transport/refusal.h"
#include "transport/shell.h"

namespace kiln::transport {
namespace {

constexpr const char* kNoRelay = "kiln needs socat, python3 or nc -U on the host to reach its databases";
constexpr const char* kInstall = ": install socat";

/// As Shell::hand_over wants it; `cure` is told where the host has nothing.
std::string relay_script(const std::string& socket, const std::string& cure) {
  return std::string(shell::environment) + "set --" + quote_words({socket, kNoRelay + cure}) + shell::relay;
}

/// By a shell that becomes a relay: the connection ends with it.
Result<std::unique_ptr<ovsdb::Client>> connect_by(Shell& shell, Database database, const std::string& cure,
                                                  Duration timeout) {
  const std::string script = relay_script(std::string(socket_path(database)), cure);
  KILN_TRY_ASSIGN(const int descriptor, shell.hand_over(script, timeout));
  return ovsdb::Client::adopt(descriptor);
}

/// The error, if there is one, in the words of what led to the shell.
template <typename T>
Result<T> explained(Result<T> result, const std::string& user) {
  if (result || result.error().code() != ErrorCode::unreachable) return result;
  const Error why = refusal(result.error().text(), user);
  // To ask again helps only where it is the connection that was lost.
  if (why.message().contains(kNoRelay)) return fail(ErrorCode::failed, why.message());
  return std::unexpected(why);
}

class LocalLink : public HostLink {
 public:
  LocalLink(bool sudo, Hidden hidden) : sudo_(sudo), hidden_(std::move(hidden)) {}

  Result<Ended> run(const std::string& script, Timeouts timeouts) override {
    return run(script, timeouts, given_up_);
  }
  Result<Ended> run_beside(const std::string& script, Duration timeout) override {
    return run(script, timeout, nullptr);
  }
  void give_up_on(const std::atomic<bool>* given_up) override { given_up_ = given_up; }
  Result<Ended> run_into(const std::string& script, int output_descriptor, Duration timeout) override {
    KILN_TRY_ASSIGN(const auto shell, start());
    return explained(shell->run_into(script, output_descriptor, timeout), kWho);
  }
  Result<std::unique_ptr<ovsdb::Client>> connect(Database database, Duration timeout) override {
    if (!sudo_) return ovsdb::Client::connect(std::string(socket_path(database)), timeout);
    KILN_TRY_ASSIGN(auto shell, start());
    KILN_TRY_ASSIGN(auto client, explained(connect_by(*shell, database, kInstall, timeout), kWho));
    relays_.push_back(std::move(shell));
    return client;
  }

 private:
  static constexpr const char* kWho = "you";

  Result<Ended> run(const std::string& script, Timeouts timeouts, const std::atomic<bool>* given_up) const {
    KILN_TRY_ASSIGN(const auto shell, start());
    return explained(shell->run("kiln_ssh_connection=\n" + script, timeouts, given_up), kWho);
  }

  Result<std::unique_ptr<Shell>> start() const {
    return sudo_ ? Shell::start({"sudo", "-n", "--", "sh", "-s"}, hidden_)
                 : Shell::start({"sh", "-s"}, hidden_);
  }

  bool sudo_;
  Hidden hidden_;
  const std::atomic<bool>* given_up_ = nullptr;
  std::vector<std::unique_ptr<Shell>> relays_;
};

constexpr Duration kFirstPause{1000};
constexpr Duration kLongestPause{16000};

class SshLink : public HostLink {
  using Moment = std::chrono::steady_clock::time_point;

 public:
  SshLink(Target target, std::string directory, FileIo& files, LinkCounters& counters)
      : target_(std::move(target)),
        directory_(std::move(directory)),
        control_(directory_ + "/ctl"),
        files_(files),
        counters_(counters) {
    if (!target_.ssh.host_key.empty()) pin_.emplace(target_, directory_, files_);
  }

  ~SshLink() override { relays_.clear(); }

  Result<Ended> run(const std::string& script, Timeouts timeouts) override {
    KILN_TRY(ensure_open());
    return told(
        shell_->run("kiln_ssh_connection=" + quote(connection_) + '\n' + script, timeouts, given_up_));
  }

  void give_up_on(const std::atomic<bool>* given_up) override { given_up_ = given_up; }

  void begin_anew() override {
    relays_.clear();
    shell_.reset();
  }

  void hang_up() override {
    for (const auto& relay : relays_) relay->hang_up();
    if (shell_) shell_->hang_up();
  }

  /// What this reads does not change once the first connection was made.
  Result<Ended> run_beside(const std::string& script, Duration timeout) override {
    if (!known_hosts_) return fail(ErrorCode::unreachable, "the host has not been reached yet");
    KILN_TRY_ASSIGN(const auto shell, start_beside());
    return told(shell->run(script, timeout));
  }

  Result<Ended> run_into(const std::string& script, int output_descriptor, Duration timeout) override {
    KILN_TRY(ensure_open());
    return told(shell_->run_into(script, output_descriptor, timeout));
  }

  Result<std::unique_ptr<ovsdb::Client>> connect(Database database, Duration timeout) override {
    KILN_TRY(ensure_open());
    if (!sudo() && !std::exchange(forwarding_asked_, true)) forwarding_refused_ = !forward_databases();
    if (!sudo() && !forwarding_refused_) {
      auto forwarded = connect_forwarded(database, timeout);
      if (forwarded || !forwarding_refused_) return forwarded;
    }
    const std::string cure =
        sudo() ? kInstall : std::string(kInstall) + ", or enable AllowStreamLocalForwarding in sshd_config";
    KILN_TRY_ASSIGN(auto shell, start_beside());
    KILN_TRY_ASSIGN(auto client, told(connect_by(*shell, database, cure, timeout)));
    relays_.push_back(std::move(shell));
    return client;
  }

 private:
  /// A shell in a session of its own, over the connection that is there.
  Result<std::unique_ptr<Shell>> start_beside() {
    ++counters_.sessions;
    auto command = arguments({});
    command.push_back(shell_command());
    return told(Shell::start(command, target_.hidden));
  }

  template <typename T>
  Result<T> told(Result<T> result) const {
    result = explained(std::move(result), target_.ssh.user);
    if (result) return result;
    return std::unexpected(std::move(result).error().context(place()));
  }

  bool sudo() const { return target_.ssh.become == "sudo"; }
  std::string place() const {
    return target_.name + " (" + target_.ssh.user + '@' + target_.address + ':' +
           std::to_string(target_.ssh.port) + ')';
  }

  std::vector<std::string> arguments(std::vector<std::string> options) const {
    if (pin_)
      for (std::string& option : pin_->options()) options.push_back(std::move(option));
    // Neither the host's banner nor how ssh ends, but why (ssh_config(5)).
    options.insert(options.end(), {"-o", "LogLevel=ERROR"});
    return ssh_arguments(target_, control_, known_hosts_.value_or(""), options);
  }

  /// For the user's login shell, which may be csh or fish: nothing within the quotes means anything to any of
  /// them. What runs as root is always the same command, so that one line of sudoers(5) allows it.
  std::string shell_command() const {
    return std::string("sh -c 'echo ") + kConnection + "$SSH_CONNECTION; exec " +
           (sudo() ? "sudo -n -- sh -s'" : "sh -s'");
  }

  /// What shell_command() said of the connection (ssh(1), SSH_CONNECTION), behind what a login says.
  static std::string connection_in(const std::string& greeting) {
    const std::size_t at = greeting.rfind(kConnection);
    if (at == std::string::npos) return {};
    const std::size_t begin = at + std::string_view(kConnection).size();
    return greeting.substr(begin, greeting.find('\n', begin) - begin);
  }

  /// Where nobody says why there is no shell, a start-up file of the user's ends it, or leads its input or
  /// output elsewhere; or sshd closes the connection, as for an account that may not log in.
  Error why_no_greeting(const Error& error) const {
    if (error.code() == ErrorCode::timed_out && !(given_up_ && *given_up_))
      return {error.code(), "logging in as " + target_.ssh.user +
                                " takes more than 20 s: check the shell's start-up files, such as ~/.bashrc, "
                                "and whether an SSH agent is waiting for confirmation"};
    const bool half_heard = error.text() == kHalfHeard;
    if (error.code() != ErrorCode::unreachable && !half_heard) return error;
    std::vector<std::string> said = split(error.text(), '\n');
    std::erase_if(said, [](const std::string& line) { return line.contains(kConnection); });
    const std::string words = join(said, "\n");
    if (!trim(words).empty() && !half_heard) return {error.code(), words};
    return {ErrorCode::unreachable,
            "a start-up file of " + target_.ssh.user +
                "'s login shell, such as ~/.bashrc, exits or redirects the shell" +
                (half_heard ? "" : ", or sshd closes the connection") +
                ": make that start-up file `return` early in a non-interactive shell"};
  }

  std::string forwarded_socket(Database database) const {
    return directory_ + '/' + std::string(short_name(database)) + ".sock";
  }

  Result<> ensure_open() {
    if (shell_ && shell_->alive()) return {};
    // Whoever asks again and again is told what was said last: sshd_config(5), PerSourcePenalties.
    if (refused_ && Moment::clock::now() < next_attempt_) return std::unexpected(*refused_);
    const auto begun = Moment::clock::now();
    auto opened = open();
    if (opened) {
      refused_.reset();
      pause_ = kFirstPause;
      return {};
    }
    refused_ = opened.error();
    // Looks follow each other, and each would wait as long for a host that is off (ssh_config(5),
    // ConnectTimeout).
    const auto now = Moment::clock::now();
    next_attempt_ = now + std::max<Moment::duration>(pause_, (now - begun) / 2);
    pause_ = std::min(2 * pause_, kLongestPause);
    return opened;
  }

  /// The shell's session is the master's own: with -N it would not set TCP_NODELAY, and each request through
  /// a forwarded socket would take 44 ms more. It ends with us, and everything else over it.
  Result<> open() {
    if (!known_hosts_) {
      KILN_TRY_ASSIGN(target_, with_files(target_, directory_, files_));
      known_hosts_ = target_.ssh.known_hosts;
    }
    const auto attempt = [this] { return start_master(); };
    const auto log_in = [&] {
      return target_.throttle ? target_.throttle->log_in(target_.ssh.jump, given_up_, attempt) : attempt();
    };
    const Result<> opened = pin_ ? pin_->connect(log_in) : log_in();
    if (opened) return {};
    return told(Result<>(std::unexpected(why_no_greeting(opened.error()))));
  }

  /// One attempt to connect. Its error is the unedited output of ssh.
  Result<> start_master() {
    relays_.clear();
    shell_.reset();
    forwarding_asked_ = false;
    ::unlink(control_.c_str());
    ++counters_.connections;
    ++counters_.sessions;
    auto command = arguments({"-o", "ControlMaster=yes"});
    command.push_back(shell_command());
    KILN_TRY_ASSIGN(shell_, Shell::start(command, target_.hidden));
    KILN_TRY_ASSIGN(const std::string greeting, shell_->greeting(Duration{20000}, given_up_));
    connection_ = connection_in(greeting);
    return {};
  }

  /// All sockets at once, each is nothing until somebody connects to it. They are asked of the master that
  /// runs: with its own arguments those of the user's ssh_config would be set up, too (ClearAllForwardings).
  bool forward_databases() {
    std::vector<std::string> command = {"ssh", "-F", "none", "-S", control_, "-O", "forward"};
    for (const Database database : kDatabases)
      command.insert(command.end(),
                     {"-L", forwarded_socket(database) + ':' + std::string(socket_path(database))});
    command.insert(command.end(), {"--", target_.address});
    const auto ended = run_process(command, "", Duration{10000}, target_.hidden);
    return ended && ended->exit_code == 0;
  }

  Result<std::unique_ptr<ovsdb::Client>> connect_forwarded(Database database, Duration timeout) {
    auto client = ovsdb::Client::connect(forwarded_socket(database), timeout);
    if (!client) return client;
    // sshd says no to forwarding only when a connection is made: ask something before relying on it.
    const auto databases = (*client)->list_databases(timeout);
    if (databases) return client;
    forwarding_refused_ = databases.error().code() == ErrorCode::unreachable;
    return std::unexpected(databases.error());
  }

  static constexpr const char* kConnection = "kiln_ssh_connection=";

  Target target_;
  std::string directory_;
  std::string control_;
  FileIo& files_;
  LinkCounters& counters_;
  std::optional<std::string> known_hosts_;  ///< of ssh_arguments, once what ssh needs is made
  std::optional<PinnedHostKey> pin_;
  std::string connection_;
  std::unique_ptr<Shell> shell_;  ///< connected while it is alive
  std::optional<Error> refused_;  ///< why the last attempt to connect failed
  Moment next_attempt_;
  Duration pause_ = kFirstPause;
  bool forwarding_asked_ = false;
  bool forwarding_refused_ = false;
  const std::atomic<bool>* given_up_ = nullptr;
  std::vector<std::unique_ptr<Shell>> relays_;
};

}  // namespace

std::unique_ptr<HostLink> make_local_link(const SshSpec& ssh, const Hidden& hidden) {
  return std::make_unique<LocalLink>(ssh.become == "sudo", hidden);
}

std::unique_ptr<HostLink> make_ssh_link(Target target, std::string directory, FileIo& files,
                                        LinkCounters& counters) {
  return std::make_unique<SshLink>(std::move(target), std::move(directory), files, counters);
}

}  // namespace kiln::transport
