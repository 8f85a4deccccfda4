#include "transport/ssh_transport.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <mutex>
#include <system_error>
#include <thread>

#include "base/quote.h"
#include "base/text.h"
#include "ovsdb/printed.h"
#include "pki/digest.h"
#include "transport/action_script.h"
#include "transport/connection_pool.h"
#include "transport/database_link.h"
#include "transport/greeting.h"
#include "transport/host_link.h"
#include "transport/lease_script.h"
#include "transport/login_throttle.h"
#include "transport/look_script.h"
#include "transport/no_link.h"
#include "transport/own_program.h"
#include "transport/parse.h"
#include "transport/private_directory.h"
#include "transport/process.h"
#include "transport/remote_transport.h"
#include "transport/shell.h"
#include "transport/unreached.h"

namespace kiln::transport {
namespace {

/// What a command on a host said when it failed, or that it said nothing.
std::string why_failed(const std::string& said, int exit_code) {
  const std::string_view why = trim(said);
  return why.empty() ? "exit code " + std::to_string(exit_code) : std::string(why.substr(0, 2000));
}

/// Of reading a database whose server closes the connection.
constexpr int kAttempts = 4;

/// A busy host needs seconds for each of the many sections of a look script. While it keeps sending them, the
/// script may take this many times the timeout.
constexpr int kSlowHostFactor = 3;

/// Nobody gives up on a look, and still it ends with the connection.
constexpr std::atomic<bool> kNever{false};

/// One host: its link, and the connections to its databases that are open. One thread at a time.
struct Host {
  std::timed_mutex mutex;
  SshSpec ssh;
  bool greeted = false;  ///< it is a host that kiln works on, and we are root there
  std::unique_ptr<HostLink> link;
  std::map<Database, DatabaseLink> databases;

  DatabaseLink& database(Database which) {
    const auto connect = [this, which](Duration timeout) { return link->connect(which, timeout); };
    return databases.try_emplace(which, which, connect).first->second;
  }
  void begin_anew() {
    databases.clear();
    link->begin_anew();
  }
};

class RealTransport : public Transport {
 public:
  RealTransport(const Desired& desired, Signer& signer, FileIo& files, const Clock& clock, Random& random,
                const std::vector<std::string>& places, std::size_t most_connected)
      : places_(places),
        directory_(places),
        signer_(signer),
        files_(files),
        clock_(clock),
        random_(random),
        pool_(most_connected, [this](const HostName& name) { find(name)->begin_anew(); }) {
    hidden_ = secret_variables(desired);
    for (const auto* nodes : {&desired.nodes, &desired.dead})
      for (const auto& [name, node] : *nodes) RealTransport::add(node);
  }
  ~RealTransport() override {
    for (const auto& [name, host] : hosts_)
      if (host.link) host.link->hang_up();
  }

  void add(const NodeSpec& node) override {
    const std::lock_guard lock(hosts_mutex_);
    const auto [place, is_new] = hosts_.try_emplace(node.name);
    if (!is_new) return;
    Host& host = place->second;
    host.ssh = node.ssh;
    if (host.ssh.host.empty()) host.ssh.host = node.address;
    const std::string folder = folder_of_next();
    const bool shares_config = !folder.empty() && !node.ssh.local && node.ssh.jump.empty();
    if (shares_config && shared_config_.empty())
      shared_config_ = write_shared_config(directory_.path(), files_);
    const Target target{.name = node.name,
                        .address = host.ssh.host,
                        .ssh = node.ssh,
                        .config = shares_config ? shared_config_ : "",
                        .hidden = hidden_,
                        .throttle = &throttle_};
    host.link = folder.empty()   ? make_no_link(Error(ErrorCode::failed, no_folder()))
                : node.ssh.local ? make_local_link(node.ssh, hidden_)
                                 : make_ssh_link(target, folder, files_, links_);
  }

  Facts look(const HostName& name, const std::vector<Look>& looks, Duration timeout) override {
    looks_ += looks.size();
    if (name == kController) return look_here(looks, timeout);
    Host* const found = find(name);
    if (!found) return all_unknown(name, looks, "there is no such node");
    const ConnectionPool::Use use(pool_, name);
    const std::lock_guard lock(found->mutex);
    found->link->give_up_on(interrupted_ ? interrupted_ : &kNever);
    return look_at(*found, name, looks, timeout);
  }

