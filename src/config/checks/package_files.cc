#include "config/checks/package_files.h"

#include "base/text.h"
#include "base/version.h"
#include "pki/digest.h"

namespace kiln::config {
namespace {

/// "26.03" of `ovn-host_26.03.1-1_amd64.deb` is what the file asks for, or nothing is.
bool fits(const std::string& package, const std::string& version, const PackagesSpec& packages) {
  const std::string& release = package.starts_with("ovn-")           ? packages.ovn
                               : package.starts_with("openvswitch-") ? packages.ovs
                                                                     : "";
  // A file's name has the colon behind the epoch as %3a.
  const std::size_t epoch = version.find("%3a");
  const std::string rest = epoch == std::string::npos ? version : version.substr(epoch + 3);
  return release.empty() || is_of_release(upstream_version(rest), release);
}

}  // namespace

void find_package_files(PackagesSpec& packages, const FileIo& files, Diags& diags) {
  if (packages.source != "files" || packages.files.empty()) return;
  const Span& place = packages.places.at("files");
  for (const std::string& path : files.match(packages.files + "/*.deb")) {
    const std::string name = path.substr(path.rfind('/') + 1);
    const std::vector<std::string> parts = split(name, '_');
    if (parts.size() != 3) {
      diags.error("bad-package", place, "`" + name + "` is not named like a Debian package").help =
          "rename it to NAME_VERSION_ARCHITECTURE.deb";
      continue;
    }
    if (!fits(parts[0], parts[1], packages)) {
      diags
          .error("bad-package", place,
                 "`" + name + "` does not belong to the release that [packages] sets, " +
                     (parts[0].starts_with("ovn-") ? packages.ovn : packages.ovs))
          .help = "use the packages of that release, or change the release in [packages]";
      continue;
    }
    const Result<std::string> content = files.read(path);
    if (!content) {
      diags.error("file-unreadable", place, content.error().text());
      continue;
    }
    packages.brought.push_back({name, path, pki::sha256(*content)});
  }
  if (packages.brought.empty() && !diags.has_errors())
    diags.error("bad-package", place, "this directory contains no Debian packages").help =
        "download the packages into it, for example with `apt-get download ovn-common`";
}

}  // namespace kiln::config
