#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "base/seams.h"
#include "base/text.h"
#include "transport/process.h"
#include "transport/programs_for_test.h"
#include "transport/shell.h"

// The shell functions that inspect a host for an upgrade, with the real apt and ovsdb-tool.

namespace kiln::transport::look_upgrade_test {
namespace {

using Lines = std::vector<std::string>;

class UpgradeShell : public WithPrograms {
 protected:
  void write(const std::string& path, const std::string& content) {
    ASSERT_TRUE(files_.write(directory() + '/' + path, content, 0644));
  }
  /// Runs the script in the test's directory, with the package database of that directory.
  Ended run(const std::string& script) const {
    const std::string start =
        "cd " + directory() + "\nexport DPKG_ADMINDIR=$PWD/dpkg APT_CONFIG=$PWD/apt.conf\n";
    return run_process({"sh", "-s"}, start + script, Duration{60000}).value();
  }
  static std::string stanza(const std::string& package, const std::string& version) {
    return "Package: " + package + "\nVersion: " + version +
           "\nArchitecture: all\nMaintainer: test\nDescription: test\n";
  }
  void install(const std::string& package, const std::string& version,
               const std::string& state = "installed") {
    write("dpkg/status", stanza(package, version) + "Status: install ok " + state + "\n\n");
  }

 private:
  SystemFileIo files_;
};

class SchemaFiles : public UpgradeShell {
 protected:
  static constexpr const char* kStart = "{\n  \"name\": \"OVN\",\n  \"version\": \"7.18.0\",\n";

  void SetUp() override {
    UpgradeShell::SetUp();
    put_program("ovn-northd", "");
    install("ovn-central", "26.03.0-1");
    for (const char* file : {"nb", "sb"}) write(file, std::string(kStart) + "  \"tables\": {}\n}\n");
  }
  Ended look() const {
    return run(std::string(shell::look_release) + "look_at_release \"$PWD/nb\" \"$PWD/sb\"\n");
  }
};

TEST_F(SchemaFiles, report_their_versions) {
  EXPECT_TRUE(look().output.starts_with("nb 7.18.0\nsb 7.18.0\n")) << look().output;
}

TEST_F(SchemaFiles, one_that_is_truncated_has_no_version) {
  for (const char* content : {kStart, "{", ""}) {
    write("sb", content);
    EXPECT_TRUE(look().output.starts_with("nb 7.18.0\nsb unknown\n")) << look().output;
  }
}

TEST_F(SchemaFiles, one_that_is_missing_is_an_error_that_names_it) {
  std::filesystem::remove(directory() + "/sb");
  const Ended ended = look();
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_EQ(ended.output, directory() + "/sb is missing: run `apt-get reinstall ovn-central` on that node\n");
}

TEST_F(SchemaFiles, an_interrupted_installation_can_still_be_inspected) {
  std::filesystem::remove(directory() + "/sb");
  install("ovn-central", "26.03.0-1", "half-installed");
  put_program("ovsdb-tool", "exit 127\n");
  const Ended ended = look();
  EXPECT_EQ(ended.exit_code, 0);
  EXPECT_TRUE(ended.output.starts_with("nb 7.18.0\novs-vswitchd.service ")) << ended.output;
}

class SecurityUpdates : public UpgradeShell {
 protected:
  void offer(const std::string& suite, const Lines& versions) {
    std::string packages;
    for (const std::string& version : versions)
      packages += stanza("ovn-host", version) + "Filename: none.deb\nSize: 1\n\n";
    write(suite + "/Packages", packages);
    write(suite + "/Release", "Suite: " + suite + "\nDate: Thu, 01 Jan 2026 00:00:00 UTC\n");
    sources_ += "deb [trusted=yes] file:" + directory() + '/' + suite + " ./\n";
  }
  /// The versions that the simulations would install, with "Security " before that of the second one.
  Lines simulated(const std::string& installed) {
    install("ovn-host", installed);
    write("etc/apt/sources.list", sources_);
    write("apt.conf", "Dir \"" + directory() + "\";\nDir::State::status \"" + directory() +
                          "/dpkg/status\";\nAPT::Sandbox::User \"\";\n");
    const Ended ended =
        run("rm -rf var\nmkdir -p var/lib/apt/lists/partial var/cache/apt\napt-get -q update >&2\n" +
            std::string(shell::look_packages) + "look_at_upgrade newest 'ovn-host=25.03.*'\n");
    EXPECT_EQ(ended.exit_code, 0) << ended.errors;
    Lines versions;
    for (const std::string& line : split(ended.output, '\n'))
      if (const auto at = line.find("Inst "); at != std::string::npos)
        versions.push_back(line.substr(0, at) + split(line.substr(line.find('(') + 1), ' ').front());
    return versions;
  }

 private:
  std::string sources_;
};

TEST_F(SecurityUpdates, are_found_behind_newer_versions_from_other_archives) {
  offer("stable-security", {"25.03.0-1+deb13u1", "25.03.0-1+deb13u2", "26.03.0-1"});
  offer("stable-updates", {"25.03.1-1", "25.03.2-1"});
  EXPECT_EQ(simulated("25.03.0-1"), (Lines{"25.03.2-1", "Security 25.03.0-1+deb13u2"}));
  EXPECT_EQ(simulated("25.03.0-1+deb13u2"), Lines{"25.03.2-1"});
  EXPECT_EQ(simulated("25.03.1-1"), Lines{"25.03.2-1"}) << "a security update is never a downgrade";
}

TEST_F(SecurityUpdates, need_no_second_simulation_if_the_newest_version_is_one) {
  offer("stable-security", {"25.03.0-1+deb13u1", "25.03.1-1+deb13u1"});
  offer("stable-updates", {"25.03.1-1"});
  EXPECT_EQ(simulated("25.03.0-1"), Lines{"25.03.1-1+deb13u1"});
}

}  // namespace
}  // namespace kiln::transport::look_upgrade_test