  Result<Outcome> act(const HostName& name, const Action& action, Duration timeout) override {
    ++mutations_;
    if (const auto* create = std::get_if<CreateAuthority>(&action)) {
      KILN_TRY_ASSIGN(const bool made, signer_.create(*create));
      return Outcome{.changed = made, .detail = {}};
    }
    if (const auto* renew = std::get_if<RenewAuthority>(&action)) {
      KILN_TRY_ASSIGN(const bool made, signer_.renew(*renew));
      return Outcome{.changed = made, .detail = {}};
    }
    Host* const found = find(name);
    if (!found) return fail(ErrorCode::not_found, "there is no node `" + name + '`');
    const ConnectionPool::Use use(pool_, name);
    const std::lock_guard lock(found->mutex);
    found->link->give_up_on(nullptr);  // what it has begun it ends
    return act_on(*found, action, timeout);
  }

  Result<DatabaseCopy> copy_database(const HostName& name, Database database, const std::string& path,
                                     Duration timeout) override {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(timeout);
    return copied(name, database, copy_script(database, static_cast<int>(seconds.count())), path, timeout);
  }

  Result<DatabaseCopy> copy_file(const HostName& name, Database database, const std::string& path,
                                 Duration timeout) override {
    return copied(name, database, copy_file_script(database), path, timeout);
  }

  Result<Ended> run(const HostName& name, const std::string& script, Duration timeout) override {
    Host* const found = find(name);
    if (!found) return fail(ErrorCode::not_found, "there is no node `" + name + '`');
    const ConnectionPool::Use use(pool_, name);
    const std::lock_guard lock(found->mutex);
    found->link->give_up_on(&kNever);
    Result<Ended> ended = found->link->run(script, timeout);
    if (!ended) return fail(ended.error().code(), why_unreached(*found, ended.error()));
    return ended;
  }

  void give_up_on(const std::atomic<bool>* interrupted) override { interrupted_ = interrupted; }

  void carry(const std::optional<Fence>& fence) override { fence_ = fence; }

  Result<std::string> swap_lease(const HostName& name, LeasePlace place, const std::string& expected,
                                 const std::string& wanted, Duration timeout) override {
    Host* const found = find(name);
    if (!found) return fail(ErrorCode::not_found, "there is no node `" + name + '`');
    Host& host = *found;
    const ConnectionPool::Use use(pool_, name);
    std::unique_lock lock(host.mutex, std::defer_lock);
    if (place != LeasePlace::host) {
      // Never behind an action that takes minutes: the hosts are told beside it. Before there is a fence
      // nothing acts yet, and only the same claim's other parts are waited for.
      if (!lock.try_lock_for(fence_ ? Duration{2000} : timeout))
        return fail(ErrorCode::timed_out, "an action is running on the host");
      host.link->give_up_on(nullptr);
      const Database database = place == LeasePlace::northbound ? Database::northbound : Database::southbound;
      return host.database(database).swap_lease(expected, wanted, timeout);
    }
    // An action that runs there may take minutes; a lease is renewed beside it.
    const std::string script = swap_script(expected, wanted);
    const bool idle = lock.try_lock();
    if (idle) host.link->give_up_on(nullptr);
    KILN_TRY_ASSIGN(const Ended ended,
                    idle ? host.link->run(script, timeout) : host.link->run_beside(script, timeout));
    if (ended.exit_code != 0)
      return fail(ErrorCode::failed, "the host's shell reported: " + last_line(ended.errors));
    return ended.output.substr(0, ended.output.find('\n'));
  }

  Counters counters() const override { return {links_.connections, links_.sessions, looks_, mutations_}; }

 private:
  /// A host's sockets are in a folder with a number: their paths are short, whatever it is called. "" if
  /// there is no private folder: one that others may write to would let them in.
  std::string folder_of_next() {
    if (directory_.path().empty()) return "";
    std::string folder = directory_.path() + '/' + std::to_string(++folders_);
    return ::mkdir(folder.c_str(), 0700) == 0 ? folder : "";
  }

