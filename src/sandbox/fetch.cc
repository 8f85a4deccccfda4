#include "sandbox/fetch.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>

#include "base/folder_claim.h"
#include "base/text.h"
#include "transport/process.h"

namespace kiln::sandbox {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

constexpr const char* kDebianKeyring = "/usr/share/keyrings/debian-archive-keyring.gpg";
constexpr std::string_view kPartial = ".partial-";

/// Runs a program with the libraries and the dynamic loader that were unpacked beside it. The loader is
/// called through a link with the program's name, so that `ps` shows that name.
constexpr const char* kWrapper = R"(#!/bin/sh
top=${{0%/*}}/..
exec "$top/loader/{name}" --library-path "$top/root/usr/lib/{triplet}:$top/root/lib/{triplet}" "$top/root/{path}" "$@"
)";

Words words_in(const std::string& line) {
  Words words;
  std::istringstream stream(line);
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

/// The Debian suites to search for a release.
Words suites_for(const std::string& release) {
  if (is_of_release(release, "23.03")) return {"bookworm"};
  if (is_of_release(release, "25.03")) return {"trixie"};
  return {"sid", "testing", "stable"};
}

class Download {
 public:
  Download(std::string work, const std::function<void(const std::string&)>& progress)
      : work_(std::move(work)), progress_(progress) {}

  /// The first Debian mirror among the machine's apt sources.
  std::string debian_mirror() const {
    const Words command{"apt-get", "indextargets", "--no-release-info", "--format", "$(REPO_URI) $(RELEASE)"};
    const std::set<std::string> suites{"bookworm", "trixie", "forky", "sid", "stable", "testing", "unstable"};
    const bool is_debian = SystemFileIo().read("/etc/os-release").value_or("").contains("\nID=debian");
    for (const std::string& line : split(is_debian ? run(command).value_or("") : "", '\n'))
      if (const Words words = words_in(line); words.size() == 2 && suites.contains(words[1]) &&
                                              (words[1] != "stable" || words[0].contains("debian")))
        return words[0];
    return "http://deb.debian.org/debian";
  }

  /// Reads the package index of one apt source, or of the machine's own for "". Returns OVN's version there.
  Result<std::string> read_index(const std::string& source) {
    std::string settings = fmt::format(R"(#clear APT::Update;
#clear APT::Default-Release;
Dir::State "{0}/apt/state";
Dir::State::status "/dev/null";
Dir::Cache "{0}/apt/cache";
Acquire::Languages "none";
APT::Get::AllowUnauthenticated "false";
Acquire::AllowInsecureRepositories "false";
)",
                                       work_);
    if (!source.empty())
      settings += fmt::format(R"(Dir::Etc::sourcelist "{}/apt/sources.list";
Dir::Etc::sourceparts "-";
Dir::Etc::preferences "-";
Dir::Etc::preferencesparts "-";
)",
                              work_);
    KILN_TRY(files_.write(work_ + "/apt/sources.list", source + '\n', 0644));
    KILN_TRY(files_.write(work_ + "/apt/apt.conf", settings, 0644));
    for (const char* const directory :
         {"/apt/state/lists/partial", "/apt/cache/archives/partial", "/apt/debs"})
      KILN_TRY(make_directory(work_ + directory));
    KILN_TRY(apt("apt-get", {"update", "--error-on=any"}));
    const std::string shown = apt("apt-cache", {"show", "--no-all-versions", "ovn-central"}).value_or("");
    for (const std::string& line : split(shown, '\n'))
      if (const Words words = words_in(line); words.size() == 2 && words[0] == "Version:") {
        const std::string version = words[1].substr(words[1].find(':') + 1);  // without an epoch
        return version.substr(0, version.find_first_not_of("0123456789."));
      }
    return fail(ErrorCode::not_found,
                "the apt sources have no package ovn-central: choose a release with --ovn");
  }

  /// Leaves `ovn`, a directory for open_fetched(), in the work directory.
  Result<> unpack() {
    KILN_TRY_ASSIGN(Words packages, with_libraries({"ovn-common", "ovn-central", "ovn-host",
                                                    "openvswitch-common", "openvswitch-switch"}));
    progress_("downloading " + count_of(packages.size(), "package", "packages"));
    packages.insert(packages.begin(), "download");
    KILN_TRY(apt("apt-get", packages));
    progress_("unpacking");
    KILN_TRY(make_directory(work_ + "/ovn/root"));
    for (const fs::path& package : entries_of(work_ + "/apt/debs"))
      KILN_TRY(run({"dpkg-deb", "--extract", package, work_ + "/ovn/root"}));
    KILN_TRY(write_wrappers());
    return files_.write(work_ + "/ovn/format", "1\n", 0644);
  }

  static Result<> make_directory(const std::string& path) {
    std::error_code error;
    fs::create_directories(path, error);
    return error ? fail(ErrorCode::failed, "cannot create `" + path + "`: " + error.message()) : Result<>();
  }

 private:
  static std::vector<fs::path> entries_of(const fs::path& directory) {
    std::vector<fs::path> paths;
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end; entry.increment(error))
      paths.push_back(entry->path());
    return paths;
  }

  static Result<std::string> run(const Words& command) {
    KILN_TRY_ASSIGN(transport::Ended ended, transport::run_process(command, "", std::chrono::minutes(30)));
    if (ended.exit_code == 0) return std::move(ended.output);
    return fail(ErrorCode::failed, std::string(trim(ended.errors.empty() ? ended.output : ended.errors)));
  }

  /// `apt-get download` writes to the current directory.
  Result<std::string> apt(const std::string& program, const Words& arguments) const {
    Words command{"env", "-C", work_ + "/apt/debs", "LC_ALL=C", program, "-q", "-c", work_ + "/apt/apt.conf"};
    command.insert(command.end(), arguments.begin(), arguments.end());
    Result<std::string> output = run(command);
    return output ? output : fail(output.error(), '`' + program + ' ' + arguments.front() + "` failed");
  }

  /// Adds the shared libraries that the packages need. Their other dependencies serve only the services.
  Result<Words> with_libraries(Words added) const {
    std::set<std::string> all(added.begin(), added.end());
    while (!added.empty()) {
      added.insert(added.begin(), {"depends", "--important"});
      KILN_TRY_ASSIGN(const std::string listing, apt("apt-cache", std::exchange(added, {})));
      for (const std::string& line : split(listing, '\n')) {
        const Words words = words_in(line);
        const bool is_library = words.size() == 2 && words[0].ends_with("Depends:") &&
                                (words[1].starts_with("lib") || words[1] == "zlib1g");
        if (is_library && all.insert(words[1]).second) added.push_back(words[1]);
      }
    }
    return Words(all.begin(), all.end());
  }

  Result<fs::path> find_loader(const fs::path& root) const {
    for (const char* const lib : {"usr/lib", "lib"})
      for (const fs::path& directory : entries_of(root / lib))
        for (const fs::path& file : entries_of(directory))
          if (const std::string name = file.filename();
              directory.filename().native().contains("-linux-") &&
              (name.starts_with("ld-linux") || name.starts_with("ld64.so")))
            return file.lexically_relative(root);
    return fail(ErrorCode::failed, "the packages contain no dynamic loader");
  }

  Result<> write_wrappers() {
    const fs::path top = work_ + "/ovn";
    KILN_TRY_ASSIGN(const fs::path loader, find_loader(top / "root"));
    KILN_TRY(make_directory(top / "loader"));
    for (const char* const directory : {"usr/bin", "usr/sbin", "usr/lib/openvswitch-switch"})
      for (const fs::path& file : entries_of(top / "root" / directory)) {
        const std::string name = file.filename();
        if (!name.starts_with("ov") || files_.read_start(file, 4, FileIo::Takes::regular_files) != "\177ELF")
          continue;
        std::error_code error;
        fs::create_symlink("../root" / loader, top / "loader" / name, error);
        if (error)
          return fail(ErrorCode::failed, "cannot create a link for " + name + ": " + error.message());
        KILN_TRY(files_.write(top / "bin" / name,
                              fmt::format(kWrapper, fmt::arg("name", name),
                                          fmt::arg("triplet", loader.parent_path().filename().native()),
                                          fmt::arg("path", std::string(directory) + '/' + name)),
                              0755));
      }
    return {};
  }

  std::string work_;
  const std::function<void(const std::string&)>& progress_;
  SystemFileIo files_;
};

/// Makes the download use a source that has the release. Returns the version there.
Result<std::string> choose_source(Download& download, const std::string& release,
                                  const Environment& environment,
                                  const std::function<void(const std::string&)>& progress) {
  if (release.empty()) {
    progress("reading the package index of this machine's apt sources");
    return download.read_index("");
  }
  if (::access(kDebianKeyring, R_OK) != 0)
    return fail(ErrorCode::not_found,
                "--ovn downloads from Debian, and needs the package debian-archive-keyring "
                "to check the signatures: install it, or leave out --ovn");
  const std::string named = environment("KILN_DEBIAN_MIRROR");
  const std::string mirror = named.empty() ? download.debian_mirror() : named;
  Words offered;
  for (const std::string& suite : suites_for(release)) {
    progress("reading the package index of Debian " + suite);
    KILN_TRY_ASSIGN(std::string version, download.read_index(fmt::format("deb [signed-by={}] {} {} main",
                                                                         kDebianKeyring, mirror, suite)));
    if (is_of_release(version, release)) return version;
    offered.push_back(suite + " has " + version);
  }
  return fail(ErrorCode::not_found, "Debian does not offer OVN " + release + ": " + join(offered, ", "));
}

Result<Installation> fetch_into(const std::string& cache, const std::string& work, const std::string& release,
                                const Environment& environment,
                                const std::function<void(const std::string&)>& progress) {
  Download download(work, progress);
  KILN_TRY_ASSIGN(const std::string version, choose_source(download, release, environment, progress));
  const std::string target = cache + '/' + version;
  if (Result<Installation> present = open_fetched(target)) return present;
  KILN_TRY(download.unpack());
  if (const auto works = open_fetched(work + "/ovn"); !works)
    return fail(works.error(), "the downloaded programs do not run on this machine");
  // Another fetch may have finished meanwhile. Anything else in that place is damaged.
  std::error_code error;
  if (!open_fetched(target)) fs::remove_all(target, error);
  fs::rename(work + "/ovn", target, error);
  return open_fetched(target);
}

}  // namespace

Result<Installation> fetch(const std::string& release, const Environment& environment,
                           const std::function<void(const std::string&)>& progress) {
  const std::string cache = cache_directory(environment);
  if (cache.find_first_of("\":;\n") != std::string::npos)
    return fail(ErrorCode::failed,
                "the cache path `" + cache + "` has a quote, colon or semicolon: set XDG_CACHE_HOME");
  if (!release.empty())
    for (Installation& present : fetched_releases(cache))
      if (is_of_release(present.version, release)) return std::move(present);
  if (::access("/usr/bin/apt-get", X_OK) != 0)
    return fail(ErrorCode::not_found,
                "downloading OVN needs apt; install OVN with this system's package manager instead");
  KILN_TRY(Download::make_directory(fs::path(cache).parent_path()));
  ::mkdir(cache.c_str(), 0755);
  KILN_TRY(check_private(cache));
  remove_unclaimed(cache, [](std::string_view name) { return name.starts_with(kPartial); });
  const std::string work = cache + '/' + std::string(kPartial) + std::to_string(::getpid());
  KILN_TRY(Download::make_directory(work));
  const auto claim = FolderClaim::take(work);
  Result<Installation> fetched = fetch_into(cache, work, release, environment, progress);
  std::error_code ignored;
  fs::remove_all(work, ignored);
  return fetched;
}

}  // namespace kiln::sandbox
