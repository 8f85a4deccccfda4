#include "sandbox/fetch.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "base/folder_claim.h"
#include "base/seams.h"
#include "base/text.h"
#include "sandbox/apt.h"
#include "sandbox/directories.h"
#include "sandbox/sandbox.h"

namespace kiln::sandbox {
namespace {

namespace fs = std::filesystem;

constexpr const char* kDebianMirror = "http://deb.debian.org/debian";
/// Debian on a day when unstable had OVN 26.03. lab/base.sh uses the same day.
constexpr const char* kDebianArchive = "http://snapshot.debian.org/archive/debian/20261030T120000Z";
constexpr const char* kDebianKeyring = "/usr/share/keyrings/debian-archive-keyring.gpg";
constexpr std::string_view kPartial = ".partial-";

/// Runs a program with the libraries and the dynamic loader that were unpacked beside it. The loader is
/// called through a link with the program's name, so that `ps` shows that name.
constexpr const char* kWrapper = R"(#!/bin/sh
top=${{0%/*}}/..
exec "$top/loader/{name}" --library-path "$top/root/usr/lib/{triplet}:$top/root/lib/{triplet}" "$top/root/{path}" "$@"
)";

Result<fs::path> find_loader(const fs::path& root) {
  for (const char* const lib : {"usr/lib", "lib"})
    for (const fs::path& directory : entries_of(root / lib))
      for (const fs::path& file : entries_of(directory))
        if (const std::string name = file.filename();
            directory.filename().native().contains("-linux-") &&
            (name.starts_with("ld-linux") || name.starts_with("ld64.so")))
          return file.lexically_relative(root);
  return fail(ErrorCode::failed, "the packages contain no dynamic loader");
}

Result<> write_wrappers(const fs::path& top) {
  SystemFileIo files;
  KILN_TRY_ASSIGN(const fs::path loader, find_loader(top / "root"));
  KILN_TRY(make_directory(top / "loader"));
  for (const char* const directory : {"usr/bin", "usr/sbin", "usr/lib/openvswitch-switch"})
    for (const fs::path& file : entries_of(top / "root" / directory)) {
      const std::string name = file.filename();
      if (!name.starts_with("ov") || files.read_start(file, 4, FileIo::Takes::regular_files) != "\177ELF")
        continue;
      std::error_code error;
      fs::create_symlink("../root" / loader, top / "loader" / name, error);
      if (error) return fail(ErrorCode::failed, "cannot create a link for " + name + ": " + error.message());
      KILN_TRY(files.write(top / "bin" / name,
                           fmt::format(kWrapper, fmt::arg("name", name),
                                       fmt::arg("triplet", loader.parent_path().filename().native()),
                                       fmt::arg("path", std::string(directory) + '/' + name)),
                           0755));
    }
  return {};
}

/// The Debian suites to search for a release. The dated archive has the release in the first one.
std::vector<std::string> suites_for(const std::string& release) {
  if (is_of_release(release, "23.03")) return {"bookworm"};
  if (is_of_release(release, "25.03")) return {"trixie"};
  return {"sid", "testing", "stable"};
}

bool is_in_default_archive(const std::string& release) {
  return is_of_release(release, "23.03") || is_of_release(release, "25.03") ||
         is_of_release(release, "26.03");
}

/// Returns the OVN that the machine already has, or an error that names the packages to install.
Result<Installation> find_without_apt(const std::string& release, const Environment& environment) {
  if (Result<Installation> present = find_installation(release, environment)) return present;
  // The packages have the year and the month in their names. Without a release, one serves as an example.
  const std::string series = release.contains('.') ? release.substr(0, release.find('.', 3)) : "24.03";
  return fail(
      ErrorCode::not_found,
      fmt::format("cannot download OVN{0}, because this machine has no apt. Install it as root:\n"
                  "  Fedora: dnf install ovn ovn-central ovn-host openvswitch\n"
                  "  Enterprise Linux (the numbers are the releases, and the repository has only some):\n"
                  "    dnf install centos-release-nfv-openvswitch\n"
                  "    dnf install ovn{1} ovn{1}-central ovn{1}-host openvswitch3.3\n"
                  "  other systems: the packages with ovn-northd, ovn-controller and ovs-vswitchd\n"
                  "The sandbox needs none of their services. Without root, use the container image in "
                  "docs/guides/pipelines.md",
                  release.empty() ? "" : ' ' + release, series));
}

/// Tries one source after the other, until one of them provides the release.
class SourceSearch {
 public:
  SourceSearch(std::string cache, std::string work, std::string release, const Environment& environment,
               const std::function<void(const std::string&)>& progress)
      : cache_(std::move(cache)),
        work_(std::move(work)),
        release_(std::move(release)),
        environment_(environment),
        progress_(progress) {}

  Result<Installation> run() {
    const std::string named = environment_("KILN_DEBIAN_MIRROR");
    if (!release_.empty() && !named.empty()) return from_debian({named}, "");

    progress_("reading the package index of this machine's apt sources");
    KILN_TRY_ASSIGN(const Apt apt, Apt::create(new_directory(), ""));
    if (const Result<> updated = apt.update(); !updated) {
      progress_("skipping the apt sources that cannot be read");
      record("skipped sources", updated.error());
    }
    Result<Installation> fetched = download(apt);
    if (fetched) return fetched;
    record("this machine's apt sources", fetched.error());
    if (release_.empty()) return give_up("fix the sources, or choose a release with --ovn");

    std::vector<std::string> mirrors = apt.debian_mirrors().value_or(std::vector<std::string>());
    if (mirrors.empty()) mirrors.emplace_back(kDebianMirror);
    return from_debian(mirrors, is_in_default_archive(release_) ? kDebianArchive : "");
  }

 private:
  Result<Installation> from_debian(const std::vector<std::string>& mirrors, const char* default_archive) {
    const std::string keyring = setting("KILN_DEBIAN_KEYRING", kDebianKeyring);
    if (::access(keyring.c_str(), R_OK) != 0)
      return give_up("a download from Debian needs the keys in " + keyring +
                     ": install the package debian-archive-keyring, or set KILN_DEBIAN_KEYRING");
    const std::string signed_by = "signed-by=" + canonical_path(keyring);
    const std::vector<std::string> suites = suites_for(release_);
    for (const std::string& mirror : mirrors)
      for (const std::string& suite : suites) {
        Result<Installation> fetched = from_suite(signed_by, mirror, suite, "Debian " + suite);
        if (fetched) return fetched;
      }
    if (const std::string archive = setting("KILN_DEBIAN_ARCHIVE", default_archive); !archive.empty()) {
      // A dated index expires after a week. Its signature is still checked.
      Result<Installation> fetched = from_suite(signed_by + " check-valid-until=no", archive, suites.front(),
                                                "the dated archive of Debian " + suites.front());
      if (fetched) return fetched;
    }
    return give_up(
        "set KILN_DEBIAN_MIRROR to a Debian mirror, or KILN_DEBIAN_ARCHIVE to a dated archive, that has this "
        "release");
  }

  /// Messages use `name`, because a URI can contain a password.
  Result<Installation> from_suite(const std::string& options, const std::string& uri,
                                  const std::string& suite, const std::string& name) {
    progress_("reading the package index of " + name);
    Result<Installation> fetched = from_source(fmt::format("deb [{}] {} {} main", options, uri, suite));
    if (!fetched) record(name, fetched.error());
    return fetched;
  }

  Result<Installation> from_source(const std::string& source) {
    KILN_TRY_ASSIGN(const Apt apt, Apt::create(new_directory(), source));
    KILN_TRY(apt.update());
    return download(apt);
  }

  Result<Installation> download(const Apt& apt) {
    KILN_TRY_ASSIGN(const std::string version, apt.version_of("ovn-central"));
    if (version.empty()) return fail(ErrorCode::not_found, "no package ovn-central");
    if (!is_of_release(version, release_)) return fail(ErrorCode::not_found, "found OVN " + version);
    const std::string target = cache_ + '/' + version;
    if (Result<Installation> present = open_fetched(target)) return present;

    KILN_TRY_ASSIGN(const auto packages, apt.with_libraries({"ovn-common", "ovn-central", "ovn-host",
                                                             "openvswitch-common", "openvswitch-switch"}));
    progress_("downloading and unpacking " + count_of(packages.size(), "package", "packages"));
    const std::string top = new_directory();
    KILN_TRY(apt.extract(packages, top + "/root"));
    KILN_TRY(write_wrappers(top));
    KILN_TRY(SystemFileIo().write(top + "/format", "1\n", 0644));
    if (const auto works = open_fetched(top); !works)
      return fail(works.error(), "the downloaded programs do not run on this machine");
    // Another fetch may have finished meanwhile. Anything else in that place is damaged.
    std::error_code error;
    if (!open_fetched(target)) fs::remove_all(target, error);
    fs::rename(top, target, error);
    return open_fetched(target);
  }

  std::string setting(const char* variable, const char* otherwise) const {
    const std::string value = environment_(variable);
    return value.empty() ? otherwise : value;
  }

  std::string new_directory() { return work_ + '/' + std::to_string(++directories_); }

  void record(const std::string& source, const Error& error) {
    failures_ += "\n  " + source + ": " + join(split(error.text(), '\n'), "\n    ");
  }

  Result<Installation> give_up(const std::string& advice) const {
    return fail(ErrorCode::not_found, fmt::format("cannot fetch OVN{}{}\n{}",
                                                  release_.empty() ? "" : ' ' + release_, failures_, advice));
  }

  std::string cache_;
  std::string work_;
  std::string release_;
  const Environment& environment_;
  const std::function<void(const std::string&)>& progress_;
  int directories_ = 0;
  std::string failures_;
};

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
  if (::access("/usr/bin/apt-get", X_OK) != 0) return find_without_apt(release, environment);
  KILN_TRY(make_directory(fs::path(cache).parent_path()));
  ::mkdir(cache.c_str(), 0755);
  KILN_TRY(check_private(cache));
  remove_unclaimed(cache, [](std::string_view name) { return name.starts_with(kPartial); });
  const std::string work = cache + '/' + std::string(kPartial) + std::to_string(::getpid());
  KILN_TRY(make_directory(work));
  const auto claim = FolderClaim::take(work);
  Result<Installation> fetched = SourceSearch(cache, work, release, environment, progress).run();
  std::error_code ignored;
  fs::remove_all(work, ignored);
  return fetched;
}

}  // namespace kiln::sandbox
