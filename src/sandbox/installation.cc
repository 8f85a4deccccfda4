#include "sandbox/installation.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/text.h"
#include "base/version.h"
#include "sandbox/directories.h"
#include "transport/process.h"

namespace kiln::sandbox {
namespace {

namespace fs = std::filesystem;

/// The first of these directories that has a file of this name, as a path; or "".
std::string find_file(const std::vector<std::string>& directories, const std::string& name, int access) {
  for (const std::string& directory : directories)
    if (const std::string path = directory + '/' + name;
        directory.starts_with('/') && ::access(path.c_str(), access) == 0)
      return path;
  return "";
}

Result<Installation> locate(const std::vector<std::string>& program_directories,
                            const std::vector<std::string>& share_directories) {
  Installation found;
  std::vector<std::string> missing;
  for (const char* const name :
       {"ovsdb-tool", "ovsdb-server", "ovs-ofctl", "ovs-vswitchd", "ovn-northd", "ovn-controller"}) {
    found.programs[name] = find_file(program_directories, name, X_OK);
    if (found.programs[name].empty()) missing.emplace_back(name);
  }
  for (const auto& [database, name] : {std::pair(Database::northbound, "ovn/ovn-nb.ovsschema"),
                                       std::pair(Database::southbound, "ovn/ovn-sb.ovsschema"),
                                       std::pair(Database::open_vswitch, "openvswitch/vswitch.ovsschema")}) {
    found.schemas[database] = find_file(share_directories, name, R_OK);
    if (found.schemas[database].empty() && missing.empty()) missing.emplace_back(name);
  }
  if (!missing.empty()) return fail(ErrorCode::not_found, "missing: " + join(missing, ", "));
  KILN_TRY_ASSIGN(
      const transport::Ended ended,
      transport::run_process({found.programs["ovn-northd"], "--version"}, "", std::chrono::seconds(20)));
  // The first line is "ovn-northd 25.03.0".
  const std::vector<std::string> words = split(ended.output.substr(0, ended.output.find('\n')), ' ');
  if (ended.exit_code != 0 || words.size() < 2)
    return fail(ErrorCode::failed, "`ovn-northd --version` failed: " + std::string(trim(ended.errors)));
  found.version = words[1];
  return found;
}

Result<Installation> find_installed(const Environment& environment) {
  std::vector<std::string> programs = split(environment("PATH"), ':');
  programs.insert(programs.end(), {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin",
                                   "/usr/lib/openvswitch-switch"});
  std::vector<std::string> shares{"/usr/local/share", "/usr/share"};
  if (const fs::path northd = find_file(programs, "ovn-northd", X_OK); !northd.empty())
    shares.insert(shares.begin(), northd.parent_path().parent_path() / "share");
  return locate(programs, shares);
}

}  // namespace

bool is_of_release(const std::string& version, const std::string& release) {
  return release.empty() || kiln::is_of_release(version, release);
}

Result<> check_private(const std::string& directory) {
  struct stat status{};
  if (::lstat(directory.c_str(), &status) != 0)
    return fail(ErrorCode::not_found, directory + " does not exist");
  if (!S_ISDIR(status.st_mode) || status.st_uid != ::geteuid() || (status.st_mode & (S_IWGRP | S_IWOTH)) != 0)
    return fail(ErrorCode::denied, directory + " is not a private directory of the current user: remove it");
  return {};
}

std::string cache_directory(const Environment& environment) {
  if (const std::string cache = environment("XDG_CACHE_HOME"); cache.starts_with('/'))
    return cache + "/kiln/ovn";
  const std::string home = environment("HOME");
  if (home.starts_with('/') && ::access(home.c_str(), W_OK) == 0) return home + "/.cache/kiln/ovn";
  return "/var/tmp/kiln-ovn-" + std::to_string(::geteuid());
}

Result<Installation> open_fetched(const std::string& directory) {
  const Result<std::string> format = SystemFileIo().read(directory + "/format");
  if (!format || trim(*format) != "1")
    return fail(ErrorCode::malformed, directory + " was not fetched by this version of kiln");
  KILN_TRY_ASSIGN(Installation found, locate({directory + "/bin"}, {directory + "/root/usr/share"}));
  found.bin = directory + "/bin";
  return found;
}

std::vector<Installation> fetched_releases(const std::string& cache) {
  std::vector<Installation> found;
  if (!check_private(cache)) return found;
  for (const fs::path& entry : entries_of(cache))
    if (!entry.filename().native().starts_with('.'))
      if (Result<Installation> release = open_fetched(entry)) found.push_back(std::move(*release));
  std::ranges::sort(found, std::greater(),
                    [](const Installation& one) { return version_numbers(one.version); });
  return found;
}

Result<Installation> find_installation(const std::string& release, const Environment& environment) {
  Result<Installation> installed = find_installed(environment);
  if (installed && is_of_release(installed->version, release)) return installed;
  for (Installation& fetched : fetched_releases(cache_directory(environment)))
    if (is_of_release(fetched.version, release)) return std::move(fetched);
  if (!release.empty())
    return fail(ErrorCode::not_found, "OVN " + release +
                                          " is neither installed nor fetched: run `kiln sandbox "
                                          "fetch --ovn " +
                                          release + '`');
  return fail(ErrorCode::not_found, "OVN is not installed (" + installed.error().text() +
                                        "): run `kiln sandbox fetch` to download it, which needs no root");
}

}  // namespace kiln::sandbox