  std::string no_folder() const {
    return "cannot create a directory for SSH sockets in " + join(places_, ", ") +
           ": free some space in one of them";
  }

  /// Null if there is no such node. A lease is renewed while nodes are added.
  Host* find(const HostName& name) {
    const std::lock_guard lock(hosts_mutex_);
    const auto found = hosts_.find(name);
    return found == hosts_.end() ? nullptr : &found->second;
  }

  Result<DatabaseCopy> copied(const HostName& name, Database database, const std::string& script,
                              const std::string& path, Duration timeout) {
    Host* const found = find(name);
    if (!found) return fail(ErrorCode::not_found, "there is no node `" + name + '`');
    const ConnectionPool::Use use(pool_, name);
    const std::lock_guard lock(found->mutex);
    auto copy = copy_to(*found->link, script, path, timeout);
    if (!copy)
      return fail(std::move(copy).error(),
                  "while copying " + std::string(schema_name(database)) + " from " + name);
    return copy;
  }

  static Facts all_unknown(const HostName& name, const std::vector<Look>& looks, const std::string& why) {
    Facts facts;
    for (const Look& look : looks) facts.set({name, look}, Unknown{why});
    return facts;
  }

  static Fact try_here(const Look& look, Duration timeout) {
    const std::string nonce = "k" + hexadecimal(SystemRandom().bytes(12));
    const LookScript script = make_look_script(kController, {look}, nonce);
    const Result<Ended> ended = run_process({"/bin/sh"}, script.text, timeout);
    if (!ended) return Unknown{ended.error().text()};
    return read_look_output(kController, script, nonce, ended->output).at({kController, look});
  }

  Facts look_here(const std::vector<Look>& looks, Duration timeout) {
    Facts facts;
    for (const Look& look : looks) {
      Fact fact = Unknown{"this query is not supported on the local machine"};
      if (const auto* file = std::get_if<FileLook>(&look)) fact = read_here(*file);
      if (const auto* secret = std::get_if<SecretLook>(&look)) {
        const auto text =
            secret->is_for_bgp ? signer_.password(secret->reference) : signer_.secret(secret->reference);
        fact = text ? Fact(TextSeen{pki::sha256(*text)}) : Fact(Unknown{text.error().text()});
      }
      if (std::holds_alternative<TrialLook>(look)) fact = try_here(look, timeout);
      if (std::holds_alternative<ProgramLook>(look)) {
        const Result<std::string>& files = own_program_files();
        fact = files ? Fact(TextSeen{*files}) : Fact(Unknown{files.error().text()});
      }
      if (std::holds_alternative<HostLook>(look)) {
        HostSeen seen;
        seen.hostname = host_name();
        seen.time_ms = std::chrono::duration_cast<Duration>(clock_.now().time_since_epoch()).count();
        fact = seen;
      }
      facts.set({kController, look}, std::move(fact));
    }
    return facts;
  }

  Fact read_here(const FileLook& look) {
    if (!files_.is_there(look.path)) return Absent{};  // a CA rotation hides files that are on disk
    struct stat status{};
    if (::stat(look.path.c_str(), &status) != 0) {
      if (errno == ENOENT || errno == ENOTDIR) return Absent{};
      return Unknown{std::string("cannot inspect the file: ") + std::generic_category().message(errno)};
    }
    FileSeen seen{
        .content = {}, .mode = status.st_mode & 07777U, .owner = {}, .group = {}, .size = status.st_size};
    if (!look.content) return seen;
    auto content = files_.read(look.path);
    if (!content) return Unknown{content.error().text()};
    seen.content = std::move(*content);
    return seen;
  }

