#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>

namespace kiln::config {

/// A folder of its own, gone afterwards, in which git works.
class GitFolder : public testing::Test {
 protected:
  GitFolder() {
    std::string pattern = (std::filesystem::temp_directory_path() / "kiln-git-XXXXXX").string();
    folder_ = ::mkdtemp(pattern.data());
  }
  ~GitFolder() override {
    for (const auto& [name, value] : variables_)
      value ? ::setenv(name.c_str(), value->c_str(), 1) : ::unsetenv(name.c_str());
    std::filesystem::remove_all(folder_);
  }

  /// Sets an environment variable until the test ends.
  void set_variable(const std::string& name, const std::string& value) {
    const char* before = std::getenv(name.c_str());
    variables_.emplace(name, before ? std::optional<std::string>(before) : std::nullopt);
    ::setenv(name.c_str(), value.c_str(), 1);
  }
  void commit_all(const std::string& message) const {
    git("add -A");
    git("commit -m " + message);
  }

  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((folder_ / name).parent_path());
    std::ofstream(folder_ / name) << text;
  }
  void git(const std::string& arguments) const {
    const std::string command =
        "cd " + folder_.string() +
        " && git -c user.name=kiln -c user.email=kiln@localhost -c init.defaultBranch=main " + arguments +
        " >/dev/null 2>&1";
    ASSERT_EQ(std::system(command.c_str()), 0) << arguments;
  }

  std::filesystem::path folder_;
  std::map<std::string, std::optional<std::string>> variables_;
};

}  // namespace kiln::config
