#pragma once

#include <string>

#include "base/error.h"

/// The `<interface>` element of a libvirt domain.

namespace kiln::guests {

/// Connects the device in this XML to br-int, as the logical port `port`. Another device stays as it is.
Result<std::string> connect_interface(const std::string& xml, const std::string& port);

struct VirtualInterface {
  std::string port;
  std::string mac;  ///< or ""
  int mtu = 0;      ///< or 0
  std::string tap;  ///< if it is not "", libvirt only creates this device, and someone else must plug it in
  bool offloads = true;  ///< false for the userspace datapath, which needs complete checksums from the guest
};
std::string interface_xml(const VirtualInterface& interface);

}  // namespace kiln::guests
