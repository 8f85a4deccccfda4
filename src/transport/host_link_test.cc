#include "transport/host_link.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <fstream>
#include <regex>

#include "transport/programs_for_test.h"

namespace kiln::transport {
namespace {

/// What sshd does with the words for a command: the user's login shell reads them.
const std::string kLogin =
    "for words; do :; done\nexport SSH_CONNECTION='192.0.2.1 5000 192.0.2.11 22'\nexec sh -c \"$words\"";

/// A link whose ssh is a shell of this machine, and writes down how often it was started.
class SshLinkToHere : public WithPrograms {
 protected:
  void SetUp() override {
    WithPrograms::SetUp();
    before_ = std::signal(SIGPIPE, SIG_IGN);  // as process.h wants it
    put_ssh(kLogin);
    link_ = make_ssh_link({"n1", "192.0.2.11", {}}, directory(), files_, counters_);
  }
  void TearDown() override {
    link_.reset();
    std::signal(SIGPIPE, before_);
    WithPrograms::TearDown();
  }
  void put_ssh(const std::string& does) {
    put_program("ssh", "case \"$*\" in *'-O forward'*) echo \"$*\" >>" + directory() +
                           "/forwarded; exit 0;; esac\necho $$ >>" + directory() + "/started\n" + does +
                           '\n');
  }
  /// The processes that were ssh, in their order.
  std::vector<int> started() const {
    std::ifstream file(directory() + "/started");
    std::vector<int> pids;
    for (int pid = 0; file >> pid;) pids.push_back(pid);
    return pids;
  }
  Result<Ended> run(const std::string& script, Duration timeout = Duration{60000}) {
    return link_->run(script, timeout);
  }
  Result<Ended> run_beside(const std::string& script) { return link_->run_beside(script, Duration{60000}); }
  const LinkCounters& counters() const { return counters_; }
  HostLink& link() { return *link_; }

  /// From now on the link becomes root by a sudo that allows one command: a shell that finds no program but
  /// this `socat`; "" for none.
  void become_root(const std::string& socat) {
    const std::string host = directory() + "/host";
    std::filesystem::create_directory(host);
    if (!socat.empty()) put_program("host/socat", socat);
    put_program("host/grep", "exit 1");
    put_program(
        "sudo",
        "[ \"$*\" = '-n -- sh -s' ] || { echo 'sudo: a password is required' >&2; exit 1; }\n"
        "echo 'sudo: unable to resolve host n2' >&2\nscript=\nwhile IFS= read -r line; do\n"
        "case $line in *PATH=/usr/sbin:*) line=PATH=" +
            host +
            " ;; esac\nscript=\"$script$line\n\"\n"
            // A group, or a script with its marks (process.cc).
            "case $script in '\n{'*'exec \"$@\"'*) last='}' ;; '\n{'*) last=none ;; *) last='*>&2' ;; esac\n"
            "case $line in $last) eval \"$script\"; script= ;; esac\ndone\n");
    SshSpec ssh;
    ssh.user = "kiln";
    ssh.become = "sudo";
    link_ = make_ssh_link({"n2", "192.0.2.12", ssh}, directory(), files_, counters_);
  }

