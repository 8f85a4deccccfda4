#include "transport/greeting.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include "transport/process.h"

namespace kiln::transport::greeting_test {
namespace {

std::string judged(const std::string& greeting, const SshSpec& ssh = {}) {
  return why_unfit("welcome\nkabc greeting " + greeting + "\nkabc 0\n", "kabc", ssh);
}

SshSpec as(const std::string& user, const std::string& become = "") {
  SshSpec ssh;
  ssh.user = user;
  ssh.become = become;
  return ssh;
}

TEST(Greeting, of_root_on_a_host_that_kiln_knows_is_fine) {
  EXPECT_EQ(judged("0 debian"), "");
  EXPECT_EQ(judged("0 ubuntu", as("admin", "sudo")), "");
  EXPECT_EQ(why_unfit("", "kabc", {}), "") << "whose answer was cut is judged by that";
}

TEST(Greeting, of_a_user_who_is_not_root_names_the_key_and_its_place) {
  EXPECT_EQ(judged("1000 debian", as("admin")),
            "admin is not root on the host: set `become = \"sudo\"` in the node's `ssh` table");
  SshSpec ssh = as("admin");
  ssh.places.self = {.file = "kiln.toml", .line = 4};
  EXPECT_EQ(judged("1000 debian", ssh),
            "admin is not root on the host: set `become = \"sudo\"` in the node's `ssh` table (kiln.toml:4)");
  ssh.places.keys["become"] = {.file = "kiln.toml", .line = 6};
  ssh.local = true;
  EXPECT_EQ(judged("1000 debian", ssh),
            "kiln is not running as root: set `become = \"sudo\"` in the node's `ssh` table (kiln.toml:6)");
  EXPECT_EQ(judged("1000 debian", as("admin", "sudo")),
            "sudo does not give admin root privileges on the host");
}

TEST(Greeting, of_another_system_says_what_is_supported) {
  EXPECT_EQ(judged("0 fedora dpkg"),
            "its operating system is fedora; kiln supports only Debian and Ubuntu with systemd and dpkg");
  EXPECT_EQ(judged("1000 debian systemd dpkg", as("admin")),
            "it has no systemd and no dpkg; kiln supports only Debian and Ubuntu with systemd and dpkg");
}

/// Whatever the shell has set up, and with nothing said beside it.
TEST(Greeting, is_one_line_of_this_machine) {
  const auto ended =
      run_process({"sh", "-s"}, "ID=x lacks=y; cd /\n" + greeting_script("kabc"), Duration{20000});
  ASSERT_TRUE(ended) << ended.error().text();
  EXPECT_EQ(ended->output.find("kabc greeting " + std::to_string(::getuid()) + ' '), 0U) << ended->output;
  EXPECT_EQ(ended->output.find('\n') + 1, ended->output.size()) << ended->output;
  EXPECT_EQ(ended->output.find(" y"), std::string::npos) << ended->output;
  EXPECT_EQ(ended->errors, "");
}

}  // namespace
}  // namespace kiln::transport::greeting_test
