#pragma once

#include <functional>
#include <memory>
#include <string>

#include "engine/engine.h"

namespace kiln::engine {

using MakeTransport =
    std::function<std::unique_ptr<transport::Transport>(const Desired&, transport::Signer&, FileIo&)>;

/// What prefetch() works with. Everything that it refers to must outlive the session.
struct PrefetchMeans {
  std::string file;  ///< the main configuration file
  FileIo& files;
  const Clock& clock;
  Random& random;
  MakeTransport make_transport;
  Limits limits;
  bool in_pipeline = false;
};

/// Inspects the hosts and reads the databases while a large configuration is still being parsed. For that it
/// first loads the configuration without its logical networks. `load` must read the configuration from the
/// given files, and returns null if it is invalid. The first transport of the returned function has the
/// results of the inspection, if there was one. That function must outlive its transports.
MakeTransport prefetch(PrefetchMeans means, const std::function<const Desired*(FileIo&)>& load);

}  // namespace kiln::engine
