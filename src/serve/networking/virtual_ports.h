#pragma once

#include <optional>
#include <string>

#include "serve/networking/handlers.h"

/// A port that only reserves an address, which other ports have as an allowed address pair, is a virtual port
/// (ovn-nb(5)). OVN sends its traffic to the port that last announced the address.

namespace kiln::serve {

/// In `external_ids` of a plain port: "true" if a chassis had bound it when it got parents, so it stays
/// plain; or the time when it stopped being virtual, because its `up` is that of the virtual port for a
/// moment.
inline constexpr const char* kBoundKey = "kiln-api-bound";

struct VirtualPort {
  TextMap options;                  ///< empty for a plain port
  std::optional<std::string> note;  ///< for kBoundKey

  static VirtualPort of(Call& call, const Object& port);
};

/// For an update that gives a virtual port to a guest.
void warn_if_no_longer_virtual(Call& call, const Revision& port);

}  // namespace kiln::serve