  Facts look_at(Host& host, const HostName& name, const std::vector<Look>& looks, Duration timeout) {
    std::map<Database, bool> running;
    Facts facts = all_unknown(name, looks, "not inspected");
    const std::string nonce = "k" + hexadecimal(random_bytes(12));
    LookScript script = make_look_script(name, looks, nonce);
    const std::string servers = servers_script(host, looks, nonce);
    if (!script.looks.empty() || !servers.empty()) {
      const std::string greeting = host.greeted ? "" : greeting_script(nonce);
      const auto ended =
          host.link->run(greeting + servers + script.text, {kSlowHostFactor * timeout, timeout});
      if (!ended) return all_unknown(name, looks, why_unreached(host, ended.error()));
      if (const std::string why = why_unfit(ended->output, nonce, host.ssh); !why.empty()) {
        host.link = make_no_link(Error(ErrorCode::denied, why));  // nor is anything done there
        return all_unknown(name, looks, why);
      }
      host.greeted = true;
      // The script ends by itself, and well: what comes from one that did not is half an answer.
      if (ended->exit_code != 0)
        return all_unknown(
            name, looks,
            "the host's shell exited early: " + why_failed(last_words(ended->errors), ended->exit_code));
      facts.merge(read_look_output(name, script, nonce, ended->output));
      for (const Database database : kDatabases)
        running[database] =
            ended->output.find(nonce + " server-" + std::string(short_name(database))) != std::string::npos;
    }
    for (const auto& [database, link] : host.databases)
      if (link.is_open()) running[database] = true;
    for (const Database database : kDatabases)
      look_at_database(host, name, database, running[database], looks, timeout, facts);
    return facts;
  }

  std::string why_unreached(const Host& host, const Error& error) const {
    const bool locked =
        may_be_locked(error) && !host.ssh.identity_file.empty() && is_locked(host.ssh.identity_file, hidden_);
    return transport::why_unreached(error, host.ssh, locked);
  }

  /// A call of shell/server_runs.sh.
  static std::string server_runs(Database database) {
    return "server_runs" + quote_words({socket_path(database), pid_path(database)});
  }

  /// Prints a line for each database that is asked for and whose server runs; where there is a connection,
  /// that tells it.
  static std::string servers_script(const Host& host, const std::vector<Look>& looks,
                                    const std::string& nonce) {
    std::map<Database, bool> wanted;
    for (const Look& look : looks) {
      if (const auto* server = std::get_if<DatabaseLook>(&look)) wanted[server->database] = true;
      if (const auto* rows = std::get_if<RowsLook>(&look)) wanted[rows->database] = true;
    }
    for (const auto& [database, link] : host.databases)
      if (link.is_open()) wanted.erase(database);
    std::string text;
    for (const auto& [database, asked] : wanted)
      text +=
          server_runs(database) + " && echo " + nonce + " server-" + std::string(short_name(database)) + '\n';
    return text.empty() ? text : shell::server_runs + text;
  }

  void look_at_database(Host& host, const HostName& name, Database database, bool running,
                        const std::vector<Look>& looks, Duration timeout, Facts& facts) {
    std::vector<RowsLook> rows;
    bool server = false;
    for (const Look& look : looks) {
      if (const auto* wanted = std::get_if<RowsLook>(&look); wanted && wanted->database == database)
        rows.push_back(*wanted);
      if (const auto* wanted = std::get_if<DatabaseLook>(&look); wanted && wanted->database == database)
        server = true;
    }
    if (rows.empty() && !server) return;
    const auto set_all = [&](const Fact& fact) {
      for (const RowsLook& look : rows) facts.set({name, look}, fact);
      if (server) facts.set({name, DatabaseLook{database}}, fact);
    };
    if (!running) return set_all(Absent{});
    // After a new connection to a central node, all rows would be read again.
    if (database != Database::open_vswitch) pool_.prefer(name);
    // A kept connection may have ended with the server's last life, and a server that was just stopped (by
    // what a killed run has left, too) may close a new one.
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
      if (attempt > 0) {
        if (attempt > 1) std::this_thread::sleep_for(Duration{200} * attempt);
        const auto runs = host.link->run(shell::server_runs + server_runs(database) + " || exit 1", timeout);
        if (!runs) return set_all(Unknown{why_unreached(host, runs.error())});
        if (runs->exit_code == 1) return set_all(Absent{});
      }
      const Result<> done = read_database(host, name, database, server, rows, timeout, facts);
      if (done) return;
      host.database(database).close();
      set_all(done.error().code() == ErrorCode::not_found ? Fact(Absent{})
                                                          : Fact(Unknown{done.error().text()}));
      if (done.error().code() != ErrorCode::unreachable) return;
    }
  }

