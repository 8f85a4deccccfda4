#include "transport/pinned_host_key.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/text.h"
#include "transport/process.h"
#include "transport/programs_for_test.h"

namespace kiln::transport::pinned_host_key_test {
namespace {

constexpr Duration kLong{20000};

/// A server with a key of each common type. The options of a connection are resolved by the real ssh, and
/// its KnownHostsCommand is run as ssh would run it.
class PinnedHostKeyTest : public WithPrograms {
 protected:
  void SetUp() override {
    WithPrograms::SetUp();
    if (const char* const before = std::getenv("XDG_CACHE_HOME")) cache_before_ = before;
    use_cache(directory() + "/cache");
    target_.ssh.known_hosts = directory() + "/known_hosts";
  }
  void TearDown() override {
    if (cache_before_)
      use_cache(*cache_before_);
    else
      ::unsetenv("XDG_CACHE_HOME");  // NOLINT(concurrency-mt-unsafe): no other thread runs between tests
    WithPrograms::TearDown();
  }
  // NOLINTNEXTLINE(concurrency-mt-unsafe): called only while no other thread runs
  static void use_cache(const std::string& path) { ::setenv("XDG_CACHE_HOME", path.c_str(), 1); }

  /// One run of kiln: "logged in" or the error, and how many connections did not log in.
  std::string run(const std::string& fingerprint) {
    target_.ssh.host_key = fingerprint;
    PinnedHostKey pin(target_, directory(), files_);
    return connect(pin);
  }

  std::string connect(PinnedHostKey& pin) {
    int failed = 0;
    const Result<> result = pin.connect([&] {
      Result<> attempt = serve(pin.options());
      failed += attempt ? 0 : 1;
      return attempt;
    });
    return (result ? "logged in" : result.error().text()) + ", " + std::to_string(failed) + " failed";
  }

  Target& target() { return target_; }
  FileIo& files() { return files_; }
  std::map<std::string, std::string>& keys() { return keys_; }

 private:
  std::string setting(std::vector<std::string> options, const std::string& name) const {
    options.insert(options.end(), {"-G", "-F", "none"});
    const auto ended = run_process(ssh_arguments(target_, "none", "", options), "", kLong);
    for (const std::string& line : split(ended.value().output, '\n'))
      if (line.starts_with(name + ' ')) return line.substr(name.size() + 1);
    ADD_FAILURE() << "no " << name << ": " << ended->errors;
    return "";
  }

  Result<> serve(const std::vector<std::string>& options) const {
    EXPECT_EQ(setting(options, "userknownhostsfile"), "/dev/null");
    for (const std::string& algorithm : split(setting(options, "hostkeyalgorithms"), ',')) {
      const auto key = keys_.find(algorithm == "rsa-sha2-512" ? "ssh-rsa" : algorithm);
      if (key == keys_.end()) continue;
      const std::string tokens = "%H %t %K %f";
      const std::string line = "10.0.0.1 " + key->first + " AAAA";
      std::string command = setting(options, "knownhostscommand");
      command.replace(command.find(tokens), tokens.size(), line + ' ' + key->second);
      if (run_process({"sh", "-c", command}, "", kLong).value().output == line + '\n') return {};
      return fail(ErrorCode::unreachable, "Host key verification failed.");
    }
    const bool is_logged = std::ranges::find(options, "LogLevel=INFO") != options.end();
    return fail(ErrorCode::unreachable,
                is_logged ? "Unable to negotiate: no matching host key type found." : "");
  }

  Target target_{.name = "n1", .address = "10.0.0.1", .ssh = {}};
  SystemFileIo files_;
  std::optional<std::string> cache_before_;
  std::map<std::string, std::string> keys_ = {
      {"ssh-ed25519", "SHA256:ed"}, {"ecdsa-sha2-nistp256", "SHA256:ec/+"}, {"ssh-rsa", "SHA256:rsa"}};
};

TEST_F(PinnedHostKeyTest, logs_in_at_once_with_an_ed25519_key) {
  EXPECT_EQ(run("SHA256:ed"), "logged in, 0 failed");
}

TEST_F(PinnedHostKeyTest, searches_for_another_type_only_in_the_first_run) {
  keys()["ecdsa-sha2-nistp521"] = "SHA256:521";
  EXPECT_EQ(run("SHA256:ec/+"), "logged in, 1 failed");
  EXPECT_EQ(run("SHA256:rsa"), "logged in, 2 failed");
  EXPECT_EQ(run("SHA256:521"), "logged in, 3 failed");
  for (const auto& [type, fingerprint] : keys()) EXPECT_EQ(run(fingerprint), "logged in, 0 failed") << type;
}

TEST_F(PinnedHostKeyTest, takes_the_type_from_known_hosts) {
  const std::string file = directory() + "/key";
  const auto made = run_process(
      {"sh", "-c", "ssh-keygen -q -t ecdsa -b 384 -N '' -f " + file + " && ssh-keygen -l -f " + file}, "",
      kLong);
  const std::string fingerprint = split(made.value().output, ' ').at(1);
  ASSERT_TRUE(files().write(target().ssh.known_hosts, "n1 " + files().read(file + ".pub").value(), 0600));
  keys()["ecdsa-sha2-nistp384"] = fingerprint;
  EXPECT_EQ(run(fingerprint), "logged in, 0 failed");
}

TEST_F(PinnedHostKeyTest, works_with_a_cache_that_is_damaged_or_not_writable) {
  ASSERT_TRUE(files().write(directory() + "/cache/kiln/host-key-types/SHA256:rsa", "-oProxy x\n", 0644));
  EXPECT_EQ(run("SHA256:rsa"), "logged in, 2 failed");
  EXPECT_EQ(run("SHA256:rsa"), "logged in, 0 failed");
  use_cache("/dev/null");
  EXPECT_EQ(run("SHA256:rsa"), "logged in, 2 failed");
}

TEST_F(PinnedHostKeyTest, denies_a_host_without_the_key_and_does_not_search_twice) {
  target().ssh.host_key = "SHA256:pinned";
  PinnedHostKey pin(target(), directory(), files());
  const std::string error =
      "10.0.0.1 presents the host key SHA256:ed, SHA256:ec/+, SHA256:rsa, but the configuration pins "
      "SHA256:pinned";
  EXPECT_EQ(connect(pin), error + ", 4 failed");
  EXPECT_EQ(connect(pin), error + ", 1 failed");
}

TEST_F(PinnedHostKeyTest, denies_another_key_of_the_cached_type) {
  EXPECT_EQ(run("SHA256:rsa"), "logged in, 2 failed");
  keys() = {{"ssh-rsa", "SHA256:other"}};
  EXPECT_EQ(run("SHA256:rsa"),
            "10.0.0.1 presents the host key SHA256:other, but the configuration pins SHA256:rsa, 2 failed");
}

TEST_F(PinnedHostKeyTest, passes_on_the_error_of_a_host_that_presents_no_key) {
  target().ssh.host_key = "SHA256:pinned";
  PinnedHostKey pin(target(), directory(), files());
  const Result<> result =
      pin.connect([]() -> Result<> { return fail(ErrorCode::unreachable, "Connection refused"); });
  EXPECT_EQ(result.error(), Error(ErrorCode::unreachable, "Connection refused"));
}

}  // namespace
}  // namespace kiln::transport::pinned_host_key_test
