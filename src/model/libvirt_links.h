#pragma once

#include <string_view>

namespace kiln {

/// True for a name that libvirt gives to the interface of whichever VM starts next.
inline bool is_reserved_by_libvirt(std::string_view link) {
  return link.starts_with("vnet") || link.starts_with("macvtap") || link.starts_with("macvlan");
}

}  // namespace kiln
