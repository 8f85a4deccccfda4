#pragma once

#include <functional>
#include <string>

#include "base/error.h"
#include "base/seams.h"

/// The hooks of vdsm, oVirt's agent on a host. Each gets the path of a file in its environment, and changes
/// that file.

namespace kiln::guests {

struct VdsmHost {
  FileIo* files = nullptr;
  std::function<std::string(const char* name)> environment;
  std::function<unsigned(const std::string& path)> mode_of;
};

/// Connects a network device of the provider to br-int.
Result<> run_device_hook(const VdsmHost& host);
/// Publishes binding_host_id(). A host without Open vSwitch publishes nothing.
Result<> run_capabilities_hook(const VdsmHost& host);
/// This machine's value for binding:host_id. It needs no privileges.
Result<std::string> binding_host_id(const FileIo& files);

}  // namespace kiln::guests