  Result<> read_database(Host& host, const HostName& name, Database database, bool server,
                         const std::vector<RowsLook>& rows, Duration timeout, Facts& facts) {
    const std::string schema(schema_name(database));
    KILN_TRY_ASSIGN(ovsdb::Client * client, host.database(database).client(timeout));
    if (server) {
      KILN_TRY_ASSIGN(auto status, client->status(schema, timeout));
      facts.set({name, DatabaseLook{database}}, Seen(std::move(status)));
    }
    if (rows.empty()) return {};
    KILN_TRY_ASSIGN(Facts found, host.database(database).read(name, rows, timeout));
    facts.merge(std::move(found));
    return {};
  }

  Result<Outcome> act_on(Host& host, const Action& action, Duration timeout) {
    if (const auto* transact = std::get_if<Transact>(&action)) return act_transact(host, *transact, timeout);
    if (const auto* issue = std::get_if<IssueCertificate>(&action)) return act_issue(host, *issue, timeout);
    if (const auto* trust = std::get_if<WriteTrust>(&action)) {
      KILN_TRY_ASSIGN(const std::string pem, signer_.trust());
      KILN_TRY_ASSIGN(const std::string content, trust->content(pem));
      return run_script(host, write_script(trust->path, content, 0644), timeout);
    }
    if (const auto* bgp = std::get_if<ConfigureBgp>(&action)) {
      KILN_TRY_ASSIGN(const std::string_view password,
                      bgp->password.empty() ? std::string_view() : signer_.password(bgp->password));
      return run_script(host, bgp_script(*bgp, password), timeout);
    }
    if (const auto* write = std::get_if<WriteSecret>(&action)) {
      KILN_TRY_ASSIGN(const std::string_view secret, signer_.secret(write->reference));
      return run_script(host, secret_script(*write, secret), timeout);
    }
    if (const auto* copy = std::get_if<CopyFile>(&action)) {
      KILN_TRY_ASSIGN(const std::string content, files_.read(copy->from));
      if (pki::sha256(content) != copy->sha256)
        return fail(ErrorCode::precondition, copy->from + " has changed since the plan was made");
      return run_script(host, write_script(copy->path, content, 0644), timeout);
    }
    if (std::holds_alternative<DisarmGuard>(action)) host.begin_anew();
    KILN_TRY_ASSIGN(const Outcome done, run_script(host, action_script(action), timeout));
    if (std::holds_alternative<InstallPackages>(action)) KILN_TRY(reach_anew(host, timeout));
    return done;
  }

  /// sshd may have come with packages. One that lets nobody in would not be noticed over the connection that
  /// is there, and the next hosts would get it, too.
  static Result<> reach_anew(Host& host, Duration timeout) {
    host.begin_anew();
    const auto ended = host.link->run("exit 0\n", timeout);
    if (ended) return {};
    return fail(
        ErrorCode::failed,
        "the host accepts no new SSH connection after the packages were installed: " + ended.error().text());
  }

  Result<Ended> run_to_success(Host& host, const std::string& script, Duration timeout) {
    const Duration patience = std::max(timeout - Duration{2000}, Duration{1000});
    KILN_TRY_ASSIGN(Ended ended,
                    host.link->run(fence_ ? fenced_script(*fence_, script, patience) : script, timeout));
    if (ended.exit_code == kChanged || ended.exit_code == kUnchanged) return ended;
    if (ended.exit_code == kBusy) return fail(ErrorCode::timed_out, last_line(ended.errors));
    if (ended.exit_code == kFenced) {
      const std::string line = last_line(ended.errors);
      const Result<Lease> lease = read_lease(line);
      return fenced_by(lease ? lease->holder() : line);
    }
    return fail(ErrorCode::failed,
                why_failed(ended.errors.empty() ? ended.output : ended.errors, ended.exit_code));
  }

