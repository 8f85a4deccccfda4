#include "config/checks/check.h"

// Packages: do their keys fit each other?

namespace kiln::config {

void check_packages(const Desired& desired, Diags& diags) {
  const PackagesSpec& packages = desired.packages;
  if (packages.updates != "hold" && !packages.places.has("ovn") && !packages.places.has("ovs"))
    diags
        .error("missing-key", packages.places.at("updates"),
               "`updates` installs updates within one release, but [packages] does not set a release")
        .help = "add ovn = \"25.03\", or the release that the nodes run";
  if ((packages.source == "files") != packages.places.has("files"))
    diags
        .error("missing-key", packages.places.at(packages.places.has("files") ? "files" : "source"),
               "`source = \"files\"` and `files` (the package directory) must be set together")
        .help = packages.places.has("files") ? "set source = \"files\"" : "add files = \"debs\"";
}

}  // namespace kiln::config
