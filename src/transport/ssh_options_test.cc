#include "transport/ssh_options.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "transport/process.h"
#include "transport/programs_for_test.h"

namespace kiln::transport::ssh_options_test {
namespace {

constexpr Duration kLong{20000};

bool has(const std::vector<std::string>& arguments, const std::vector<std::string>& some) {
  return !std::ranges::search(arguments, some).empty();
}

TEST(SshArguments, without_settings_of_the_node) {
  EXPECT_EQ(ssh_arguments({"n1", "10.0.0.1", {}}, "/tmp/k/c", "", {"-o", "ControlMaster=yes"}),
            (std::vector<std::string>{"ssh", "-T",
                                      "-o",  "ControlMaster=yes",
                                      "-S",  "/tmp/k/c",
                                      "-p",  "22",
                                      "-l",  "root",
                                      "-o",  "BatchMode=yes",
                                      "-o",  "StrictHostKeyChecking=yes",
                                      "-o",  "UpdateHostKeys=no",
                                      "-o",  "ConnectTimeout=10",
                                      "-o",  "ForwardAgent=no",
                                      "-o",  "ForwardX11=no",
                                      "-o",  "GSSAPIDelegateCredentials=no",
                                      "-o",  "ControlMaster=no",
                                      "-o",  "ControlPersist=no",
                                      "-o",  "PermitLocalCommand=no",
                                      "-o",  "RemoteCommand=none",
                                      "-o",  "LogLevel=INFO",
                                      "-o",  "ServerAliveInterval=5",
                                      "-o",  "ServerAliveCountMax=3",
                                      "-o",  "StreamLocalBindUnlink=yes",
                                      "-o",  "ClearAllForwardings=yes",
                                      "-o",  "RequestTTY=no",
                                      "-o",  "SessionType=default",
                                      "-o",  "StdinNull=no",
                                      "-o",  "ForkAfterAuthentication=no",
                                      "-o",  "ExitOnForwardFailure=no",
                                      "-o",  "Tunnel=no",
                                      "--",  "10.0.0.1"}));
}

TEST(SshArguments, with_settings_of_the_node) {
  SshSpec ssh;
  ssh.user = "kiln";
  ssh.port = 2222;
  ssh.identity_file = "/k/id";
  ssh.jump = "bastion:22";
  const auto arguments =
      ssh_arguments({"n1", "-oProxyCommand=x", ssh, "/k/config"}, "/c", "/k/known", {"-O", "check"});
  EXPECT_TRUE(has(arguments, {"-O", "check", "-F", "/k/config", "-S", "/c", "-p", "2222", "-l", "kiln"}));
  EXPECT_TRUE(has(arguments, {"-o", "UserKnownHostsFile=/k/known", "-o", "GlobalKnownHostsFile=/dev/null"}));
  EXPECT_TRUE(has(arguments, {"-i", "/k/id", "-o", "IdentitiesOnly=yes"}));
  EXPECT_TRUE(has(arguments, {"-J", "bastion:22", "--", "-oProxyCommand=x"}));
}

/// What ssh(1) itself makes of it.
class SshReads : public WithPrograms {
 protected:
  /// "\nKEY VALUE\n" for each of its settings.
  std::string settings_of(const Target& target) {
    const auto prepared = with_files(target, directory(), files_);
    if (!prepared) return prepared.error().text();
    const std::string& known_hosts = prepared->ssh.known_hosts;
    const auto ended = run_process(ssh_arguments(*prepared, "/c", known_hosts, {"-G"}), "", kLong);
    return ended ? '\n' + ended->output + ended->errors : ended.error().text();
  }
  std::string config_of(const Target& target) {
    return files_.read(with_files(target, directory(), files_)->config).value_or("");
  }
  SystemFileIo files_;
};

/// ssh splits, expands and unquotes what it is told.
TEST_F(SshReads, files_whatever_their_names) {
  for (const char* const odd : {"100% a", "a\"b", "${HOME}", "#1", "%d/x"}) {
    const std::string folder = directory() + '/' + odd;
    std::filesystem::create_directories(folder);
    std::ofstream(folder + "/id") << "a key\n";
    std::ofstream(folder + "/id.pub") << "its other half\n";
    std::ofstream(folder + "/known") << "a host\n";
    Target target{"n1", "10.0.0.1", {}};
    target.ssh.identity_file = folder + "/id";
    target.ssh.known_hosts = folder + "/known";
    const std::string settings = settings_of(target);
    EXPECT_NE(settings.find("\nidentityfile " + directory() + "/identity\n"), std::string::npos) << settings;
    EXPECT_NE(settings.find("\nuserknownhostsfile " + directory() + "/known_hosts\n"), std::string::npos)
        << settings;
    EXPECT_EQ(files_.read(directory() + "/identity").value(), "a key\n");
    EXPECT_EQ(files_.read(directory() + "/identity.pub").value(), "its other half\n");
    EXPECT_EQ(files_.read(directory() + "/known_hosts").value(), "a host\n");
  }
}

/// ssh(1), -J: only a configuration is handed on to the ssh that goes to the jump host.
TEST_F(SshReads, of_a_jump_host_the_files_key_and_known_hosts) {
  Target target{"n1", "10.0.0.1", {}};
  target.ssh.identity_file = "/k/id";
  target.ssh.known_hosts = "/k/known";
  target.ssh.jump = "admin@10.0.0.9";
  const std::string config = directory() + "/ssh_config";
  EXPECT_EQ(with_files(target, directory(), files_)->config, config);
  const auto hop = run_process({"ssh", "-G", "-F", config, "10.0.0.9"}, "", kLong);
  ASSERT_TRUE(hop && hop->exit_code == 0);
  for (const char* const setting :
       {"\nbatchmode yes\n", "\nstricthostkeychecking true\n", "\nidentitiesonly yes\n",
        "\nidentityfile /k/id\n", "\nuserknownhostsfile /k/known\n", "\nglobalknownhostsfile /dev/null\n",
        "\nforwardagent no\n"})
    EXPECT_NE(hop->output.find(setting), std::string::npos) << setting << hop->output;
  // The user's own settings of the jump host, such as its HostName, come behind.
  EXPECT_TRUE(config_of(target).ends_with("\nInclude ~/.ssh/config\nInclude /etc/ssh/ssh_config\n"));
}

/// The user's `ProxyJump` has its own key and known hosts (~/.ssh/config), and asks nobody either.
TEST_F(SshReads, of_the_users_own_jump_host_that_nobody_is_asked) {
  Target target{"n1", "10.0.0.1", {}};
  target.ssh.identity_file = "/k/id";
  target.ssh.known_hosts = "/k/known";
  const std::string config = config_of(target);
  EXPECT_TRUE(config.starts_with("BatchMode yes\nStrictHostKeyChecking yes\n")) << config;
  EXPECT_TRUE(config.ends_with("\nInclude ~/.ssh/config\nInclude /etc/ssh/ssh_config\n")) << config;
  EXPECT_EQ(config.find("/k/"), std::string::npos) << config;
  EXPECT_TRUE(has(ssh_arguments(*with_files(target, directory(), files_), "/c", "", {}),
                  {"-F", directory() + "/ssh_config"}));
}

}  // namespace
}  // namespace kiln::transport::ssh_options_test
