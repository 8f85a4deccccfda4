#include "sandbox/sandbox.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <thread>

#include "base/number.h"
#include "base/seams.h"
#include "base/text.h"
#include "base/visible_text.h"
#include "ovsdb/deadline.h"
#include "pki/digest.h"

namespace kiln::sandbox {
namespace {

namespace fs = std::filesystem;

constexpr const char* kManifest = "/manifest";

/// Each line is indented and begins with a line break.
std::string last_log_lines(const std::string& log) {
  constexpr std::streamoff kTailBytes = 8192;
  constexpr std::size_t kLines = 8;
  std::ifstream file(log, std::ios::ate);
  file.seekg(std::max<std::streamoff>(0, file.tellg() - kTailBytes));
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) lines.push_back("\n  " + visible_text(line));
  if (lines.size() > kLines) lines.erase(lines.begin(), lines.end() - kLines);
  return lines.empty() ? "\n  (the log is empty)" : join(lines, "");
}

}  // namespace

std::string Sandbox::socket(Database database) const {
  return directory + '/' + fs::path(socket_path(database)).filename().native();
}

Variables Sandbox::variables(const std::string& path) const {
  Variables all{{"OVN_NB_DB", remote(Database::northbound)},
                {"OVN_SB_DB", remote(Database::southbound)},
                {"OVN_RUNDIR", directory},
                {"OVS_RUNDIR", directory}};
  if (!bin.empty())
    all["PATH"] = path.starts_with(bin + ':') ? path : bin + ':' + (path.empty() ? "/usr/bin:/bin" : path);
  return all;
}

bool Sandbox::has_running_daemon() const {
  return std::ranges::any_of(kDaemons, [&](const char* daemon) { return is_running(log(daemon)); });
}

Result<> Sandbox::check() const {
  std::vector<std::string> reports;
  for (const char* const daemon : kDaemons)
    if (std::error_code error; fs::exists(log(daemon), error) && !is_running(log(daemon)))
      reports.push_back(fmt::format("the sandbox's {} has stopped; the last lines of its log are:{}", daemon,
                                    last_log_lines(log(daemon))));
  return reports.empty() ? Result<>() : fail(ErrorCode::failed, join(reports, "\n"));
}

Result<> Sandbox::stop() const {
  // While one daemon runs, its group id cannot have been given to other processes.
  if (has_running_daemon()) {
    if (pid_namespace != own_pid_namespace())
      return fail(ErrorCode::denied, "the sandbox was started in another container: stop it there");
    ::kill(-group, SIGKILL);
  }
  for (const ovsdb::Deadline deadline(std::chrono::seconds(10)); has_running_daemon();) {
    if (deadline.left() == Duration{0})
      return fail(ErrorCode::timed_out,
                  "the daemons in process group " + std::to_string(group) + " do not end");
    std::this_thread::sleep_for(Duration{5});
  }
  std::error_code error;
  fs::remove_all(directory, error);
  return error ? fail(ErrorCode::failed, "cannot remove `" + directory + "`: " + error.message())
               : Result<>();
}

Result<> Sandbox::write_manifest() const {
  if ((file + started_in + bin).contains('\n'))
    return fail(ErrorCode::failed, "a sandbox cannot be started for a path that contains a line break");
  return SystemFileIo().write(
      directory + kManifest,
      fmt::format("format=1\nfile={}\nstarted-in={}\nversion={}\nbin={}\ngroup={}\npid-namespace={}\n", file,
                  started_in, version, bin, group, pid_namespace),
      0600);
}

std::string parent_directory(const Environment& environment) {
  // A socket path has at most 107 bytes, and a remote cannot contain a comma.
  constexpr std::size_t kLongestParent = 40;
  const std::string named = environment("TMPDIR");
  const bool fits = named.starts_with('/') && named.size() <= kLongestParent && !named.contains(',');
  return fits ? named.substr(0, named.find_last_not_of('/') + 1) : "/tmp";
}

std::string name_prefix() {
  return "kiln-sandbox-" + std::to_string(::geteuid()) + '-';
}

std::string canonical_path(const std::string& file) {
  std::error_code error;
  const fs::path path = fs::weakly_canonical(fs::absolute(file, error), error);
  return error ? file : path.native();
}

std::string directory_for(const std::string& file, const Environment& environment) {
  return parent_directory(environment) + '/' + name_prefix() +
         pki::sha256(canonical_path(file)).substr(0, 10);
}

std::string own_pid_namespace() {
  std::error_code ignored;
  return fs::read_symlink("/proc/self/ns/pid", ignored);
}

Result<Sandbox> open(const std::string& directory) {
  KILN_TRY(check_private(directory));
  KILN_TRY_ASSIGN(const std::string text, SystemFileIo().read(directory + kManifest));
  Variables fields;
  for (const std::string& line : split(text, '\n'))
    if (const std::size_t equals = line.find('='); equals != std::string::npos)
      fields[line.substr(0, equals)] = line.substr(equals + 1);
  const pid_t group = number_in<pid_t>(fields["group"]).value_or(0);
  if (fields["format"] != "1" || group <= 1)
    return fail(ErrorCode::malformed,
                "the sandbox in " + directory + " was not started by this version of kiln");
  return Sandbox{directory,     fields["file"], fields["started-in"],   fields["version"],
                 fields["bin"], group,          fields["pid-namespace"]};
}

Result<Sandbox> find(const std::string& file, const Environment& environment) {
  if (const std::string named = environment("KILN_SANDBOX"); !named.empty()) {
    Result<Sandbox> opened = open(named);
    return opened ? opened : fail(opened.error(), "cannot use the sandbox that KILN_SANDBOX names");
  }
  Result<Sandbox> own = open(directory_for(file, environment));
  if (own || own.error().code() != ErrorCode::not_found) return own;
  const fs::path here = fs::path(canonical_path(file)).parent_path();
  std::vector<Sandbox> near;
  std::vector<std::string> files;
  for (const std::string& directory :
       SystemFileIo().match(parent_directory(environment) + '/' + name_prefix() + '*'))
    if (Result<Sandbox> other = open(directory);
        other && !other->file.empty() && other->has_running_daemon()) {
      files.push_back(other->file);
      if (other->started_in == here || fs::path(other->file).parent_path() == here)
        near.push_back(std::move(*other));
    }
  if (near.size() == 1) return near.front();
  return fail(near.empty() ? ErrorCode::not_found : ErrorCode::failed,
              "no sandbox runs for " + file + ": start one with `kiln sandbox up " + file + '`' +
                  (files.empty() ? "" : ", or name a file that has one: " + join(files, ", ")));
}

}  // namespace kiln::sandbox
