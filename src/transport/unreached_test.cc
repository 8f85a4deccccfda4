#include "transport/unreached.h"

#include <gtest/gtest.h>

#include "transport/process.h"
#include "transport/programs_for_test.h"

namespace kiln::transport::unreached_test {
namespace {

std::string why(const std::string& said, const SshSpec& ssh = {}, bool locked = false) {
  return why_unreached(Error(ErrorCode::unreachable, said).context("n1 (root@192.0.2.11:22)"), ssh, locked);
}

SshSpec with_files() {
  SshSpec ssh;
  ssh.identity_file = "/k/id";
  ssh.known_hosts = "/k/known_hosts";
  ssh.port = 2222;
  return ssh;
}

TEST(WhyUnreached, is_the_same_for_every_host_with_the_same_cause) {
  EXPECT_EQ(why("ssh: connect to host 192.0.2.11 port 22: Connection refused"),
            why("ssh: connect to host 192.0.2.12 port 22: Connection refused"));
  EXPECT_EQ(why("ssh: connect to host 192.0.2.11 port 2222: Connection refused", with_files()),
            "connection refused on port 2222: start sshd on the host, or correct `port`");
  EXPECT_EQ(why("ssh: connect to host 192.0.2.11 port 22: Connection timed out"),
            "no response on port 22: check that the host is on, its `address` and the firewall");
  EXPECT_EQ(why("ssh: connect to host 192.0.2.11 port 22: No route to host"),
            "no route to the host: check that it is on, and check its `address`");
  EXPECT_EQ(why("ssh: Could not resolve hostname n1: Name or service not known"),
            "the host name cannot be resolved: correct it, or use an IP address");
}

TEST(WhyUnreached, of_a_login_names_user_and_key) {
  const std::string denied = "root@192.0.2.11: Permission denied (publickey).";
  EXPECT_EQ(why(denied),
            "sshd accepts none of your keys for root: correct `user`, set `identity-file`, or load the key "
            "with `ssh-add`");
  EXPECT_EQ(why(denied, with_files()),
            "sshd rejects the key /k/id for root: correct `user`, or authorise the key with `ssh-copy-id -i "
            "/k/id root@HOST`");
  EXPECT_EQ(why(denied, with_files(), true),
            "the key /k/id has a passphrase and is not in an SSH agent: run `ssh-add /k/id`");
}

TEST(WhyUnreached, of_a_host_key_names_the_file_that_is_read) {
  EXPECT_EQ(why("Host key verification failed.", with_files()),
            "its host key is not in /k/known_hosts: run `ssh-keyscan -p 2222 HOST >> /k/known_hosts`, then "
            "compare the key with the one on the host");
  EXPECT_EQ(why("No ED25519 host key is known for 192.0.2.11 and you have requested strict checking.")
                .find("its host key is not in ~/.ssh/known_hosts: "),
            0U);
  EXPECT_EQ(why("Host key for 192.0.2.11 has changed and you have requested strict checking.", with_files()),
            "its host key does not match the one in /k/known_hosts: if the host was reinstalled, run "
            "`ssh-keygen -R HOST -f /k/known_hosts` and add the new key");
}

TEST(WhyUnreached, behind_a_jump_host_tells_whose_it_is) {
  SshSpec ssh = with_files();
  ssh.host = "192.0.2.1";
  ssh.jump = "admin@192.0.2.10";
  const std::string way = "jump host admin@192.0.2.10: ";
  EXPECT_EQ(why("ssh: connect to host 192.0.2.10 port 22: Connection refused", ssh),
            way +
                "ssh: connect to host 192.0.2.10 port 22: Connection refused: check that the jump host is on "
                "and that `jump` is correct");
  EXPECT_EQ(why("admin@192.0.2.10: Permission denied (publickey).", ssh),
            way +
                "admin@192.0.2.10: Permission denied (publickey): correct the user in `jump`, or authorise "
                "your key on the jump host");
  EXPECT_EQ(why("No ED25519 host key is known for 192.0.2.10 and you have requested strict checking.", ssh),
            way +
                "No ED25519 host key is known for 192.0.2.10 and you have requested strict checking: add its "
                "host key to /k/known_hosts, and verify the key on the jump host");
  const SshSpec direct = with_files();
  for (const char* const of_the_node :
       {"channel 0: open failed: connect failed: Connection refused; stdio forwarding failed",
        "Connection timed out during banner exchange", "root@192.0.2.1: Permission denied (publickey).",
        "No ED25519 host key is known for [192.0.2.1]:2222 and you have requested strict checking."})
    EXPECT_EQ(why(of_the_node, ssh), why(of_the_node, direct));
  EXPECT_EQ(why("admin@192.0.2.10: Permission denied (publickey).", ssh, true),
            "the key /k/id has a passphrase and is not in an SSH agent: run `ssh-add /k/id`");
}

TEST(WhyUnreached, of_an_sshd_that_hangs_up_says_that_it_may_pass) {
  EXPECT_TRUE(why("kex_exchange_identification: Connection closed by remote host")
                  .starts_with("sshd closed the connection before"));
}

TEST(WhyUnreached, hands_on_what_it_does_not_know) {
  EXPECT_EQ(why("kex_exchange_identification: read: Connection reset by peer"),
            "kex_exchange_identification: read: Connection reset by peer");
  EXPECT_EQ(why("n1 (kiln@192.0.2.11:22): sudo: /etc/sudoers.d: Permission denied"),
            "sudo: /etc/sudoers.d: Permission denied");
}

class LockedKey : public WithPrograms {
 protected:
  std::string make_key(const std::string& passphrase) const {
    const std::string file = directory() + "/id" + passphrase;
    const auto made =
        run_process({"ssh-keygen", "-q", "-t", "ed25519", "-N", passphrase, "-f", file}, "", Duration{20000});
    EXPECT_TRUE(made && made->exit_code == 0);
    return file;
  }
};

TEST_F(LockedKey, is_one_with_a_passphrase_that_no_agent_holds) {
  const std::string key = make_key("secret");
  put_program("ssh-add", "echo 'The agent has no identities.'; exit 1\n");
  EXPECT_TRUE(is_locked(key));
  EXPECT_FALSE(is_locked(make_key("")));
  EXPECT_FALSE(is_locked(directory() + "/nowhere"));
  put_program("ssh-add", "exec ssh-keygen -l -f " + key + '\n');
  EXPECT_FALSE(is_locked(key));
}

}  // namespace
}  // namespace kiln::transport::unreached_test
