#pragma once

namespace kiln {

/// The MTU of a new veth. Its end on the host drops larger frames, and keeps this MTU where that is enough.
inline constexpr int kDefaultVethMtu = 1500;

}  // namespace kiln