 private:
  SystemFileIo files_;
  LinkCounters counters_;
  std::unique_ptr<HostLink> link_;
  void (*before_)(int) = SIG_DFL;
};

TEST_F(SshLinkToHere, is_one_session_for_all_scripts) {
  for (const int code : {3, 0, 255}) {
    const auto ended = run("echo \"$kiln_ssh_connection\"; exit " + std::to_string(code));
    ASSERT_TRUE(ended) << ended.error().text();
    EXPECT_EQ(ended->exit_code, code);
    EXPECT_EQ(ended->output, "192.0.2.1 5000 192.0.2.11 22\n");
  }
  EXPECT_EQ(started().size(), 1U);
  EXPECT_EQ(counters().connections, 1U);
  EXPECT_EQ(counters().sessions, 1U);
}

/// A lease is renewed beside what takes minutes, also where ssh knows the hosts by itself.
TEST_F(SshLinkToHere, runs_a_script_beside_once_it_was_reached) {
  EXPECT_EQ(run_beside("true").error().message(), "the host has not been reached yet");
  ASSERT_TRUE(run("true"));
  put_ssh("exec sh -s here");
  const auto beside = run_beside("echo beside");
  ASSERT_TRUE(beside) << beside.error().text();
  EXPECT_EQ(beside->output, "beside\n");
}

/// What the user's ssh_config forwards is no business of the host's.
TEST_F(SshLinkToHere, asks_for_its_own_forwards_alone) {
  EXPECT_FALSE(link().connect(Database::northbound, Duration{5000})) << "nobody listens";
  std::ifstream file(directory() + "/forwarded");
  std::string asked;
  std::getline(file, asked);
  EXPECT_EQ(asked, "-F none -S " + directory() + "/ctl -O forward -L " + directory() +
                       "/nb.sock:/run/ovn/ovnnb_db.sock -L " + directory() +
                       "/sb.sock:/run/ovn/ovnsb_db.sock -L " + directory() +
                       "/ovs.sock:/run/openvswitch/db.sock -- 192.0.2.11");
}

TEST_F(SshLinkToHere, is_opened_again_when_ssh_has_ended) {
  ASSERT_TRUE(run("true"));
  // The shell that it had started would answer once more. It is left to the link to reap.
  const int ssh = started().back();
  siginfo_t ended_by;
  ASSERT_EQ(::kill(ssh, SIGKILL), 0);
  ASSERT_EQ(::waitid(P_PID, static_cast<id_t>(ssh), &ended_by, WEXITED | WNOWAIT), 0);
  // It may be noticed before, or while, the next script is sent.
  auto ended = run("echo again");
  if (!ended) {
    EXPECT_EQ(ended.error().code(), ErrorCode::unreachable);
    ended = run("echo again");
  }
  ASSERT_TRUE(ended) << ended.error().text();
  EXPECT_EQ(ended->output, "again\n");
  EXPECT_EQ(counters().connections, 2U);
}

TEST_F(SshLinkToHere, is_opened_again_when_a_script_was_late) {
  EXPECT_EQ(run("exec sleep 5", Duration{100}).error().code(), ErrorCode::timed_out);
  EXPECT_TRUE(run("true"));
  EXPECT_EQ(counters().connections, 2U);
}

TEST_F(SshLinkToHere, what_a_login_says_is_nobodys_answer) {
  put_ssh("printf 'welcome\\nyou'; echo warning >&2\n" + kLogin);
  const auto ended = run("echo \"$kiln_ssh_connection\"");
  ASSERT_TRUE(ended) << ended.error().text();
  EXPECT_EQ(ended->output + ended->errors, "192.0.2.1 5000 192.0.2.11 22\n");
  const auto lease = link().run_beside("echo lease", Duration{60000});
  ASSERT_TRUE(lease) << lease.error().text();
  EXPECT_EQ(lease->output + lease->errors, "lease\n");
  const std::string path = directory() + "/copy";
  const int copy = ::open(path.c_str(), O_WRONLY | O_CREAT, 0600);
  const auto backup = link().run_into("echo 5; echo rows", copy, Duration{60000});
  ::close(copy);
  ASSERT_TRUE(backup) << backup.error().text();
  std::ifstream file(path);
  EXPECT_EQ(std::string(std::istreambuf_iterator<char>(file), {}), "rows\n");
}

TEST_F(SshLinkToHere, reaches_databases_by_a_sudo_that_allows_one_command) {
  put_ssh("echo welcome\n" + kLogin);
  // Like a real server, it answers only after the request has arrived.
  become_root(
      "/usr/bin/head -c1 >/dev/null; echo '{\"id\":1,\"result\":[\"OVN_Northbound\"],\"error\":null}'; "
      "exec /bin/cat >/dev/null");
  const auto client = link().connect(Database::northbound, Duration{60000});
  ASSERT_TRUE(client) << client.error().text();
  const auto databases = (*client)->list_databases(Duration{60000});
  ASSERT_TRUE(databases) << databases.error().text();
  EXPECT_EQ(*databases, std::vector<std::string>{"OVN_Northbound"});
}

TEST_F(SshLinkToHere, without_anything_to_reach_databases_by_says_what_to_install) {
  become_root("");
  const auto client = link().connect(Database::northbound, Duration{60000});
  ASSERT_FALSE(client);
  EXPECT_EQ(client.error().code(), ErrorCode::failed);
  EXPECT_EQ(client.error().text(),
            "n2 (kiln@192.0.2.12:22): kiln needs socat, python3 or nc -U on the host to reach its databases: "
            "install socat");
}

TEST(LocalLink, ends_what_may_be_given_up_with_its_script) {
  const auto link = make_local_link({});
  const std::atomic<bool> never{false};
  link->give_up_on(&never);
  int ends[2];
  ASSERT_EQ(::pipe2(ends, O_CLOEXEC), 0);
  // Whatever still runs holds the pipe open.
  const std::string pipe = "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(ends[1]);
  const auto ended = link->run("exec 3>" + pipe + "; echo >&3; said=$(sleep 600)", Duration{3000});
  ::close(ends[1]);
  ASSERT_FALSE(ended);
  EXPECT_EQ(ended.error().code(), ErrorCode::timed_out);
  char bytes[2];
  EXPECT_EQ(::read(ends[0], bytes, 1), 1) << "it had begun";
  pollfd end{.fd = ends[0], .events = POLLIN, .revents = 0};
  EXPECT_EQ(::poll(&end, 1, 20000), 1) << "it goes on";
  ::close(ends[0]);
}

// csh and fish have a grammar of their own.
TEST_F(SshLinkToHere, gives_every_login_shell_words_that_it_reads_the_same_way) {
  put_ssh("for words; do :; done\nprintf %s \"$words\" >" + directory() + "/words\n" + kLogin);
  ASSERT_TRUE(run("true"));
  std::ifstream file(directory() + "/words");
  const std::string words(std::istreambuf_iterator<char>(file), {});
  EXPECT_TRUE(std::regex_match(words, std::regex("sh -c '[^'\\\\!\n]*'"))) << words;
  for (const char* shell : {"sh", "bash", "zsh", "ksh", "tcsh", "fish"}) {
    const auto ended = run_process({shell, "-c", words}, "echo done", Duration{60000});
    if (!ended && ended.error().code() == ErrorCode::not_found) continue;
    ASSERT_TRUE(ended) << ended.error().text();
    EXPECT_TRUE(ended->output.ends_with("\ndone\n")) << shell << ": " << ended->output << ended->errors;
  }
}

TEST_F(SshLinkToHere, that_sudo_refuses_is_denied_though_a_banner_comes_first) {
  put_ssh("echo 'Authorised use only.' >&2; echo 'sudo: a password is required' >&2; exit 1");
  SshSpec ssh;
  ssh.user = "kiln";
  ssh.become = "sudo";
  SystemFileIo files;
  LinkCounters counters;
  const auto link = make_ssh_link({"n2", "192.0.2.12", ssh}, directory(), files, counters);
  const auto ended = link->run("true", Duration{60000});
  ASSERT_FALSE(ended);
  EXPECT_EQ(ended.error().code(), ErrorCode::denied);
  EXPECT_EQ(ended.error().text(),
            "n2 (kiln@192.0.2.12:22): sudo: a password is required (kiln needs NOPASSWD for kiln, at least "
            "for `/bin/sh -s`)");
}

TEST_F(SshLinkToHere, of_a_user_who_may_not_log_in_says_so) {
  put_ssh(
      "echo 'Could not chdir to home directory /nonexistent: No such file or directory' >&2\n"
      "echo 'This account is currently not available.'; exit 1");
  const auto ended = run("true");
  ASSERT_FALSE(ended);
  EXPECT_EQ(ended.error().text(), "n1 (root@192.0.2.11:22): This account is currently not available.");
}

// bash reads ~/.bashrc for what sshd starts, too.
TEST_F(SshLinkToHere, whose_start_up_file_is_in_the_way_says_so) {
  for (const char* does : {"exit 0", "exec 0</dev/null", "exec 2>/dev/null", "exec 2>&1"}) {
    put_ssh(std::string(does) + '\n' + kLogin);
    SystemFileIo files;
    LinkCounters counters;
    const auto link = make_ssh_link({"n1", "192.0.2.11", {}}, directory(), files, counters);
    const auto ended = link->run("true", Duration{60000});
    ASSERT_FALSE(ended) << does;
    EXPECT_TRUE(
        ended.error().text().starts_with("n1 (root@192.0.2.11:22): a start-up file of root's login shell, "
                                         "such as ~/.bashrc, exits or redirects the shell"))
        << ended.error().text();
  }
}

TEST_F(SshLinkToHere, whose_start_up_file_reads_a_line_works) {
  put_ssh("read -r line\n" + kLogin);
  const auto ended = run("echo done");
  ASSERT_TRUE(ended) << ended.error().text();
  EXPECT_EQ(ended->output, "done\n");
}

TEST_F(SshLinkToHere, that_is_refused_is_told_in_sshs_words_and_not_tried_again_at_once) {
  put_ssh("echo 'root@192.0.2.11: Permission denied (publickey).' >&2; exit 255");
  for (int attempt = 0; attempt < 2; ++attempt) {
    const auto ended = run("true");
    ASSERT_FALSE(ended);
    EXPECT_EQ(ended.error().code(), ErrorCode::denied);
    EXPECT_EQ(ended.error().text(),
              "n1 (root@192.0.2.11:22): root@192.0.2.11: Permission denied (publickey).");
  }
  EXPECT_EQ(started().size(), 1U);
}

}  // namespace
}  // namespace kiln::transport
