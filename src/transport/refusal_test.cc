#include "transport/refusal.h"

#include <gtest/gtest.h>

namespace kiln::transport {
namespace {

Error unreachable(const std::string& message) {
  return {ErrorCode::unreachable, message};
}

TEST(Refusal, tells_every_cause_and_not_that_the_connection_is_gone) {
  EXPECT_EQ(refusal("ssh: connect to host 192.0.2.1 port 22: Connection refused\n"
                    "kex_exchange_identification: Connection closed by remote host\n"
                    "Connection closed by UNKNOWN port 65535\r\n",
                    "root"),
            unreachable("ssh: connect to host 192.0.2.1 port 22: Connection refused"));
  EXPECT_EQ(refusal("Warning: Identity file /none not accessible: No such file or directory.\n"
                    "Warning: Identity file /none not accessible: No such file or directory.\n"
                    "root@192.0.2.11: Permission denied (publickey).\n",
                    "root"),
            Error(ErrorCode::denied,
                  "Warning: Identity file /none not accessible: No such file or directory.; "
                  "root@192.0.2.11: Permission denied (publickey)."));
}

TEST(Refusal, of_sudo_that_wants_a_terminal_says_which_line_of_sudoers_is_wrong) {
  EXPECT_EQ(
      refusal("sudo: sorry, you must have a tty to run sudo\n", "kiln"),
      Error(ErrorCode::denied,
            "sudo: sorry, you must have a tty to run sudo (kiln needs `Defaults !requiretty` in sudoers)"));
}

TEST(Refusal, tells_the_end_where_that_is_all_there_is) {
  EXPECT_EQ(refusal("kex_exchange_identification: Connection closed by remote host\n", "root"),
            unreachable("kex_exchange_identification: Connection closed by remote host"));
  EXPECT_EQ(refusal("\n", "root"), unreachable("the connection was lost"));
}

TEST(Refusal, of_a_host_key_that_has_changed_says_which_line_has_the_old_one) {
  const std::string frame(59, '@');
  EXPECT_EQ(refusal(frame + "\n@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @\n" + frame +
                        "\nIT IS POSSIBLE THAT SOMEONE IS DOING SOMETHING NASTY!\n"
                        "Someone could be eavesdropping on you right now (man-in-the-middle attack)!\n"
                        "It is also possible that a host key has just been changed.\n"
                        "The fingerprint for the ED25519 key sent by the remote host is\nSHA256:abc.\n"
                        "Please contact your system administrator.\n"
                        "Add correct host key in /root/known_hosts to get rid of this message.\n"
                        "Offending ED25519 key in /root/known_hosts:3\n  remove with:\n"
                        "  ssh-keygen -f \"/root/known_hosts\" -R \"192.0.2.11\"\n"
                        "Host key for 192.0.2.11 has changed and you have requested strict checking.\n"
                        "Host key verification failed.\n",
                    "root"),
            Error(ErrorCode::denied,
                  "Offending ED25519 key in /root/known_hosts:3; Host key for 192.0.2.11 has changed and you "
                  "have requested strict checking.; Host key verification failed."));
}

TEST(Refusal, of_sudo_is_only_what_refuses) {
  const std::string warning = "sudo: unable to resolve host n1: Name or service not known\n";
  const std::string wanted = " (kiln needs NOPASSWD for kiln, at least for `/bin/sh -s`)";
  for (const std::string line : {"sudo: a password is required", "kiln is not in the sudoers file.",
                                 "Sorry, user kiln is not allowed to execute '/usr/bin/sh -s' as root on n1.",
                                 "sudo: interactive authentication is required"})
    EXPECT_EQ(refusal("Authorised use only.\n" + warning + line + '\n', "kiln"),
              Error(ErrorCode::denied, line + wanted));
  EXPECT_EQ(refusal(warning, "kiln"), unreachable("the connection was lost"));
  EXPECT_EQ(refusal(warning + "sh: 1: exec: sudo: not found\n", "kiln"),
            unreachable("sh: 1: exec: sudo: not found"));
}

}  // namespace
}  // namespace kiln::transport