  Result<Outcome> run_script(Host& host, const std::string& script, Duration timeout) {
    KILN_TRY_ASSIGN(const Ended ended, run_to_success(host, script, timeout));
    return Outcome{.changed = ended.exit_code == kChanged, .detail = {}};
  }

  static Result<DatabaseCopy> copy_to(HostLink& link, const std::string& script, const std::string& path,
                                      Duration timeout) {
    const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0)
      return fail(ErrorCode::failed,
                  "cannot write `" + path + "`: " + std::generic_category().message(errno));
    const auto ended = link.run_into(script, file, timeout);
    const bool stored = ::fsync(file) == 0;
    ::close(file);
    if (!ended) return std::unexpected(ended.error());
    if (ended->exit_code != kChanged)
      return fail(ErrorCode::failed, why_failed(ended->errors, ended->exit_code));
    if (!stored) return fail(ErrorCode::failed, "cannot write `" + path + "` to disk");
    return read_copied(last_line(ended->errors));
  }

  Result<Outcome> act_transact(Host& host, const Transact& action, Duration timeout) {
    DatabaseLink& database = host.database(action.database);
    const auto results = action.database == Database::open_vswitch && fence_
                             ? transact_on_host(host, action, timeout)
                             : database.transact(action.transaction, fence_, timeout, interrupted_);
    return database.outcome_of(action.transaction, results, timeout, interrupted_);
  }

  /// Under a fence the rows of Open_vSwitch are written by a script, which has the host's lock.
  DatabaseLink::Results transact_on_host(Host& host, const Transact& action, Duration timeout) {
    KILN_TRY_ASSIGN(const std::string argument,
                    ovsdb::transact_argument(std::string(schema_name(action.database)), action.transaction));
    if (argument.size() > kLongestArgument)
      return fail(ErrorCode::failed, "the transaction is too long for ovsdb-client");
    auto ended = run_to_success(host, transact_script(argument, timeout), timeout);
    if (ended) return ovsdb::read_printed_results(ended->output, action.transaction);
    const bool nobody = ended.error().message().find("failed to connect") != std::string::npos;
    if (nobody) return fail(ErrorCode::unreachable, ended.error().message());
    return std::unexpected(ended.error());
  }

  Result<Outcome> act_issue(Host& host, const IssueCertificate& action, Duration timeout) {
    const std::string suffix = hexadecimal(random_bytes(8));
    KILN_TRY_ASSIGN(const Ended request, run_to_success(host, request_script(action, suffix), timeout));
    KILN_TRY_ASSIGN(const std::string certificate, signer_.sign(request.output, action.shape));
    return run_script(host, install_script(action, suffix, certificate), timeout);
  }

  std::string random_bytes(std::size_t count) {
    const std::lock_guard lock(random_mutex_);
    return random_.bytes(count);
  }

  const std::vector<std::string> places_;
  Hidden hidden_;
  PrivateDirectory directory_;
  std::atomic<int> folders_{0};
  std::string shared_config_;  ///< of ssh, for the hosts without a jump host
  std::optional<Fence> fence_;
  Signer& signer_;
  FileIo& files_;
  const Clock& clock_;
  Random& random_;
  std::mutex random_mutex_;
  const std::atomic<bool>* interrupted_ = nullptr;
  LinkCounters links_;
  LoginThrottle throttle_;
  std::atomic<std::uint64_t> looks_{0};
  std::atomic<std::uint64_t> mutations_{0};
  std::mutex hosts_mutex_;
  std::map<HostName, Host> hosts_;
  ConnectionPool pool_;
};

}  // namespace

std::unique_ptr<Transport> make_transport(const Desired& desired, Signer& signer, FileIo& files,
                                          const Clock& clock, Random& random,
                                          const std::vector<std::string>& places,
                                          std::size_t most_connected) {
  most_connected = std::min(most_connected, make_room_for_hosts(desired.nodes.size() + desired.dead.size()));
  auto hosts = std::make_unique<RealTransport>(desired, signer, files, clock, random, places, most_connected);
  if (!desired.connects_directly()) return hosts;
  return with_remote_databases(std::move(hosts), desired, files);
}

}  // namespace kiln::transport
