#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/seams.h"
#include "model/spec.h"
#include "transport/connection_pool.h"
#include "transport/private_directory.h"
#include "transport/transport.h"

namespace kiln::transport {

/// The real transport: hosts over OpenSSH or locally, files of the controller through FileIo. It makes a
/// private folder for its sockets in one of the `places` and removes it when it goes; without one no host is
/// asked, and that is why each is unknown. Connections end with it, those of a kiln that
/// was killed too, as soon as the script has ended that they run.
///
/// At most `most_connected` hosts stay connected between calls, or fewer if the limit on open files is low.
std::unique_ptr<Transport> make_transport(const Desired& desired, Signer& signer, FileIo& files,
                                          const Clock& clock, Random& random,
                                          const std::vector<std::string>& places = private_places(),
                                          std::size_t most_connected = kMostConnectedHosts);

}  // namespace kiln::transport
