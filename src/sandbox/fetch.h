#pragma once

#include <functional>
#include <string>

#include "sandbox/installation.h"

namespace kiln::sandbox {

/// Downloads the packages of OVN and Open vSwitch and their libraries with apt, which checks the signatures,
/// and unpacks them into the cache. It needs no root, installs nothing and runs no maintainer script.
///
/// It tries the machine's apt sources, and for a `release` then Debian's suites and a dated archive
/// (docs/guides/sandbox.md). A release that is already in the cache is not downloaded again. A release
/// appears in the cache completely or not at all.
///
/// On a machine without apt, it returns the installed OVN, or an error that names the packages to install.
Result<Installation> fetch(const std::string& release, const Environment& environment,
                           const std::function<void(const std::string&)>& progress);

}  // namespace kiln::sandbox
