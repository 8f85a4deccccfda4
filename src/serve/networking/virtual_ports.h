#pragma once

#include "serve/networking/handlers.h"

/// A port that only reserves an address, which other ports have as an allowed address pair, is a virtual port
/// (ovn-nb(5)). OVN sends its traffic to the port that last announced the address.

namespace kiln::serve {

/// In `external_ids` of a port that a chassis had bound before it got parents. It stays a plain port.
inline constexpr const char* kBoundKey = "kiln-api-bound";

struct VirtualPort {
  TextMap options;        ///< empty for a plain port
  bool is_bound = false;  ///< see kBoundKey

  static VirtualPort of(Call& call, const Object& port);
};

}  // namespace kiln::serve
