#include "transport/ssh_transport.h"

#include <gtest/gtest.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "transport/programs_for_test.h"

namespace kiln::transport::ssh_transport_test {
namespace {

class NoSigner : public Signer {
 public:
  Result<std::string> sign(const std::string&, const pki::CertificateShape&) override {
    return fail(ErrorCode::failed, "nothing is signed");
  }
  Result<std::string> trust() override { return fail(ErrorCode::failed, "nobody is trusted"); }
  Result<bool> create(const CreateAuthority&) override { return false; }
};

/// The transport to one host, whose ssh is a program of the test.
class RealTransportTest : public WithPrograms {
 protected:
  void SetUp() override {
    WithPrograms::SetUp();
    before_ = std::signal(SIGPIPE, SIG_IGN);  // as process.h wants it
    NodeSpec node;
    node.name = "n1";
    node.address = "192.0.2.11";
    node.ssh.user = "admin";
    desired_.nodes["n1"] = node;
  }
  void TearDown() override {
    std::signal(SIGPIPE, before_);
    WithPrograms::TearDown();
  }
  /// ssh is a shell of this machine, after it has noted that it was started; os-release(5) has this.
  void put_host(const std::string& os_release) const {
    std::ofstream(directory() + "/os-release") << os_release << '\n';
    put_program("ssh", "case \"$*\" in *'-O forward'*) exit 0;; esac\necho x >>" + started() +
                           "\nsed -u 's#/etc/os-release#" + directory() + "/os-release#g' | sh -s\n");
  }
  std::string started() const { return directory() + "/started"; }
  std::unique_ptr<Transport> make(const std::vector<std::string>& places = private_places(),
                                  std::size_t most_connected = kMostConnectedHosts) {
    return make_transport(desired_, signer_, files_, clock_, random_, places, most_connected);
  }
  static std::string seen(Transport& transport) {
    const Facts facts = transport.look("n1", {FileLook{"/etc/hostname"}, HostLook{}}, Duration{20000});
    return facts.unknown("n1", FileLook{"/etc/hostname"}).value_or("known");
  }
  Fact host() { return make()->look("n1", {HostLook{}}, Duration{60000}).at({"n1", HostLook{}}); }

  Desired desired_;

