#include "sandbox/apt.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <set>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "base/text.h"
#include "sandbox/directories.h"
#include "transport/process.h"

namespace kiln::sandbox {
namespace {

using Words = std::vector<std::string>;

constexpr const char* kPrivateState = R"(#clear APT::Update;
#clear APT::Default-Release;
Dir::State "{0}/state";
Dir::State::status "/dev/null";
Dir::Cache "{0}/cache";
Dir::Cache::pkgcache "pkgcache.bin";
Acquire::Languages "none";
APT::Get::AllowUnauthenticated "false";
Acquire::AllowInsecureRepositories "false";
)";

constexpr const char* kSingleSource = R"(Dir::Etc::sourcelist "{}/sources.list";
Dir::Etc::sourceparts "-";
Dir::Etc::preferences "-";
Dir::Etc::preferencesparts "-";
)";

std::vector<Words> words_by_line(const std::string& text) {
  std::vector<Words> lines;
  for (const std::string& line : split(text, '\n')) {
    Words& words = lines.emplace_back();
    std::istringstream stream(line);
    for (std::string word; stream >> word;) words.push_back(word);
  }
  return lines;
}

Result<std::string> output_of(const Words& command) {
  KILN_TRY_ASSIGN(transport::Ended ended, transport::run_process(command, "", std::chrono::minutes(30)));
  if (ended.exit_code == 0) return std::move(ended.output);
  return fail(ErrorCode::failed, std::string(trim(ended.errors.empty() ? ended.output : ended.errors)));
}

}  // namespace

Apt::Apt(std::string directory) : directory_(std::move(directory)) {}

Result<Apt> Apt::create(const std::string& directory, const std::string& source) {
  for (const char* const name : {"/state/lists/partial", "/cache/archives/partial", "/debs"})
    KILN_TRY(make_directory(directory + name));
  std::string settings = fmt::format(kPrivateState, directory);
  if (!source.empty()) settings += fmt::format(kSingleSource, directory);
  SystemFileIo files;
  KILN_TRY(files.write(directory + "/sources.list", source + '\n', 0600));
  KILN_TRY(files.write(directory + "/apt.conf", settings, 0644));
  return Apt(directory);
}

Result<> Apt::update() const {
  KILN_TRY(run("apt-get", {"update", "--error-on=any"}));
  return {};
}

Result<std::string> Apt::version_of(const std::string& package) const {
  KILN_TRY_ASSIGN(const std::string policy, run("apt-cache", {"policy", package}));
  for (const Words& words : words_by_line(policy))
    if (words.size() == 2 && words[0] == "Candidate:") {
      const std::string version = words[1].substr(words[1].find(':') + 1);  // without an epoch
      return version.substr(0, version.find_first_not_of("0123456789."));
    }
  return "";
}

Result<Words> Apt::debian_mirrors() const {
  // The security archive has the same origin, but another label.
  KILN_TRY_ASSIGN(const std::string targets,
                  run("apt-get", {"indextargets", "--format", "$(REPO_URI) $(ORIGIN)/$(LABEL)"}));
  Words mirrors;
  for (const Words& words : words_by_line(targets))
    if (words.size() == 2 && words[1] == "Debian/Debian" && std::ranges::count(mirrors, words[0]) == 0)
      mirrors.push_back(words[0]);
  return mirrors;
}

Result<Words> Apt::with_libraries(Words packages) const {
  std::set<std::string> all(packages.begin(), packages.end());
  while (!packages.empty()) {
    packages.insert(packages.begin(), {"depends", "--important"});
    KILN_TRY_ASSIGN(const std::string listing, run("apt-cache", std::exchange(packages, {})));
    for (const Words& words : words_by_line(listing)) {
      const bool is_library = words.size() == 2 && words[0].ends_with("Depends:") &&
                              (words[1].starts_with("lib") || words[1] == "zlib1g");
      if (is_library && all.insert(words[1]).second) packages.push_back(words[1]);
    }
  }
  return Words(all.begin(), all.end());
}

Result<> Apt::extract(Words packages, const std::string& root) const {
  packages.insert(packages.begin(), "download");
  KILN_TRY(run("apt-get", packages));
  KILN_TRY(make_directory(root));
  for (const std::filesystem::path& package : entries_of(directory_ + "/debs"))
    KILN_TRY(output_of({"dpkg-deb", "--extract", package, root}));
  return {};
}

/// `apt-get download` writes to the current directory.
Result<std::string> Apt::run(const std::string& program, const Words& arguments) const {
  Words command{"env", "-C", directory_ + "/debs", "LC_ALL=C", program, "-q", "-c", directory_ + "/apt.conf"};
  command.insert(command.end(), arguments.begin(), arguments.end());
  Result<std::string> output = output_of(command);
  return output ? output : fail(output.error(), '`' + program + ' ' + arguments.front() + "` failed");
}

}  // namespace kiln::sandbox