 private:
  NoSigner signer_;
  SystemFileIo files_;
  SystemClock clock_;
  SystemRandom random_;
  void (*before_)(int) = SIG_DFL;
};

/// Two runs whose sockets had the same names that others can foretell asked each other's hosts.
TEST_F(RealTransportTest, without_a_private_folder_asks_nobody) {
  put_host("ID=debian");
  const auto one = make({directory() + "/full", "/proc"});
  const auto other = make({directory() + "/full", "/proc"});
  for (Transport* const transport : {one.get(), other.get()}) {
    EXPECT_EQ(seen(*transport), "file /etc/hostname: cannot create a directory for SSH sockets in " +
                                    directory() + "/full, /proc: free some space in one of them");
    EXPECT_FALSE(transport->act("n1", DaemonReload{}, Duration{1000}));
  }
  EXPECT_FALSE(std::filesystem::exists(started()));
}

TEST_F(RealTransportTest, does_nothing_on_a_host_of_another_kind) {
  put_host("ID=plan9");
  const auto transport = make();
  EXPECT_EQ(seen(*transport),
            "file /etc/hostname: its operating system is plan9; kiln supports only Debian and Ubuntu with "
            "systemd and dpkg");
  const auto acted = transport->act("n1", DaemonReload{}, Duration{20000});
  ASSERT_FALSE(acted);
  EXPECT_EQ(acted.error().code(), ErrorCode::denied);
  EXPECT_EQ(transport->counters().sessions, 1U);
}

/// Over the connection that was there it would go on to the next host.
TEST_F(RealTransportTest, notices_a_host_that_lets_nobody_in_once_packages_are_installed) {
  const auto install = [&] {
    return make()->act("n1", InstallPackages{{"a"}, {"b.service"}}, Duration{20000});
  };
  const std::string host = "case \"$*\" in *'-O forward'*) exit 0;; esac\necho x >>" + started() + '\n';
  const std::string installs = "sed -u 's/^install_packages .*/:/' | sh -s\n";
  put_program("ssh", host + installs);
  const auto well = install();
  EXPECT_TRUE(well) << well.error().text();
  std::filesystem::remove(started());
  put_program("ssh", host + "[ $(wc -l <" + started() +
                         ") = 1 ] || { echo 'Connection refused' >&2; exit 255; }\n" + installs);
  const auto locked = install();
  ASSERT_FALSE(locked);
  EXPECT_NE(
      locked.error().text().find("the host accepts no new SSH connection after the packages were installed"),
      std::string::npos)
      << locked.error().text();
}

TEST_F(RealTransportTest, bounds_processes_and_descriptors_whatever_the_number_of_hosts) {
  put_program("ssh", "echo $$ >>" + started() + "\nexec sh -s\n");
  const auto descriptors = [] {
    return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
  };
  const auto processes = [&] {
    std::ifstream pids(started());
    int alive = 0;
    for (int pid = 0; pids >> pid;) alive += ::kill(pid, 0) == 0 ? 1 : 0;  // a zombie counts too
    return alive;
  };
  constexpr int kHosts = 20;
  constexpr int kLimit = 4;
  for (int i = 2; i <= kHosts; ++i) {
    NodeSpec node = desired_.nodes.at("n1");
    node.name = "n" + std::to_string(i);
    desired_.nodes[node.name] = node;
  }
  const auto transport = make(private_places(), kLimit);
  std::ptrdiff_t at_the_limit = 0;
  for (int call = 0; call < 2 * kHosts; ++call) {  // the second round connects again
    const std::string name = "n" + std::to_string(call % kHosts + 1);
    const auto ended = transport->run(name, "echo " + name, Duration{60000});
    ASSERT_TRUE(ended) << ended.error().text();
    EXPECT_EQ(ended->output, name + '\n');
    EXPECT_EQ(processes(), std::min(call + 1, kLimit));
    if (call < kLimit) at_the_limit = descriptors();
    EXPECT_EQ(descriptors(), at_the_limit);
  }
  EXPECT_EQ(transport->counters().connections, 2U * kHosts);
  ASSERT_TRUE(transport->run("n20", "true", Duration{60000}));
  EXPECT_EQ(transport->counters().connections, 2U * kHosts) << "a recent host is still connected";
}

TEST_F(RealTransportTest, shares_one_ssh_config_among_hosts_without_a_jump_host) {
  put_program("ssh", "while [ \"$1\" != -F ]; do shift; done\n{ echo \"config='$2'\"; cat; } | sh -s\n");
  for (const char* name : {"n2", "n3"}) {
    desired_.nodes[name] = desired_.nodes.at("n1");
    desired_.nodes[name].name = name;
  }
  desired_.nodes.at("n2").ssh.jump = "192.0.2.1";
  for (auto& [name, node] : desired_.nodes) node.ssh.identity_file = "/keys/" + name;
  const auto transport = make();
  const auto config_of = [&](const HostName& name) {
    const auto ended = transport->run(name, R"(echo "$config"; cat "$config")", Duration{60000});
    return ended ? ended->output : ended.error().text();
  };
  EXPECT_EQ(config_of("n1"), config_of("n3"));
  EXPECT_TRUE(config_of("n1").contains("\nStrictHostKeyChecking yes\n"));
  EXPECT_FALSE(config_of("n1").contains("/keys/"));
  EXPECT_TRUE(config_of("n2").contains("\nIdentityFile /keys/n2\n"));
}

TEST_F(RealTransportTest, gives_ssh_no_passphrase_whatever_its_variable_is_called) {
  put_program("ssh", "env >" + directory() + "/environment; echo 'Connection refused' >&2; exit 255");
  ::setenv("OUR_VAULT", "open sesame", 1);
  desired_.ca.passphrase = {SecretReference::Source::environment, "OUR_VAULT"};
  const Fact fact = host();
  ::unsetenv("OUR_VAULT");
  EXPECT_EQ(fact, Fact(Unknown{"connection refused on port 22: start sshd on the host, or correct `port`"}));
  std::ifstream file(directory() + "/environment");
  const std::string environment(std::istreambuf_iterator<char>(file), {});
  EXPECT_NE(environment.find("PATH="), std::string::npos);
  EXPECT_EQ(environment.find("open sesame"), std::string::npos);
}

TEST_F(RealTransportTest, waits_for_a_slow_host_that_keeps_answering) {
  // Each of the 8 sections takes half a second, so together they exceed the timeout.
  put_program("ssh", "sed -u 's/^look [0-9]/sleep 0.5; &/; s#/run/systemd/system#/#' | sh -s\n");
  std::vector<Look> looks;
  for (char name = 'a'; name < 'i'; ++name) looks.emplace_back(FolderLook{directory() + '/' + name});
  const Facts facts = make()->look("n1", looks, Duration{3500});
  for (const Look& look : looks) EXPECT_EQ(facts.unknown("n1", look), std::nullopt);
}

TEST_F(RealTransportTest, knows_nothing_of_a_host_that_answers_without_end) {
  put_program("ssh", "exec yes");
  EXPECT_EQ(host(), Fact(Unknown{"the response is larger than 128 MiB"}));
}

}  // namespace
}  // namespace kiln::transport::ssh_transport_test
